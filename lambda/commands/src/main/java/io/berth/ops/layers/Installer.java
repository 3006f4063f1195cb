package io.berth.ops.layers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** One run of a package manager or an interpreter. It does not outlive the command. */
public final class Installer {
    private static final Duration LIMIT = Duration.ofMinutes(30);
    private static final int KEPT_LINES = 4;

    private final ProcessBuilder builder = new ProcessBuilder(new ArrayList<>());
    private Process started;

    /** Takes the program and its first arguments, as texts or paths. */
    public Installer(final List<?> command) {
        with(command);
    }

    /** Appends arguments. */
    public Installer with(final List<?> arguments) {
        arguments.forEach(word -> builder.command().add(word.toString()));
        return this;
    }

    /** Sets an environment variable. */
    public Installer set(final String variable, final String value) {
        builder.environment().put(variable, value);
        return this;
    }

    /**
     * Runs the program and returns the last line of its output.
     *
     * @throws IOException with the last lines of the output and then the advice, if it fails.
     */
    public String run(final String advice) throws IOException {
        final Process process = start();
        final CompletableFuture<Void> overdue =
                new CompletableFuture<Void>()
                        .completeOnTimeout(null, LIMIT.toSeconds(), TimeUnit.SECONDS);
        overdue.thenRun(this::stop);
        try (BufferedReader output = process.inputReader(UTF_8)) {
            process.getOutputStream().close();
            final Deque<String> last = lastLines(output);
            if (process.waitFor() == 0) {
                return last.isEmpty() ? "" : last.getLast();
            }
            final String program = builder.command().get(0);
            if (overdue.isDone()) {
                throw new IOException(
                        "%s did not finish within %d minutes"
                                .formatted(program, LIMIT.toMinutes()));
            }
            throw new IOException(
                    (last.isEmpty()
                                    ? program + " failed without a message"
                                    : String.join(" | ", last))
                            + advice);
        } catch (final InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        } finally {
            overdue.cancel(false);
            stop();
        }
    }

    /** The hook comes first and waits for the lock, so that no signal can miss the process. */
    private synchronized Process start() throws IOException {
        try {
            Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "berth-installer-stop"));
        } catch (final IllegalStateException exiting) {
            throw new InterruptedIOException("interrupted");
        }
        started = builder.redirectErrorStream(true).start();
        return started;
    }

    private static Deque<String> lastLines(final BufferedReader output) throws IOException {
        final Deque<String> last = new ArrayDeque<>();
        for (String line = output.readLine(); line != null; line = output.readLine()) {
            if (!line.isBlank() && !line.contains("complete log")) {
                last.add(line.strip());
            }
            if (last.size() > KEPT_LINES) {
                last.remove();
            }
        }
        return last;
    }

    private synchronized void stop() {
        if (started != null && started.isAlive()) {
            final List<ProcessHandle> children = started.descendants().toList();
            started.toHandle().destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
