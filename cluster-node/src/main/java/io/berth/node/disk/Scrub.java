package io.berth.node.disk;

import com.sun.nio.file.ExtendedOpenOption;
import io.berth.node.disk.TermList.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.agrona.BitUtil;

/** Verifies all synced data of a running node, bypassing the page cache if possible. */
public final class Scrub {
    private static final int BLOCK = 4096;

    private final Path nodeDir;
    private final Pace pace;
    private final RecordingScanner scanner = new RecordingScanner(this::read);
    private final ByteBuffer aligned =
            ByteBuffer.allocateDirect((1 << 20) + 3 * BLOCK).alignedSlice(BLOCK);

    /** A throttle that is called before each read of up to 1 MiB. It may throw to abort. */
    public interface Pace {
        void beforeRead() throws IOException;
    }

    public Scrub(final Path nodeDir, final Pace pace) {
        this.nodeDir = nodeDir;
        this.pace = pace;
    }

    /**
     * Runs one pass.
     *
     * @throws DamageException on damage, but also on a race with a purge or write, so only a
     *     finding that recurs in a second pass is certain.
     */
    public void run() throws IOException {
        final SyncMark mark = SyncMark.read(nodeDir);
        if (mark == null) {
            return;
        }
        final TermList terms = TermList.read(nodeDir);
        terms.verify(mark);
        final ArchiveCatalog catalog = ArchiveCatalog.read(nodeDir.resolve("archive"));
        catalog.verifyChecksums(terms.recordings(mark));
        final Entry lastTerm = terms.lastTerm();
        if (lastTerm == null) {
            return;
        }
        VoteFile.verify(nodeDir, mark.vote(), lastTerm.termId());
        // The newest snapshot must exist, because only older ones are purged.
        for (final Entry part : terms.snapshots().values().stream().findFirst().orElse(List.of())) {
            if (part.index() < mark.entries()) {
                catalog.require(part.recordingId());
            }
        }
        for (final Entry entry : terms.entries().subList(0, mark.entries())) {
            final Recording part = entry.isSnapshot() ? catalog.get(entry.recordingId()) : null;
            if (part != null) {
                scanner.verify(part, part.start(), part.stop());
            }
        }
        final Recording log = catalog.require(lastTerm.recordingId());
        scanner.verify(log, log.start(), mark.position());
    }

    private int read(final Path file, final long offset, final byte[] into, final int length)
            throws IOException {
        pace.beforeRead();
        final int before = (int) (offset % BLOCK);
        aligned.clear().limit(BitUtil.align(before + length, BLOCK));
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, ExtendedOpenOption.DIRECT)) {
            final int read =
                    Math.max(0, Math.min(length, channel.read(aligned, offset - before) - before));
            aligned.get(before, into, 0, read);
            return read;
        } catch (final IOException | UnsupportedOperationException noDirectAccess) {
            return RecordingScanner.read(file, offset, into, length);
        }
    }
}
