package io.berth.client.protocol;

import static io.berth.client.protocol.ClientWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The table "Client" of docs/internals/protocol/bookings.md, and the promises of calls under
 * bookings.
 */
class BookedRunsTest {
    private static final String TO = " to=10.0.0.1:9000 payload=";

    private final ClientWorld world = ClientWorld.booking(4);
    private final RecordingOutput out = world.out;

    // ---- what each answer means

    @Test
    void shouldSendRunAfterRunUnderOneTokenAndNothingElse() {
        world.book();
        for (int run = 2; run < 100; run++) {
            world.invoke("c" + run);
            assertEquals(List.of("run 1/" + run + " token=100" + TO + "c" + run), out.take());
            world.result(1, run, 100, RunEnd.COMPLETED, "r" + run);
            assertEquals("r" + run, world.onlyEnd().result());
            assertEquals(List.of(), out.take());
            out.ends.clear();
        }
    }

    @Test
    void shouldSendTheCallAgainAsANewRequestWhenTheBookingIsRefused() {
        world.book();
        world.invoke("b");
        out.take();
        world.bookingRefused(1, 2, 100, 1);
        assertEquals(List.of("invoke 2/1 flags=9"), world.said());
        world.bookingRefused(1, 2, 100, 1);
        world.result(1, 2, 100, RunEnd.COMPLETED, "of nobody");
        assertEquals(List.of(), out.ends);
        world.booked(2, 1, 101);
        world.result(2, 1, 101, RunEnd.COMPLETED, "done");
        world.assertEnd(ClientEnd.RAN, EndReason.NONE);
        assertEquals(1, world.onlyEnd().attempts(), "the booking was at fault, not the call");
    }

    @Test
    void shouldAwaitAnotherPlacementOfTheRequestWhenItsFirstRunIsRefused() {
        world.ask("a");
        world.booked(1, 1, 100);
        assertEquals(List.of("run 1/1 token=100" + TO + "a"), out.take());
        world.bookingRefused(1, 1, 100, 0);
        world.booked(1, 1, 100);
        assertEquals(List.of(), out.take(), "the log has not heard of it yet");
        world.booked(1, 1, 101);
        assertEquals(List.of("run 1/1 token=101" + TO + "a"), out.take());
        world.result(1, 1, 101, RunEnd.COMPLETED, "done");
        world.assertEnd(ClientEnd.RAN, EndReason.NONE);
    }

    @Test
    void shouldNotSendAgainAFirstRunThatAnOperatorHasCancelledOnItsWay() {
        world.ask("a");
        world.booked(1, 1, 100);
        out.take();

        world.bookingRefused(1, 1, 100, 0);
        world.ended(1, 1, 0, InvocationState.CANCELLED);

        world.assertEnd(ClientEnd.NOT_RUN, EndReason.CANCELLED);
        assertEquals(List.of(), out.take());
    }

    @Test
    void shouldBeginNoRunAfterTheTimeWithinWhichItWasToBegin() {
        world.ask("a");
        world.invoke("b");
        world.booked(1, 1, 100);
        world.booked(2, 1, 101);
        world.result(2, 1, 101, RunEnd.COMPLETED, "");
        world.result(1, 1, 100, RunEnd.COMPLETED, "");
        out.take();
        out.ends.clear();
        world.request.reset().functionId(ClientWorld.FUNCTION).beginWithinNs(100 * MS);
        world.protocol.invoke(world.now, world.request, "c");
        assertEquals(List.of("run 1/2 token=100" + TO + "c"), out.take());
        world.now += 150 * MS;
        world.bookingRefused(1, 2, 100, 1);
        assertEquals(List.of(), out.take(), "the other booking is idle, but it is too late");
        world.assertEnd(ClientEnd.NOT_RUN, EndReason.DEADLINE);
    }

    @Test
    void shouldSendADamagedRunAgain() {
        world.book();
        world.invoke("b");
        out.take();
        world.refused(1, 2, 100, RefuseReason.MALFORMED);
        world.pass(400);
        assertEquals(List.of("run 1/2 token=100" + TO + "b"), out.take());
    }

    @Test
    void shouldAskTheLogWhenARefusalProvesNothing() {
        world.book();
        world.invoke("b");
        out.take();
        world.refused(1, 2, 100, RefuseReason.STALE);
        world.pass(400);
        assertEquals(List.of("resync 1/1"), out.take());
        world.booked(1, 1, 100);
        assertEquals(List.of(), out.ends);
        world.bookingOver(1, 1, 100, 2, InvocationState.COMPLETED);
        assertEquals(List.of("run 1/2 token=100" + TO + "b"), out.take());
        world.refused(1, 2, 100, RefuseReason.STALE);
        world.assertEnd(ClientEnd.UNKNOWN, EndReason.RESULT_LOST);
    }

    @Test
    void shouldBeginAgainWithRunOneUnderANewerToken() {
        world.ask("a");
        world.booked(1, 1, 100);
        out.take();
        world.booked(1, 1, 105);
        assertEquals(List.of("run 1/1 token=105" + TO + "a"), out.take());
        world.result(1, 1, 100, RunEnd.COMPLETED, "old");
        assertEquals(List.of(), out.ends);
        world.result(1, 1, 105, RunEnd.COMPLETED, "done");
        assertEquals("done", world.onlyEnd().result());
        world.invoke("b");
        assertEquals(List.of("run 1/2 token=105" + TO + "b"), out.take());
    }

    @Test
    void shouldForgetAnIdleBookingThatIsOver() {
        world.book();
        world.bookingOver(1, 1, 100, 1, InvocationState.COMPLETED);
        world.invoke("b");
        assertEquals(List.of("invoke 2/1 flags=9"), world.said());
    }

