package io.berth.migration;

import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.InvokeFlags;

/** The values that a Raft log entry may have at each feature level. Others make it undecodable. */
public final class LevelValues {

    private LevelValues() {}

    /** Returns the accepted {@link InvokeFlags}. */
    public static int invokeFlags(final int featureLevel) {
        return InvokeFlags.MAY_WAIT
                | InvokeFlags.SAFE_TO_REPEAT
                | InvokeFlags.PREVIOUS_ENDED
                | (featureLevel < 2 ? 0 : InvokeFlags.MAY_BOOK | InvokeFlags.OUTLIVES_CLIENT)
                | (featureLevel < 3 ? 0 : InvokeFlags.HOLDS_CALLS)
                | (featureLevel < 4
                        ? 0
                        : InvokeFlags.FOLLOWS_ADVICE
                                | InvokeFlags.MAY_STAND
                                | InvokeFlags.IN_BACKGROUND);
    }

    /** Returns the last accepted kind of a worker's event. */
    public static WorkerEventKind newestEventKind(final int featureLevel) {
        return switch (featureLevel) {
            case 0, 1 -> WorkerEventKind.DRAINING;
            case 2, 3 -> WorkerEventKind.RETIRING;
            case 4, 5 -> WorkerEventKind.LEAVING;
            default -> WorkerEventKind.SERVER_ERRS;
        };
    }

    /** Returns the last accepted kind of a function. */
    public static SandboxKind newestSandboxKind(final int featureLevel) {
        return switch (featureLevel) {
            case 0, 1 -> SandboxKind.SYNTHETIC;
            case 2, 3, 4 -> SandboxKind.PROCESS;
            default -> SandboxKind.SERVER;
        };
    }
}
