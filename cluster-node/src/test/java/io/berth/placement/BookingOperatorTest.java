package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.ClientRequests;
import io.berth.placement.message.IngressMessage;
import io.berth.placement.message.OperatorMessages;
import io.berth.placement.message.OperatorPages;
import io.berth.placement.message.OperatorRequests;
import io.berth.placement.message.OperatorRequests.DescribeFunction;
import io.berth.placement.message.OperatorRequests.ListInvocations;
import io.berth.placement.message.OperatorRequests.QueryStatus;
import io.berth.placement.message.OperatorRequests.SetBookings;
import io.berth.placement.message.Preface;
import io.berth.placement.message.WorkerRequests.BookingUse;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.BookingMark;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** What operators see of bookings, and what their commands do to them. */
class BookingOperatorTest {
    private final Cell cell = Cell.started();
    private final long function = cell.function("f");
    private final Cell.Worker worker = cell.worker("w1", 1, 16_384);
    private final Cell.Client client = cell.client(cell.newSession(), 128);
    private int nextSlot;

    private Said book(final long functionId) {
        worker.use();
        client.invoke(nextSlot++, 1, functionId, Cell.MAY_WAIT | Cell.MAY_BOOK);
        worker.startLast();
        return cell.out.last("placed");
    }

    /** So many runs have begun under the only booking that was used. */
    private void tell(final Said placed, final long runs, final boolean isRunning) {
        final BookingUse use =
                Messages.message(BookingUse.class, worker.session, worker.id, worker.epoch);
        use.laterRuns = runs - 1;
        use.completed = isRunning ? runs - 1 : runs;
        use.add(placed.longArg(6), placed.longArg(5), 0, 0, runs).running = isRunning;
        cell.receive(use);
    }

    private Object preface(final IngressMessage question, final String answer) {
        cell.receive(question);
        final Object[] fields = cell.out.last(answer).args();
        return fields[fields.length - 1];
    }

    private Preface.FunctionBookings described() {
        return ((Preface.OfFunctions)
                        preface(new DescribeFunction(Cell.ADMIN, 1, "acme", "f"), "functionPage"))
                .functions()
                .get(0);
    }

    // ---- held and running

