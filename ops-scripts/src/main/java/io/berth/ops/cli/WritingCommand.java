package io.berth.ops.cli;

import java.io.PrintStream;

/** A command that prints output. */
public abstract class WritingCommand implements Runnable {
    /** The stream for results. */
    protected PrintStream out;

    /** The streams for results, errors and progress. */
    protected Output output;

    /** Prints which cluster will be changed, to standard error because programs parse results. */
    protected final void nameCell(final String name) {
        output.err().println("cluster: " + name);
    }

    /** Sets the output streams. Must be called before the command runs. */
    public final void writeTo(final Output target) {
        output = target;
        out = target.out();
    }
}
