package io.berth.isolation;

import io.berth.kernel.KernelFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A file whose first number is the ID of a process, which may have exited since. */
record PidFile(Path file) {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,10}");

    /** Returns the directory's PID file, under the name that sweep.sh expects. */
    static PidFile in(final Path directory) {
        return new PidFile(directory.resolve("pid"));
    }

    void write(final long pid) throws IOException {
        Files.writeString(file, pid + "\n");
    }

    /** Returns the process, or empty if it has exited or a newer process has reused its ID. */
    Optional<ProcessHandle> process() {
        final Instant written = Instant.ofEpochMilli(file.toFile().lastModified()).plusSeconds(1);
        return unchecked()
                .filter(
                        process ->
                                process.info().startInstant().filter(written::isAfter).isPresent());
    }

    /** Returns the process without checking for ID reuse, and so without relying on the clock. */
    Optional<ProcessHandle> unchecked() {
        final Matcher number = NUMBER.matcher(KernelFiles.read(file));
        return number.find() ? ProcessHandle.of(Long.parseLong(number.group())) : Optional.empty();
    }
}
