package io.berth.client.protocol;

import static io.berth.client.protocol.ClientWorld.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A booking that expires while it is in use is replaced before the next call. */
class BookingRenewalTest {
    private static final long DURATION_MS = 30_000;
    private static final String TO = " to=10.0.0.1:9000 payload=";

    private final ClientWorld world = ClientWorld.booking(4);
    private final RecordingOutput out = world.out;
    private long lastRun = 1;

    @Test
    void shouldRunTheNextCallWithoutWaitingForTheCluster() {
        useFor(DURATION_MS);
        over(InvocationState.COMPLETED);
        assertEquals(
                List.of(
                        "invoke client=77 2/1 function=5 deadline=1000000000 payload=4 flags=9 priority=1 zone=255"),
                out.take());
        world.booked(2, 1, 101);
        world.pass(20);

        world.invoke("next");

        assertEquals(List.of("run 2/1 token=101" + TO + "next"), out.take());
        world.result(2, 1, 101, RunEnd.COMPLETED, "done");
        assertEquals("done", world.onlyEnd().result());
        world.pass(500);
        assertEquals(List.of(), out.take(), "once used, it is a booking like any other");
    }

    @Test
    void shouldLetAnEarlyCallWaitForTheRenewalInsteadOfTakingASecondSlot() {
        renew();
        world.invoke("next");
        world.pass(100);
        assertEquals(List.of(), out.take());

        world.booked(2, 1, 101);

        assertEquals(List.of("run 2/1 token=101" + TO + "next"), out.take());
    }

    @Test
    void shouldGiveTheCallItsOwnRequestIfTheRenewalIsRejected() {
        renew();
        world.invoke("next");

        world.rejected(2, 1, 0, RejectReason.DEADLINE);

        assertEquals(List.of("invoke 3/1 flags=9"), world.said());
        assertEquals(List.of(), out.ends);
    }

    @Test
    void shouldReturnAnUnusedSuccessorBeforeAnotherClientIsThrottled() {
        renew();
        world.booked(2, 1, 101);

        world.pass(40);

        assertEquals(List.of("cancel 2/1"), out.take());
        assertEquals(List.of(), out.ends);
    }

    @Test
    void shouldNotRenewARecalledBooking() {
        useFor(DURATION_MS - 1_000);
        over(InvocationState.COMPLETED);
        assertEquals(List.of(), out.take());
    }

    @Test
    void shouldNotRenewABookingThatIsNoLongerUsed() {
        useFor(DURATION_MS);
        world.pass(50);
        over(InvocationState.COMPLETED);
        assertEquals(List.of(), out.take());
    }

    @Test
    void shouldNotRenewABookingThatAnOperatorCancelled() {
        useFor(DURATION_MS);
        over(InvocationState.CANCELLED);
        assertEquals(List.of(), out.take());
    }

    /** Leaves a renewal open in request slot 2. */
    private void renew() {
        useFor(DURATION_MS);
        over(InvocationState.COMPLETED);
        assertEquals(List.of("invoke 2/1 flags=9"), world.said());
    }

    /** Books request slot 1, and makes a call every 20 ms. */
    private void useFor(final long ms) {
        world.book();
        for (final long end = world.now + ms * MS; world.now < end; ) {
            world.pass(20);
            world.invoke("call");
            world.result(1, ++lastRun, 100, RunEnd.COMPLETED, "done");
        }
        assertEquals(0, world.invokes());
        out.ends.clear();
    }

    private void over(final InvocationState end) {
        world.bookingOver(1, 1, 100, lastRun, end);
    }
}
