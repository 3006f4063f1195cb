package io.berth.worker.history;

/** A call's outcome as reported to its caller (rule 15). Codes are stable. */
public enum CallEnd {
    /** The function certainly did not start. */
    NOT_RUN(1),
    /** The function ran, and the caller learned how the run finished. */
    RAN(2),
    /** The payload was sent, but no result arrived. */
    UNKNOWN(3);

    private final int code;

    CallEnd(final int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the outcome with this code, or null. */
    public static CallEnd of(final int code) {
        return switch (code) {
            case 1 -> NOT_RUN;
            case 2 -> RAN;
            case 3 -> UNKNOWN;
            default -> null;
        };
    }
}
