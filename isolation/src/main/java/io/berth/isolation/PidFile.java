package io.berth.isolation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A file whose first number is a process, which may have ended since. */
record PidFile(Path file) {
    private static final Pattern NUMBER = Pattern.compile("\\d{1,10}");

    /** The one that sweep.sh looks for. */
    static PidFile in(final Path directory) {
        return new PidFile(directory.resolve("pid"));
    }

    void write(final long pid) throws IOException {
        Files.writeString(file, pid + "\n");
    }

    /** Empty also if the number now belongs to a process that is younger than the file. */
    Optional<ProcessHandle> process() {
        final Instant written = Instant.ofEpochMilli(file.toFile().lastModified()).plusSeconds(1);
        return unchecked()
                .filter(
                        process ->
                                process.info().startInstant().filter(written::isAfter).isPresent());
    }

    /** For one who knows that the number is still in use. Does not depend on the clock. */
    Optional<ProcessHandle> unchecked() {
        final Matcher number = NUMBER.matcher(KernelFiles.read(file));
        return number.find() ? ProcessHandle.of(Long.parseLong(number.group())) : Optional.empty();
    }
}
