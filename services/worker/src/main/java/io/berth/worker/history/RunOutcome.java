package io.berth.worker.history;

/** A run's outcome as reported by its worker (rule 21). Codes are stable. */
public enum RunOutcome {
    /** There was no run, or its outcome is not known. */
    NONE(0),
    COMPLETED(1),
    FAILED(2),
    TIMED_OUT(3),
    CANCELLED(4);

    private static final RunOutcome[] BY_CODE = values();

    private final int code;

    RunOutcome(final int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the outcome with this code, or null. */
    public static RunOutcome of(final int code) {
        return code >= 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
}
