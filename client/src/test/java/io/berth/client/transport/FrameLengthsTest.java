package io.berth.client.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.berth.concurrent.Await;
import io.berth.transport.PathProbe;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrameLengthsTest {
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldChooseLongFramesOnlyForAnAddressOfThisHost() throws IOException {
        assertEquals("|mtu=32768", FrameLengths.towards("127.0.0.1:9", 0).poll(0));
        assertEquals("|mtu=32768", FrameLengths.towards("[::1]:9", 0).poll(0));
        assertFalse(FrameLengths.isLocal(InetAddress.getByName("203.0.113.77")));
    }

    @ParameterizedTest
    @CsvSource({"1472, |mtu=1408", "1252, ''"})
    void shouldFillEthernetPacketsOnlyIfThePathCarriesThem(final int longest, final String expected)
            throws IOException {
        try (DatagramSocket worker = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                FrameLengths frames =
                        FrameLengths.probing(
                                (InetSocketAddress) worker.getLocalSocketAddress(), 0)) {
            worker.setSoTimeout(10_000);
            for (int i = 0; i < 2; i++) {
                final DatagramPacket probe = new DatagramPacket(new byte[2_000], 2_000);
                worker.receive(probe);
                if (probe.getLength() <= longest) {
                    probe.setData(PathProbe.response(probe.getLength()).array());
                    worker.send(probe);
                }
            }
            Await.until(Duration.ofSeconds(10), () -> frames.poll(0) != null);
            assertEquals(expected, frames.poll(0));
        }
    }

    @Test
    void shouldChooseShortFramesIfTheWorkerIgnoresProbes() throws IOException {
        try (DatagramSocket worker = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                FrameLengths frames =
                        FrameLengths.probing(
                                (InetSocketAddress) worker.getLocalSocketAddress(), 0)) {
            assertNull(frames.poll(FrameLengths.PROBE_LIMIT_NS - 1));
            assertEquals("", frames.poll(FrameLengths.PROBE_LIMIT_NS));
        }
    }

    @Test
    void shouldNotLetAClientChooseAnyOtherLength() {
        assertEquals("|mtu=32768", FrameLengths.inResponseTo(32_768));
        assertEquals("|mtu=1408", FrameLengths.inResponseTo(1_408));
        assertEquals("", FrameLengths.inResponseTo(64));
        assertEquals("", FrameLengths.inResponseTo(65_504));
    }
}
