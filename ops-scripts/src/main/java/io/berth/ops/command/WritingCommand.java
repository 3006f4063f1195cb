package io.berth.ops.command;

import io.berth.ops.Output;
import java.io.PrintStream;

/** A command that writes. */
public abstract class WritingCommand implements Runnable {
    /** Where results go. */
    protected PrintStream out;

    /** The same, with errors and progress. */
    protected Output output;

    /** Names the cell that is about to be changed; apart from the results, which programs read. */
    protected final void nameCell(final String name) {
        output.err().println("cluster: " + name);
    }

    /** Says where it writes, before it runs. */
    public final void writeTo(final Output target) {
        output = target;
        out = target.out();
    }
}
