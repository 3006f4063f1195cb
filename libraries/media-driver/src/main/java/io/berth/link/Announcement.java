package io.berth.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.config.AddressList;
import io.berth.config.IngressEndpoints;
import java.nio.ByteBuffer;
import java.util.List;
import org.agrona.DirectBuffer;

/**
 * A node's HELLO: its version and whether it requires links, in one byte each, and then lines of
 * text.
 *
 * @param nodes the ingress address of each node, so that a peer links to those that it was not
 *     given.
 * @param self this node's entry in that list. A peer may reach it at another address too.
 */
record Announcement(boolean isRequired, AddressList except, List<String> nodes, String self) {
    private static final int TEXT_OFFSET = 2;

    /** Returns null if the body is malformed. */
    static Announcement read(final DirectBuffer buffer, final int offset, final int length) {
        if (length < TEXT_OFFSET) {
            return null;
        }
        final String[] lines =
                buffer.getStringWithoutLengthUtf8(offset + TEXT_OFFSET, length - TEXT_OFFSET)
                        .split("\n", -1);
        try {
            return lines.length < 3
                    ? null
                    : new Announcement(
                            buffer.getByte(offset + 1) != 0,
                            AddressList.parse(lines[0]),
                            IngressEndpoints.addresses(lines[1]),
                            lines[2]);
        } catch (final IllegalArgumentException malformed) {
            return null;
        }
    }

    void send(final Link link) {
        final byte[] text = (except + "\n" + String.join(",", nodes) + "\n" + self).getBytes(UTF_8);
        final ByteBuffer frame = link.begin(FrameType.HELLO, TEXT_OFFSET + text.length);
        if (frame != null) {
            frame.put((byte) FrameType.VERSION).put((byte) (isRequired ? 1 : 0)).put(text);
        }
    }
}