    @Test
    void shouldTellHeldFromRunning() {
        final Said used = book(function);
        final Said untold = book(function);
        tell(used, 7, true);
        cell.reload();

        assertEquals(
                new Preface.FunctionBookings(function, BookingMode.AUTO, true, 2, 1, 1),
                described());
        assertEquals(
                new Preface.OfStatus(2, 1, 6, 6, 0),
                preface(new QueryStatus(Cell.ADMIN, 1), "statusReply"));
        assertEquals(
                new Preface.OfInvocations(
                        List.of(
                                new Preface.Booking(used.longArg(4), 7, true, false),
                                new Preface.Booking(untold.longArg(4), 0, false, false))),
                preface(new ListInvocations(Cell.ADMIN, 1, 0), "invocationPage"));

        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, used, 7);
        assertEquals(1, cell.machine.bookingsHeld());
        assertEquals(0, cell.machine.bookingsRunning());
    }

    @Test
    void shouldCountEachRunOnceThoughItIsToldTwiceOrItsSandboxIsGone() {
        final Said placed = book(function);
        tell(placed, 400, false);
        cell.reload();
        tell(placed, 400, false);
        worker.bookingOverAndStopped(placed);
        tell(placed, 1_000, false);

        final OperatorMessages.Status status = cell.machine.core.operators.status(0, 0);
        assertEquals(1_000, status.completed());
        assertEquals(1, status.coldPlacements());
        assertEquals(999, status.warmPlacements());
        assertEquals(1_000, cell.machine.bookedRuns());
    }

    @Test
    void shouldCountEachRunBeyondTheProvisionedSandboxesAsASpillOver() {
        final Said within = book(function);
        cell.function(FunctionMaker.of("acme", "f").provisioned(1).settings());
        final Said beyond = book(function);
        tell(beyond, 4, false);
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, beyond, 10);
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, within, 50);

        assertEquals(10, cell.machine.core.functionService.describe(0).spillOvers());
    }

    // ---- the setting of a function

    private Object set(final String name, final BookingMode mode) {
        return cell.ask(new SetBookings(Cell.ADMIN, 1, "acme", name, mode));
    }

    /** Tokens whose workers were told to end them. */
    private List<Long> revoked() {
        return cell.out.all("revokeToken").stream().map(one -> one.longArg(6)).distinct().toList();
    }

    @Test
    void shouldEndAllBookingsOfAFunctionThatIsToHaveNoneAndKeepItsVersion() {
        for (int i = 0; i < 100; i++) {
            book(function);
        }
        final Said last = cell.out.last("placed");

        assertEquals(RejectReason.NONE, set("f", BookingMode.OFF));
        assertEquals(1, cell.out.last("adminResult").longArg(3));
        assertTrue(revoked().size() < 100, "an entry is bounded");
        cell.reload();
        cell.pass(100);
        assertEquals(100, revoked().size());

        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, last, 1);
        client.invoke(nextSlot, 1, function, Cell.MAY_BOOK);
        assertEquals(last.longArg(6), cell.out.last("placed").longArg(6), "the sandbox stays");
        assertFalse(BookingMark.isBooking(cell.out.last("placed").longArg(13)));
        assertEquals(
                new Preface.FunctionBookings(function, BookingMode.OFF, false, 99, 0, 1),
                described());
    }

    @Test
    void shouldBookASlowFunctionOnlyWhileItIsSetSo() {
        set("f", BookingMode.ON);
        cell.function(FunctionMaker.named("f").timeoutMs(61_000).settings());
        final Said placed = book(function);
        assertTrue(BookingMark.isBooking(placed.longArg(13)));

        set("f", BookingMode.AUTO);
        assertEquals(List.of(placed.longArg(5)), revoked());
    }

    @Test
    void shouldRefuseAnUnknownFunctionOrMode() {
        assertEquals(RejectReason.UNKNOWN_FUNCTION, set("g", BookingMode.ON));
        assertEquals(RejectReason.INVALID_ARGUMENT, set("f", BookingMode.SBE_UNKNOWN));
    }

    // ---- lowered limits

    @Test
    void shouldEndTheOldestBookingsAboveALoweredLimitOfTheFunctionAndNoMore() {
        final Said first = book(function);
        final Said second = book(function);
        book(function);

        cell.function(FunctionMaker.named("f").reserved(2).settings());
        assertEquals(List.of(first.longArg(5)), revoked());
        cell.reload();
        cell.function(FunctionMaker.named("f").reserved(1).settings());
        assertEquals(List.of(first.longArg(5), second.longArg(5)), revoked());
    }

    @Test
    void shouldEndTheBookingsAboveALoweredLimitOfTheTenantOverSeveralEntries() {
        final long other = cell.function("g");
        for (int i = 0; i < 100; i++) {
            book(i % 2 == 0 ? function : other);
        }

        cell.tenantLimit("acme", 3);
        assertTrue(revoked().size() < 97, "an entry is bounded");
        cell.reload();
        cell.tenantLimit("acme", 3);
        cell.pass(200);
        assertEquals(97, revoked().size());
    }

    @Test
    void shouldEndEvenTheReservedBookingsOfAStoppedTenant() {
        final Said unreserved = book(function);
        final Said reserved = book(cell.function(FunctionMaker.named("g").reserved(5).settings()));

        cell.tenantLimit("acme", 0);
        cell.pass(200);
        assertEquals(List.of(unreserved.longArg(5), reserved.longArg(5)), revoked());
    }

    @Test
    void shouldEndBookingsOfOthersWhereAReservationLeavesThemLess() {
        worker.maxSandboxes = 128;
        worker.hello(worker.session, 2, 16_384);
        cell.tenantLimit("acme", 110);
        book(cell.function(FunctionMaker.named("g").reserved(1).settings()));
        final Said oldest = book(function);
        for (int i = 0; i < 100; i++) {
            book(function);
        }

        cell.function(FunctionMaker.named("g").reserved(10).settings());
        assertEquals(List.of(oldest.longArg(5)), revoked());
    }

    // ---- duration

    @Test
    void shouldSpreadTheEndsOfBookingsThatAreGrantedTogether() {
        final Set<Long> seconds = new TreeSet<>();
        for (int i = 0; i < 64; i++) {
            seconds.add(BookingMark.durationNs(book(function).longArg(13)) / (1_000 * Cell.MS));
        }
        assertEquals(Set.of(24L, 25L, 26L, 27L, 28L, 29L), seconds);
    }

    // ---- calls that clients hold back

    private List<Object> held() {
        cell.out.clear();
        cell.receive(new OperatorRequests.ListHeldCalls(Cell.ADMIN, 1, 0));
        return cell.out.listed("heldCallsPage");
    }

    @Test
    void shouldShowWhatAClientHoldsBackUntilItSaysNoneOrNothing() {
        cell.receive(new ClientRequests.HeldCalls(client.session, client.id, 64));
        cell.receive(new ClientRequests.HeldCalls(cell.newSession(), client.id, 9));
        cell.reload();
        cell.pass(2_900);
        assertEquals(List.of(new OperatorPages.HeldCallsDescription(client.id, 64)), held());
        cell.pass(100);
        assertEquals(List.of(), held());

        cell.receive(new ClientRequests.HeldCalls(client.session, client.id, 5));
        cell.receive(new ClientRequests.HeldCalls(client.session, client.id, 0));
        assertEquals(List.of(), held());
    }
}
