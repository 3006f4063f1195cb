package io.berth.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.LowPorts;
import io.berth.programs.Subprocess;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds and runs the host's programs, which do not inherit the worker's environment. */
final class Programs {
    static final String SHELL = "/bin/sh";
    static final String SYSTEM_PATH =
            "/usr/local/bin:/usr/bin:/bin:/usr/local/sbin:/usr/sbin:/sbin";

    /** The timeout for helper programs, long enough not to mistake a busy host for a broken one. */
    static final long PATIENCE_SECONDS = 60;

    private static final Duration LONGEST_RUN = Duration.ofMinutes(30);
    private static final Optional<String> SETSID = find("setsid");

    /**
     * A front end in this process may bind low ports. No function may, and bubblewrap refuses to
     * start so.
     */
    private static final List<String> UNPRIVILEGED =
            LowPorts.isInherited()
                    ? List.of(
                            find("setpriv").orElse("setpriv"),
                            "--ambient-caps=-net_bind_service",
                            "--inh-caps=-net_bind_service")
                    : List.of();

    private Programs() {}

    /** A condition to wait for. It throws an exception if it can never become true. */
    interface Condition {
        boolean holds() throws IOException;
    }

    static Optional<String> find(final String name) {
        return Subprocess.find(SYSTEM_PATH + ":" + System.getenv("PATH"), name)
                .map(Path::toString)
                .findFirst();
    }

    static String require(final String name, final String debianPackage) throws IOException {
        return find(name)
                .orElseThrow(
                        () ->
                                new IOException(
                                        name
                                                + " is not installed (package "
                                                + debianPackage
                                                + ")"));
    }

    /** Uses a new session, so that Ctrl-C reaches only the worker, which lets its calls finish. */
    static ProcessBuilder builder(final List<String> command) {
        final ProcessBuilder builder =
                new ProcessBuilder(
                        Stream.of(UNPRIVILEGED.stream(), SETSID.stream(), command.stream())
                                .flatMap(part -> part)
                                .toList());
        builder.environment().clear();
        builder.environment().put("PATH", SYSTEM_PATH);
        return builder.redirectErrorStream(true);
    }

    /** Runs a program, and returns its output as one line. */
    static String run(final List<String> command, final String input) throws IOException {
        return oneLine(outputOf(builder(command), input, Duration.ofSeconds(PATIENCE_SECONDS)));
    }

    /** Runs a program that may take minutes, and returns its output. */
    static List<String> linesOf(final List<String> command) throws IOException {
        return linesOf(builder(command));
    }

    static List<String> linesOf(final ProcessBuilder builder) throws IOException {
        return outputOf(builder, "", LONGEST_RUN).lines().toList();
    }

    private static String outputOf(
            final ProcessBuilder builder, final String input, final Duration timeout)
            throws IOException {
        final Subprocess result = Subprocess.runUninterruptibly(builder, input, timeout);
        if (!result.succeeded()) {
            throw new IOException(oneLine(result.output()));
        }
        return result.output();
    }

    /** Returns one of this package's scripts. */
    static String resource(final String name) throws IOException {
        try (InputStream script = Programs.class.getResourceAsStream(name)) {
            return new String(script.readAllBytes(), UTF_8);
        }
    }

    /** Writes the input to a process and leaves its standard input open. */
    static void write(final Process process, final String input) {
        try {
            process.getOutputStream().write(input.getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (final IOException ignored) {
            // The process has exited; its status and output give the reason.
        }
    }

    /**
     * Starts a script, and waits until it signals readiness with a NUL on standard error, which
     * stays open.
     */
    static Process startUntilReady(
            final List<String> wrapper, final String script, final Redirect output)
            throws IOException {
        final Process process =
                builder(with(wrapper, SHELL, "-ec", script))
                        .redirectErrorStream(false)
                        .redirectOutput(output)
                        .start();
        awaitReady(process, process.getErrorStream());
        return process;
    }

    /** Reads a process's output up to a NUL. Kills the process if none comes. */
    static void awaitReady(final Process process, final InputStream output) throws IOException {
        final CompletableFuture<Process> watch = new CompletableFuture<>();
        watch.orTimeout(PATIENCE_SECONDS, TimeUnit.SECONDS)
                .exceptionally(late -> process.destroyForcibly());
        try {
            final ByteArrayOutputStream said = new ByteArrayOutputStream();
            for (int next = output.read(); next != 0; next = output.read()) {
                if (next < 0) {
                    process.destroyForcibly();
                    throw new IOException(oneLine(said.toString(UTF_8)));
                }
                said.write(next);
            }
        } finally {
            watch.complete(process);
        }
    }

    /** Keeps waiting when interrupted, so that a cleanup is never left half done. */
    static boolean awaitExit(final Process process, final long milliseconds) {
        try {
            return process.waitFor(milliseconds, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException interrupted) {
            final boolean ended = awaitExit(process, milliseconds);
            Thread.currentThread().interrupt();
            return ended;
        }
    }

    static void await(final String what, final Condition condition) throws IOException {
        final long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS);
        while (!condition.holds()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException("waited " + PATIENCE_SECONDS + " s for " + what);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
    }

    /** Returns the output available so far, as one line. */
    static String said(final InputStream output) throws IOException {
        return oneLine(new String(output.readNBytes(output.available()), UTF_8));
    }

    static String oneLine(final String text) {
        return text.isBlank() ? "it gave no reason" : text.strip().replaceAll("\\s+", " ");
    }

    static List<String> with(final List<String> command, final String... more) {
        return Stream.concat(command.stream(), Stream.of(more)).toList();
    }

    /** Quotes any text as a single shell word. */
    static String quote(final Object word) {
        return "'" + word.toString().replace("'", "'\\''") + "'";
    }

    static String line(final List<String> words) {
        return words.stream().map(Programs::quote).collect(Collectors.joining(" "));
    }

    /** Returns the command prefix for a mount namespace whose mounts the host does not see. */
    static List<String> ownMounts() throws IOException {
        return List.of(require("unshare", "util-linux"), "--mount", "--propagation", "slave");
    }

    /**
     * Returns the command prefix that may mount in the namespace of a guest's outermost process.
     */
    static List<String> mountsOf(final long pid) throws IOException {
        final List<String> enter =
                List.of(
                        require("nsenter", "util-linux"),
                        "--target",
                        Long.toString(pid),
                        "--mount");
        return GuestUser.WORKER_IS_ROOT ? enter : with(enter, "--user", "--preserve-credentials");
    }
}
