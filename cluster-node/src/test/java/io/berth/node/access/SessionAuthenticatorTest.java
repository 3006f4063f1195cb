package io.berth.node.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.security.SessionProxy;
import io.berth.cluster.Principal;
import io.berth.cluster.SessionLimits;
import io.berth.node.TestCluster;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.SessionCredentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SessionAuthenticatorTest {
    private static final Identity ANN = Identity.generate();
    private static final Identity EVE = Identity.generate();
    private static final byte[] AS_ANN = SessionCredentials.request(false, ANN.publicKey());
    private static final byte[] CALLER = SessionCredentials.caller();
    private static final byte[] NONE = {};
    private static final AccessList CLOSED =
            AccessList.OPEN.add(Grant.of("ann", ANN.publicKey(), KeyRole.OPERATOR)).require(true);

    private final SessionLimits limits = new SessionLimits(2);
    private final Deque<Runnable> checks = new ArrayDeque<>();
    private NodeConfiguration configuration;
    private NodeAccess access;
    private SessionAuthenticator authenticator;
    private long nowMs = 1_000;
    private long sessions;

    @BeforeEach
    void start(@TempDir final Path directory) throws IOException {
        configuration = new TestCluster(directory, 1).configuration(0);
        Files.createDirectories(configuration.nodeDir());
        access = new NodeAccess(configuration, line -> {});
        authenticator =
                new SessionAuthenticator(
                        configuration, access, limits, new IngressGuard(access), checks::add);
    }

    @Test
    void shouldKeepSessionsForWhoIsNoCaller() {
        assertEquals("in", ask(CALLER));
        assertEquals("in", ask(CALLER));
        assertEquals("full out", ask(CALLER), "none is open yet");
        limits.set(2, 2);
        assertEquals("full out", ask(CALLER));
        assertEquals("in", ask(NONE), "a worker, an operator, an older caller");
        limits.set(1, 5);
        assertEquals("in", ask(CALLER));
    }

    @Test
    void shouldKeepSessionsForFrontEndsHoweverManyWorkersAsk() {
        final int workers = limits.most();
        for (int i = 0; i < workers; i++) {
            assertEquals("in", ask(NONE));
        }
        assertEquals("full out", ask(NONE), "none is open yet");
        limits.set(workers, sessions);
        limits.setUses(workers, 0);
        access.view().list(AccessList.OPEN.add(Grant.of("eve", EVE.publicKey(), KeyRole.WORKER)));
        assertEquals("full out", ask(SessionCredentials.request(false, EVE.publicKey())));

        assertEquals("in", ask(CALLER));
        assertEquals("in", ask(CALLER));
        assertEquals("full out", ask(CALLER), "the reserve is used up");
        assertEquals("in", ask(SessionCredentials.operator()));
        assertTrue(workers + 3 < limits.ceiling());

        limits.set(workers - 1 + 2, sessions);
        limits.setUses(workers - 1, 2);
        assertEquals("in", ask(NONE), "callers in the reserve do not keep a worker from returning");
    }

    @Test
    void shouldNotCountSessionsWhosePeersWentBeforeTheyWereOpen() {
        ask(CALLER);
        ask(CALLER);
        nowMs += 60_000;
        assertEquals("in", ask(CALLER));
    }

    @Test
    void shouldLetAKnownKeyInAfterOneChallengeAndNobodyElse() {
        access.view().list(CLOSED);
        assertEquals("sign in-with-key", ask(AS_ANN));
        assertEquals("NO_KEY out", ask(NONE));
        assertEquals("UNKNOWN_KEY out", ask(SessionCredentials.request(false, EVE.publicKey())));
        assertEquals("sign BAD_SIGNATURE out", ask(AS_ANN, challenge -> sign(EVE, challenge)));
    }

    @Test
    void shouldRefuseAResponseThatIsPlayedAgain() {
        access.view().list(CLOSED);
        final List<byte[]> heard = new ArrayList<>();
        final UnaryOperator<byte[]> first =
                challenge -> {
                    heard.add(sign(ANN, challenge));
                    return heard.get(0);
                };
        assertEquals("sign in-with-key", ask(AS_ANN, first));
        assertEquals("sign BAD_SIGNATURE out", ask(AS_ANN, first));
    }

    @Test
    void shouldAskForNoSignatureThatChangesNothingOnLoopback() {
        access.view().list(CLOSED.require(false));
        assertEquals("in", ask(AS_ANN));
        access.view()
                .list(AccessList.OPEN.add(Grant.of("ann", ANN.publicKey(), KeyRole.CALLER, "a")));
        assertEquals("sign in-with-key", ask(AS_ANN));
    }

    @Test
    void shouldTakeForANodeOnlyWhoIsChallengedAtItsPort() {
        final String channel =
                "aeron:udp?rejoin=false|term-length=64k|endpoint=" + configuration.self().archive();
        assertEquals(0, NodeSession.memberAt(channel, configuration.memberList()));
        for (final String more : List.of("0", "|endpoint=127.0.0.9:1", "|control-mode=dynamic")) {
            assertEquals(
                    Principal.NO_NODE,
                    NodeSession.memberAt(channel + more, configuration.memberList()));
        }
    }

    @Test
    void shouldKnowItsOperatorsAfterARestartWithoutALeader() throws IOException {
        access.keep(CLOSED.add(Grant.of("eve", EVE.publicKey(), KeyRole.WORKER)));
        final NodeAccess again = new NodeAccess(configuration, line -> {});
        assertTrue(again.requiresKeys());
        assertEquals(KeyRole.OPERATOR, again.known().find(ANN.publicKey()).role());
        assertEquals(KeyRole.WORKER, again.known().find(EVE.publicKey()).role());
        Files.write(configuration.nodeDir().resolve(NodeAccess.KNOWN_FILE), NONE);
        assertTrue(
                new NodeAccess(configuration, line -> {}).requiresKeys(), "damage opens nothing");
    }

    private static byte[] sign(final Identity signer, final byte[] challenge) {
        return SessionCredentials.response(signer, challenge, UUID.randomUUID());
    }

    private String ask(final byte[] request) {
        return ask(request, challenge -> sign(ANN, challenge));
    }

    private String ask(final byte[] request, final UnaryOperator<byte[]> peer) {
        final Session session = new Session(++sessions, new ArrayList<>(), new ArrayDeque<>());
        authenticator.onConnectRequest(sessions, request, nowMs);
        authenticator.onConnectedSession(session, nowMs);
        while (!session.challenges.isEmpty()) {
            assertWaits(session);
            authenticator.onChallengeResponse(
                    sessions, peer.apply(session.challenges.poll()), nowMs);
            if (session.told.equals(List.of("sign"))) {
                assertWaits(session);
                checks.remove().run();
            }
            authenticator.onChallengedSession(session, nowMs);
        }
        return String.join(" ", session.told);
    }

    private void assertWaits(final Session session) {
        final int before = session.told.size();
        authenticator.onChallengedSession(session, nowMs);
        assertEquals(before, session.told.size());
    }

    private record Session(long sessionId, List<String> told, Deque<byte[]> challenges)
            implements SessionProxy {
        @Override
        public boolean challenge(final byte[] challenge) {
            told.add(
                    SessionCredentials.isTaken(challenge)
                            ? "full"
                            : Objects.toString(SessionCredentials.refusalOf(challenge), "sign"));
            return challenges.add(challenge);
        }

        @Override
        public boolean authenticate(final byte[] principal) {
            return told.add(principal.length == 0 ? "in" : "in-with-key");
        }

        @Override
        public void reject() {
            told.add("out");
        }
    }
}
