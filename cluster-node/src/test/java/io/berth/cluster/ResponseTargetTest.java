package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseTargetTest {
    @ParameterizedTest
    @CsvSource({
        "aeron:udp?endpoint=10.0.0.1:4000, 10.0.0.1",
        "aeron:udp?term-length=64k|endpoint=[fd00::1]:4000|interface=0.0.0.0/0, fd00::1",
        "aeron:udp?endpoint=localhost:4000, 127.0.0.1"
    })
    void shouldReadAPlainAddress(final String channel, final String host) {
        assertEquals(new InetSocketAddress(host, 4_000), ResponseTarget.of(channel, 1).address());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "aeron:ipc",
                "aeron:udp?",
                "aeron:udp?endpoint=node-1:4000",
                "aeron:udp?endpoint=10.0.0.1:99999",
                "aeron:udp?endpoint=10.0.0.1:4000|endpoint=10.0.0.2:20114",
                "aeron:udp?endpoint=10.0.0.1:4000|control-mode=manual",
                "aeron:udp?endpoint=10.0.0.1:4000|control=10.0.0.2:20114",
                "aeron:udp?tags=1,2|endpoint=10.0.0.1:4000",
                "aeron:udp?endpoint=10.0.0.1:4000|session-id=7"
            })
    void shouldFindNoAddressInAChannelThatCouldLeadElsewhere(final String channel) {
        assertNull(ResponseTarget.of(channel, 1).address());
    }
}
