package io.berth.ops.cli;

import io.berth.ops.output.ProgressLine;
import io.berth.text.PlainText;
import java.io.PrintStream;

/** A command's two output streams: one for results and progress, and one for errors. */
public final class Output {
    private final PrintStream out;
    private final PrintStream err;

    public Output(final PrintStream out, final PrintStream err) {
        this.out = out;
        this.err = err;
    }

    public PrintStream out() {
        return out;
    }

    public PrintStream err() {
        return err;
    }

    /** Prints untrusted text to {@link #err()}, with control characters replaced. */
    public void tell(final String text) {
        text.lines().forEach(line -> err.println(PlainText.printable(line.replace("\t", "    "))));
    }

    /** Returns a progress line, which is rewritten in place if {@link #out()} is a terminal. */
    public ProgressLine progress() {
        return new ProgressLine(out, out == System.out && ProgressLine.isTerminal());
    }

    public void warn(final String warning) {
        tell("warning: " + warning);
    }
}
