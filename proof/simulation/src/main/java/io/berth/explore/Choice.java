package io.berth.explore;

/** One event that the explorer can choose to happen next. */
public record Choice(Kind kind, int a, int b) {
    /** The type of event, which also defines the meaning of {@code a} and {@code b}. */
    public enum Kind {
        /** The oldest message from peer {@code a} reaches the Raft log. */
        IN,
        /** The oldest pending response reaches peer {@code a}. */
        OUT,
        /** The oldest delayed message from a previous leader reaches peer {@code a}. */
        LATE_OUT,
        /** The oldest payload of client {@code a} reaches worker {@code b}. */
        RUN,
        /** The oldest reply of worker {@code b} reaches client {@code a}. */
        REPLY,
        /** Sandbox {@code b} of worker {@code a} finishes starting. */
        STARTED,
        /** Sandbox {@code b} of worker {@code a} fails to start. */
        START_FAILED,
        /** The run in slot {@code b} of worker {@code a} ends; slots are numbered per worker. */
        END,
        /** Client {@code a} makes its next call. */
        CALL,
        /** The caller cancels call {@code a}. */
        CANCEL,
        /** Time advances until a timer or timeout causes a visible change. */
        PASS,
        /** Peer {@code a} opens a new session. */
        CONNECT,
        /** The Raft log records the close of the oldest broken session. */
        LOG_CLOSE,
        /** The stalled link of peer {@code a} resumes delivery. */
        UNHOLD,
        /** Worker {@code a} restarts. */
        START,
        /** This and the following values inject the {@link Fault} of the same name. */
        CUT,
        HOLD,
        CRASH,
        LEADER,
        SILENT,
        LATE,
        OUTAGE,
        RESTART,
        DROP,
        UNPLUG
    }

    private static final int BITS = 8;
    private static final int MASK = (1 << BITS) - 1;
    private static final Kind[] KINDS = Kind.values();

    int code() {
        return kind.ordinal() << 2 * BITS | a << BITS | b;
    }

    static Choice of(final int code) {
        return new Choice(KINDS[code >> 2 * BITS], code >> BITS & MASK, code & MASK);
    }

    /** Returns the command-line form of this choice, {@code kind.a.b}. */
    public String label() {
        return kind.name().toLowerCase(java.util.Locale.ROOT).replace('_', '-') + '.' + a + '.' + b;
    }

    /** Parses a {@link #label()}, or throws IllegalArgumentException if it is malformed. */
    static Choice parse(final String label) {
        final String[] parts = label.trim().split("\\.");
        if (parts.length != 3) {
            throw new IllegalArgumentException(noChoice(label));
        }
        try {
            return new Choice(
                    Kind.valueOf(parts[0].toUpperCase(java.util.Locale.ROOT).replace('-', '_')),
                    Integer.parseInt(parts[1]),
                    Integer.parseInt(parts[2]));
        } catch (final IllegalArgumentException e) {
            throw new IllegalArgumentException(noChoice(label), e);
        }
    }

    private static String noChoice(final String label) {
        return "not a choice: '"
                + label
                + "'; the format is kind.a.b, for example in.0.0 or pass.0.0";
    }
}
