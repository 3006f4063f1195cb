package io.berth.worker.history;

/** The progress of a change to a concurrency limit. Codes are stable. */
public enum LimitPhase {
    /** The command is about to be sent, so either the old or the new limit may apply. */
    ASKED(1),
    /** The command was acknowledged, so only the new limit applies. */
    IN_FORCE(2);

    private final int code;

    LimitPhase(final int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the phase with this code, or null. */
    public static LimitPhase of(final int code) {
        return switch (code) {
            case 1 -> ASKED;
            case 2 -> IN_FORCE;
            default -> null;
        };
    }
}
