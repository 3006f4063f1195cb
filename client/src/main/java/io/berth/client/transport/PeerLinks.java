package io.berth.client.transport;

import io.berth.config.KnownNodes;
import io.berth.link.DatagramLinks;
import io.berth.link.LinkLoop;
import io.berth.link.UdpRule;
import io.berth.transport.SocketWaiter;
import java.util.function.Consumer;
import org.agrona.ErrorHandler;

/**
 * The links of a client or worker.
 *
 * @param nodes carries the datagrams of its session, and is null in a warm-up.
 * @param payloads serves the links between clients and workers, on the thread that polls.
 */
public record PeerLinks(LinkChoice choice, DatagramLinks nodes, LinkLoop payloads, UdpRule udp) {
    /**
     * Begins to open the links to the nodes. Returns null if links are off. Call it before the
     * driver starts.
     */
    public static PeerLinks open(
            final LinkChoice choice,
            final String ingress,
            final SocketWaiter ofDriver,
            final SocketWaiter ofPoller,
            final ErrorHandler errors,
            final Consumer<String> log) {
        if (!choice.settings().isOn()) {
            return null;
        }
        if (choice.standIn() != null) {
            return new PeerLinks(
                    choice, null, ofPoller.newLinkLoop(errors), new UdpRule(choice.settings()));
        }
        final DatagramLinks nodes =
                DatagramLinks.ofClient(
                        ofDriver.newLinkLoop(errors),
                        choice.settings(),
                        choice.tls(),
                        KnownNodes.of(ingress),
                        log);
        ofDriver.links(nodes);
        return new PeerLinks(choice, nodes, ofPoller.newLinkLoop(errors), nodes.udp());
    }

    /** Returns why a node cannot be reached, or an empty string. */
    public String problem() {
        return nodes == null ? "" : nodes.problem();
    }
}
