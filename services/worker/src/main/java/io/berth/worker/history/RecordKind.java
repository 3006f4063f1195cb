package io.berth.worker.history;

/** The kinds of history records. Codes are stable; 0 marks an incomplete record. */
public enum RecordKind {
    /** A process has opened its history file. */
    OPENED(1),
    /** A process has closed its history file. The record holds the number of dropped records. */
    CLOSED(2),
    ASKED(3),
    PLACED(4),
    ANSWERED(5),
    INCARNATION(6),
    SANDBOX_STARTED(7),
    SANDBOX_STOPPED(8),
    BEGAN(9),
    STUCK(10),
    ENDED(11),
    FUNCTION(12),
    LIMIT(13),
    STRIKE(14),
    GONE(15),
    WARM_FROM(16),
    WARM_TO(17),
    QUIET(18),
    /** The start of a booked run. Other kinds identify that run by its token and run number. */
    BEGAN_BOOKED(19),
    /** The caller of a run in a shared sandbox received an outcome before the run finished. */
    GIVEN_UP(20),
    /** One attempt of an AWS SDK request reached its function. */
    ATTEMPTED(21);

    private static final RecordKind[] BY_CODE = new RecordKind[values().length + 1];

    static {
        for (final RecordKind kind : values()) {
            BY_CODE[kind.code] = kind;
        }
    }

    private final int code;

    RecordKind(final int code) {
        this.code = code;
    }

    public int code() {
        return code;
    }

    /** Returns the kind with this code, or null. */
    public static RecordKind of(final int code) {
        return code > 0 && code < BY_CODE.length ? BY_CODE[code] : null;
    }
}
