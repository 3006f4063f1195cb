package io.berth.worker.protocol;

import static io.berth.worker.protocol.WorkerFixture.MS;
import static io.berth.worker.protocol.WorkerFixture.over;
import static io.berth.worker.protocol.WorkerFixture.refused;
import static io.berth.worker.protocol.WorkerFixture.result;
import static io.berth.worker.protocol.WorkerFixture.running;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.BookingMark;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs under a booking, and how it ends (rules 45, 48 and 49). */
class WorkerBookingsTest extends BookedSlot {
    // ---- runs

    @Test
    void shouldRunAgainAndAgainWithoutAWordToTheLog() {
        runs(1, 100);
        assertEquals(100, begun());
        assertEquals(100, worker.replies.size());
        assertEquals(result(TOKEN, RunEnd.COMPLETED), worker.lastReply());
        assertEquals(1, worker.protocol.keptResults(), "a run acknowledges the result before");
        assertEquals(List.of(), words());
    }

    @Test
    void shouldAnswerARepeatAsItsRunWas() {
        run(1);
        run(1);
        assertEquals(running(TOKEN), worker.lastReply());
        ended();
        run(1);
        assertEquals(result(TOKEN, RunEnd.COMPLETED), worker.lastReply());
        assertEquals(3, worker.replies.size());
        run(2);
        run(1);
        assertEquals(refused(TOKEN, RefuseReason.STALE), worker.lastReply(), "acknowledged");
        ended();
        worker.peers.onResultAck(worker.nowNs, TOKEN + 1_000_000, TOKEN);
        run(2);
        assertEquals(refused(TOKEN, RefuseReason.STALE), worker.lastReply(), "its result is gone");
        runs(3, 3);
        assertEquals(3, begun());
        assertEquals(List.of(), words());
    }

    @Test
    void shouldBeginANumberThatJumps() {
        run(3);
        ended();
        run(2);
        assertEquals(refused(TOKEN, RefuseReason.STALE), worker.lastReply());
        run(7);
        assertEquals(2, begun());
        worker.commandRevoke(SANDBOX, TOKEN);
        ended();
        assertEquals(List.of(endedAfter(7)), words());
    }

    @Test
    void shouldEndWithItsRunWhenTheNextComesTooEarly() {
        run(1);
        run(2);
        assertEquals(over(TOKEN, 2, RefuseReason.BUSY, 1), worker.lastReply());
        assertEquals(0, worker.protocol.counts().doubleGranted);
        assertEquals(List.of(), words(), "never during a run");
        ended();
        assertEquals(List.of(endedAfter(1)), words());
        run(2);
        run(3);
        assertEquals(over(TOKEN, 3, RefuseReason.REVOKED, 1), worker.lastReply());
        run(1);
        assertEquals(result(TOKEN, RunEnd.COMPLETED), worker.lastReply(), "still kept");
        assertEquals(1, begun());
        assertEquals(List.of(endedAfter(1)), words(), "once");
    }

    @Test
    void shouldKeepTheResultsOfBookingsThatAreOver() {
        runs(1, 2);
        worker.commandRevoke(SANDBOX, TOKEN);
        worker.run(SANDBOX, NEWER, 1);
        worker.ended(SANDBOX, NEWER);
        assertEquals(2, worker.protocol.keptResults());
        run(2);
        assertEquals(result(TOKEN, RunEnd.COMPLETED), worker.lastReply());
        run(1);
        assertEquals(refused(TOKEN, RefuseReason.STALE), worker.lastReply());
        run(3);
        assertEquals(refused(TOKEN, RefuseReason.STALE), worker.lastReply(), "proves nothing");
        worker.commandStop(SANDBOX);
        worker.protocol.onSandboxStopped(worker.nowNs, SANDBOX);
        run(2);
        assertEquals(result(TOKEN, RunEnd.COMPLETED), worker.lastReply());
        run(3);
        assertEquals(refused(TOKEN, RefuseReason.UNKNOWN_SANDBOX), worker.lastReply());
        pass(30_000);
        assertEquals(0, worker.protocol.keptResults());
    }

    @Test
    void shouldTakeNoRunWithoutANumber() {
        run(0);
        assertEquals(refused(TOKEN, RefuseReason.MALFORMED), worker.lastReply());
        run(-1);
        assertEquals(refused(TOKEN, RefuseReason.MALFORMED), worker.lastReply());
        runs(1, 1);
        assertEquals(1, begun());
    }

