package io.berth.events.sources;

import io.berth.config.OpenJars;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.IoUtil;

/**
 * Starts poller processes with the member's own JVM, class path and system properties.
 *
 * @param directory holds their temporary files. Compression libraries unpack native code there,
 *     which a host's temporary directory may forbid.
 * @param silenceMs how long a process may be silent before it is killed.
 */
public record PollerJvm(Path directory, long heapBytes, long silenceMs) {
    /** The options that a second process can share. Others may name a port or a file. */
    private static final Pattern INHERITED =
            Pattern.compile("--add-(opens|exports|modules)=.*|-XX:Tier.*");

    /**
     * Returns the settings for the member in this directory, and removes what its last run has
     * left.
     */
    public static PollerJvm of(final Path memberDir) {
        final Path directory = memberDir.resolve("pollers");
        IoUtil.delete(directory.toFile(), true);
        return new PollerJvm(directory, Runtime.getRuntime().maxMemory(), 60_000);
    }

    Process start(final Path temporary) throws IOException {
        final List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xms32m",
                                "-Xmn24m",
                                "-Xmx" + (heapBytes >> 20) + 'm',
                                "-XX:+UseSerialGC",
                                "-XX:-UsePerfData",
                                "-Xlog:disable",
                                "-XX:+DisplayVMOutputToStderr",
                                "-XX:ErrorFile=" + directory.resolve("crash.log"),
                                "--enable-native-access=ALL-UNNAMED",
                                "-Djava.io.tmpdir=" + temporary));
        options().filter(INHERITED.asMatchPredicate()).forEach(command::add);
        command.add(PollerMain.class.getName());
        final ProcessBuilder builder =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment()
                .keySet()
                .removeAll(Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"));
        builder.environment().put("CLASSPATH", OpenJars.classPath(directory.resolve("lib")));
        return builder.start();
    }

    /**
     * Returns the properties that the operator has set, such as those for trust stores and
     * Kerberos.
     */
    static Map<String, String> properties() {
        return options()
                .filter(option -> option.startsWith("-D"))
                .map(option -> option.substring(2).split("=", 2)[0])
                .distinct()
                .collect(Collectors.toMap(name -> name, name -> System.getProperty(name, "")));
    }

    private static Stream<String> options() {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream();
    }
}
