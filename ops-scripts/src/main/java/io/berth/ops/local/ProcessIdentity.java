package io.berth.ops.local;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.OptionalLong;

/**
 * Identifies a process by pid and start time, so that a reused pid never receives its signals.
 *
 * @param startTime clock ticks after boot from {@code /proc/<pid>/stat}, or epoch milliseconds on
 *     systems without /proc.
 */
public record ProcessIdentity(long pid, long startTime) {
    private static final int START_TIME_AFTER_COMMAND = 19;

    /** Returns the identity of the running process with this pid, or empty if there is none. */
    public static java.util.Optional<ProcessIdentity> of(final long pid) {
        final OptionalLong start = startTimeOf(pid);
        return start.isPresent()
                ? java.util.Optional.of(new ProcessIdentity(pid, start.getAsLong()))
                : java.util.Optional.empty();
    }

    /** Reads a pid file. Returns empty if the file is missing or malformed. */
    public static java.util.Optional<ProcessIdentity> read(final Path pidFile) {
        try {
            final String[] parts = Files.readString(pidFile).strip().split(" ");
            return parts.length == 2
                    ? java.util.Optional.of(
                            new ProcessIdentity(Long.parseLong(parts[0]), Long.parseLong(parts[1])))
                    : java.util.Optional.empty();
        } catch (final IOException | NumberFormatException ex) {
            return java.util.Optional.empty();
        }
    }

    public void write(final Path pidFile) throws IOException {
        Files.writeString(pidFile, pid + " " + startTime + System.lineSeparator());
    }

    /** Returns whether this process still exists and is not a zombie. */
    public boolean isAlive() {
        final OptionalLong start = startTimeOf(pid);
        return start.isPresent() && start.getAsLong() == startTime;
    }

    /**
     * Returns whether the process certainly runs in another directory, as it does when the pid file
     * was copied from another cluster. A moved directory still counts as the same.
     */
    boolean isElsewhere(final Path home) {
        try {
            return !Files.isSameFile(Path.of("/proc", Long.toString(pid), "cwd"), home);
        } catch (final IOException ex) {
            // Without /proc, or for another user's process, fall back to the command line.
            return ProcessHandle.of(pid)
                    .flatMap(handle -> handle.info().commandLine())
                    .filter(command -> !command.contains(home + File.separator))
                    .isPresent();
        }
    }

    /** Returns whether /proc shows this process as paused by SIGSTOP or a debugger. */
    public boolean isStopped() {
        final String[] fields = fieldsOf(pid);
        return fields != null
                && fields[START_TIME_AFTER_COMMAND].equals(Long.toString(startTime))
                && fields[0].equalsIgnoreCase("T");
    }

    /** Returns the fields of /proc/PID/stat from the state onward, or null if unavailable. */
    private static String[] fieldsOf(final long pid) {
        try {
            final String text = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
            // Count fields from the last ')', as the command may contain spaces and parentheses.
            final String[] fields = text.substring(text.lastIndexOf(')') + 2).split(" ");
            return fields.length > START_TIME_AFTER_COMMAND ? fields : null;
        } catch (final IOException | IndexOutOfBoundsException ex) {
            return null;
        }
    }

    /** Returns the start time, or empty if the process does not exist or is a zombie. */
    private static OptionalLong startTimeOf(final long pid) {
        final String[] fields = fieldsOf(pid);
        if (fields == null) {
            return Files.isDirectory(Path.of("/proc/self"))
                    ? OptionalLong.empty()
                    : ProcessHandle.of(pid)
                            .filter(ProcessHandle::isAlive)
                            .flatMap(handle -> handle.info().startInstant())
                            .map(Instant::toEpochMilli)
                            .map(OptionalLong::of)
                            .orElse(OptionalLong.empty());
        }
        return "Z".equals(fields[0]) || "X".equals(fields[0])
                ? OptionalLong.empty()
                : OptionalLong.of(Long.parseLong(fields[START_TIME_AFTER_COMMAND]));
    }
}
