package io.berth.worker.protocol;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.StartSandboxDecoder;

/**
 * Counts what sandboxes and their runs do. It is called on the worker's thread, and must not throw.
 */
public interface CallMeter {
    CallMeter NONE = command -> Tally.NONE;

    /** The counts to which a sandbox contributes. Several sandboxes may share them. */
    interface Tally {
        Tally NONE = new Tally() {};

        default void onStarted(final boolean isProvisioned) {}

        default void onStartFailed() {}

        /** A run has ended and has freed its slot. */
        default void onRan(final RunEnd end, final long durationNs) {}

        default void onCpu(final long cpuNs) {}

        default void onMemory(final long peakBytes) {}

        /** The sandbox is gone. */
        default void close() {}
    }

    /** Returns the tally of a new sandbox. It may read the command's variable-length fields. */
    Tally open(StartSandboxDecoder command);
}
