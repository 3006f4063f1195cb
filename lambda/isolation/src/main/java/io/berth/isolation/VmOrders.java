package io.berth.isolation;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/**
 * Orders for vm-agent.pl. Each is a list of words, of which the first names it. A length of four
 * bytes precedes every order and every word.
 */
final class VmOrders {
    private final ByteBuf bytes = Unpooled.buffer();

    VmOrders add(final Object... words) {
        final int start = bytes.writerIndex();
        bytes.writeInt(0);
        for (final Object word : words) {
            final byte[] text = word.toString().getBytes(UTF_8);
            bytes.writeInt(text.length).writeBytes(text);
        }
        bytes.setInt(start, bytes.writerIndex() - start - Integer.BYTES);
        return this;
    }

    ByteBuf bytes() {
        return bytes;
    }
}
