package io.berth.node.aeron;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.cluster.codecs.AppendPositionEncoder;
import io.aeron.cluster.codecs.CommitPositionEncoder;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.SessionMessageHeaderEncoder;
import io.berth.schemas.protocol.InvokeEncoder;
import io.berth.schemas.protocol.WorkerEventsEncoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class CorkRulesTest {
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[128]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final CommitCorkRule commits = new CommitCorkRule();
    private boolean hasQueued;
    private final LogCorkRule log = new LogCorkRule(() -> hasQueued);

    @Test
    void shouldLetSmallStepsOfTheCommitPositionWaitButNoHeartbeat() {
        assertEquals(CommitCorkRule.PATIENCE_NS, commit(128));
        assertEquals(0, commit(128));
        assertEquals(0, commit(128 + CommitCorkRule.MAX_BYTES));
    }

    @Test
    void shouldLetNoAnswerOfAFollowerWait() {
        final AppendPositionEncoder message =
                new AppendPositionEncoder().wrapAndApplyHeader(buffer, 0, header).logPosition(128);

        assertEquals(0, commits.patienceNs(0, buffer, 0, message.limit()));
    }

    @Test
    void shouldLetEventsWaitOnlyWhileNoCallDoes() {
        assertEquals(0, entry(InvokeEncoder.TEMPLATE_ID));
        assertEquals(LogCorkRule.PATIENCE_NS, entry(WorkerEventsEncoder.TEMPLATE_ID));

        hasQueued = true;

        assertTrue(log.isNeeded());
        assertEquals(0, entry(WorkerEventsEncoder.TEMPLATE_ID));
    }

    @Test
    void shouldSendEventsAtOnceAfterSomeHaveWaitedInVain() {
        log.onSent(true);

        assertEquals(0, entry(WorkerEventsEncoder.TEMPLATE_ID));
        assertEquals(LogCorkRule.PATIENCE_NS, entry(WorkerEventsEncoder.TEMPLATE_ID));
    }

    @Test
    void shouldReadNothingBeyondAMessageThatIsCutOff() {
        entry(WorkerEventsEncoder.TEMPLATE_ID);
        for (int length = 0; length < SESSION_HEADER_LENGTH + header.encodedLength(); length++) {
            final UnsafeBuffer cut = new UnsafeBuffer(buffer, 0, length);
            assertEquals(0, log.patienceNs(0, cut, 0, length));
            assertEquals(0, commits.patienceNs(0, cut, 0, length));
        }
    }

    private long commit(final long position) {
        final CommitPositionEncoder message =
                new CommitPositionEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .logPosition(position);
        return commits.patienceNs(0, buffer, 0, message.limit());
    }

    private long entry(final int templateId) {
        new SessionMessageHeaderEncoder().wrapAndApplyHeader(buffer, 0, header);
        header.wrap(buffer, SESSION_HEADER_LENGTH).templateId(templateId);
        return log.patienceNs(0, buffer, 0, buffer.capacity());
    }
}
