package io.berth.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Runs a program of this host, with a timeout. */
public final class Program {
    /** The class path of the test. */
    public static final String CLASS_PATH =
            System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));

    private final ProcessBuilder builder;
    private Duration timeout = Duration.ofMinutes(5);
    private String input = "";

    private Program(final List<String> line) {
        builder = new ProcessBuilder(line);
    }

    /**
     * Describes a command.
     *
     * @param words the start of the command, separated by spaces. It may be empty.
     * @param arguments further arguments, which may contain spaces. Collections and arrays are
     *     expanded.
     */
    public static Program of(final String words, final Object... arguments) {
        return new Program(line(words, arguments));
    }

    /** Describes a JVM with the test's Java and class path. Options precede the main class. */
    public static Program java(final Object... arguments) {
        return of(
                "",
                Path.of(System.getProperty("java.home"), "bin", "java"),
                "--add-opens=java.base/jdk.internal.misc=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                CLASS_PATH,
                arguments);
    }

    public static boolean isInstalled(final String... names) {
        return Stream.of(names).allMatch(name -> find(name).isPresent());
    }

    /** Returns the path of a program, or skips the test and names the missing program. */
    public static String require(final String name) {
        return find(name).orElseGet(() -> abort(name + " is not installed"));
    }

    /** Skips the test unless all of these programs are installed. */
    public static void requireAll(final String... names) {
        Stream.of(names).forEach(Program::require);
    }

    public Program in(final Path directory) {
        builder.directory(directory.toFile());
        return this;
    }

    public Program variable(final String name, final Object value) {
        return environment(variables -> variables.put(name, value.toString()));
    }

    /** Changes the environment, which starts as a copy of the test's. */
    public Program environment(final Consumer<Map<String, String>> change) {
        change.accept(builder.environment());
        return this;
    }

    /** Merges standard error into standard output, in the order in which they are written. */
    public Program mergingStreams() {
        builder.redirectErrorStream(true);
        return this;
    }

    /** Sets the standard input for {@link #run}. The default is empty. */
    public Program input(final String text) {
        input = text;
        return this;
    }

    /** Sets the timeout for {@link #run}. The default is five minutes. */
    public Program within(final Duration limit) {
        timeout = limit;
        return this;
    }

    /** Runs the program, which must succeed, and returns its standard output. */
    public String ok() {
        return run().ok();
    }

    /** Runs the program. The test fails if the program does not exit in time. */
    public Output run() {
        try {
            // With pipes, a child that outlives the program would block the reader.
            final Path in = Files.writeString(Files.createTempFile("berth-test-", null), input);
            final Path out = Files.createTempFile("berth-test-", null);
            final Path err = Files.createTempFile("berth-test-", null);
            try {
                return run(in, out, err);
            } finally {
                for (final Path file : List.of(in, out, err)) {
                    Files.delete(file);
                }
            }
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Returns the builder, for a test that needs the program's pipes. The caller must stop it. */
    public ProcessBuilder builder() {
        return builder;
    }

    /** Starts the program, which appends both streams to a log. The caller must stop it. */
    public Process start(final Path log) {
        try {
            return builder.redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                    .start();
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Kills a process and its descendants. The process dies first, so that it starts no more. */
    public static void kill(final Process process) {
        final List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly().onExit().join();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    private Output run(final Path in, final Path out, final Path err) throws IOException {
        final Process process =
                builder.redirectInput(in.toFile())
                        .redirectOutput(out.toFile())
                        .redirectError(err.toFile())
                        .start();
        final boolean isInTime = exitsInTime(process);
        if (!isInTime) {
            kill(process);
        }
        final String printed = new String(Files.readAllBytes(out), UTF_8);
        final String errors = new String(Files.readAllBytes(err), UTF_8);
        final String command = String.join(" ", builder.command());
        if (!isInTime) {
            throw new AssertionError(
                    "'%s' did not exit in time:%n%s%s".formatted(command, printed, errors));
        }
        return new Output(command, process.exitValue(), printed, errors, printed + errors);
    }

    private boolean exitsInTime(final Process process) {
        try {
            return process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private static Optional<String> find(final String name) {
        return Stream.of((System.getenv("PATH") + ":/usr/sbin").split(":"))
                .map(directory -> Path.of(directory).resolve(name))
                .filter(Files::isExecutable)
                .map(Path::toString)
                .findFirst();
    }

    /** Returns the command line that {@link #of} describes. */
    public static List<String> line(final String words, final Object... arguments) {
        return Stream.concat(
                        Stream.of(words.split(" ")).filter(word -> !word.isEmpty()),
                        expand(arguments))
                .toList();
    }

    private static Stream<String> expand(final Object argument) {
        if (argument instanceof Object[] array) {
            return Stream.of(array).flatMap(Program::expand);
        }
        return argument instanceof Collection<?> collection
                ? expand(collection.toArray())
                : Stream.of(argument.toString());
    }
}
