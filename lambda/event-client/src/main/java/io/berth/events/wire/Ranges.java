package io.berth.events.wire;

/** Checks the fields of messages, so that an invalid one never reaches the Raft log. */
public final class Ranges {
    public static final int MAX_PAYLOAD = 1 << 20;
    private static final int MAX_NAME = 256;

    private Ranges() {}

    /** Names are parts of keys, which a NUL separates. */
    public static void name(final String what, final String name, final int shortest) {
        within("the length of the " + what, name.length(), shortest, MAX_NAME);
        if (name.indexOf(0) >= 0) {
            throw new IllegalArgumentException("the " + what + " must not contain a NUL character");
        }
    }

    public static void within(
            final String what, final long value, final long least, final long most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    what + " must be " + least + " to " + most + ", not " + value);
        }
    }
}
