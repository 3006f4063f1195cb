package io.berth.worker.sandbox;

import io.berth.schemas.protocol.StartSandboxDecoder;

/**
 * An immutable copy of a sandbox's start command.
 *
 * @param name the function's name, or {@code NAME:N} for a published version.
 * @param slots the number of concurrent calls that the sandbox accepts.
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

    /** Returns the tenant of a process function, whose code string is {@code TENANT/DIGEST}. */
    public String tenant() {
        return code.substring(0, code.lastIndexOf('/'));
    }

    /** Returns the function's name without a version suffix. */
    public String bareName() {
        return isPublished() ? name.substring(0, name.lastIndexOf(':')) : name;
    }

    /** Returns Lambda's qualifier: the number of a published version, or {@code $LATEST}. */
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
