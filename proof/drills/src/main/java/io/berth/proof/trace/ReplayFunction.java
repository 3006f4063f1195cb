package io.berth.proof.trace;

/**
 * A function as the replay creates it. Durations are already divided by the replay's speed.
 *
 * @param tenant the tenant's name, derived from the owner's hash.
 * @param name the function's name, derived from its hash.
 */
public record ReplayFunction(
        String tenant,
        String name,
        long timeoutNs,
        long keepAliveNs,
        long startUpNs,
        int memoryMb) {}
