package io.berth.bench;

import io.berth.config.JdkAccess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Options for the fresh JVM in which each fleet is measured, with a node's garbage collector. */
public final class BenchJvm {
    private static final String HEAP = "2g";
    private static final List<String> STORM_HEAP =
            List.of("-Xms4g", "-Xmx4g", "-Xmn1800m", "-XX:+AlwaysPreTouch");

    private BenchJvm() {}

    public static List<String> options(final boolean hugePages) {
        return options(List.of("-Xms" + HEAP, "-Xmx" + HEAP), hugePages);
    }

    /**
     * Returns the options for storms: a pre-touched heap, large enough to avoid GC during a run.
     */
    public static List<String> stormOptions(final boolean hugePages) {
        return options(STORM_HEAP, hugePages);
    }

    private static List<String> options(final List<String> heap, final boolean hugePages) {
        final List<String> options = new ArrayList<>(heap);
        options.add("-XX:+UseSerialGC");
        options.add("-XX:-UsePerfData");
        if (hugePages) {
            options.add("-XX:+UseTransparentHugePages");
        }
        options.addAll(JdkAccess.optionsFor(Runtime.version()));
        return options;
    }

    /** Returns the command that runs a class with this JVM's Java binary and class path. */
    public static List<String> command(
            final List<String> options, final String mainClass, final List<String> arguments) {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.add("-cp");
        // Under Surefire, java.class.path holds only Surefire's own jar.
        command.add(
                System.getProperty(
                        "surefire.test.class.path", System.getProperty("java.class.path")));
        command.add(mainClass);
        command.addAll(arguments);
        return command;
    }
}
