package io.berth.node.access;

import io.aeron.Aeron;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.ClusterException;
import io.aeron.security.CredentialsSupplier;
import io.aeron.security.NullCredentialsSupplier;
import io.berth.cluster.Principal;
import io.berth.concurrent.Await;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.MemberList;
import io.berth.node.member.NodeConfiguration;
import io.berth.transport.DriverSetup;
import io.berth.wire.Identity;
import io.berth.wire.SessionCredentials;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.agrona.DirectBuffer;

/**
 * Opens a client session from a node to its own cluster. The node proves its membership by
 * receiving the challenge on its archive port, so a replacement host needs no prior enrolment.
 */
public final class NodeSession {
    private static final Duration LIMIT = Duration.ofSeconds(3);
    private static final Duration POLL = Duration.ofMillis(1);

    private NodeSession() {}

    /** Connects within a few seconds or throws. A null identity connects without a key. */
    public static AeronCluster connect(
            final NodeConfiguration configuration, final Identity identity) {
        final AeronCluster session = open(configuration, identity);
        // The leader refuses the messages of a session that has announced no version.
        final DirectBuffer version = SessionCredentials.peerVersion();
        if (!Await.until(LIMIT, POLL, () -> session.offer(version, 0, version.capacity()) > 0)) {
            session.close();
            throw new ClusterException("the leader takes no messages");
        }
        return session;
    }

    private static AeronCluster open(
            final NodeConfiguration configuration, final Identity identity) {
        final MemberEndpoints self = configuration.self();
        return AeronCluster.connect(
                new AeronCluster.Context()
                        .aeron(
                                Aeron.connect(
                                        DriverSetup.newClientContext(
                                                        configuration.aeronDir().toString())
                                                .errorHandler(error -> {})))
                        .ownsAeronClient(true)
                        .ingressChannel("aeron:udp?term-length=64k")
                        .ingressEndpoints(configuration.ingress())
                        .egressChannel(
                                channelTo(
                                        identity == null
                                                ? MemberEndpoints.host(self.ingress()) + ":0"
                                                : loginEndpoint(
                                                        self,
                                                        configuration.memberList().generation())))
                        .egressStreamId(SessionCredentials.newAnswerStream())
                        .credentialsSupplier(
                                identity == null
                                        ? new NullCredentialsSupplier()
                                        : new Signer(identity))
                        .messageTimeoutNs(LIMIT.toNanos())
                        .errorHandler(error -> {}));
    }

    /**
     * Returns the member whose archive port is the response channel, or {@link Principal#NO_NODE}.
     * The match is exact, because an extra parameter could redirect responses.
     */
    static int memberAt(final String responseChannel, final MemberList members) {
        for (final MemberEndpoints member : members.current()) {
            final String endpoint =
                    loginEndpoint(member, members.roster().generationOf(member.id()));
            if (partsOf(channelTo(endpoint)).equals(partsOf(responseChannel))) {
                return member.id();
            }
        }
        return Principal.NO_NODE;
    }

    /** The generation keeps a replaced host at the same address from enrolling its key again. */
    private static String loginEndpoint(final MemberEndpoints member, final int generation) {
        return member.archive() + (generation == 0 ? "" : "|alias=generation-" + generation);
    }

    private static List<String> partsOf(final String channel) {
        return Arrays.stream(channel.split("(?<=\\?)|\\|")).sorted().toList();
    }

    private static String channelTo(final String endpoint) {
        return "aeron:udp?term-length=64k|rejoin=false|endpoint=" + endpoint;
    }

    private record Signer(Identity identity) implements CredentialsSupplier {
        @Override
        public byte[] encodedCredentials() {
            return SessionCredentials.request(false, identity.publicKey());
        }

        @Override
        public byte[] onChallenge(final byte[] challenge) {
            return SessionCredentials.response(identity, challenge, UUID.randomUUID());
        }
    }
}
