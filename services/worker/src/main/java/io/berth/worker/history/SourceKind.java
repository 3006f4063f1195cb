package io.berth.worker.history;

/** The kind of process that wrote a history file. Codes are stable. */
public enum SourceKind {
    CLIENT(1),
    WORKER(2),
    /** The test driver, which injects faults, sets limits and marks when all work must be done. */
    DRILL(3);

    private final int code;

    SourceKind(final int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the kind with this code, or null. */
    public static SourceKind of(final int code) {
        return switch (code) {
            case 1 -> CLIENT;
            case 2 -> WORKER;
            case 3 -> DRILL;
            default -> null;
        };
    }
}
