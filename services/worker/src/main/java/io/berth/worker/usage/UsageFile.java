package io.berth.worker.usage;

import io.berth.events.usage.UsageReport;
import io.berth.events.wire.Cbor;
import io.berth.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps unacknowledged reports for the worker's next process. The file is not synced: an outdated
 * one does no harm, because its reports hold running totals.
 */
final class UsageFile {
    private final Path file;
    private final Consumer<String> log;
    private boolean hasFailed;

    UsageFile(final Path file, final Consumer<String> log) {
        this.file = file;
        this.log = log;
    }

    List<UsageReport> read() {
        try {
            return Files.exists(file)
                    ? List.of(Cbor.read(Files.readAllBytes(file), UsageReport[].class))
                    : List.of();
        } catch (final IOException | IllegalArgumentException problem) {
            log.accept(
                    "warning: the last usage of the previous run is not counted, because "
                            + file
                            + " cannot be read: "
                            + problem.getMessage());
            return List.of();
        }
    }

    void write(final List<UsageReport> reports) {
        try {
            if (reports.isEmpty()) {
                Files.deleteIfExists(file);
            } else {
                final Path next = file.resolveSibling(file.getFileName() + ".new");
                Files.move(
                        Files.write(
                                PrivateFiles.createFile(next, "rw-------"), Cbor.write(reports)),
                        file,
                        StandardCopyOption.ATOMIC_MOVE);
            }
            hasFailed = false;
        } catch (final IOException problem) {
            if (!hasFailed) {
                log.accept(
                        "warning: usage that the event store has not received would not survive a restart, because "
                                + file
                                + " cannot be written: "
                                + problem);
            }
            hasFailed = true;
        }
    }
}
