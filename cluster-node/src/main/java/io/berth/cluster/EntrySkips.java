package io.berth.cluster;

import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** Detects the log entries to skip (rule 32), at one comparison per entry. Single-threaded. */
final class EntrySkips {
    private static final String KEY = "berth.skip.entry";

    private final List<EntrySkip> skips;
    private final Consumer<String> log;
    private int next;
    private long nextPosition;

    /** The log receives one line for each skip that turns out to be unneeded. */
    EntrySkips(final List<EntrySkip> skips, final Consumer<String> log) {
        this.skips = skips.stream().sorted(Comparator.comparingLong(EntrySkip::position)).toList();
        this.log = log;
        point(0);
    }

    private void point(final int index) {
        next = index;
        nextPosition = index < skips.size() ? skips.get(index).position() : Long.MAX_VALUE;
    }

    /** Discards the skips up to this position, which the loaded snapshot already covers. */
    void startAt(final long position) {
        while (nextPosition <= position) {
            log.accept(
                    KEY
                            + ": position "
                            + nextPosition
                            + " lies before the snapshot at "
                            + position
                            + " and is not needed any more");
            point(next + 1);
        }
    }

    /** Returns the skip for the entry that ends at this position, or null to apply the entry. */
    EntrySkip take(final long position) {
        if (position < nextPosition) {
            return null;
        }
        while (position > nextPosition) {
            log.accept(
                    KEY
                            + ": no entry ends at position "
                            + nextPosition
                            + ", so nothing was skipped there");
            point(next + 1);
        }
        if (position < nextPosition) {
            return null;
        }
        final EntrySkip skip = skips.get(next);
        point(next + 1);
        return skip;
    }

    static void requireFit(final EntrySkip skip, final long digest) {
        if (!skip.fits(digest)) {
            throw new IllegalStateException(
                    "berth.skip.entry="
                            + skip
                            + " was given for another state: the rolling digest here is "
                            + EntrySkip.digest(digest));
        }
    }

    void onSkipped(final long position, final long digestBefore, final long digestAfter) {
        log.accept(
                "the entry at log position "
                        + position
                        + " was skipped because of berth.skip.entry: rolling digest "
                        + EntrySkip.digest(digestBefore)
                        + " before, "
                        + EntrySkip.digest(digestAfter)
                        + " after");
    }
}
