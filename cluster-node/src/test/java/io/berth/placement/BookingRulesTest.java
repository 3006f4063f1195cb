package io.berth.placement;

import static io.berth.placement.Cell.MAY_BOOK;
import static io.berth.placement.Cell.MAY_WAIT;
import static io.berth.placement.Cell.PREVIOUS_ENDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.WorkerRequests.WorkerGoodbye;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.SandboxTable;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.BookingMark;
import org.junit.jupiter.api.Test;

/** Section "Balancer" of {@code docs/internals/protocol/bookings.md} without recalls. */
class BookingRulesTest {
    private static final long PAYLOAD = 100;

    private final Cell cell = Cell.started();
    private final long function = cell.function("f");
    private final Cell.Worker worker = cell.worker("w1");
    private final Cell.Client client = cell.client();

    private Said book() {
        worker.use();
        client.invoke(0, 1, function, MAY_WAIT | MAY_BOOK);
        worker.startLast();
        final Said placed = cell.out.last("placed");
        assertEquals(BookingMark.of(Bookings.durationNs(placed.longArg(5))), lengthOf(placed));
        return placed;
    }

    private static long lengthOf(final Said placed) {
        return placed.longArg(13);
    }

    private int inFlight() {
        return cell.machine.state().cell.get(ClusterTable.IN_FLIGHT);
    }

    private long completed() {
        return cell.machine.state().cell.get(ClusterTable.COMPLETED);
    }

    private void assertOver(final InvocationState end, final long token, final long lastRun) {
        final Said over = cell.out.last("bookingOver");
        assertEquals(token, over.longArg(5));
        assertEquals(lastRun, over.longArg(6));
        assertEquals(end, over.args()[7]);
        assertFalse(cell.out.has("ended"));
    }

    // ---- grant

    @Test
    void shouldBookOnlyWhereInvokeFunctionAndWorkerAllowIt() {
        client.invoke(0, 1, function, MAY_WAIT | MAY_BOOK);
        worker.startLast();
        assertEquals(PAYLOAD, lengthOf(cell.out.last("placed")), "its worker takes none");
        worker.use();
        client.invoke(1, 1, function, MAY_WAIT);
        worker.startLast();
        assertEquals(PAYLOAD, lengthOf(cell.out.last("placed")), "not asked for");
        final long slow =
                cell.function(FunctionMaker.of("acme", "slow").timeoutMs(60_001).settings());
        client.invoke(2, 1, slow, MAY_WAIT | MAY_BOOK);
        worker.startLast();
        assertEquals(PAYLOAD, lengthOf(cell.out.last("placed")), "a run may take too long");
        final long limit =
                cell.function(FunctionMaker.of("acme", "limit").timeoutMs(60_000).settings());
        client.invoke(3, 1, limit, MAY_WAIT | MAY_BOOK);
        worker.startLast();
        assertTrue(BookingMark.isBooking(lengthOf(cell.out.last("placed"))));
    }

