package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import java.io.IOException;
import java.io.InputStream;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One recording of the archive of a stored cell, read without Aeron. */
final class StoredRecording {
    /** Takes whole messages. */
    @FunctionalInterface
    interface Reader {
        /**
         * @param position where the message ends in the recording.
         */
        void onMessage(DirectBuffer buffer, int length, long position);
    }

    private static final Pattern SEGMENT = Pattern.compile("archive/(\\d+)-(\\d+)\\.rec");

    private final DirectBuffer frames;

    private StoredRecording(final byte[] segment) {
        frames = new UnsafeBuffer(segment);
    }

    /**
     * Returns the recordings by their ids. Each must fit into one segment.
     *
     * @param resource a zip file with the directory {@code archive}.
     */
    static SortedMap<Integer, StoredRecording> allIn(final String resource) throws IOException {
        final SortedMap<Integer, StoredRecording> recordings = new TreeMap<>();
        try (InputStream in = StoredRecording.class.getResourceAsStream(resource);
                ZipInputStream zip = new ZipInputStream(in)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                final Matcher segment = SEGMENT.matcher(entry.getName());
                if (segment.matches()) {
                    assertEquals("0", segment.group(2), "the position of " + entry.getName());
                    recordings.put(
                            Integer.valueOf(segment.group(1)),
                            new StoredRecording(zip.readAllBytes()));
                }
            }
        }
        return recordings;
    }

    void read(final Reader reader) {
        final ExpandableArrayBuffer message = new ExpandableArrayBuffer();
        int length = 0;
        int at = 0;
        while (at < frames.capacity() && frames.getInt(at) > 0) {
            final int frameLength = frames.getInt(at);
            final int next = at + BitUtil.align(frameLength, FrameDescriptor.FRAME_ALIGNMENT);
            if (frames.getShort(at + DataHeaderFlyweight.TYPE_FIELD_OFFSET)
                    == DataHeaderFlyweight.HDR_TYPE_DATA) {
                final byte flags = frames.getByte(at + DataHeaderFlyweight.FLAGS_FIELD_OFFSET);
                length = (flags & FrameDescriptor.BEGIN_FRAG_FLAG) == 0 ? length : 0;
                final int part = frameLength - DataHeaderFlyweight.HEADER_LENGTH;
                message.putBytes(length, frames, at + DataHeaderFlyweight.HEADER_LENGTH, part);
                length += part;
                if ((flags & FrameDescriptor.END_FRAG_FLAG) != 0) {
                    reader.onMessage(message, length, next);
                }
            }
            at = next;
        }
    }
}
