package io.berth.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * The exit code of a command, and what it printed.
 *
 * @param out its standard output.
 * @param err its standard error.
 * @param text both streams. For {@link Berth} they are interleaved as a terminal shows them.
 */
public record Output(String command, int code, String out, String err, String text) {
    /** Asserts the exit code, and returns this output. */
    public Output exits(final int expected) {
        assertEquals(expected, code, this::toString);
        return this;
    }

    /** Asserts that the command succeeded, and returns its standard output. */
    public String ok() {
        return exits(0).out;
    }

    /** Asserts that the command printed each of these parts on either stream. */
    public Output has(final String... parts) {
        Texts.assertHas(text, parts);
        return this;
    }

    /** Asserts the exit code, and that standard error is exactly this line. */
    public Output failsWith(final int expected, final String line) {
        assertEquals(line, exits(expected).err.strip(), command);
        return this;
    }

    /** Asserts the exit code, and that standard error is one line with each of these parts. */
    public Output failsInOneLine(final int expected, final String... parts) {
        assertEquals(1, exits(expected).err.lines().count(), this::toString);
        Texts.assertHas(err, parts);
        return this;
    }

    @Override
    public String toString() {
        return "'%s' exited with %d:%n%s".formatted(command, code, text);
    }
}
