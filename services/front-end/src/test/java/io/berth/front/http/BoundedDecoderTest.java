package io.berth.front.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class BoundedDecoderTest {
    @Test
    void shouldCloseAConnectionThatDeliversMuchWhileReadingIsPaused() {
        final EmbeddedChannel channel = new EmbeddedChannel(new BoundedDecoder());
        final String request =
                Peer.request("POST /", "x".repeat(BoundedDecoder.MAX_UNASKED_BYTES / 2));

        for (final boolean isReading : new boolean[] {true, true, true, false, true, false}) {
            channel.config().setAutoRead(isReading);
            channel.writeInbound(Unpooled.copiedBuffer(request, ISO_8859_1));
        }
        assertTrue(channel.isOpen());
        channel.writeInbound(Unpooled.copiedBuffer(request, ISO_8859_1));

        assertFalse(channel.isOpen());
        channel.releaseInbound();
    }
}
