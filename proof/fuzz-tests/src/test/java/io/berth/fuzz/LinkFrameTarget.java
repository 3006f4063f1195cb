package io.berth.fuzz;

import io.berth.link.FrameReader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * Any bytes, in any pieces, into the frame reader of a link. It must find the frames that a plain
 * reading of the whole input finds, and hold no more than it was given.
 */
public final class LinkFrameTarget {
    private static final int LONGEST_BODY = 300;
    private static final int HEADER = Integer.BYTES;
    private static final String TOO_LONG = "too long";

    private LinkFrameTarget() {}

    static List<byte[]> seeds() {
        final ByteBuffer frames =
                ByteBuffer.allocate(700).order(ByteOrder.LITTLE_ENDIAN).put((byte) 7);
        for (final int length : new int[] {0, 1, 17, LONGEST_BODY, 3, 0, LONGEST_BODY + 1}) {
            frames.putInt(FrameReader.header(length % 8, length))
                    .position(frames.position() + length);
        }
        return List.of(
                Arrays.copyOf(frames.array(), frames.position()),
                Arrays.copyOf(frames.array(), 200));
    }

    /** The first byte chooses the lengths of the pieces. */
    public static void fuzzerTestOneInput(final byte[] input) {
        final List<String> found = new ArrayList<>();
        final FrameReader reader =
                new FrameReader(
                        LONGEST_BODY,
                        (type, buffer, offset, length) -> {
                            final byte[] body = new byte[length];
                            buffer.getBytes(offset, body);
                            found.add(type + " " + HexFormat.of().formatHex(body));
                        });
        for (int at = 1, turn = 0; at < input.length; turn++) {
            final int length =
                    Math.min(
                            input.length - at,
                            1 + Byte.toUnsignedInt(input[0]) * turn % 97 * (turn % 5));
            // The array is longer than the piece, as a link's is.
            if (!reader.read(Arrays.copyOfRange(input, at, at + length + HEADER), length)) {
                found.add(TOO_LONG);
                break;
            }
            at += length;
            Findings.check(
                    reader.capacity() <= 2 * (HEADER + LONGEST_BODY),
                    "it holds " + reader.capacity() + " bytes");
        }
        Findings.check(found.equals(framesOf(input)), "the pieces change the frames");
    }

    private static List<String> framesOf(final byte[] input) {
        final List<String> frames = new ArrayList<>();
        final ByteBuffer bytes = ByteBuffer.wrap(input).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 1, length; at + HEADER <= input.length; at += HEADER + length) {
            length = bytes.getInt(at) & 0xFF_FFFF;
            if (length > LONGEST_BODY) {
                frames.add(TOO_LONG);
                break;
            }
            if (at + HEADER + length <= input.length) {
                frames.add(
                        (bytes.getInt(at) >>> 24)
                                + " "
                                + HexFormat.of()
                                        .formatHex(input, at + HEADER, at + HEADER + length));
            }
        }
        return frames;
    }
}
