package io.berth.worker.sandbox;

import io.berth.schemas.protocol.StartSandboxDecoder;

/**
 * What a sandbox is to be, to keep for any thread.
 *
 * @param name of the function; of a published version {@code NAME:N}.
 * @param slots calls that it takes at once.
 */
public record SandboxSpec(
        long id,
        long functionId,
        int functionVersion,
        int memoryMb,
        int slots,
        long timeoutNs,
        String name,
        String code) {
    static SandboxSpec of(final StartSandboxDecoder command) {
        return new SandboxSpec(
                command.sandboxId(),
                command.functionId(),
                (int) command.functionVersion(),
                (int) command.memoryMb(),
                command.sandboxSlots(),
                command.timeoutNs(),
                command.name(),
                command.code());
    }

    /** The tenant of a function that runs in a process, whose code is {@code TENANT/DIGEST}. */
    public String tenant() {
        return code.substring(0, code.lastIndexOf('/'));
    }

    /** The name without a published version. */
    public String bareName() {
        return isPublished() ? name.substring(0, name.lastIndexOf(':')) : name;
    }

    /** As Lambda has it: the number of a published version, or {@code $LATEST}. */
    public String qualifier() {
        return isPublished() ? name.substring(name.lastIndexOf(':') + 1) : "$LATEST";
    }

    private boolean isPublished() {
        return name.matches(".+:[0-9]+");
    }

    @Override
    public String toString() {
        return "sandbox " + Long.toHexString(id) + " of " + name;
    }
}
