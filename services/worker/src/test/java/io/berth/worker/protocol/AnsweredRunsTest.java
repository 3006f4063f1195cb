package io.berth.worker.protocol;

import static io.berth.worker.protocol.WorkerFixture.over;
import static io.berth.worker.protocol.WorkerFixture.refused;
import static io.berth.worker.protocol.WorkerFixture.result;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.protocol.WorkerEventKind;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs whose caller has the outcome while the sandbox's extensions are still working. */
class AnsweredRunsTest {
    private static final byte[] BODY = {4, 2};

    private final WorkerFixture worker = WorkerFixture.registered();

    private void answer(final long token) {
        worker.protocol.onRunAnswered(worker.nowNs, 1, 0, token, true, BODY);
    }

    private boolean isInterrupted() {
        return worker.runtime.stream().anyMatch(command -> command.startsWith("interrupt"));
    }

    @Test
    void shouldRespondAtOnceAndFreeTheSlotOnlyAtTheEnd() {
        worker.sandbox(1).run(1, 10);
        answer(10);
        worker.after(1);
        assertEquals(List.of(result(10, RunEnd.COMPLETED)), worker.replies);
        assertArrayEquals(
                BODY,
                Arrays.copyOfRange(
                        worker.lastResult,
                        worker.lastResult.length - BODY.length,
                        worker.lastResult.length));
        assertEquals(List.of(WorkerEventKind.STARTED), worker.kinds());

        worker.commandCancel(1, 10);
        assertFalse(isInterrupted());
        worker.ended(1, 10);
        worker.after(1);
        assertEquals(1, worker.replies.size());
        assertEquals(List.of(WorkerEventKind.STARTED, WorkerEventKind.COMPLETED), worker.kinds());

        worker.run(1, 11);
        worker.ended(1, 11);
        assertEquals(result(11, RunEnd.COMPLETED), worker.lastReply());
    }

    @Test
    void shouldInterruptAtTheTimeoutButKeepTheOutcome() {
        worker.sandbox(1).run(1, 10);
        answer(10);
        worker.after(1_000);
        assertTrue(isInterrupted());
        worker.protocol.onSandboxStopped(worker.nowNs, 1);
        worker.after(1);
        assertEquals(List.of(result(10, RunEnd.COMPLETED)), worker.replies);
        assertEquals(
                List.of(
                        WorkerEventKind.STARTED,
                        WorkerEventKind.COMPLETED,
                        WorkerEventKind.STOPPED),
                worker.kinds().stream().distinct().toList());
    }

    @Test
    void shouldAnswerAnInterruptedRunAsTimedOut() {
        worker.sandbox(1).run(1, 10);
        worker.after(1_000);
        answer(10);
        assertEquals(List.of(result(10, RunEnd.TIMED_OUT)), worker.replies);
        worker.ended(1, 10);
        assertEquals(1, worker.replies.size());
        assertEquals(WorkerEventKind.TIMED_OUT, worker.after(1).lastEvent().kind());
    }

    @Test
    void shouldSendTheNextBookedCallElsewhere() {
        worker.sandbox(1).run(1, 10, 1);
        answer(10);
        worker.run(1, 10, 2);
        assertEquals(over(10, 2, RefuseReason.BUSY, 1), worker.lastReply());
        worker.ended(1, 10);
        assertEquals(WorkerEventKind.BOOKING_ENDED, worker.after(1).lastEvent().kind());
    }

    @Test
    void shouldRefuseRunsInASandboxThatShutsDown() {
        worker.sandbox(1).protocol.onSandboxEnding(1);
        worker.run(1, 10);
        assertEquals(refused(10, RefuseReason.UNKNOWN_SANDBOX), worker.lastReply());
    }

    @Test
    void shouldAllowForTheShutdownPhaseBeforeAStopIsStuck() {
        worker.kind = SandboxKind.PROCESS;
        worker.sandbox(1).commandStop(1);
        for (int seconds = 1; seconds <= 4; seconds++) {
            assertFalse(worker.kinds().contains(WorkerEventKind.STUCK));
            worker.after(1_000).ackAll();
        }
        assertTrue(worker.after(1).kinds().contains(WorkerEventKind.STUCK));
    }
}
