package io.berth.worker.protocol;

import static io.berth.worker.protocol.WorkerFixture.MS;
import static io.berth.worker.protocol.WorkerFixture.refused;
import static io.berth.worker.protocol.WorkerFixture.result;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.RunEnd;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 53: a run with a limit of 1 s beside one with 10 s. */
class SharedSandboxTest extends BookedSlot {
    private static final long SHARED = 2;

    @BeforeEach
    void beginTwo() {
        worker.slots = 64;
        worker.sandbox(SHARED);
        in(0).run(SHARED, 10);
        worker.timeoutNs = 10_000 * MS;
        in(63).run(SHARED, 11);
    }

    private WorkerFixture in(final int slot) {
        worker.slot = slot;
        return worker;
    }

    private List<String> told() {
        return words().stream().map(word -> word.substring(0, word.lastIndexOf(' '))).toList();
    }

    @Test
    void shouldAnswerAtTheTimeLimitAndFreeTheSlotOnlyWhenTheRunHasEnded() {
        pass(1_000);
        assertEquals(List.of(result(10, RunEnd.TIMED_OUT)), worker.replies);
        pass(8_000);
        assertEquals(List.of("RETIRING 10"), told());
        assertFalse(worker.runtime.contains("interrupt 2 11"));
        in(63).ended(SHARED, 11);
        in(0).ended(SHARED, 10);
        assertEquals(List.of("RETIRING 10", "COMPLETED 11", "TIMED_OUT 10"), told());
        assertEquals(
                List.of(result(10, RunEnd.TIMED_OUT), result(11, RunEnd.COMPLETED)),
                worker.replies);
    }

    @Test
    void shouldBeginNothingAfterACancelAndEndEachBookingWithItsRun() {
        in(1).run(SHARED, 12, 1);
        in(1).ended(SHARED, 12);
        in(2).run(SHARED, 13, 1);
        in(63).commandCancel(SHARED, 11);
        assertEquals(result(11, RunEnd.CANCELLED), worker.lastReply());
        in(3).run(SHARED, 14);
        assertEquals(refused(14, RefuseReason.UNKNOWN_SANDBOX), worker.lastReply());
        in(2).ended(SHARED, 13);
        assertEquals(result(13, RunEnd.COMPLETED), worker.lastReply());
        assertEquals(
                List.of("RETIRING 11", "BOOKING_ENDED 12", "REFUSED 14", "BOOKING_ENDED 13"),
                told());
    }

    @Test
    void shouldCallARunStuckOnlyWhenItOutlastsTheLastBesideIt() {
        pass(5_000);
        in(63).ended(SHARED, 11);
        pass(1_900);
        assertEquals(0, worker.protocol.stuckSandboxes());
        pass(100);
        assertEquals(List.of("RETIRING 10", "COMPLETED 11", "STUCK 10"), told());
        assertEquals(2, worker.replies.size());
    }

    @Test
    void shouldCountASandboxOfManyStuckRunsOnce() {
        pass(12_000);
        assertEquals(List.of("RETIRING 10", "STUCK 10", "STUCK 11"), told());
        assertEquals(1, worker.protocol.stuckSandboxes());
    }

    @Test
    void shouldFailEveryRunOfASandboxThatEndsByItself() {
        worker.protocol.onSandboxStopped(worker.nowNs, SHARED);
        assertEquals(List.of("FAILED 10", "FAILED 11", "STOPPED 0"), told());
    }

    @Test
    void shouldReportNoSlotButTheFirstThatWasNeverUsed() {
        in(0).ended(SHARED, 10);
        in(63).ended(SHARED, 11);
        pass(60_000);
        assertEquals(
                List.of(0L, 10L, 11L),
                worker.chunks.get(0).slots().stream().map(WorkerFixture.Slot::lastToken).toList());
    }
}
