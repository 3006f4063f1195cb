package io.berth.system;

import io.berth.config.JdkAccess;
import io.berth.ops.BerthCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The {@code berth} command in a process of its own, for tests that send it signals. */
public final class BerthProcess {
    private BerthProcess() {}

    /** Builds the process, which keeps its temporary files in the given directory. */
    public static ProcessBuilder of(final Path temporary, final String... arguments) {
        final List<String> line =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                JdkAccess.FLAG,
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "-Djava.io.tmpdir=" + temporary,
                                "-cp",
                                System.getProperty(
                                        "surefire.test.class.path",
                                        System.getProperty("java.class.path")),
                                BerthCommand.class.getName()));
        // The command's own cluster then starts as quickly as those of the tests.
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("io.berth."))
                .forEach(name -> line.add(1, "-D" + name + '=' + System.getProperty(name)));
        line.addAll(List.of(arguments));
        return new ProcessBuilder(line);
    }
}
