package io.berth.placement;

import static io.berth.placement.Cell.MAY_BOOK;
import static io.berth.placement.Cell.MAY_WAIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.OperatorRequests.DeleteFunction;
import io.berth.placement.message.OperatorRequests.DrainWorker;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.FullMark;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Section "Recall" of {@code docs/internals/protocol/bookings.md}. */
class RecallRulesTest {
    private static final int BOTH = MAY_WAIT | MAY_BOOK;
    private static final long LONG_MS = 600_000;

    private final Cell cell = Cell.started();
    private final Cell.Worker worker = cell.worker("w1", 1, 1024);
    private final Cell.Client first = cell.client();
    private final Cell.Client second = cell.client();
    private final Cell.Client third = cell.client();
    private long sequence;

    RecallRulesTest() {
        worker.use();
    }

    private long limited(final int slots) {
        return cell.function(FunctionMaker.named("f").reserved(slots).settings());
    }

    /** Asks on a slot of its own. */
    private void ask(final Cell.Client client, final long function, final int flags) {
        sequence++;
        client.invoke((int) (sequence % 16), sequence, function, flags, LONG_MS);
    }

    /** Books a slot that is free. */
    private Said book(final Cell.Client client, final long function) {
        final int before = cell.out.all("placed").size();
        ask(client, function, BOTH);
        if (cell.out.all("placed").size() == before) {
            worker.startLast();
        }
        final Said placed = cell.out.last("placed");
        assertEquals(before + 1, cell.out.all("placed").size());
        worker.use(placed, 1, 0);
        return placed;
    }

    @Test
    void shouldCountNoWaitingRequestAgainstALimitWhereBookingsMayHaveServedItsCall() {
        final long function = limited(2);
        book(first, function);
        ask(first, function, MAY_BOOK);
        ask(first, function, MAY_BOOK);
        assertEquals(List.of(), cell.out.all("rejected"));
    }

