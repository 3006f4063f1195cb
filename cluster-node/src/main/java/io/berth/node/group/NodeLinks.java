package io.berth.node.group;

import io.berth.cluster.SessionLimits;
import io.berth.link.DatagramLinks;
import io.berth.link.MemberLists;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeCertificate;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeStartException;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.LinkSettings;
import io.berth.transport.SocketWaiter;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Opens the links of a node or an event store member. */
final class NodeLinks {
    /**
     * The links beyond the sessions: those of members, of logins, and of commands that have just
     * ended.
     */
    private static final int SPARE_PEERS = 256;

    private NodeLinks() {}

    /** Gives the driver's waiter its links, if they are on. */
    static void open(final GroupContext ctx, final SocketWaiter waiter) {
        final NodeConfiguration configuration = ctx.configuration();
        final LinkSettings settings = configuration.access().tls().links();
        if (!settings.isOn()) {
            return;
        }
        final String ingress = configuration.self().ingress();
        final DatagramLinks.Node node =
                new DatagramLinks.Node(
                        ingress,
                        new MemberLists<>(
                                configuration::members,
                                member ->
                                        Arrays.stream(member.endpoints())
                                                .map(one -> one[1])
                                                .toList()),
                        new OwnCertificate(new NodeCertificate(configuration, ctx::access)),
                        ctx.hasClients(),
                        // The leader may admit more sessions than this node would.
                        SPARE_PEERS
                                + (ctx.hasClients()
                                        ? new SessionLimits(
                                                        StartChecks.highestSessionLimit(
                                                                configuration))
                                                .ceiling()
                                        : 0),
                        visitor ->
                                ctx.sessionLimits.targets().values().stream()
                                        .filter(target -> target.address() != null)
                                        .forEach(
                                                target ->
                                                        visitor.accept(
                                                                target.address(),
                                                                target.streamId())));
        try {
            waiter.links(
                    DatagramLinks.ofNode(
                            waiter.newLinkLoop(ctx.errorHandler()), settings, node, ctx.log()));
        } catch (final IOException failure) {
            throw NodeStartException.badEnvironment(
                    "%s: TCP port %s of %s cannot be bound (%s): free it, because links need the first port plus %s"
                            .formatted(
                                    LinkSettings.KEY,
                                    MemberEndpoints.port(ingress) + LinkSettings.PORT_OFFSET,
                                    MemberEndpoints.host(ingress),
                                    failure.getMessage(),
                                    LinkSettings.PORT_OFFSET));
        }
    }

    /** Is asked only on the thread of the handshakes, which can afford to issue a certificate. */
    private static final class OwnCertificate implements Supplier<IssuedCertificate> {
        private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(500);

        private final NodeCertificate source;
        private long checkedNs;
        private IssuedCertificate current;

        OwnCertificate(final NodeCertificate source) {
            this.source = source;
        }

        @Override
        public IssuedCertificate get() {
            if (current != null && System.nanoTime() - checkedNs < FRESH_NS) {
                return current;
            }
            checkedNs = System.nanoTime();
            try {
                if (current == null
                        || current.needsRenewal(Instant.now())
                        || source.isOutdated(current)) {
                    current = source.next();
                }
            } catch (final IOException failure) {
                // The keeper of the control port's certificate logs a failed renewal.
                if (current == null) {
                    throw new IllegalStateException(failure.getMessage(), failure);
                }
            }
            return current;
        }
    }
}
