package io.berth.node.disk;

import io.aeron.protocol.DataHeaderFlyweight;
import io.berth.storage.DiskFaults;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads the frames of a recording and checks each header field and checksum. */
final class RecordingScanner {
    private static final int HEADER = FrameChecksum.HEADER;
    private static final int PAGE = 4096;
    private static final int CHUNK = 1 << 20;
    private static final int LONGEST_FRAME = 64 << 10;

    /** What a scan does with a frame whose checksum does not match. */
    enum Mismatch {
        STOP,
        /** Accepts the frame, which may come from a release that wrote no checksums. */
        ACCEPT,
        ADD_CHECKSUM
    }

    /**
     * The result of a scan.
     *
     * @param position the position at which the scan stopped.
     * @param messageEnd the end of the last complete message.
     * @param problem the reason for stopping early, or null.
     * @param lacksChecksums whether some frames were written by a release without checksums.
     */
    record Scan(long position, long messageEnd, String problem, boolean lacksChecksums) {}

    static final String WRONG_CHECKSUM = "a frame has a wrong checksum";

    private final SegmentReader reader;
    private final CRC32C crc = new CRC32C();
    private final byte[] bytes = new byte[CHUNK];
    private final ByteBuffer frames = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);

    private Consumer<DirectBuffer> onPayload;
    private Recording recording;
    private long position;
    private long messageEnd;
    private long endBeforeLastMessage;
    private boolean mayBeTorn;
    private boolean lacksChecksums;
    private long lastMismatch;
    private String problem;

    /** Reads part of a file and returns the number of bytes read. */
    interface SegmentReader {
        int read(Path file, long offset, byte[] into, int length) throws IOException;
    }

    RecordingScanner(final SegmentReader reader) {
        this.reader = reader;
    }

    RecordingScanner() {
        this(RecordingScanner::read);
    }

    /** Sets what receives the payload of each frame that holds a whole message. */
    RecordingScanner onPayload(final Consumer<DirectBuffer> receiver) {
        onPayload = receiver;
        return this;
    }

    static int read(final Path file, final long offset, final byte[] into, final int length)
            throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            final ByteBuffer buffer = ByteBuffer.wrap(into, 0, length);
            int more = 1;
            while (buffer.hasRemaining() && more > 0) {
                more = channel.read(buffer, offset + buffer.position());
            }
            return buffer.position();
        }
    }

    Scan scan(final Recording of, final long from, final long to, final Mismatch onMismatch)
            throws IOException {
        recording = of;
        position = from;
        messageEnd = from;
        mayBeTorn = false;
        lacksChecksums = false;
        lastMismatch = Long.MIN_VALUE;
        problem = null;
        while (position < to && problem == null) {
            scanChunk(to, onMismatch);
        }
        final boolean isTorn = mayBeTorn && problem != null;
        return new Scan(
                position, isTorn ? endBeforeLastMessage : messageEnd, problem, lacksChecksums);
    }

    /** Throws unless all frames between the two positions are intact. */
    void verify(final Recording of, final long from, final long to) throws IOException {
        final Scan scan = scan(of, from, to, Mismatch.STOP);
        if (scan.position < to) {
            throw damage(of, scan);
        }
    }

    static DamageException damage(final Recording of, final Scan scan) {
        final String problem = scan.problem == null ? "the recording ends early" : scan.problem;
        return new DamageException(
                of.segment(scan.position), problem + " at position " + scan.position);
    }

    private void scanChunk(final long to, final Mismatch onMismatch) throws IOException {
        final Path file = recording.segment(position);
        final long first = position;
        final long fileOffset = first - recording.segmentBase(first);
        final int wanted =
                (int) Math.min(Math.min(CHUNK, to - first), recording.segmentLength() - fileOffset);
        final int length;
        try {
            length = reader.read(file, fileOffset, bytes, wanted);
        } catch (final NoSuchFileException missing) {
            problem = "the file is missing";
            return;
        } catch (final IOException failure) {
            throw DiskFaults.naming(file, failure);
        }
        boolean hasFrame = true;
        while (hasFrame && position - first + HEADER <= length) {
            hasFrame = takeFrame((int) (position - first), length, onMismatch);
        }
        if (position == first && problem == null) {
            problem = "the file ends within a frame";
        }
        if (onMismatch == Mismatch.ADD_CHECKSUM && position > first) {
            try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                out.seek(fileOffset);
                out.write(bytes, 0, (int) Math.min(length, position - first));
            } catch (final IOException failure) {
                throw DiskFaults.naming(file, failure);
            }
        }
    }

    /** Returns false if the frame is invalid, or continues beyond the bytes that were read. */
    private boolean takeFrame(final int at, final int limit, final Mismatch onMismatch) {
        final int length = frames.getInt(at);
        final int type = frames.getShort(at + DataHeaderFlyweight.TYPE_FIELD_OFFSET);
        final boolean isPadding = type == DataHeaderFlyweight.HDR_TYPE_PAD;
        final int termOffset = (int) (position & (recording.termLength() - 1));
        final int room = recording.termLength() - termOffset;
        if (length == 0) {
            problem = "a frame is missing";
        } else if (length < HEADER
                || !hasExpectedFields(at, termOffset)
                || (isPadding
                        ? length != room
                                || !isBlank(
                                        at + HEADER,
                                        Math.min(limit, at + Math.min(length, 2 * HEADER)))
                        : type != DataHeaderFlyweight.HDR_TYPE_DATA
                                || length > Math.min(room, LONGEST_FRAME))) {
            problem = "a frame has an invalid header";
        }
        final int aligned = BitUtil.align(length, HEADER);
        if (problem != null
                || !isPadding && (at + aligned > limit || !takeData(at, aligned, onMismatch))) {
            return false;
        }
        if (onPayload != null
                && !isPadding
                && bytes[at + DataHeaderFlyweight.FLAGS_FIELD_OFFSET]
                        == (byte) DataHeaderFlyweight.BEGIN_AND_END_FLAGS) {
            onPayload.accept(new UnsafeBuffer(bytes, at + HEADER, length - HEADER));
        }
        position += aligned;
        if (isPadding
                || (bytes[at + DataHeaderFlyweight.FLAGS_FIELD_OFFSET]
                                & DataHeaderFlyweight.END_FLAG)
                        != 0) {
            messageEnd = position;
        }
        return true;
    }

    /** Checks the predictable header fields, except the stream id, which a replay overwrites. */
    private boolean hasExpectedFields(final int at, final int termOffset) {
        return bytes[at + DataHeaderFlyweight.VERSION_FIELD_OFFSET]
                        == DataHeaderFlyweight.CURRENT_VERSION
                && frames.getInt(at + DataHeaderFlyweight.TERM_OFFSET_FIELD_OFFSET) == termOffset
                && frames.getInt(at + DataHeaderFlyweight.TERM_ID_FIELD_OFFSET)
                        == recording.initialTermId() + (int) (position / recording.termLength())
                && frames.getLong(at + DataHeaderFlyweight.RESERVED_VALUE_OFFSET) == 0;
    }

    private boolean takeData(final int at, final int aligned, final Mismatch onMismatch) {
        final int field = at + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET;
        final int stored = frames.getInt(field);
        final int computed = FrameChecksum.of(crc, bytes, at, aligned - HEADER);
        if (stored == computed) {
            lastMismatch = Long.MIN_VALUE;
            mayBeTorn = false;
            return true;
        }
        if (onMismatch == Mismatch.STOP) {
            problem = WRONG_CHECKSUM;
            return false;
        }
        // Without checksums the field holds the session id, which is the same in successive frames.
        lacksChecksums |= stored == recording.sessionId() || stored == lastMismatch;
        lastMismatch = stored;
        // The only sign of a torn frame without a checksum is a blank last page.
        final int inLastPage = (int) ((position + aligned - 1) % PAGE) + 1;
        mayBeTorn = inLastPage < aligned && isBlank(at + aligned - inLastPage, at + aligned);
        endBeforeLastMessage = messageEnd;
        frames.putInt(field, computed);
        return true;
    }

    private boolean isBlank(final int from, final int to) {
        for (int i = from; i < to; i++) {
            if (bytes[i] != 0) {
                return false;
            }
        }
        return true;
    }
}
