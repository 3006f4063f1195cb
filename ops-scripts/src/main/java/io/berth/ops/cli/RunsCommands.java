package io.berth.ops.cli;

import java.io.PrintStream;

/** A command that consists of other commands. */
public interface RunsCommands {
    /** Runs {@code berth} in this process, and returns its exit code. */
    interface Berth {
        int execute(PrintStream out, PrintStream err, String... args);
    }

    /** Is called before the command runs. */
    void runWith(Berth berth);
}
