package io.berth.proof.harness;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.proof.load.LoadCall;
import io.berth.schemas.protocol.PlacementKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A memory-mapped file with a {@link DrillClient}'s counters and one row per call, which a drill
 * can read even after killing the client. Times are {@link System#nanoTime()} values.
 *
 * <p>Calls are numbered from 0 by intended start, and call {@code i} belongs to session {@code i %
 * sessions}. Counters may have several writer threads, but each row has one.
 */
public final class DrillClientFile implements AutoCloseable {
    /** The counters in the file's header. */
    public enum Counter {
        /** The number of sessions that the client runs. */
        SESSIONS,
        /** Sessions to which the balancer has responded on their current connection. */
        READY,
        /** The newest leadership term that any session has heard of. */
        TERM,
        /** Sessions that are ready and know the newest leadership term. */
        FOLLOWING,
        /** Calls made. */
        ASKED,
        /** Calls that have ended. */
        ENDED,
        /** Calls that returned a result successfully. */
        COMPLETED,
        /** Sessions opened, including reconnections. */
        SESSIONS_OPENED,
        /** Attempts to open a session that failed. */
        FAILED_ATTEMPTS,
        /** Client ids that the balancer no longer knew. */
        CLIENT_IDS_LOST,
        /** Invokes sent again. */
        INVOKES_RESENT,
        /** The longest time between two polls of any thread, in nanoseconds. */
        LONGEST_PAUSE_NS,
        /** The time at which the load started, or 0 until then. */
        STARTED_NS
    }

    private static final int HEADER_LENGTH = 4_096;
    private static final int ROW_LENGTH = 32;
    private static final int MAX_AHEAD = 10_000;
    private static final int PLACED_OFFSET = 8;
    private static final int ENDED_OFFSET = 16;
    private static final int END_OFFSET = 24;
    private static final int REASON_OFFSET = 26;
    private static final ClientEnd[] ENDS = ClientEnd.values();
    private static final EndReason[] REASONS = EndReason.values();

    private final MappedByteBuffer mapped;
    private final UnsafeBuffer buffer;
    private final int rows;

    private DrillClientFile(final MappedByteBuffer mapped) {
        this.mapped = mapped;
        buffer = new UnsafeBuffer(mapped);
        rows = (buffer.capacity() - HEADER_LENGTH) / ROW_LENGTH;
    }

    /** Creates a sparse file with capacity for this many calls. */
    static DrillClientFile create(final Path file, final int calls) {
        try (FileChannel channel =
                FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            return new DrillClientFile(
                    channel.map(
                            FileChannel.MapMode.READ_WRITE,
                            0,
                            HEADER_LENGTH + (long) calls * ROW_LENGTH));
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Opens the file for reading, or returns empty if the client has not created it yet. */
    static Optional<DrillClientFile> open(final Path file) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            return channel.size() <= HEADER_LENGTH
                    ? Optional.empty()
                    : Optional.of(
                            new DrillClientFile(
                                    channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size())));
        } catch (final IOException ex) {
            return Optional.empty();
        }
    }

    /** Returns the file's capacity in calls. */
    int rows() {
        return rows;
    }

    public long get(final Counter counter) {
        return buffer.getLongVolatile(offset(counter));
    }

    void add(final Counter counter, final long difference) {
        if (difference != 0) {
            buffer.getAndAddLong(offset(counter), difference);
        }
    }

    void set(final Counter counter, final long value) {
        buffer.putLongVolatile(offset(counter), value);
    }

    synchronized void atLeast(final Counter counter, final long value) {
        if (value > get(counter)) {
            set(counter, value);
        }
    }

    void asked(final int call, final long startNs) {
        final int row = row(call);
        buffer.putLong(row + PLACED_OFFSET, LoadCall.NEVER);
        buffer.putLongOrdered(row, startNs);
        add(Counter.ASKED, 1);
    }

    void ended(final int number, final LoadCall call) {
        final int row = row(number);
        buffer.putLong(row + PLACED_OFFSET, call.placedNs());
        buffer.putByte(row + END_OFFSET, (byte) call.end().ordinal());
        buffer.putShort(row + REASON_OFFSET, (short) call.reason().ordinal());
        buffer.putLongOrdered(row + ENDED_OFFSET, call.endNs());
        add(Counter.ENDED, 1);
        add(Counter.COMPLETED, call.isOk() ? 1 : 0);
    }

    /** Every call made so far; {@code endNs} is 0 while it is open. */
    public List<LoadCall> calls() {
        return IntStream.range(0, bound()).filter(this::isAsked).mapToObj(this::call).toList();
    }

    /** Returns how many rows to scan. Threads fill rows out of order, so this exceeds the count. */
    private int bound() {
        return (int) Math.min(rows, get(Counter.ASKED) + MAX_AHEAD);
    }

    private boolean isAsked(final int call) {
        return buffer.getLongVolatile(row(call)) != 0;
    }

    private LoadCall call(final int call) {
        final int row = row(call);
        final long endNs = buffer.getLongVolatile(row + ENDED_OFFSET);
        return new LoadCall(
                call,
                ENDS[buffer.getByte(row + END_OFFSET)],
                REASONS[buffer.getShort(row + REASON_OFFSET)],
                PlacementKind.NONE,
                buffer.getLongVolatile(row),
                buffer.getLong(row + PLACED_OFFSET),
                endNs,
                0,
                0,
                1);
    }

    /** Counts the sessions with a placed call whose intended start is {@code sinceNs} or later. */
    public int served(final long sinceNs) {
        final BitSet served = new BitSet();
        final int sessions = (int) get(Counter.SESSIONS);
        for (int i = bound() - 1; i >= 0; i--) {
            if (isAsked(i)) {
                final LoadCall call = call(i);
                if (call.startNs() < sinceNs) {
                    break;
                }
                if (call.endNs() != 0 && call.isPlaced()) {
                    served.set(i % sessions);
                }
            }
        }
        return served.cardinality();
    }

    @Override
    public void close() {
        IoUtil.unmap(mapped);
    }

    private static int offset(final Counter counter) {
        return counter.ordinal() * Long.BYTES;
    }

    private static int row(final int call) {
        return HEADER_LENGTH + call * ROW_LENGTH;
    }
}
