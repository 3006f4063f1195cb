package io.berth.system;

import io.berth.ops.BerthCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.stream.Stream;

/** How a command of {@code berth} ended, and what it printed. */
public record Said(int code, String out, String err) {
    /** Runs the command of these words, and of further arguments that may have blanks. */
    public static Said run(final String words, final Object... more) {
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final String[] all =
                Stream.concat(Stream.of(words.split(" ")), Stream.of(more).map(Object::toString))
                        .toArray(String[]::new);
        final int code =
                BerthCommand.execute(new PrintStream(out, true), new PrintStream(err, true), all);
        return new Said(code, out.toString(), err.toString());
    }
}
