package io.berth.worker.history;

/** The scope of a concurrency limit. Codes are stable. */
public enum LimitKind {
    /** All runs of a tenant. */
    TENANT(1),
    /** The runs of a function that has reserved concurrency. */
    FUNCTION(2);

    private final int code;

    LimitKind(final int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the kind with this code, or null. */
    public static LimitKind of(final int code) {
        return switch (code) {
            case 1 -> TENANT;
            case 2 -> FUNCTION;
            default -> null;
        };
    }
}
