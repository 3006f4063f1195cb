package io.berth.bench.latency;

import io.berth.concurrent.Signals;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Controls a {@link Loader} in a separate process. Not thread-safe. */
final class LoaderProcess implements AutoCloseable {
    private static final List<String> OPTIONS = List.of("-Xms64m", "-Xmx256m");
    private static final long READY_S = 90;
    private static final long BEYOND_S = 60;

    private final String name;
    private final Process process;
    private final BufferedReader answers;
    private final Writer commands;

    private LoaderProcess(final String name, final Process process) {
        this.name = name;
        this.process = process;
        answers = process.inputReader(StandardCharsets.UTF_8);
        commands = new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8);
    }

    /** Starts the process, logging to {@code directory}; throws unless it becomes ready. */
    static LoaderProcess start(
            final String subject, final Path directory, final LoaderCommand loader) {
        final String name = "the loader of " + subject;
        final List<String> options = new ArrayList<>(OPTIONS);
        options.addAll(loader.jvmOptions());
        final LoaderProcess started;
        try {
            Files.createDirectories(directory);
            started =
                    new LoaderProcess(
                            name,
                            SubjectProcess.builder(
                                            directory,
                                            SubjectProcess.javaCommand(
                                                    options,
                                                    loader.mainClass(),
                                                    loader.arguments()))
                                    .redirectError(
                                            ProcessBuilder.Redirect.appendTo(
                                                    directory.resolve("loader.log").toFile()))
                                    .start());
        } catch (final IOException ex) {
            throw new IllegalStateException("cannot start " + name + ": " + ex.getMessage(), ex);
        }
        try {
            started.awaitReady();
            return started;
        } catch (final RuntimeException ex) {
            started.close();
            throw ex;
        }
    }

    private void awaitReady() {
        final String line = read(READY_S);
        if (!line.equals(Loader.READY)) {
            throw failed(line);
        }
    }

    /** Returns the process handle, for pausing and resuming. */
    ProcessHandle handle() {
        return process.toHandle();
    }

    /** Runs a load and waits for its result; throws if the load or the process fails. */
    LoadResult run(final Load load) {
        try {
            commands.write(load.format() + "\n");
            commands.flush();
        } catch (final IOException ex) {
            throw failed(ex.getMessage());
        }
        final String line = read(TimeUnit.NANOSECONDS.toSeconds(load.durationNs()) + BEYOND_S);
        if (line.startsWith(Loader.FAILED)) {
            throw failed(line);
        }
        try {
            return LoadResult.parse(line);
        } catch (final IllegalArgumentException ex) {
            throw failed(ex.getMessage());
        }
    }

    private IllegalStateException failed(final String line) {
        return new IllegalStateException(
                name
                        + ": "
                        + (line.startsWith(Loader.FAILED)
                                ? line.substring(Loader.FAILED.length())
                                : line));
    }

    /** Reads a line. On timeout it kills the process, the only way to unblock the read. */
    private String read(final long seconds) {
        final CompletableFuture<String> line = CompletableFuture.supplyAsync(this::readLine);
        try {
            return line.get(seconds, TimeUnit.SECONDS);
        } catch (final TimeoutException ex) {
            process.destroyForcibly();
            throw new IllegalStateException(name + " did not answer in " + seconds + " s", ex);
        } catch (final ExecutionException ex) {
            throw failed(String.valueOf(ex.getCause().getMessage()));
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", ex);
        }
    }

    private String readLine() {
        try {
            final String line = answers.readLine();
            return line == null ? Loader.FAILED + "has exited; see its log" : line;
        } catch (final IOException ex) {
            return Loader.FAILED + ex.getMessage();
        }
    }

    @Override
    public void close() {
        Signals.send("CONT", List.of(process.toHandle()));
        try {
            commands.write(Loader.QUIT + "\n");
            commands.flush();
        } catch (final IOException ignored) {
            // The process has already exited.
        }
        SubjectProcess.awaitExit(process);
    }
}
