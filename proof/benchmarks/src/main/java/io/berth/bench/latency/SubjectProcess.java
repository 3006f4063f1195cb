package io.berth.bench.latency;

import io.berth.bench.BenchJvm;
import io.berth.concurrent.Signals;
import io.berth.config.JdkAccess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A child process of a benchmarked system, with its own log file. Not thread-safe, except for
 * {@link #close()}.
 */
public final class SubjectProcess implements AutoCloseable {
    private static final Path SET_SID = Path.of("/usr/bin/setsid");
    private static final long GRACE_S = 10;
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final String name;
    private final Path log;
    private final Process process;

    private SubjectProcess(final String name, final Path log, final Process process) {
        this.name = name;
        this.log = log;
        this.process = process;
    }

    /**
     * Starts a JVM with this JVM's class path, the serial collector and the optimising compiler.
     *
     * @param name the name of the process and of its log file.
     * @param directory the working directory, which also holds the log.
     * @param jvmOptions additional options, such as the heap size.
     */
    public static SubjectProcess java(
            final String name,
            final Path directory,
            final List<String> jvmOptions,
            final String mainClass,
            final List<String> arguments) {
        return start(name, directory, javaCommand(jvmOptions, mainClass, arguments));
    }

    /** Returns the command line that {@link #java} runs. */
    static List<String> javaCommand(
            final List<String> jvmOptions, final String mainClass, final List<String> arguments) {
        final List<String> options =
                new ArrayList<>(
                        List.of(
                                "-XX:+UseSerialGC",
                                "-XX:-UsePerfData",
                                "-XX:+ExitOnOutOfMemoryError"));
        options.addAll(JdkAccess.optionsFor(Runtime.version()));
        options.addAll(jvmOptions);
        return BenchJvm.command(options, mainClass, arguments);
    }

    /** Starts a command, and logs its output to {@code name}.log in the directory. */
    public static SubjectProcess start(
            final String name, final Path directory, final List<String> command) {
        try {
            Files.createDirectories(directory);
            final Path log = directory.resolve(name + ".log");
            return new SubjectProcess(
                    name,
                    log,
                    builder(directory, command)
                            .redirectErrorStream(true)
                            .redirectInput(ProcessBuilder.Redirect.from(new File("/dev/null")))
                            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                            .start());
        } catch (final IOException ex) {
            throw new IllegalStateException("cannot start " + name + ": " + ex.getMessage(), ex);
        }
    }

    /** Uses setsid, so that Ctrl-C reaches only the parent, which stops its children in order. */
    static ProcessBuilder builder(final Path directory, final List<String> command) {
        final List<String> whole = new ArrayList<>();
        if (Files.isExecutable(SET_SID)) {
            whole.add(SET_SID.toString());
        }
        whole.addAll(command);
        final ProcessBuilder builder = new ProcessBuilder(whole).directory(directory.toFile());
        builder.environment().keySet().removeIf(key -> key.startsWith("BERTH_"));
        return builder;
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    /** Returns whether the process exists, even if it is paused. */
    public boolean isAlive() {
        return process.isAlive();
    }

    /** Waits until the condition holds; throws on timeout or if the process exits. */
    public void await(final String what, final int seconds, final BooleanSupplier condition) {
        final long limitNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (!condition.getAsBoolean()) {
            if (!isAlive()) {
                throw new IllegalStateException(name + " has ended: " + lastLine());
            }
            if (System.nanoTime() - limitNs >= 0) {
                throw new IllegalStateException(
                        "waited " + seconds + " s for " + what + " of " + name + ": " + lastLine());
            }
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    /** Waits, like {@link #await}, until a line of the process's log contains the text. */
    public void awaitLine(final String text, final int seconds) {
        await("'" + text + "'", seconds, () -> lines().stream().anyMatch(l -> l.contains(text)));
    }

    /** Returns the process's output so far. */
    public List<String> lines() {
        try {
            return Files.readAllLines(log);
        } catch (final IOException ex) {
            return List.of();
        }
    }

    /** Returns the last non-blank line of the process's output. */
    public String lastLine() {
        final List<String> lines = lines().stream().filter(line -> !line.isBlank()).toList();
        return lines.isEmpty() ? "no output" : lines.get(lines.size() - 1).strip();
    }

    /** Sends SIGTERM, and kills the process if it does not exit in time. */
    @Override
    public void close() {
        // Send SIGTERM before SIGCONT, so that a paused process handles it as soon as it resumes.
        process.destroy();
        Signals.send("CONT", List.of(process.toHandle()));
        awaitExit(process);
    }

    /** Waits for a process that was asked to exit, and kills it if it takes too long. */
    static void awaitExit(final Process process) {
        try {
            if (!process.waitFor(GRACE_S, TimeUnit.SECONDS)) {
                process.destroyForcibly().waitFor(GRACE_S, TimeUnit.SECONDS);
            }
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            process.destroyForcibly();
        }
    }
}
