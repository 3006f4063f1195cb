package io.berth.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The result of running a program, with the methods that find and run one.
 *
 * @param exitCode the program's exit code, or -1 if it was killed at its timeout.
 * @param output its standard output, and its standard error if the builder merges them.
 */
public record Subprocess(int exitCode, String output) {
    private static final int TIMED_OUT = -1;

    /** How long a program may wait for its full pipe to be emptied. */
    private static final long POLL_MS = 5;

    /** Returns the executables with this name in a search path such as PATH, in its order. */
    public static Stream<Path> find(final String searchPath, final String name) {
        return directories(searchPath).stream()
                .map(directory -> directory.resolve(name))
                .filter(Subprocess::isProgram);
    }

    /** Splits a search path. Skips entries that are relative or that the locale cannot encode. */
    public static List<Path> directories(final String searchPath) {
        return Stream.of(searchPath.split(File.pathSeparator))
                .flatMap(Subprocess::absolute)
                .toList();
    }

    /** Returns the path if it is absolute and valid, or else nothing. */
    public static Stream<Path> absolute(final String path) {
        try {
            return Stream.of(Path.of(path)).filter(Path::isAbsolute);
        } catch (final InvalidPathException ignored) {
            return Stream.empty();
        }
    }

    public static boolean isProgram(final Path file) {
        return Files.isExecutable(file) && !Files.isDirectory(file);
    }

    /**
     * Runs a program until it exits or times out. An interrupt kills it.
     *
     * @param input is written before any output is read, so it should be short.
     * @throws IOException if the program cannot be started.
     */
    public static Subprocess run(
            final ProcessBuilder builder, final String input, final Duration timeout)
            throws IOException {
        return run(builder, input, timeout, true);
    }

    /** Like {@link #run}, but defers an interrupt, so that a cleanup is never left half done. */
    public static Subprocess runUninterruptibly(
            final ProcessBuilder builder, final String input, final Duration timeout)
            throws IOException {
        return run(builder, input, timeout, false);
    }

    private static Subprocess run(
            final ProcessBuilder builder,
            final String input,
            final Duration timeout,
            final boolean isInterruptible)
            throws IOException {
        final Process process = builder.start();
        final long deadlineNs = System.nanoTime() + timeout.toNanos();
        final ByteArrayOutputStream output = new ByteArrayOutputStream();
        boolean isInterrupted = false;
        try (InputStream pipe = process.getInputStream()) {
            send(process, input);
            boolean hasExited = false;
            while (!hasExited && System.nanoTime() - deadlineNs < 0) {
                try {
                    hasExited =
                            process.waitFor(
                                    pipe.available() > 0 ? 0 : POLL_MS, TimeUnit.MILLISECONDS);
                } catch (final InterruptedException interrupt) {
                    isInterrupted = true;
                    if (isInterruptible) {
                        throw new InterruptedIOException("interrupted");
                    }
                }
                // A read must not block, because a child of the program may keep the pipe open.
                output.writeBytes(pipe.readNBytes(pipe.available()));
            }
            return new Subprocess(
                    hasExited ? process.exitValue() : TIMED_OUT, output.toString(UTF_8));
        } finally {
            process.destroyForcibly();
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Writes the input to a process and closes its standard input. */
    public static void send(final Process process, final String input) {
        try (OutputStream stream = process.getOutputStream()) {
            stream.write(input.getBytes(UTF_8));
        } catch (final IOException ignored) {
            // The process has exited; its status and output give the reason.
        }
    }

    public boolean succeeded() {
        return exitCode == 0;
    }

    public boolean timedOut() {
        return exitCode == TIMED_OUT;
    }
}
