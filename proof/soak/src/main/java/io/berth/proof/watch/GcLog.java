package io.berth.proof.watch;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.collections.LongLongConsumer;

/**
 * Follows a JVM's {@code -Xlog:gc} file, which each JVM start overwrites. Counts the collections
 * after the first {@link #look}. Not thread safe.
 */
public final class GcLog {
    private static final Pattern HEAP =
            Pattern.compile("Heap address: (0x[0-9a-fA-F]{1,16}), size: (\\d{1,9}) MB");
    private static final Pattern PAUSE =
            Pattern.compile(
                    "GC\\(\\d+\\) Pause .*?(?:(\\d+)M->(\\d+)M\\(\\d+M\\) )?(\\d+\\.\\d+)ms$");
    private static final Pattern TIME = Pattern.compile("\\[(\\d{1,18})ns *]");
    private static final int MAX_AT_ONCE = 1 << 20;
    private static final double NS_PER_MS = 1e6;

    private final Path file;
    private final LongLongConsumer onPause;
    private long offset;
    private String unfinished = "";
    private boolean counting;
    private int collections;
    private long pauseNs;
    private long longestPauseNs;
    private long heapAfter = -1;
    private long heapFrom;
    private long heapTo;

    public GcLog(final Path file) {
        this(file, (fromNs, toNs) -> {});
    }

    /** {@code onPause} gets the {@link System#nanoTime()} of each pause's beginning and end. */
    public GcLog(final Path file, final LongLongConsumer onPause) {
        this.file = file;
        this.onPause = onPause;
    }

    /** Starts over after a process restart. All collections in the new log count. */
    public void restarted() {
        offset = 0;
        unfinished = "";
        heapAfter = -1;
        counting = true;
    }

    /** Reads the new lines of the log. The first call does not count the collections it finds. */
    public void look() {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            if (channel.size() < offset) {
                restarted();
            }
            while (readSome(channel)) {
                // Read to the end of the file.
            }
        } catch (final IOException ex) {
            // The log file may not exist yet.
        }
        counting = true;
    }

    private boolean readSome(final FileChannel channel) throws IOException {
        final long there = Math.min(MAX_AT_ONCE, channel.size() - offset);
        if (there <= 0) {
            return false;
        }
        final ByteBuffer buffer = ByteBuffer.allocate((int) there);
        final int read = channel.read(buffer, offset);
        if (read <= 0) {
            return false;
        }
        offset += read;
        final String text =
                unfinished + new String(buffer.array(), 0, read, StandardCharsets.UTF_8);
        final int end = text.lastIndexOf('\n') + 1;
        unfinished = text.substring(end);
        text.substring(0, end).lines().forEach(this::line);
        return true;
    }

    private void line(final String line) {
        final Matcher pause = PAUSE.matcher(line);
        if (pause.find()) {
            if (pause.group(2) != null) {
                heapAfter = Long.parseLong(pause.group(2)) << 20;
            }
            final long ns = Math.round(Double.parseDouble(pause.group(3)) * NS_PER_MS);
            final Matcher end = TIME.matcher(line);
            if (end.find()) {
                onPause.accept(Long.parseLong(end.group(1)) - ns, Long.parseLong(end.group(1)));
            }
            if (counting) {
                collections++;
                pauseNs += ns;
                longestPauseNs = Math.max(longestPauseNs, ns);
            }
            return;
        }
        final Matcher heap = HEAP.matcher(line);
        if (heap.find()) {
            heapFrom = Long.decode(heap.group(1));
            heapTo = heapFrom + (Long.parseLong(heap.group(2)) << 20);
        }
    }

    /** Returns the number of GC pauses since the first {@link #look}. */
    public int collections() {
        return collections;
    }

    /** Returns the total duration of the counted GC pauses. */
    public long pauseNs() {
        return pauseNs;
    }

    public long longestPauseNs() {
        return longestPauseNs;
    }

    /** Returns the heap bytes in use after the last collection, or -1 before any collection. */
    public long heapAfter() {
        return heapAfter;
    }

    /** Returns the heap's start address in the process, or 0 if unknown. */
    long heapFrom() {
        return heapFrom;
    }

    /** Returns the heap's end address in the process, or 0 if unknown. */
    long heapTo() {
        return heapTo;
    }

    /** Returns whether the GC log has been found and has reported the heap's address. */
    public boolean isKnown() {
        return heapTo != 0;
    }
}
