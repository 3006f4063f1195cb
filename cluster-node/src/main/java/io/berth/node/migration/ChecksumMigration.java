package io.berth.node.migration;

import io.berth.storage.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Adds checksums to the frames that releases 0.1 and 0.2 wrote, which have their session ID in that
 * place. It changes nothing else in a frame, and a marker file is on disk before the first change
 * and until the last is synced. While the marker exists, a frame may have either form, or parts of
 * both, so an interrupted migration is simply run again.
 */
public final class ChecksumMigration {

    /** Rewrites the checksums of some frames. */
    public interface Range {
        void rewrite() throws IOException;
    }

    private final Path marker;
    private final List<Range> ranges = new ArrayList<>();

    public ChecksumMigration(final Path archiveDir) {
        marker = archiveDir.resolve("adding-checksums");
    }

    /** Returns whether it has begun, so that a wrong checksum is no sign of damage. */
    public boolean isUnfinished() {
        return Files.exists(marker);
    }

    /** Returns whether the catalog's checksums count. Those releases do not update them. */
    public boolean isCatalogChecked() {
        return ranges.isEmpty() && !isUnfinished();
    }

    /** Notes frames that lack checksums. */
    public void add(final Range range) {
        ranges.add(range);
    }

    /** Writes the marker, if there is anything to do. Call it before any other change. */
    public void begin() throws IOException {
        if (!ranges.isEmpty()) {
            DurableFiles.write(marker, new byte[0]);
        }
    }

    public void run() throws IOException {
        for (final Range range : ranges) {
            range.rewrite();
        }
    }

    /** Removes the marker. Call it once the archive is synced. */
    public void finish() throws IOException {
        DurableFiles.delete(marker);
    }
}