    @Test
    void shouldBookAgainOnlyWhenTheWorkerSaysSoInItsNewRegistration() {
        final Said placed = book();
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, placed, 1);
        worker.hello(cell.newSession(), 2, 1024);
        client.invoke(0, 2, function, MAY_WAIT | MAY_BOOK);
        final Said once = cell.out.last("placed");
        assertEquals(PAYLOAD, lengthOf(once));
        worker.event(WorkerEventKind.COMPLETED, once.longArg(6), once.longArg(5));
        worker.use();
        client.invoke(0, 3, function, MAY_WAIT | MAY_BOOK);
        assertTrue(BookingMark.isBooking(lengthOf(cell.out.last("placed"))));
    }

    @Test
    void shouldRefuseTheFlagBelowItsLevel() {
        final Cell first = Cell.startedAtLevel(1);
        final long old = first.function("f");
        first.worker("w1").use();
        first.client().invoke(0, 1, old, MAY_WAIT | MAY_BOOK);
        assertEquals(RejectReason.INVALID_ARGUMENT, first.out.last("rejected").args()[4]);
    }

    // ---- last word

    @Test
    void shouldFreeTheSlotByTheLastWordAndSayWhichRunBeganLastAsOftenAsAsked() {
        final Said placed = book();
        assertEquals(1, inFlight());
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, placed, 17);
        assertEquals(0, inFlight());
        assertOver(InvocationState.COMPLETED, placed.longArg(5), 17);
        cell.out.clear();
        client.resync(0, 1);
        assertOver(InvocationState.COMPLETED, placed.longArg(5), 17);
        cell.out.clear();
        client.invoke(0, 1, function, MAY_WAIT | MAY_BOOK);
        assertOver(InvocationState.COMPLETED, placed.longArg(5), 17);
        client.invoke(0, 2, function, 0);
        assertEquals(placed.longArg(6), cell.out.last("placed").longArg(6), "the sandbox is warm");
    }

    @Test
    void shouldStopTheSandboxWhoseLastRunTimedOut() {
        final Said placed = book();
        worker.bookingOver(WorkerEventKind.BOOKING_TIMED_OUT, placed, 3);
        assertOver(InvocationState.TIMED_OUT, placed.longArg(5), 3);
        assertEquals(0, inFlight());
        assertEquals(placed.longArg(6), cell.out.only("stopSandbox").longArg(4));
    }

    @Test
    void shouldTakeNoLastWordForAPlacementThatIsNoBooking() {
        client.invoke(0, 1, function, MAY_WAIT);
        worker.startLast();
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, cell.out.last("placed"), 1);
        assertEquals(1, inFlight());
        assertEquals(1, cell.machine.state().cell.get(ClusterTable.IGNORED));
    }

    @Test
    void shouldPlaceAgainABookingOfWhichNoRunBegan() {
        final Said placed = book();
        worker.event(WorkerEventKind.REVOKED, placed.longArg(6), placed.longArg(5));
        final Said again = cell.out.last("placed");
        assertEquals(placed.longArg(4), again.longArg(4), "the same invocation");
        assertEquals(placed.longArg(5) + 1, again.longArg(5));
        assertTrue(BookingMark.isBooking(lengthOf(again)));
    }

    @Test
    void shouldEndABookingThatItsClientReturns() {
        final Said placed = book();
        client.release(0, 1, placed.longArg(5));
        assertEquals(placed.longArg(5), cell.out.only("revokeToken").longArg(6));
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, placed, 2);
        assertOver(InvocationState.COMPLETED, placed.longArg(5), 2);
    }

    @Test
    void shouldSayEndedOfAReturnedBookingOfWhichNoRunBegan() {
        final Said placed = book();
        client.release(0, 1, placed.longArg(5));
        worker.event(WorkerEventKind.REVOKED, placed.longArg(6), placed.longArg(5));
        assertEquals(InvocationState.CANCELLED, cell.out.only("ended").args()[6]);
        assertFalse(cell.out.has("bookingOver"));
    }

    @Test
    void shouldEndABookingWhoseRequestSlotIsUsedAgain() {
        final Said placed = book();
        client.invoke(0, 2, function, MAY_WAIT | MAY_BOOK | PREVIOUS_ENDED);
        assertEquals(placed.longArg(5), cell.out.only("revokeToken").longArg(6));
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, placed, 2);
        assertFalse(cell.out.has("bookingOver"), "nobody asks for it");
        assertEquals(placed.longArg(6), cell.out.last("placed").longArg(6), "it serves the next");
    }

    @Test
    void shouldStopTheSandboxOfACancelledBookingThatDoesNotEnd() {
        final Said placed = book();
        worker.use(placed, 1, 0);
        cell.live(20_000, worker);
        client.cancel(0, 1);
        assertEquals(placed.longArg(5), cell.out.only("cancelRun").longArg(6));
        cell.live(4_500, worker);
        assertFalse(cell.out.has("stopSandbox"));
        cell.live(1_000, worker);
        assertTrue(cell.out.has("stopSandbox"));
        assertEquals(1, inFlight(), "still the worker's word");
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, placed, 9);
        assertOver(InvocationState.CANCELLED, placed.longArg(5), 9);
    }

    // ---- expiry

    @Test
    void shouldRevokeABookingOfWhichItsWorkerDoesNotTellAndThenStopItsSandbox() {
        final Said placed = book();
        cell.live(1_500, worker);
        assertFalse(cell.out.has("revokeToken"));
        cell.live(500, worker);
        assertEquals(placed.longArg(5), cell.out.only("revokeToken").longArg(6));
        cell.live(4_500, worker);
        assertFalse(cell.out.has("stopSandbox"), "a run may have begun just before");
        cell.live(1_000, worker);
        assertTrue(cell.out.has("stopSandbox"));
    }

    @Test
    void shouldKeepABookingOfWhichItsWorkerHasToldBeyondTheDeadlineOfItsInvoke() {
        final Said placed = book();
        cell.live(1_000, worker);
        worker.use(placed, 0, 0);
        cell.live(60_000, worker);
        assertFalse(cell.out.has("revokeToken"));
        assertFalse(cell.out.has("stopSandbox"));
        assertEquals(1, inFlight());
    }

    @Test
    void shouldNotRevokeABookingAtTheDeadlineOfItsInvoke() {
        worker.use();
        client.invoke(0, 1, function, MAY_WAIT | MAY_BOOK, 1_000);
        worker.startLast();
        cell.live(1_500, worker);
        assertFalse(cell.out.has("revokeToken"));
        cell.live(500, worker);
        assertTrue(cell.out.has("revokeToken"));
    }

    // ---- lost workers

    @Test
    void shouldTellThatTheLastRunIsNotKnownAndCountTheSlotAsLongAsARunMayTake() {
        final Said placed = book();
        worker.use(placed, 5, 0);
        cell.live(20_000, worker);
        cell.closeSession(worker.session);
        cell.pass(3_100);
        assertOver(InvocationState.LOST, placed.longArg(5), -1);
        cell.pass(4_500);
        assertEquals(1, inFlight(), "a run may have begun at the end of the lease");
        cell.pass(1_000);
        assertEquals(0, inFlight());
    }

    @Test
    void shouldFreeTheSlotAtOnceWhenTheWorkerSaysGoodbye() {
        final Said placed = book();
        cell.receive(new WorkerGoodbye(worker.session, worker.id, worker.epoch));
        assertOver(InvocationState.LOST, placed.longArg(5), -1);
        assertEquals(0, inFlight());
    }

    @Test
    void shouldTakeAReportThatNamesTheBookingAsRunning() {
        final Said placed = book();
        worker.report(1, placed.longArg(6), placed.longArg(5), placed.longArg(5));
        assertEquals(1, inFlight());
        assertEquals(0, cell.machine.state().cell.get(ClusterTable.REPAIRS));
        worker.report(2, placed.longArg(6), placed.longArg(5), 0);
        assertOver(InvocationState.LOST, placed.longArg(5), -1);
    }

    // ---- use

    @Test
    void shouldCountTheRunsOfABookingOnce() {
        final Said placed = book();
        worker.use(placed, 40, 3);
        assertEquals(37, completed());
        assertEquals(
                10 * Cell.MS, cell.machine.state().functions.get(0, FunctionTable.AVERAGE_RUN_NS));
        assertEquals(41, cell.machine.state().sandboxes.get(0, SandboxTable.USES));
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, placed, 40);
        assertEquals(37, completed());
        worker.use(placed, 2, 0);
        assertEquals(39, completed(), "what ran since the last message");
    }

    @Test
    void shouldCountNoSumThatGoesBack() {
        final Said placed = book();
        worker.use(placed, 5, 0);
        worker.use(placed, 1, 2);
        assertEquals(5, completed());
    }

    @Test
    void shouldCountIdleTimesUnderABookingForTheHistogram() {
        cell.keepAlive(KeepAlivePolicy.HISTOGRAM);
        final Said placed = book();
        for (int i = 0; i < IdleHistograms.MIN_IDLE_TIMES; i++) {
            worker.use(placed, 100, 0);
        }
        final int histogram = cell.machine.state().functions.get(0, FunctionTable.HISTOGRAM);
        assertTrue(new IdleHistograms(cell.machine.state().histograms).isRepresentative(histogram));
    }

    // ---- snapshots

    @Test
    void shouldKeepBookingsInASnapshot() {
        final Said placed = book();
        worker.use(placed, 1, 0);
        final RecordingOutput out = new RecordingOutput();
        final PlacementStateMachine copy =
                Snapshots.load(Snapshots.save(cell.machine), out.asOutput());
        assertEquals(cell.machine.structuralDigest(), copy.structuralDigest());
        cell.machine = copy;
        cell.live(5_000, worker);
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, placed, 4);
        assertEquals(4, out.only("bookingOver").longArg(6));
        client.invoke(0, 2, function, MAY_WAIT | MAY_BOOK);
        assertTrue(BookingMark.isBooking(lengthOf(out.last("placed"))), "its worker takes them");
    }
}
