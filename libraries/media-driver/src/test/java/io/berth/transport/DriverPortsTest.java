package io.berth.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.HeaderFlyweight;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class DriverPortsTest {
    private static final UdpChannel RESPONSES = UdpChannel.parse("aeron:udp?endpoint=127.0.0.1:0");

    @AutoClose("closeStandIns")
    private final DriverPorts ports = new DriverPorts();

    private final int first = new FreePorts().nextPair();
    private final List<String> log = new ArrayList<>();

    @Test
    void shouldSkipPortsOfOtherProcessesAndReportExhaustionOnce() throws IOException {
        ports.useRange(first, first + 1, log::add);
        try (DatagramSocket other = new DatagramSocket(at(first))) {
            assertEquals(at(other.getLocalPort() + 1), ports.getManagedPort(RESPONSES, at(0)));
            assertEquals(at(0), ports.getManagedPort(RESPONSES, at(0)));
            assertEquals(at(0), ports.getManagedPort(RESPONSES, at(0)));
            ports.freeManagedPort(at(first + 1));
            assertEquals(at(first + 1), ports.getManagedPort(RESPONSES, at(0)));
        }
        assertEquals(1, log.size());
        assertTrue(
                log.get(0).contains(first + "-" + (first + 1) + " are all in use"), log::toString);
    }

    @Test
    void shouldSpendNoFixedPortOnTheResultsOfAWorker() throws IOException {
        ports.useRange(first, first + 1, log::add);
        assertEquals(
                at(0),
                ports.getManagedPort(
                        UdpChannel.parse(
                                "aeron:udp?control-mode=response|control=127.0.0.1:" + first),
                        at(0)));
    }

    @Test
    void shouldGiveThePortOfAStandInToADriver() throws IOException {
        assertTrue(ports.standIn(at(first)));
        assertFalse(FreePorts.isFree(first));

        ports.getManagedPort(RESPONSES, at(first));

        assertFalse(ports.standIn(at(first)));
        assertTrue(FreePorts.isFree(first));
    }

    @Test
    void shouldRespondOnlyToProbesAndWithTheirLength() throws IOException {
        ports.standIn(at(first));
        try (DatagramSocket peer = new DatagramSocket(at(0))) {
            peer.setSoTimeout(10_000);
            final byte[] probe =
                    PathProbe.response(700)
                            .put(HeaderFlyweight.FLAGS_FIELD_OFFSET, (byte) 0)
                            .array();
            for (final byte[] bytes :
                    List.of(
                            new byte[100],
                            PathProbe.response(200).array(),
                            Arrays.copyOf(probe, 39),
                            Arrays.copyOf(probe, 300))) {
                peer.send(new DatagramPacket(bytes, bytes.length, at(first)));
            }
            final DatagramPacket response = new DatagramPacket(new byte[2_000], 2_000);
            peer.receive(response);
            assertEquals(300, response.getLength());
        }
    }

    private static InetSocketAddress at(final int port) {
        return new InetSocketAddress("127.0.0.1", port);
    }
}