    @Test
    void shouldRefuseAPayloadThatIsNotWholeAndGoOn() {
        runs(1, 1);
        worker.request.whole = false;
        worker.request.sequence = 2;
        worker.request.bookingMark = BookingMark.of(30_000 * MS);
        worker.peers.onRun(worker.nowNs, worker.request);
        assertEquals(refused(TOKEN, RefuseReason.MALFORMED), worker.lastReply());
        worker.request.bookingMark = 0;
        runs(2, 2);
        assertEquals(2, begun());
        assertEquals(List.of(), words());
    }

    @Test
    void shouldVerifyACertificateOnceAndTakeNoOther() {
        runs(1, 1);
        worker.macGood = false; // from here on nothing is verified well
        runs(2, 2);
        assertEquals(2, begun());
        worker.timeoutNs++;
        run(3);
        assertEquals(refused(TOKEN, RefuseReason.BAD_MAC), worker.lastReply());
        worker.timeoutNs--;
        worker.request.bookingMark = BookingMark.of(31_000 * MS);
        worker.request.sequence = 3;
        worker.run(SANDBOX, TOKEN);
        assertEquals(refused(TOKEN, RefuseReason.BAD_MAC), worker.lastReply());
        worker.run(SANDBOX, NEWER, 1);
        assertEquals(refused(NEWER, RefuseReason.BAD_MAC), worker.lastReply());
        worker.macGood = true;
        worker.timeoutNs++; // certified anew
        runs(3, 3);
        assertEquals(3, begun());
        assertEquals(List.of(), words());
    }

    @Test
    void shouldHoldItsSlotAgainstANewerToken() {
        runs(1, 1);
        worker.run(SANDBOX, NEWER);
        assertEquals(refused(NEWER, RefuseReason.BUSY), worker.lastReply());
        assertEquals(1, worker.protocol.counts().doubleGranted);
        assertEquals(WorkerEventKind.REFUSED + " " + NEWER + " 0", words().get(0));
    }

    // ---- without a lease, leaving

    @Test
    void shouldEndWhenARunIsRefusedForWantOfALease() {
        runs(1, 2);
        worker.nowNs += WorkerFixture.LEASE_NS;
        run(3);
        assertEquals(over(TOKEN, 3, RefuseReason.LEASE_OVER, 2), worker.lastReply());
        worker.run(SANDBOX, NEWER, 1);
        assertEquals(over(NEWER, 1, RefuseReason.LEASE_OVER, 0), worker.lastReply());
        worker.run(SANDBOX, NEWER, 2);
        assertEquals(over(NEWER, 2, RefuseReason.LEASE_OVER, 0), worker.lastReply());
        assertEquals(List.of(endedAfter(2), WorkerEventKind.REFUSED + " " + NEWER + " 0"), words());
        assertEquals(2, begun());
    }

    @Test
    void shouldEndABookingWhenTheWorkerLeaves() {
        worker.sandbox(2);
        runs(1, 4);
        worker.run(2, NEWER, 1);
        worker.protocol.drain(worker.nowNs);
        assertEquals(List.of("DRAINING 0 0", endedAfter(4)), words());
        run(5);
        assertEquals(over(TOKEN, 5, RefuseReason.DRAINING, 4), worker.lastReply());
        worker.ended(2, NEWER);
        assertEquals(WorkerEventKind.BOOKING_ENDED + " " + NEWER + " 1", words().get(2));
    }

    // ---- ends

    @Test
    void shouldEndWhenNoRunComesForASecond() {
        runs(1, 3);
        pass(950);
        runs(4, 4);
        pass(950);
        assertEquals(List.of(), words());
        pass(200);
        assertEquals(List.of(endedAfter(4)), words());
        run(5);
        assertEquals(over(TOKEN, 5, RefuseReason.REVOKED, 4), worker.lastReply());
    }

    @Test
    void shouldEndAnIdleBookingWhereTheClockIsBelowZero() {
        final WorkerFixture early = new WorkerFixture();
        early.nowNs = -500_000 * MS;
        WorkerFixture.register(early).sandbox(SANDBOX);
        early.run(SANDBOX, TOKEN, 1);
        early.ended(SANDBOX, TOKEN);
        for (int i = 0; i < 40; i++) {
            early.after(50);
            early.ackAll();
        }
        assertEquals(
                WorkerEventKind.BOOKING_ENDED, early.events.get(early.events.size() - 1).kind());
    }

    @ParameterizedTest
    @CsvSource({"249, 1000", "250, 2000", "3000, 5000"})
    void shouldKeepAnIdleBookingLongerAfterManyRuns(final int runs, final int idleMs) {
        for (int number = 1; number <= runs; number++) {
            run(number);
            ended();
        }
        pass(idleMs - 100);
        assertEquals(List.of(), words());
        pass(200);
        assertEquals(List.of(endedAfter(runs)), words());
    }