    @Test
    void shouldSendTheCallAgainWhenTheBookingWasOverBeforeItsRun() {
        world.book();
        world.invoke("b");
        out.take();
        world.bookingOver(1, 1, 100, 1, InvocationState.COMPLETED);
        assertEquals(List.of("invoke 2/1 flags=9"), world.said());
        assertEquals(List.of(), out.ends);
    }

    @Test
    void shouldFetchTheResultOfARunThatWasTheLastOfItsBooking() {
        world.book();
        world.invoke("b");
        out.take();
        world.bookingOver(1, 1, 100, 2, InvocationState.COMPLETED);
        assertEquals(List.of("run 1/2 token=100" + TO + "b"), out.take());
        world.result(1, 2, 100, RunEnd.COMPLETED, "done");
        assertEquals("done", world.onlyEnd().result());
        world.invoke("c");
        assertEquals(List.of("invoke 2/1 flags=9"), world.said(), "the booking is over");
    }

    @Test
    void shouldTellARunThatTheLogHasTimedOut() {
        world.book();
        world.invoke("b");
        world.bookingOver(1, 1, 100, 2, InvocationState.TIMED_OUT);
        world.refused(1, 2, 100, RefuseReason.STALE);
        world.assertEnd(ClientEnd.RAN, EndReason.TIMED_OUT);
    }

    @Test
    void shouldNotKnowTheEndOfARunWhoseWorkerIsLostAndRepeatItOnlyWhereSafe() {
        world.book();
        world.invoke("b", false, 10_000);
        world.bookingOver(1, 1, 100, -1, InvocationState.LOST);
        world.assertEnd(ClientEnd.UNKNOWN, EndReason.WORKER_LOST);
        out.ends.clear();

        world.invoke("c", true, 10_000);
        world.booked(2, 1, 101);
        out.take();
        world.bookingOver(2, 1, 101, -1, InvocationState.LOST);
        world.pass(200);
        assertEquals(List.of("invoke 3/1 flags=11"), world.said());
        assertEquals(List.of(), out.ends);
    }

    // ---- the promises of a call

    @Test
    void shouldNotUseABookingWhoseRunWasGivenUp() {
        world.book();
        world.invoke("b", false, 100);
        out.take();
        world.pass(100);
        world.assertEnd(ClientEnd.UNKNOWN, EndReason.DEADLINE);
        assertEquals(List.of("cancel 1/1"), out.take());
        world.invoke("c");
        assertEquals(List.of("invoke 2/1 flags=9"), world.said());
        world.result(1, 2, 100, RunEnd.CANCELLED, "");
        world.bookingOver(1, 1, 100, 2, InvocationState.CANCELLED);
        assertEquals(1, out.ends.size());
        assertEquals(List.of(), out.take());
    }

    @Test
    void shouldCancelARunUnderABooking() {
        world.book();
        final long call = world.invoke("b");
        out.take();
        world.protocol.cancel(world.now, call);
        assertEquals(List.of("cancel 1/1"), out.take());
        assertEquals(List.of(), out.ends);
        world.result(1, 2, 100, RunEnd.CANCELLED, "");
        world.assertEnd(ClientEnd.RAN, EndReason.CANCELLED);
        world.invoke("c");
        assertEquals(
                List.of("invoke 2/1 flags=9"), world.said(), "the cancel ends the booking, too");
    }

    @Test
    void shouldTellACancelledCallNotRunWhenItsRunNeverBegan() {
        world.book();
        final long call = world.invoke("b");
        world.protocol.cancel(world.now, call);
        world.bookingRefused(1, 2, 100, 1);
        world.assertEnd(ClientEnd.NOT_RUN, EndReason.CANCELLED);
    }

    @Test
    void shouldGoOnWithoutASession() {
        world.book();
        world.protocol.onSessionLost(world.now);
        for (int run = 2; run < 5; run++) {
            world.invoke("b");
            world.result(1, run, 100, RunEnd.COMPLETED, "done");
        }
        assertEquals(3, out.ends.size());
    }

    @Test
    void shouldGoOnWhileTheLeaderWantsNoNewCalls() {
        world.book();
        world.peers.onHoldCalls(world.now, world.term, 60_000 * MS, RejectReason.DISK_LOW, 1);
        world.invoke("b");
        world.result(1, 2, 100, RunEnd.COMPLETED, "done");
        world.assertEnd(ClientEnd.RAN, EndReason.NONE);
    }

    @Test
    void shouldEndWhatRunsUnderBookingsOfALostClientIdAndUseThemNoMore() {
        world.bookTwo();
        world.invoke("b");
        out.onEnd =
                () -> {
                    out.onEnd = () -> {};
                    world.invoke("next");
                };
        out.take();
        world.unknownClient();
        world.assertEnd(ClientEnd.UNKNOWN, EndReason.UNKNOWN_CLIENT);
        world.pass(10);
        assertTrue(out.take().stream().noneMatch(line -> line.startsWith("run")));
        world.clientId++;
        world.answerHello(4);
        assertEquals(List.of("invoke 0/1 flags=9"), world.said());
    }

    @Test
    void shouldAskForAllBookingsAfterALeaderChange() {
        world.bookTwo();
        world.invoke("b");
        out.take();
        world.protocol.onNewLeader(world.now, ++world.term);
        world.pass(50);
        assertEquals(List.of("resync 1/1 2/1"), out.take());
    }

    @Test
    void shouldNotAskTheLogAboutRunsThatTheirWorkerAnswers() {
        world.book();
        for (int run = 2; run < 2_000; run++) {
            world.invoke("b");
            world.pass(10);
            world.result(1, run, 100, RunEnd.COMPLETED, "done");
        }
        assertTrue(out.take().stream().allMatch(line -> line.startsWith("run")));
    }
}
