package io.berth.node.storage;

import io.berth.node.member.BackupSettings;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.agrona.IoUtil;

/**
 * One node's automatic backups, named like {@code node-0-20250131T060000Z}. Other files in the
 * directory are left alone, so nodes may share it.
 */
final class BackupStore {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT)
                    .withZone(ZoneOffset.UTC);

    private final BackupSettings settings;
    private final String prefix;

    /** Writes the files of a backup. */
    interface Content {
        void writeTo(SnapshotBackup.Target target) throws IOException;
    }

    BackupStore(final BackupSettings settings, final int node) {
        this.settings = settings;
        prefix = "node-" + node + "-";
    }

    /** Returns the times of this node's backups, oldest first. */
    List<Instant> times() {
        final String[] names = settings.directory().toFile().list();
        return names == null
                ? List.of()
                : Arrays.stream(names).flatMap(this::timeOf).sorted().toList();
    }

    /** Returns whether the interval that contains this time already has a backup. */
    boolean covers(final Instant time) {
        final long period = settings.period(time.getEpochSecond());
        return times().stream().anyMatch(own -> settings.period(own.getEpochSecond()) == period);
    }

    /**
     * Returns whether a newer backup exists, as after a restore. Backups dated in the future are
     * ignored, or a clock error would block all further backups.
     */
    private boolean hasLater(final Instant time, final Instant now) {
        return times().stream().anyMatch(own -> own.isAfter(time) && !own.isAfter(now));
    }

    /** Returns whether a snapshot taken at this time should be backed up. */
    boolean wants(final Instant time, final Instant now) {
        return !covers(time) && !hasLater(time, now);
    }

    /** Writes a backup, and only then deletes the oldest ones beyond the retention count. */
    Path add(final Instant time, final Content content) throws IOException {
        final List<Instant> others = times();
        final Path partial = settings.directory().resolve("." + prefix + "partial");
        IoUtil.delete(partial.toFile(), true);
        try (BackupDirectory directory = new BackupDirectory(partial)) {
            content.writeTo(directory);
            directory.complete();
        }
        DurableFiles.rename(partial, pathOf(time));
        for (int i = 0; i <= others.size() - settings.keep(); i++) {
            // Rename first, so that a half-deleted backup is not mistaken for a complete one.
            Files.move(pathOf(others.get(i)), partial);
            IoUtil.delete(partial.toFile(), true);
        }
        return pathOf(time);
    }

    private Path pathOf(final Instant time) {
        return settings.directory().resolve(prefix + TIME.format(time));
    }

    private Stream<Instant> timeOf(final String name) {
        try {
            return name.startsWith(prefix)
                            && Files.isDirectory(
                                    settings.directory().resolve(name), LinkOption.NOFOLLOW_LINKS)
                    ? Stream.of(TIME.parse(name.substring(prefix.length()), Instant::from))
                    : Stream.empty();
        } catch (final DateTimeParseException anothers) {
            return Stream.empty();
        }
    }
}
