package io.berth.proof.partition;

import io.berth.errors.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs a system command and holds its result.
 *
 * @param exit the exit code, or {@link #NOT_FOUND} if there is no such command.
 * @param output standard output and standard error combined.
 */
public record SystemCommand(int exit, String output) {
    static final int NOT_FOUND = 127;
    private static final long LIMIT_S = 10;
    private static final List<Path> SYSTEM_PATHS =
            List.of(Path.of("/usr/sbin"), Path.of("/sbin"), Path.of("/usr/bin"), Path.of("/bin"));

    /** Runs a command and returns its result, whatever its exit code. */
    static SystemCommand tryRun(final List<String> command) {
        return run(command, "");
    }

    /** Runs a command and returns its output. Throws {@link Failure} if the command fails. */
    public static String mustRun(final List<String> command) {
        return mustRun(command, "");
    }

    /** Like {@link #mustRun(List)}, with text for the command's standard input. */
    static String mustRun(final List<String> command, final String input) {
        final SystemCommand done = run(command, input);
        if (!done.succeeded()) {
            throw new Failure("'" + String.join(" ", command) + "' failed: " + done.reason());
        }
        return done.output;
    }

    boolean succeeded() {
        return exit == 0;
    }

    /** Returns the first non-blank line of output, or the exit code if there is none. */
    String reason() {
        return output.lines()
                .filter(line -> !line.isBlank())
                .findFirst()
                .map(String::strip)
                .orElse("exit code " + exit);
    }

    private static SystemCommand run(final List<String> command, final String input) {
        try {
            final Process process =
                    new ProcessBuilder(resolved(command)).redirectErrorStream(true).start();
            // Input and output fit into the pipe buffers, so writing first cannot deadlock.
            try (var in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.UTF_8));
            }
            final String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!process.waitFor(LIMIT_S, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new Failure("'" + String.join(" ", command) + "' did not exit in time");
            }
            return new SystemCommand(process.exitValue(), output);
        } catch (final IOException ex) {
            return new SystemCommand(NOT_FOUND, ex.getMessage());
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new Failure("interrupted while '" + String.join(" ", command) + "' ran", ex);
        }
    }

    /** Resolves the program in the system directories, which root's PATH may lack. */
    private static List<String> resolved(final List<String> command) {
        return find(command.get(0))
                .map(
                        path -> {
                            final List<String> full = new java.util.ArrayList<>(command);
                            full.set(0, path.toString());
                            return full;
                        })
                .orElse(command);
    }

    /** Finds a program in the system directories. */
    public static java.util.Optional<Path> find(final String name) {
        return SYSTEM_PATHS.stream()
                .map(directory -> directory.resolve(name))
                .filter(Files::isExecutable)
                .findFirst();
    }
}
