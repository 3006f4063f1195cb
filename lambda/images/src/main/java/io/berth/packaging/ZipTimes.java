package io.berth.packaging;

import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Date;
import java.util.Optional;
import org.apache.commons.compress.archivers.zip.X000A_NTFS;
import org.apache.commons.compress.archivers.zip.X5455_ExtendedTimestamp;
import org.apache.commons.compress.archivers.zip.ZipArchiveEntry;

/**
 * The modification times of zip entries. The basic field has steps of two seconds and no time zone.
 * Some tools add the exact time in an extra field.
 */
final class ZipTimes {
    /**
     * Stands for "no time" in Berth's reproducible zips. Files do not get it, because HTTP caches
     * would take a changed file with the same time and size for the old one.
     */
    private static final LocalDateTime NONE = LocalDateTime.of(2000, 2, 2, 12, 0);

    private ZipTimes() {}

    /** Marks an entry as having no time, with the same bytes in any time zone. */
    static void clear(final ZipArchiveEntry entry) {
        entry.setTime(NONE.atZone(ZoneId.systemDefault()).toInstant().toEpochMilli());
    }

    static void setExact(final ZipArchiveEntry entry, final FileTime time) {
        final X000A_NTFS exact = new X000A_NTFS();
        exact.setModifyFileTime(time);
        entry.addExtraField(exact);
    }

    /** Returns the entry's time, if it has one. A time without a zone is read as UTC. */
    static Optional<FileTime> of(final ZipArchiveEntry entry) {
        return exact(entry)
                .or(() -> basic(entry))
                .filter(time -> time.getEpochSecond() >= 0)
                .map(FileTime::from);
    }

    static boolean isExact(final ZipArchiveEntry entry) {
        return exact(entry).isPresent();
    }

    private static Optional<Instant> exact(final ZipArchiveEntry entry) {
        Date time = null;
        if (entry.getExtraField(X5455_ExtendedTimestamp.HEADER_ID)
                instanceof X5455_ExtendedTimestamp unix) {
            time = unix.getModifyJavaTime();
        }
        if (time == null
                && entry.getExtraField(X000A_NTFS.HEADER_ID) instanceof X000A_NTFS windows) {
            time = windows.getModifyJavaTime();
        }
        return Optional.ofNullable(time).map(Date::toInstant);
    }

    private static Optional<Instant> basic(final ZipArchiveEntry entry) {
        // The library has applied this JVM's zone.
        return Optional.of(
                        LocalDateTime.ofInstant(
                                Instant.ofEpochMilli(entry.getTime()), ZoneId.systemDefault()))
                .filter(time -> !time.equals(NONE))
                .map(time -> time.toInstant(ZoneOffset.UTC));
    }
}
