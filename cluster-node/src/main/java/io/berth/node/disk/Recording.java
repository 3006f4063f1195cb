package io.berth.node.disk;

import io.aeron.archive.client.AeronArchive;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.berth.code.FileTrees;
import io.berth.storage.DiskFaults;
import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.agrona.BitUtil;

/**
 * An archive recording: the Raft log, or one of the two parts of a snapshot.
 *
 * @param stop the end position, which is negative during recording and after a crash.
 */
record Recording(
        Path directory,
        long id,
        long start,
        long stop,
        int initialTermId,
        int termLength,
        int segmentLength,
        int sessionId) {
    boolean isStopped() {
        return stop >= 0;
    }

    /** Returns the position at which the segment file that holds this position begins. */
    long segmentBase(final long position) {
        return AeronArchive.segmentFileBasePosition(start, position, termLength, segmentLength);
    }

    Path segment(final long position) {
        return directory.resolve(id + "-" + segmentBase(position) + ".rec");
    }

    /**
     * Syncs the segments that hold these positions. Those that were purged meanwhile are skipped.
     */
    void sync(final long from, final long to) throws IOException {
        for (long base = segmentBase(Math.max(start, from)); base < to; base += segmentLength) {
            try {
                DurableFiles.sync(segment(base));
            } catch (final NoSuchFileException ignored) {
                // The segment was purged, so a newer snapshot covers it.
            }
        }
    }

    /** Writes the frames between these positions again, so that the next sync covers them. */
    void rewrite(final long from, final long to) throws IOException {
        for (long at = Math.max(start, from); at < to; at = segmentBase(at) + segmentLength) {
            if (Files.exists(segment(at))) {
                DurableFiles.rewrite(segment(at), at - segmentBase(at), to - segmentBase(at));
            }
        }
    }

    /** Erases everything from this position on, so that no stale frame follows the next one. */
    void cutAt(final long end) throws IOException {
        if (Files.exists(segment(end))) {
            try (RandomAccessFile file = new RandomAccessFile(segment(end).toFile(), "rw")) {
                file.setLength(end - segmentBase(end));
                file.setLength(segmentLength);
            } catch (final IOException failure) {
                throw DiskFaults.naming(segment(end), failure);
            }
            DurableFiles.sync(segment(end));
        }
        for (final Path file : FileTrees.list(directory)) {
            final String[] name = file.getFileName().toString().split("[-.]");
            if (file.getFileName().toString().matches(id + "-\\d{1,18}\\.rec")
                    && Long.parseLong(name[1]) > segmentBase(end)) {
                DurableFiles.delete(file);
            }
        }
    }

    boolean isPlausible() {
        return BitUtil.isPowerOfTwo(termLength)
                && termLength >= LogBufferDescriptor.TERM_MIN_LENGTH
                && BitUtil.isPowerOfTwo(segmentLength)
                && segmentLength >= termLength
                && start >= 0
                && start % FrameChecksum.HEADER == 0
                && (stop == AeronArchive.NULL_POSITION || stop >= start);
    }
}