    @Test
    void shouldNotBeIdleWhileARunGoesOn() {
        worker.timeoutNs = 60_000 * MS;
        run(1);
        pass(10_000);
        assertEquals(List.of(), words());
        ended();
        pass(900);
        assertEquals(List.of(), words());
        pass(200);
        assertEquals(List.of(endedAfter(1)), words());
    }

    @Test
    void shouldEndWithTheRunAfterItsLongestTime() {
        for (int number = 1; number <= 59; number++) {
            run(number);
            ended();
            pass(500);
        }
        assertEquals(List.of(), words());
        run(60);
        pass(700);
        worker.commandKeep(SANDBOX, TOKEN);
        assertEquals(List.of(), words(), "never during a run");
        ended();
        assertEquals(List.of(endedAfter(60)), words());
    }

    @Test
    void shouldCountItsLongestTimeFromARenewal() {
        for (int number = 1; number <= 109; number++) {
            if (number == 51) {
                worker.commandKeep(SANDBOX, TOKEN);
            } else if (number == 80) {
                worker.commandKeep(SANDBOX, TOKEN - 1);
            }
            run(number);
            ended();
            pass(500);
        }
        assertEquals(List.of(), words());
        run(110);
        pass(700);
        ended();
        assertEquals(List.of(endedAfter(110)), words());
    }

    @Test
    void shouldNotEndWhileNoLeaderIsHeard() {
        runs(1, 1);
        worker.protocol.onDisconnected(worker.nowNs);
        worker.after(40_000);
        worker.after(1_000);
        worker.protocol.onConnected(worker.nowNs);
        worker.poll();
        worker.welcome(true, 1, worker.commands);
        runs(2, 2);
        assertEquals(List.of(), words(), "it could not be told");
        pass(200);
        assertEquals(List.of(endedAfter(2)), words(), "its age counts again");
    }

    @Test
    void shouldAskForTheLeaderBeforeItEndsAnIdleBooking() {
        final WorkerFixture rarelyAnswered = new WorkerFixture();
        rarelyAnswered.leaseNs = 30_000 * MS;
        WorkerFixture.register(rarelyAnswered).sandbox(SANDBOX).ackAll();
        rarelyAnswered.run(SANDBOX, TOKEN, 1);
        rarelyAnswered.ended(SANDBOX, TOKEN);
        rarelyAnswered.after(900);
        final int before = rarelyAnswered.numbered.size();
        rarelyAnswered.after(200);
        rarelyAnswered.after(300);
        assertEquals(before + 2, rarelyAnswered.numbered.size());
        assertEquals(List.of(WorkerEventKind.STARTED), rarelyAnswered.kinds());
        rarelyAnswered.ackAll();
        rarelyAnswered.after(100);
        assertEquals(WorkerEventKind.BOOKING_ENDED, rarelyAnswered.lastEvent().kind());
    }

    @Test
    void shouldAskForTheLeaderNoMoreWhenTheLastBookingIsOver() {
        final WorkerFixture rarelyAnswered = new WorkerFixture();
        rarelyAnswered.leaseNs = 30_000 * MS;
        WorkerFixture.register(rarelyAnswered).sandbox(SANDBOX).ackAll();
        rarelyAnswered.run(SANDBOX, TOKEN, 1);
        rarelyAnswered.ended(SANDBOX, TOKEN);
        rarelyAnswered.after(900);
        rarelyAnswered.after(200);
        rarelyAnswered.commandRevoke(SANDBOX, TOKEN);
        rarelyAnswered.after(10);
        assertEquals(WorkerEventKind.BOOKING_ENDED, rarelyAnswered.lastEvent().kind());
        rarelyAnswered.ackAll();
        rarelyAnswered.after(500);
        rarelyAnswered.ackAll();

        final int before = rarelyAnswered.numbered.size();
        for (int i = 0; i < 10; i++) {
            rarelyAnswered.after(300);
        }
        assertEquals(before, rarelyAnswered.numbered.size(), "the lease needs none for seconds");
    }

    @Test
    void shouldEndAtTheTimeLimitOfARun() {
        runs(1, 1);
        run(2);
        pass(1_000);
        run(3);
        assertEquals(over(TOKEN, 3, RefuseReason.REVOKED, 2), worker.lastReply());
        assertEquals(List.of(), words(), "not before it has ended");
        ended();
        assertEquals(result(TOKEN, RunEnd.TIMED_OUT), worker.lastReply());
        assertEquals(List.of(timedOutAfter(2)), words());
    }

