package io.berth.worker.usage;

import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageRow;
import io.berth.events.wire.Cbor;
import io.berth.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Keeps unacknowledged reports for the worker's next process. The file is not synced: an outdated
 * one does no harm, because its reports hold running totals.
 */
final class UsageFile {
    private final Path file;
    private final Consumer<String> log;
    private boolean hasFailed;

    /** The name under which an unreadable file must be kept before the next write, or null. */
    private Path aside;

    UsageFile(final Path file, final Consumer<String> log) {
        this.file = file;
        this.log = log;
    }

    /** For a file that cannot be read, returns a report that shows this worker's gap. */
    List<UsageReport> read(final String worker) {
        try {
            return List.of(Cbor.read(Files.readAllBytes(file), UsageReport[].class));
        } catch (final NoSuchFileException none) {
            return List.of();
        } catch (final IOException | IllegalArgumentException problem) {
            final long nowMs = System.currentTimeMillis();
            aside = file.resolveSibling(file.getFileName() + ".unreadable-" + nowMs);
            log.accept(
                    "warning: 'berth usage' reports a gap, because %s cannot be read, and is kept as %s: %s"
                            .formatted(file, aside.getFileName(), problem.getMessage()));
            // The store refuses a report of an hour that it has closed.
            final long oldestMs = nowMs - UsageReport.MAX_AGE_MS + UsageRow.HOUR_MS;
            final long hourMs =
                    UsageRow.hourOf(
                            Math.max(oldestMs, Math.min(nowMs, file.toFile().lastModified())));
            return List.of(
                    new UsageReport(
                            UUID.randomUUID(),
                            worker,
                            hourMs,
                            hourMs,
                            UsageReport.End.KILLED,
                            List.of()));
        }
    }

    void write(final List<UsageReport> reports) {
        try {
            if (aside != null && !Files.notExists(file)) {
                Files.move(file, aside);
            }
            aside = null;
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
