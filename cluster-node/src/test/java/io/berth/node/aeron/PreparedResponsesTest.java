package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.AeronCounters;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.berth.transport.FreePorts;
import io.berth.wire.SessionCredentials;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreparedResponsesTest {
    private static final int SESSIONS = 2 * PreparedResponses.STEP + 1;
    private static final int FIRST_STREAM = SessionCredentials.FIRST_ANSWER_STREAM;
    private static final long CLUSTER_TIME = 1_234;
    private static final UnsafeBuffer MESSAGE = new UnsafeBuffer(new byte[] {42});

    private final String channel =
            "aeron:udp?term-length=64k|linger=0|endpoint=127.0.0.1:" + new FreePorts().next();
    private final Map<Long, ClientSession> sessions = new TreeMap<>();
    private boolean isElecting;
    private HandDriver driver;
    private PreparedResponses responses;
    private long nowNs;

    @BeforeEach
    void follow(@TempDir final Path directory) {
        driver = new HandDriver(directory);
        responses = new PreparedResponses(driver.streams, () -> isElecting);
        nowNs = System.nanoTime();
        responses.onStart(
                fake(
                        Cluster.class,
                        (method, arguments) ->
                                switch (method) {
                                    case "time" -> CLUSTER_TIME;
                                    case "aeron" -> driver.aeron;
                                    default -> sessions.values();
                                }));
    }

    @AfterEach
    void close() {
        driver.close();
    }

    @Test
    void shouldOpenTheStreamsOfAFewSessionsOnlyAsTheLeader() {
        openSessions(PreparedResponses.FROM_SESSIONS - 1);
        assertEquals(0, publicationsAfterSteps());
        assertEquals(ClientSession.MOCKED_OFFER, responses.offer(sessions.get(1L), MESSAGE, 0, 1));

        responses.onRoleChange(true);
        assertEquals(sessions.size(), publications());
        openSession(channel, FIRST_STREAM + 1_000);
        assertEquals(sessions.size(), publications());
    }

    @Test
    void shouldFollowTheSessionsInSteps() {
        openSessions(SESSIONS);
        responses.poll(nowNs);
        responses.poll(nowNs);
        assertEquals(PreparedResponses.STEP, publications());
        assertEquals(SESSIONS, publicationsAfterSteps());

        sessions.remove(1L);
        responses.onSessionClose(1);
        assertEquals(SESSIONS - 1, publicationsAfterSteps());
    }

    @Test
    void shouldOpenOnlyTheStreamsThatItUsesAfterARestart() {
        isElecting = true;
        openSessions(SESSIONS);
        assertEquals(0, publicationsAfterSteps());

        responses.onRoleChange(true);
        assertEquals(0, publications());
        assertEquals(Publication.NOT_CONNECTED, responses.offer(sessions.get(1L), MESSAGE, 0, 1));
        assertEquals(1, publications());
    }

    @Test
    void shouldSkipTheSessionsOfOlderPeersAndChannelsThatTheDriverRefuses() {
        openSession(channel, 102);
        openSession("aeron:udp?mtu=1|endpoint=127.0.0.1:1", FIRST_STREAM + 1_000);
        openSessions(SESSIONS);
        assertEquals(SESSIONS, publicationsAfterSteps());

        responses.onRoleChange(true);
        assertEquals(SESSIONS + 1, publications());
        assertEquals(Publication.NOT_CONNECTED, responses.offer(sessions.get(2L), MESSAGE, 0, 1));
        assertTrue(driver.errors().toString().contains("mtu"), driver.errors()::toString);
    }

    @Test
    void shouldRespondOnlyAsTheLeaderAndBeSilentAgainAfterwards() {
        final Subscription peer = driver.aeron.addSubscription(channel, FIRST_STREAM);
        openSessions(SESSIONS);
        publicationsAfterSteps();
        assertFalse(peer.isConnected());

        responses.onRoleChange(true);
        responses.onNewTerm(7);
        final Publication ofModule = driver.aeron.addPublication(channel, FIRST_STREAM);
        assertFalse(ofModule.isOriginal());
        driver.await(() -> responses.offer(sessions.get(1L), MESSAGE, 0, 1) > 0);
        final List<Long> received = new ArrayList<>();
        driver.await(
                () ->
                        peer.poll(
                                        (buffer, offset, length, frame) -> {
                                            final SessionMessageHeaderDecoder header =
                                                    new SessionMessageHeaderDecoder()
                                                            .wrapAndApplyHeader(
                                                                    buffer,
                                                                    offset,
                                                                    new MessageHeaderDecoder());
                                            received.addAll(
                                                    List.of(
                                                            header.leadershipTermId(),
                                                            header.clusterSessionId(),
                                                            header.timestamp(),
                                                            (long)
                                                                    buffer.getByte(
                                                                            offset + length - 1)));
                                        },
                                        1)
                                > 0);
        assertEquals(List.of(7L, 1L, CLUSTER_TIME, 42L), received);

        responses.onRoleChange(false);
        ofModule.close();
        driver.await(() -> !peer.isConnected());
        assertEquals(SESSIONS, publicationsAfterSteps());
        assertFalse(peer.isConnected());
        assertEquals(List.of(), driver.errors());
    }

    private void openSessions(final int count) {
        for (int i = 0; i < count; i++) {
            openSession(channel, FIRST_STREAM + i);
        }
    }

    private void openSession(final String responseChannel, final int streamId) {
        final long id = sessions.size() + 1;
        final Map<String, Object> values =
                Map.of("id", id, "responseChannel", responseChannel, "responseStreamId", streamId);
        sessions.put(id, fake(ClientSession.class, (method, arguments) -> values.get(method)));
        responses.onSessionOpen(sessions.get(id));
    }

    private int publicationsAfterSteps() {
        for (int step = 0; step < 10; step++) {
            nowNs += PreparedResponses.SETTLE_NS;
            responses.poll(nowNs);
            driver.passMs(500);
        }
        return publications();
    }

    private int publications() {
        final MutableInteger count = new MutableInteger();
        driver.aeron
                .countersReader()
                .forEach(
                        (id, type, key, label) ->
                                count.addAndGet(
                                        type == AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID
                                                ? 1
                                                : 0));
        return count.get();
    }

    private static <T> T fake(
            final Class<T> type, final BiFunction<String, Object[], Object> methods) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> methods.apply(method.getName(), arguments)));
    }
}