    @Test
    void shouldHoldTheSlotOfAStuckRun() {
        run(1);
        pass(3_050);
        assertEquals(result(TOKEN, RunEnd.TIMED_OUT), worker.lastReply());
        assertEquals(1, words().size());
        assertTrue(words().get(0).startsWith(WorkerEventKind.STUCK + " " + TOKEN));
        run(1);
        assertEquals(result(TOKEN, RunEnd.TIMED_OUT), worker.lastReply());
        ended();
        assertEquals(timedOutAfter(1), words().get(1));
        assertEquals(2, words().size());
    }

    // ---- commands

    @Test
    void shouldEndAtOnceWhenItIsRevokedIdle() {
        runs(1, 3);
        worker.commandRevoke(SANDBOX, TOKEN);
        worker.commandRevoke(SANDBOX, TOKEN);
        assertEquals(List.of(endedAfter(3)), words());
        run(4);
        assertEquals(over(TOKEN, 4, RefuseReason.REVOKED, 3), worker.lastReply());
        worker.run(SANDBOX, NEWER, 1);
        assertEquals(2 + 2, begun(), "the slot is free");
    }

    @Test
    void shouldRefuseABookingThatWasRevokedBeforeItsFirstRun() {
        worker.commandRevoke(SANDBOX, TOKEN);
        run(1);
        assertEquals(over(TOKEN, 1, RefuseReason.REVOKED, 0), worker.lastReply());
        assertEquals(List.of(REVOKED), words());
    }

    @Test
    void shouldEndABookingOfWhichANewerTokenIsRevoked() {
        runs(1, 1);
        worker.commandRevoke(SANDBOX, NEWER);
        assertEquals(List.of(endedAfter(1), WorkerEventKind.REVOKED + " " + NEWER + " 0"), words());
    }

    @Test
    void shouldEndTheRunOnACancel() {
        run(1);
        worker.commandCancel(SANDBOX, TOKEN);
        assertTrue(worker.runtime.contains("interrupt 1 10"));
        run(2);
        assertEquals(over(TOKEN, 2, RefuseReason.REVOKED, 1), worker.lastReply());
        worker.protocol.onRunEnded(worker.nowNs, SANDBOX, 0, TOKEN, false, null);
        assertEquals(result(TOKEN, RunEnd.CANCELLED), worker.lastReply());
        assertEquals(List.of(endedAfter(1)), words());
    }

    @Test
    void shouldEndAnIdleBookingOnACancel() {
        runs(1, 1);
        worker.commandCancel(SANDBOX, TOKEN);
        assertFalse(worker.runtime.contains("interrupt 1 10"));
        assertEquals(List.of(endedAfter(1)), words());
    }

    @Test
    void shouldEndRunAndBookingBeforeTheSandboxStops() {
        runs(1, 1);
        worker.commandStop(SANDBOX);
        worker.protocol.onSandboxStopped(worker.nowNs, SANDBOX);
        assertEquals(List.of(endedAfter(1), "STOPPED 0 0"), words());

        worker.sandbox(2);
        worker.run(2, NEWER, 1);
        worker.commandStop(2);
        worker.ended(2, NEWER);
        worker.protocol.onSandboxStopped(worker.nowNs, 2);
        assertEquals(
                List.of(WorkerEventKind.BOOKING_TIMED_OUT + " " + NEWER + " 1", "STOPPED 0 0"),
                words().subList(2, 4));
    }

    @Test
    void shouldEndABookingWhoseSandboxEndedByItself() {
        run(1);
        worker.protocol.onSandboxStopped(worker.nowNs, SANDBOX);
        assertEquals(result(TOKEN, RunEnd.FAILED), worker.lastReply());
        assertEquals(List.of(endedAfter(1), "STOPPED 0 0"), words());
    }

    // ---- reports

    @Test
    void shouldReportAnOpenBookingAsRunning() {
        runs(1, 1);
        assertEquals(new WorkerFixture.Slot(1, 10, 10, SandboxState.IDLE), reported());
        worker.commandRevoke(SANDBOX, TOKEN);
        assertEquals(new WorkerFixture.Slot(1, 10, 0, SandboxState.IDLE), reported());
    }

    private WorkerFixture.Slot reported() {
        worker.after(1);
        worker.requestReport();
        return worker.chunks.get(worker.chunks.size() - 1).slots().get(0);
    }

    @Test
    void shouldReportItAfterARegistrationThatIsResumed() {
        runs(1, 1);
        worker.protocol.onDisconnected(worker.nowNs);
        worker.protocol.onConnected(worker.nowNs);
        worker.poll();
        worker.welcome(true, 1, worker.commands);
        assertEquals(1, worker.chunks.size());
        assertEquals(10, worker.chunks.get(0).slots().get(0).runningToken());
        runs(2, 2);
        assertEquals(2, begun());
    }
}
