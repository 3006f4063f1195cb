package io.berth.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.concurrent.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Debian package, unpacked in a directory, and the programs that a test runs beside it. */
final class Installation implements AutoCloseable {
    static final Path DEB = Path.of(System.getProperty("deb"));
    static final Duration LIMIT = Duration.ofMinutes(3);

    private final Path directory;
    private final List<Process> started = new ArrayList<>();

    Installation(final Path directory) throws Exception {
        assumePrograms("dpkg-deb");
        this.directory = directory;
        run(0, "dpkg-deb", "--extract", DEB.toString(), ".");
    }

    static void assumePrograms(final String... programs) {
        for (final String program : programs) {
            assumeTrue(
                    Stream.of(System.getenv("PATH").split(":"))
                            .anyMatch(place -> Files.isExecutable(Path.of(place, program))),
                    program + " is not installed");
        }
    }

    /**
     * @param log name of the file that takes what it prints.
     */
    Process start(final String log, final String... command) throws IOException {
        final ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve(log).toFile());
        final Map<String, String> environment = builder.environment();
        environment.keySet().removeIf(name -> name.startsWith("BERTH_") || name.startsWith("XDG_"));
        environment.put("HOME", directory.toString());
        environment.put("PATH", directory.resolve("usr/bin") + ":" + System.getenv("PATH"));
        environment.put("BERTH_JAVA_HOME", System.getProperty("java.home"));
        environment.put("BERTH_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        environment.put("BERTH_WARM_UP_CALLS", "400");
        environment.put("BERTH_KEY", directory.resolve("operator.key").toString());
        final Process process = builder.start();
        started.add(process);
        return process;
    }

    /**
     * @return what it has printed.
     */
    String run(final int exitCode, final String... command) throws Exception {
        final Process process = start("said", command);
        assertTrue(
                process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS),
                () -> List.of(command) + " does not end");
        final String said = Files.readString(directory.resolve("said"));
        assertEquals(exitCode, process.exitValue(), () -> List.of(command) + "\n" + said);
        return said;
    }

    /** A line as it is typed into a shell. */
    String type(final int exitCode, final String line) throws Exception {
        return run(exitCode, "sh", "-c", line);
    }

    /** A process and all that it has started; it is killed first, lest it starts more. */
    static void kill(final Process process) {
        final List<ProcessHandle> children = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        children.forEach(ProcessHandle::destroyForcibly);
    }

    @Override
    public void close() {
        started.forEach(Process::destroy);
        Await.until(Duration.ofSeconds(40), () -> started.stream().noneMatch(Process::isAlive));
        started.stream().filter(Process::isAlive).forEach(Installation::kill);
    }

    static void assertHas(final String text, final String... patterns) {
        Stream.of(patterns).forEach(pattern -> find(pattern, text));
    }

    static String find(final String pattern, final String text) {
        final Matcher found = Pattern.compile(pattern).matcher(text);
        assertTrue(found.find(), () -> "no " + pattern + " in:\n" + text);
        return found.group();
    }

    /** Returns a page's first command that starts with these words, without its comment. */
    static String step(final String page, final String start) {
        return find("(?m)^" + Pattern.quote(start) + "[^#\n]*", page);
    }
}
