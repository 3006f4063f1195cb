package io.berth.proof.partition;

import io.berth.errors.Failure;
import io.berth.programs.Subprocess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs commands from the system directories, which root's PATH may lack. */
public final class SystemCommand {
    private static final int NOT_FOUND = 127;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private SystemCommand() {}

    /** Runs a command and returns its result, whatever its exit code. */
    static Subprocess tryRun(final List<String> command) {
        return run(command, "");
    }

    /** Runs a command and returns its output. Throws {@link Failure} if the command fails. */
    public static String mustRun(final List<String> command) {
        return mustRun(command, "");
    }

    /** Like {@link #mustRun(List)}, with text for the command's standard input. */
    static String mustRun(final List<String> command, final String input) {
        final Subprocess result = run(command, input);
        if (!result.succeeded()) {
            throw new Failure("'" + String.join(" ", command) + "' failed: " + reason(result));
        }
        return result.output();
    }

    /** Returns the first non-blank line of output, or the exit code if there is none. */
    static String reason(final Subprocess result) {
        return result.output()
                .strip()
                .lines()
                .findFirst()
                .map(String::strip)
                .orElse("exit code " + result.exitCode());
    }

    private static Subprocess run(final List<String> command, final String input) {
        final List<String> resolved = new ArrayList<>(command);
        find(command.get(0)).ifPresent(program -> resolved.set(0, program.toString()));
        try {
            final Subprocess result =
                    Subprocess.runUninterruptibly(
                            new ProcessBuilder(resolved).redirectErrorStream(true), input, TIMEOUT);
            if (result.timedOut()) {
                throw new Failure("'" + String.join(" ", command) + "' did not exit in time");
            }
            return result;
        } catch (final IOException ex) {
            return new Subprocess(NOT_FOUND, ex.getMessage());
        }
    }

    public static Optional<Path> find(final String name) {
        return Subprocess.find("/usr/sbin:/sbin:/usr/bin:/bin", name).findFirst();
    }
}
