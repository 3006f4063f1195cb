package io.berth.build;

import io.berth.concurrent.Cleanup;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds and runs the programs of builds.
 *
 * @param environment the user's variables, with the settings of their registries.
 */
record Tools(Map<String, String> environment, BuildProgress progress) {
    private static final int TAIL_BYTES = 32 << 10;
    private static final int SHOWN_LINES = 30;
    private static final int MAX_CAUSE = 240;
    private static final long UPDATE_MS = 500;
    private static final Pattern ESCAPE = Pattern.compile("\033\\[[0-9;?]*[A-Za-z]");

    /** What npm, Yarn, pnpm, pip, uv, Maven, Gradle, Go and curl print without a network. */
    private static final Pattern OFFLINE =
            Pattern.compile(
                    "(?i)ENOTFOUND|EAI_AGAIN|ECONNREFUSED|ENETUNREACH|ETIMEDOUT|ENOTCACHED|could not resolve host|unknown ?host"
                            + "|failed to establish a new connection|dns error|network is unreachable|connection refused|connect timed out"
                            + "|failure in name resolution|name or service not known|dial tcp|offline mode|network was disabled");

    /** What npm, pnpm and Yarn print if an install script fails, which may download on its own. */
    private static final Pattern SCRIPT_FAILURE =
            Pattern.compile(
                    "npm (error|ERR!) command failed|ELIFECYCLE|: Command failed\\.|couldn't be built");

    /** The first line that matches the earliest of these is the most likely cause. */
    private static final List<Pattern> CAUSES =
            Stream.of(
                            "\\bBecause \\S",
                            "\\[(ERROR|FATAL)] \\S.*[^:\\s]\\s*$|\\berror( TS\\d+)?:|\\.go:\\d+:|ERR_PNPM",
                            "^npm (error|ERR!) (?!code|errno|syscall|path|command|\\s)",
                            "^ERROR: |^Error: (building|creating build) |^error |^\\s*╰─▶ |^> \\w.* (failed|not) |^make.*\\*\\*\\* ")
                    .map(Pattern::compile)
                    .toList();

    Optional<Path> find(final String program) {
        return Stream.of(environment.getOrDefault("PATH", "").split(File.pathSeparator))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Path.of(directory, program).toAbsolutePath())
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    Tools with(final BuildVariables variables) {
        return new Tools(variables.passed(), progress);
    }

    /** {@code remedy} completes a sentence such as "npm is not on the PATH: …". */
    String require(final String program, final String remedy) {
        return find(program)
                .orElseThrow(() -> missing(program + " is not on the PATH: " + remedy))
                .toString();
    }

    void say(final String line) {
        progress.announce(line);
    }

    static BuildFailure missing(final String cause) {
        return new BuildFailure("its build needs a tool, but " + cause, "", true);
    }

    /**
     * Returns the end of the program's output, or throws {@link BuildFailure}. The output goes to a
     * file, because a daemon that the program leaves behind would keep a pipe open.
     */
    String run(
            final Path directory,
            final Map<String, String> variables,
            final List<String> command,
            final Path log,
            final UnaryOperator<String> wording)
            throws IOException {
        final long start = log.toFile().length();
        final ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectInput(new File("/dev/null"))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().clear();
        builder.environment().putAll(environment);
        // A package's install script has no use for the keys of the cluster.
        builder.environment().keySet().removeIf(name -> name.startsWith("BERTH_"));
        builder.environment().put("PWD", directory.toString());
        builder.environment().putAll(variables);
        final String name = nameOf(command);
        final int status = await(builder.start(), name, log, start);
        final String output = wording.apply(tail(log, start));
        if (status == 0) {
            return output;
        }
        final List<String> lines = output.lines().filter(line -> !line.isBlank()).toList();
        final boolean isOffline =
                OFFLINE.matcher(output).find() && !SCRIPT_FAILURE.matcher(output).find();
        final String event =
                isOffline ? "cannot reach its registry" : "failed with exit code " + status;
        throw new BuildFailure(
                "%s %s: %s (its output is in %s)".formatted(name, event, causeIn(lines), log),
                String.join(
                        "\n", lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size())),
                isOffline);
    }

    /** The shell runs either a wrapper's file or a line, whose first word names the program. */
    private static String nameOf(final List<String> command) {
        final String program = command.get(command.get(0).equals("/bin/sh") ? 1 : 0);
        final String path = program.equals("-ec") ? firstProgramOf(command.get(2)) : program;
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Any of several lines may be the one that fails. */
    private static String firstProgramOf(final String script) {
        return script.contains("\n") ? "sh" : script.split("\\s")[0];
    }

    private int await(final Process process, final String name, final Path log, final long start)
            throws IOException {
        final long startNs = System.nanoTime();
        try (Cleanup onCtrlC = new Cleanup("berth-build-end", () -> end(process))) {
            while (!process.waitFor(UPDATE_MS, TimeUnit.MILLISECONDS)) {
                final String latest = tail(log, start).strip();
                final long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
                if (seconds > 0) {
                    final String line = latest.substring(latest.lastIndexOf('\n') + 1);
                    final String shown = line.isEmpty() ? "" : ": " + line;
                    progress.update("%s has run for %d s%s".formatted(name, seconds, shown));
                }
            }
            onCtrlC.keep();
            return process.exitValue();
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the build was interrupted");
        }
    }

    private static void end(final Process process) {
        final List<ProcessHandle> descendants = process.descendants().toList();
        process.destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
    }

    private static String tail(final Path log, final long start) throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(Math.max(start, Files.size(log) - TAIL_BYTES));
            return ESCAPE.matcher(new String(in.readNBytes(TAIL_BYTES), StandardCharsets.UTF_8))
                    .replaceAll("")
                    .replace('\r', '\n');
        }
    }

    private static String causeIn(final List<String> lines) {
        final String last = lines.isEmpty() ? "it printed nothing" : lines.get(lines.size() - 1);
        final String line =
                CAUSES.stream()
                        .flatMap(pattern -> lines.stream().filter(pattern.asPredicate()))
                        .findFirst()
                        .orElse(last);
        // esbuild names the place on the next line.
        final String next =
                lines.stream().skip(lines.indexOf(line) + 1L).findFirst().orElse("").strip();
        final String cause = (next.matches("\\S.*:\\d+:\\d+:") ? next + ' ' : "") + line.strip();
        return cause.length() > MAX_CAUSE ? cause.substring(0, MAX_CAUSE) + "…" : cause;
    }
}