    private void end(final Said booking) {
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, booking, 1);
    }

    private void runs(final Said booking) {
        worker.bookingOver(WorkerEventKind.BOOKING_RUNS, booking, 0);
    }

    private List<Long> tokens(final String command) {
        return cell.out.all(command).stream().map(said -> said.longArg(6)).toList();
    }

    private static long token(final Said placed) {
        return placed.longArg(5);
    }

    private void assertServed(final Cell.Client client, final Said after) {
        final Said placed = cell.out.last("placed");
        assertEquals(client.id, placed.longArg(1));
        assertEquals(after.longArg(6), placed.longArg(6), "on the slot that came free");
        assertTrue(token(placed) > token(after));
    }

    // ---- whose booking

    @Test
    void shouldRecallTheOldestOfAllForAClientThatHasNoneAndServeItFirst() {
        final long function = limited(2);
        final Said oldest = book(first, function);
        book(first, function);
        ask(first, function, BOTH);
        assertEquals(List.of(), tokens("recallBooking"), "none of its own");
        ask(second, function, BOTH);
        final Said recall = cell.out.only("recallBooking");
        assertEquals(token(oldest), recall.longArg(6));
        assertEquals(5 * Cell.MS, recall.longArg(7));
        end(oldest);
        assertServed(second, oldest);
        assertEquals(List.of(), tokens("keepBooking"));
    }

    @Test
    void shouldServeNobodyInASandboxThatTheSameMessageTellsGone() {
        final long function = limited(1);
        final Said booking = book(first, function);
        ask(second, function, BOTH);
        cell.out.clear();
        worker.bookingOverAndStopped(booking);
        assertFalse(cell.out.has("placed"));
        worker.startLast();
        assertEquals(second.id, cell.out.last("placed").longArg(1));
    }

    @Test
    void shouldRecallOnlyFromAClientThatKeepsAsManyAsTheOtherThenHas() {
        final long function = limited(4);
        final List<Said> held = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            held.add(book(first, function));
        }
        for (int i = 0; i < 2; i++) {
            ask(second, function, BOTH);
            end(held.get(i));
            assertServed(second, held.get(i));
        }
        cell.out.clear();
        ask(second, function, BOTH);
        ask(first, function, BOTH);
        assertEquals(List.of(), tokens("recallBooking"), "each has half");
        ask(third, function, BOTH);
        assertEquals(List.of(token(held.get(2))), tokens("recallBooking"));
    }

    @Test
    void shouldCountWhatIsOnItsWayForThoseWhoWait() {
        final long function = limited(4);
        for (int i = 0; i < 4; i++) {
            book(first, function);
        }
        for (int i = 0; i < 4; i++) {
            ask(second, function, BOTH);
        }
        assertEquals(2, tokens("recallBooking").size(), "half of them");
    }

    @Test
    void shouldRecallItsOwnForACallThatMayNotBook() {
        final long function = limited(1);
        final Said booking = book(first, function);
        ask(first, function, MAY_WAIT);
        assertEquals(List.of(token(booking)), tokens("recallBooking"));
    }

    @Test
    void shouldRecallItsOwnForACallThatMayNotBookBehindOneThatMay() {
        final long function = limited(1);
        final Said booking = book(first, function);
        ask(first, function, BOTH);
        assertEquals(List.of(), tokens("recallBooking"));
        ask(first, function, MAY_WAIT);
        assertEquals(List.of(token(booking)), tokens("recallBooking"));
    }

    @Test
    void shouldRecallAnotherWhereTheWorkerOfTheFirstIsOutOfReach() {
        final long f = cell.function(FunctionMaker.named("f").memoryMb(1_024).settings());
        final long g = cell.function("g");
        final Said near = book(first, f);
        final Cell.Worker other = cell.worker("w2", 2, 8_192);
        other.use();
        ask(first, f, BOTH);
        final Said start = cell.out.last("startSandbox");
        other.event(WorkerEventKind.STARTED, start.longArg(4), 0);
        final Said far = cell.out.last("placed");
        other.use(far, 1, 0);
        cell.tenantLimit("acme", 2);
        ask(second, g, BOTH);
        assertEquals(List.of(token(near)), tokens("recallBooking"));
        cell.closeSession(worker.session);
        cell.pass(100);
        assertEquals(List.of(token(near), token(far)), tokens("recallBooking"));
    }

    @Test
    void shouldGiveALongerTurnWhereManySlotsAreBusy() {
        final long function = limited(14);
        final Cell.Worker large = cell.worker("w2", 2, 8_192);
        large.use();
        for (int i = 0; i < 14; i++) {
            ask(first, function, BOTH);
        }
        for (final Said start : cell.out.all("startSandbox")) {
            (start.longArg(1) == worker.id ? worker : large)
                    .event(WorkerEventKind.STARTED, start.longArg(4), 0);
        }
        cell.out.clear();
        ask(second, function, BOTH);
        assertEquals(7 * Cell.MS, cell.out.only("recallBooking").longArg(7));
    }

    // ---- runs that go on

    @Test
    void shouldRecallTheNextWhereTheRunGoesOnAndKeepWhatIsLeft() {
        final long function = limited(3);
        final Said one = book(first, function);
        final Said two = book(first, function);
        final Said three = book(first, function);
        ask(second, function, BOTH);
        runs(one);
        assertEquals(List.of(token(one), token(two)), tokens("recallBooking"));
        runs(two);
        assertEquals(List.of(token(one), token(two), token(three)), tokens("recallBooking"));
        end(two);
        assertServed(second, two);
        assertEquals(List.of(token(three), token(one)), tokens("keepBooking"));
        worker.use(cell.out.last("placed"), 1, 0);
        cell.live(20_000, worker);
        assertFalse(cell.out.has("stopSandbox"), "they go on");
    }

    @Test
    void shouldStopTheSandboxOfARecalledBookingThatDoesNotEnd() {
        final long function = limited(1);
        book(first, function);
        ask(second, function, BOTH);
        cell.live(4_500, worker);
        assertFalse(cell.out.has("stopSandbox"), "a run may have begun just before");
        cell.live(1_000, worker);
        assertTrue(cell.out.has("stopSandbox"));
    }

    @Test
    void shouldStartAnotherAtOnceWhenTheWorkerOfAStoppedBookingGetsOutOfReach() {
        final long function = cell.function("f");
        book(first, function);
        ask(second, function, BOTH);
        cell.live(5_500, worker);
        assertTrue(cell.out.has("stopSandbox"));
        cell.worker("w2", 2, 8_192);
        cell.out.clear();
        cell.closeSession(worker.session);
        assertTrue(cell.out.has("startSandbox"));
    }

    @Test
    void shouldKeepABookingWhenWhoWaitedForItWaitsNoMore() {
        final long function = limited(1);
        final Said booking = book(first, function);
        second.invoke(0, 1, function, BOTH);
        assertEquals(List.of(token(booking)), tokens("recallBooking"));
        second.cancel(0, 1);
        assertEquals(List.of(token(booking)), tokens("keepBooking"));
        second.invoke(0, 2, function, BOTH);
        second.invoke(0, 3, function, BOTH);
        assertEquals(3, tokens("recallBooking").size());
        assertEquals(2, tokens("keepBooking").size());
    }

    // ---- what is lacking

    @Test
    void shouldStartNothingWhereARecallServesTheCallButWhereRunsGoOn() {
        final long function = cell.function("f");
        final Said booking = book(first, function);
        cell.out.clear();
        ask(second, function, BOTH);
        assertEquals(List.of(token(booking)), tokens("recallBooking"));
        assertFalse(cell.out.has("startSandbox"));
        runs(booking);
        assertTrue(cell.out.has("startSandbox"));
        worker.startLast();
        assertEquals(second.id, cell.out.last("placed").longArg(1));
        assertEquals(List.of(token(booking)), tokens("keepBooking"));
    }

    @Test
    void shouldRecallABookingOfAnotherFunctionForASlotOfTheTenant() {
        final long f = cell.function("f");
        final long g = cell.function("g");
        final Said warm = book(second, g);
        end(warm);
        final Said oldest = book(first, f);
        book(first, f);
        cell.tenantLimit("acme", 2);
        ask(first, f, BOTH);
        cell.out.clear();
        ask(second, g, BOTH);
        assertEquals(List.of(token(oldest)), tokens("recallBooking"));
        end(oldest);
        assertEquals(second.id, cell.out.last("placed").longArg(1));
        assertEquals(warm.longArg(6), cell.out.last("placed").longArg(6));
    }

    @Test
    void shouldRecallForAnotherFunctionOfTheTenantWhenARecallIsWithdrawn() {
        final Said booking = book(first, cell.function("f"));
        cell.tenantLimit("acme", 1);
        second.invoke(0, 1, cell.function("g"), BOTH, LONG_MS);
        ask(third, cell.function("h"), BOTH);
        cell.out.clear();

        second.cancel(0, 1);

        assertEquals(List.of(token(booking)), tokens("recallBooking"));
    }

    @Test
    void shouldMakeRoomOnAWorkerByARecall() {
        final long f = cell.function(FunctionMaker.named("f").memoryMb(512).settings());
        final long g = cell.function(FunctionMaker.of("other", "g").memoryMb(512).settings());
        final Said oldest = book(first, f);
        book(first, f);
        cell.out.clear();
        ask(second, g, BOTH);
        assertEquals(List.of(token(oldest)), tokens("recallBooking"));
        end(oldest);
        assertEquals(oldest.longArg(6), cell.out.only("stopSandbox").longArg(4));
        worker.event(WorkerEventKind.STOPPED, oldest.longArg(6), 0);
        worker.startLast();
        assertEquals(second.id, cell.out.last("placed").longArg(1));
    }

    @Test
    void shouldLeaveBookingsOfProvisionedSandboxesWhereRoomIsMissing() {
        final FunctionMaker settings = FunctionMaker.named("f").memoryMb(512);
        final long f = cell.function(settings.settings());
        final long g = cell.function(FunctionMaker.of("other", "g").memoryMb(512).settings());
        book(first, f);
        book(first, f);
        cell.function(settings.provisioned(2).settings());
        cell.live(1_000, worker);
        cell.out.clear();
        ask(second, g, BOTH);
        assertEquals(List.of(), tokens("recallBooking"));
    }

    // ---- without mayWait

    @Test
    void shouldRejectACallWithoutMayWaitWhenNoBookingEndsIn50Ms() {
        final long function = limited(1);
        final Said booking = book(first, function);
        ask(second, function, MAY_BOOK);
        assertEquals(List.of(token(booking)), tokens("recallBooking"));
        runs(booking);
        cell.pass(49);
        assertFalse(cell.out.has("rejected"));
        cell.pass(1);
        assertEquals(RejectReason.FUNCTION_CONCURRENCY, cell.out.only("rejected").args()[4]);
        assertEquals(List.of(token(booking)), tokens("keepBooking"));
    }

    @Test
    void shouldServeACallWithoutMayWaitByABookingThatWasIdle() {
        final long function = limited(1);
        final Said booking = book(first, function);
        ask(second, function, 0);
        end(booking);
        assertServed(second, booking);
        cell.pass(100);
        assertFalse(cell.out.has("rejected"));
    }

    @Test
    void shouldRejectAtOnceWhatNoBookingKeepsFromASlot() {
        final long function = limited(1);
        ask(first, function, MAY_WAIT);
        worker.startLast();
        ask(second, function, MAY_BOOK);
        assertEquals(RejectReason.FUNCTION_CONCURRENCY, cell.out.only("rejected").args()[4]);
    }

    // ---- for good

    @Test
    void shouldEndBookingsOfADeletedFunction() {
        final long function = cell.function("f");
        final Said booking = book(first, function);
        cell.receive(new DeleteFunction(Cell.ADMIN, 3, "acme", "f"));
        assertEquals(List.of(token(booking)), tokens("revokeToken"));
    }

    @Test
    void shouldEndBookingsOfAFunctionThatIsSwitchedOffOrHasANewVersion() {
        final long function = cell.function("f");
        final Said former = book(first, function);
        cell.function(FunctionMaker.named("f").memoryMb(64).settings());
        assertEquals(List.of(token(former)), tokens("revokeToken"));
        end(former);
        worker.event(WorkerEventKind.STOPPED, former.longArg(6), 0);
        cell.out.clear();
        final Said current = book(first, function);
        cell.function(FunctionMaker.named("f").memoryMb(64).keepAliveMs(1_000).settings());
        assertEquals(List.of(), tokens("revokeToken"), "the sandbox is the same");
        cell.function(FunctionMaker.named("f").memoryMb(64).reserved(0).settings());
        assertEquals(List.of(token(current)), tokens("revokeToken"));
    }

    @Test
    void shouldEndManyBookingsOfAFunctionOverSeveralEntries() {
        final Cell.Worker large = cell.new Worker("w2", 2);
        large.maxSandboxes = 200;
        large.hello(cell.newSession(), 1, 1 << 20);
        large.use();
        final Cell.Client owner = cell.client(cell.newSession(), 200);
        final long function = cell.function(FunctionMaker.named("f").maxQueued(500).settings());
        for (int i = 0; i < 150; i++) {
            owner.invoke(i, 1, function, BOTH, LONG_MS);
            for (final Said start : cell.out.all("startSandbox")) {
                (start.longArg(1) == worker.id ? worker : large)
                        .event(WorkerEventKind.STARTED, start.longArg(4), 0);
            }
            cell.out.clear();
        }
        cell.machine.receive(cell.nowNs, new DeleteFunction(Cell.ADMIN, 3, "acme", "f"));
        final int atOnce = tokens("revokeToken").size();
        assertTrue(atOnce > 0 && atOnce < 100, atOnce + " in one entry");
        cell.pass(300);
        assertEquals(150, tokens("revokeToken").stream().distinct().count());
    }

    @Test
    void shouldEndBookingsOfADrainingWorker() {
        final long function = cell.function("f");
        final Said booking = book(first, function);
        cell.machine.receive(cell.nowNs, new DrainWorker(Cell.ADMIN, 3, "w1", 0));
        cell.pass(100);
        assertEquals(List.of(token(booking)), tokens("revokeToken"));
    }

    @Test
    void shouldRecallForANewcomerBehindManyCallsOfTheClientThatHasAll() {
        final long function =
                cell.function(FunctionMaker.named("f").reserved(1).maxQueued(500).settings());
        final Cell.Client owner = cell.client(cell.newSession(), 200);
        final Said booking = book(owner, function);
        for (int slot = 16; slot < 16 + 2 * Recalls.MAX_WAITING; slot++) {
            owner.invoke(slot, 1, function, BOTH, LONG_MS);
        }

        ask(second, function, BOTH);

        assertEquals(List.of(token(booking)), tokens("recallBooking"));
        end(booking);
        assertServed(second, booking);
    }

    @Test
    void shouldTellOnlyWhoMayBookThatItWaitsForALimit() {
        final long function = limited(1);
        book(first, function);
        ask(first, function, BOTH);
        ask(second, function, MAY_WAIT);

        assertEquals(
                List.of(false, true, false),
                cell.out.all("waiting").stream()
                        .map(said -> FullMark.isIn(said.longArg(6)))
                        .toList());
    }

    // ---- snapshots

    @Test
    void shouldGoOnWithARecallAfterALoad() {
        final long function = limited(2);
        final Said one = book(first, function);
        final Said two = book(first, function);
        ask(second, function, BOTH);
        runs(one);
        cell.reload();
        end(two);
        assertServed(second, two);
        assertEquals(List.of(token(one)), tokens("keepBooking"));
    }
}
