package io.berth.worker.sandbox;

import io.berth.schemas.protocol.StartSandboxDecoder;

/**
 * An immutable copy of a sandbox's start command.
 *
 * @param name the function's name, or {@code NAME:N} for a published version.
 * @param slots the number of concurrent calls that the sandbox accepts.
 * @param startTimeoutNs the balancer's limit for the start.
 * @param isProvisioned whether the sandbox counts towards provisioned concurrency.
 * @param mismatch how its interpreter or processor differs from the function's, or empty.
 * @param logId the ID of the function or version whose log it writes to. It differs from {@code
 *     functionId} in a partition (rule 74).
 */
public record SandboxSpec(
        long id,
        long functionId,
        int functionVersion,
        int memoryMb,
        int slots,
        long timeoutNs,
        String name,
        String code,
        long startTimeoutNs,
        boolean isProvisioned,
        String mismatch,
        long logId) {
    static SandboxSpec of(final StartSandboxDecoder command) {
        return new SandboxSpec(
                command.sandboxId(),
                command.functionId(),
                (int) command.functionVersion(),
                (int) command.memoryMb(),
                command.sandboxSlots(),
                command.timeoutNs(),
                command.name(),
                command.code(),
                command.startTimeoutNs(),
                command.provisioned() == 1,
                "",
                command.actingVersion() >= StartSandboxDecoder.parentIdSinceVersion()
                                && command.parentId() != 0
                        ? command.parentId()
                        : command.functionId());
    }

    /** Returns a copy with this {@link #mismatch}. */
    public SandboxSpec withMismatch(final String text) {
        return new SandboxSpec(
                id,
                functionId,
                functionVersion,
                memoryMb,
                slots,
                timeoutNs,
                name,
                code,
                startTimeoutNs,
                isProvisioned,
                text,
                logId);
    }

    /** Returns the {@link #mismatch} as an ending for an error's message, or an empty text. */
    public String remark() {
        return mismatch.isEmpty() ? "" : " (" + mismatch + ")";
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
