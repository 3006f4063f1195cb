package io.berth.node.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.media.WildcardPortManager;
import io.berth.node.member.MemberEndpoints;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberSendersTest {
    /** The ingress, the catch-up port and the archive are in three networks. */
    private static final List<MemberEndpoints> MEMBERS =
            List.of(
                    new MemberEndpoints(
                            0,
                            "192.0.2.1:10",
                            "198.51.100.1:11",
                            "198.51.100.1:12",
                            "198.51.100.1:13",
                            "[2001:db8::1]:14"),
                    new MemberEndpoints(
                            1,
                            "192.0.2.2:10",
                            "198.51.100.2:11",
                            "198.51.100.2:12",
                            "198.51.100.2:13",
                            "[2001:db8::2]:14"));

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    endpoint=192.0.2.2:10, 192.0.2.1
                    endpoint=198.51.100.2:13, 198.51.100.1
                    endpoint=[2001:db8::2]:14, 2001:db8::1
                    endpoint=[2001:db8:0:0:0:0:0:2]:40000, 2001:db8::1
                    endpoint=203.0.113.7:40000, 0.0.0.0
                    endpoint=198.51.100.2:11|control=198.51.100.9:0, 198.51.100.9
                    control-mode=manual, 0.0.0.0
                    """)
    void shouldSendToAMemberFromTheOwnAddressOfThatRole(
            final String parameters, final String source) throws IOException {
        final UdpChannel channel = UdpChannel.parse("aeron:udp?" + parameters);
        final MemberSenders senders =
                new MemberSenders(
                        MEMBERS.get(0),
                        () -> MEMBERS,
                        new WildcardPortManager(WildcardPortManager.EMPTY_PORT_RANGE, true));

        assertEquals(
                InetAddress.getByName(source),
                senders.getManagedPort(channel, channel.localControl()).getAddress());
    }
}
