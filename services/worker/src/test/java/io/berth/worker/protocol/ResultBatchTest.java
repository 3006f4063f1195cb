package io.berth.worker.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.PayloadLimits;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two slots each have a successor, and the first one's run ends after 1 ms (rule 65). */
class ResultBatchTest extends BookedSlot {
    private static final long OTHER = 2;

    @BeforeEach
    void endTheFirstRun() {
        worker.sandbox(OTHER);
        worker.callerTakesChunks = true;
        worker.request.version = RunDecoder.SCHEMA_VERSION;
        for (int number = 1; number <= 2; number++) {
            worker.request.isPipelined = number == 2;
            run(number);
            worker.run(OTHER, NEWER, number);
        }
        worker.after(1);
        ended();
        worker.poll();
        assertEquals(3, begun(), "the successor begins at once");
        assertEquals(List.of(), responses());
    }

    @Test
    void shouldSendTheResultAfterHalfOfItsRunTime() {
        worker.ackAll();
        assertTrue(
                worker.protocol.untilDueNs(worker.nowNs, Long.MAX_VALUE) <= ResultStore.BATCH_NS);
        worker.nowNs += WorkerFixture.MS / 2;
        worker.poll();
        assertEquals(List.of("result 10"), responses());
    }

    @Test
    void shouldSendTheBatchWhenNoSuccessorWaitsAnyMore() {
        worker.ended(OTHER, NEWER);
        worker.poll();
        assertEquals(List.of("result 10", "result 20"), responses());
    }

    @Test
    void shouldSendTheBatchAheadOfAResultWithoutASuccessor() {
        ended();
        assertBothResultsInOrder();
    }

    @Test
    void shouldSendTheBatchAheadOfAStatus() {
        run(2);
        assertEquals(2, responses().size());
        assertEquals("result 10", responses().get(0));
    }

    @Test
    void shouldKeepTheOrderOfResultsUnderBackPressure() {
        worker.callerTakes = false;
        worker.after(1);
        worker.callerTakes = true;
        ended();
        worker.poll();
        assertBothResultsInOrder();
    }

    @Test
    void shouldOfferALargeResultOnlyAfterItsPredecessor() {
        worker.callerTakesResults = false;
        worker.after(1);
        worker.protocol.onRunEnded(
                worker.nowNs, SANDBOX, 0, TOKEN, true, new byte[PayloadLimits.INLINE + 1]);
        worker.poll();
        assertEquals(List.of(), responses());
        worker.callerTakesResults = true;
        worker.after(1).after(1);
        assertEquals(List.of("result 10", "offer 10"), responses());
    }

    private void assertBothResultsInOrder() {
        assertEquals(List.of("result 10", "result 10"), responses());
        assertEquals(
                2,
                new ResultDecoder()
                        .wrapAndApplyHeader(
                                new UnsafeBuffer(worker.lastResult), 0, new MessageHeaderDecoder())
                        .sequence());
    }

    private List<String> responses() {
        return worker.replies.stream().map(reply -> reply.what() + " " + reply.token()).toList();
    }
}
