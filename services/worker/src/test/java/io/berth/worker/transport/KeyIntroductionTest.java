package io.berth.worker.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.transport.ClusterLinkHandler;
import io.berth.schemas.protocol.KeyFinding;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.WorkerKeyAnswerEncoder;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class KeyIntroductionTest {
    private static final long MS = 1_000_000L;

    private final List<String> said = new ArrayList<>();
    private Identity pair;
    private final KeyIntroduction introduction =
            new KeyIntroduction(
                    new Protocol(),
                    KeyFile.of(List.of(KeyFile.Entry.random("w", 1))),
                    "w",
                    said::add,
                    () -> pair,
                    null);

    @BeforeEach
    void connect() {
        introduction.connect(
                (buffer, offset, length) -> said.add("keys"), () -> said.add("reconnect"));
        introduction.onConnected(0, 5, 3);
        introduction.poll(0);
    }

    @Test
    void shouldLetTheProtocolHearOfTheSessionOnceTheLeaderKnowsTheKey() {
        introduction.poll(100 * MS);
        answer(4, KeyFinding.SAME);
        assertEquals(List.of("keys"), said);
        answer(5, KeyFinding.SAME);
        introduction.onDisconnected(100 * MS);
        assertEquals(List.of("keys", "connected 5 3", "disconnected"), said);
    }

    @Test
    void shouldStayOutWhileTheKeyIsUnknownAndAskAgain() {
        answer(5, KeyFinding.MISSING);
        introduction.poll(1_000 * MS);
        introduction.poll(2_000 * MS);
        introduction.poll(2_250 * MS);
        introduction.poll(2_500 * MS);
        introduction.onDisconnected(3_000 * MS);
        assertEquals(
                List.of(
                        "keys",
                        "refused: berth.keys.file of the nodes has no key for this worker",
                        "keys",
                        "keys",
                        "keys"),
                said);
    }

    @Test
    void shouldGoOnIfTheLeaderDoesNotAnswer() {
        introduction.poll(250 * MS);
        introduction.poll(500 * MS);
        assertEquals(List.of("keys", "keys", "connected 5 3"), said);
    }

    @Test
    void shouldLeaveAfterARefusalThatCameLate() {
        introduction.poll(250 * MS);
        introduction.poll(500 * MS);
        said.clear();
        answer(5, KeyFinding.DIFFERENT);
        assertEquals(
                List.of(
                        "refused: berth.keys.file of the nodes has another key for this worker",
                        "reconnect"),
                said);
    }

    @Test
    void shouldShowAPairThatTheCellLacksOnANewSession() {
        pair = Identity.generate();
        answer(5, KeyFinding.MISSING);
        introduction.poll(1_000 * MS);
        introduction.poll(2_000 * MS);
        assertEquals(
                List.of(
                        "keys",
                        "refused: the cluster does not know this key: an operator can authorise it with"
                                + " 'berth keys add w "
                                + pair.publicKey()
                                + " --role worker'",
                        "reconnect"),
                said);
    }

    @Test
    void shouldAskANewLeaderAnew() {
        introduction.onNewLeader(100 * MS, 4);
        introduction.poll(100 * MS);
        answer(5, KeyFinding.SAME);
        introduction.onNewLeader(200 * MS, 5);
        assertEquals(List.of("keys", "keys", "connected 5 4", "leader 5"), said);
    }

    private void answer(final long nonce, final KeyFinding finding) {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[64]);
        new WorkerKeyAnswerEncoder()
                .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                .nonce(nonce)
                .finding(finding);
        introduction.onMessage(0, WorkerKeyAnswerEncoder.TEMPLATE_ID, buffer, 0, 64);
    }

    private final class Protocol implements ClusterLinkHandler {
        @Override
        public void onConnected(final long nowNs, final long sessionId, final long term) {
            said.add("connected " + sessionId + " " + term);
        }

        @Override
        public void onDisconnected(final long nowNs) {
            said.add("disconnected");
        }

        @Override
        public void onNewLeader(final long nowNs, final long term) {
            said.add("leader " + term);
        }

        @Override
        public void onMessage(
                final long nowNs,
                final int templateId,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            said.add("message " + templateId);
        }
    }
}
