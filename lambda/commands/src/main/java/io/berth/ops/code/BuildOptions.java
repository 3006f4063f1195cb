package io.berth.ops.code;

import io.berth.ops.cli.Checks;
import picocli.CommandLine.Option;

/** The options that decide whether code is built. */
public final class BuildOptions {
    @Option(
            names = "--no-build",
            description =
                    "Deploy the files as they are, or the result of your own build, and run none of the project's code.")
    private boolean isOff;

    @Option(
            names = "--rebuild",
            description = "Build from the sources, without cached results and installed packages.")
    private boolean isForced;

    private boolean hasForced;

    public boolean isOff() {
        return isOff;
    }

    /** Returns true at most once, so that {@code --watch} rebuilds only at its start. */
    boolean takeForced() {
        Checks.check(!isOff || !isForced, "--no-build and --rebuild exclude each other");
        final boolean isFirst = !hasForced;
        hasForced = true;
        return isForced && isFirst;
    }
}
