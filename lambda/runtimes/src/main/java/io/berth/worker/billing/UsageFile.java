package io.berth.worker.billing;

import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageRow;
import io.berth.events.wire.Cbor;
import io.berth.storage.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Keeps unacknowledged reports for the worker's next process. The file is not synced: an outdated
 * one does no harm, because its reports hold running totals.
 *
 * <p>While it cannot be written, an empty file marks each hour whose usage is only in memory. A
 * full disk still takes those.
 */
final class UsageFile {
    private final Path file;
    private final Path next;
    private final Consumer<String> log;
    private final Set<Long> markedHoursMs = new TreeSet<>();
    private boolean hasFailed;

    /** The name under which an unreadable file must be kept before the next write, or null. */
    private Path aside;

    UsageFile(final Path file, final Consumer<String> log) {
        this.file = file;
        this.log = log;
        next = file.resolveSibling(file.getFileName() + ".new");
    }

    /** Returns the saved reports, and one that shows a gap for each hour that may lack some. */
    List<UsageReport> read(final String worker) {
        final long nowMs = System.currentTimeMillis();
        final long oldestMs = oldestHour(nowMs);
        for (long hourMs = oldestMs; hourMs <= nowMs; hourMs += UsageRow.HOUR_MS) {
            if (Files.exists(markOf(hourMs))) {
                markedHoursMs.add(hourMs);
            }
        }
        final Set<Long> gapsMs = new TreeSet<>(markedHoursMs);
        final List<UsageReport> reports = new ArrayList<>();
        try {
            reports.addAll(List.of(Cbor.read(Files.readAllBytes(file), UsageReport[].class)));
        } catch (final NoSuchFileException ignored) {
            // The store has acknowledged everything, or this is the first start.
        } catch (final IOException | IllegalArgumentException problem) {
            aside = file.resolveSibling(file.getFileName() + ".unreadable-" + nowMs);
            log.accept(
                    "warning: 'berth usage' reports a gap, because %s cannot be read, and is kept as %s: %s"
                            .formatted(file, aside.getFileName(), problem.getMessage()));
            gapsMs.add(
                    UsageRow.hourOf(
                            Math.max(oldestMs, Math.min(nowMs, file.toFile().lastModified()))));
        }
        if (!canCreateFiles()) {
            // The previous process could then leave no mark either.
            gapsMs.add(UsageRow.hourOf(nowMs));
        }
        for (final long hourMs : gapsMs) {
            reports.add(
                    new UsageReport(
                            UUID.randomUUID(),
                            worker,
                            hourMs,
                            hourMs,
                            UsageReport.End.KILLED,
                            List.of()));
        }
        return reports;
    }

    /** The store refuses a report of an hour that it has closed. */
    private static long oldestHour(final long nowMs) {
        return UsageRow.hourOf(nowMs - UsageReport.MAX_AGE_MS + UsageRow.HOUR_MS);
    }

    private boolean canCreateFiles() {
        try {
            Files.delete(Files.write(next, new byte[0]));
            return true;
        } catch (final IOException readOnly) {
            return false;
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
        mark(hasFailed ? reports.stream().map(UsageReport::hourMs).toList() : List.of());
    }

    private void mark(final List<Long> hoursMs) {
        markedHoursMs.removeIf(
                hourMs -> !hoursMs.contains(hourMs) && markOf(hourMs).toFile().delete());
        try {
            for (final long hourMs : hoursMs) {
                PrivateFiles.createFile(markOf(hourMs), "rw-------");
                markedHoursMs.add(hourMs);
            }
        } catch (final IOException ignored) {
            // The next process reports a gap if it cannot create files either.
        }
    }

    private Path markOf(final long hourMs) {
        return file.resolveSibling(file.getFileName() + ".unsaved-" + hourMs);
    }
}
