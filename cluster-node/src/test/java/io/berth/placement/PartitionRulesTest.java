package io.berth.placement;

import static io.berth.placement.Cell.ADMIN;
import static io.berth.placement.Cell.MAY_BOOK;
import static io.berth.placement.Cell.MAY_WAIT;
import static io.berth.placement.RoutedCell.outcome;
import static io.berth.placement.RoutedCell.sandboxOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.OperatorPages.FunctionDescription;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.DeleteFunction;
import io.berth.placement.message.OperatorRequests.ListFunctions;
import io.berth.placement.message.OperatorRequests.SetPerSandbox;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.SandboxTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.BookingMark;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The partitions of tenant IDs (rule 74). */
class PartitionRulesTest {
    private RoutedCell routed = new RoutedCell();
    private long function;

    @AfterEach
    void shouldFitInASnapshot() {
        routed.reload();
    }

    private void deploy(final FunctionMaker maker) {
        function = routed.isolatingFunction(maker);
    }

    private Said call(final long tenantId) {
        return routed.callAs(tenantId, function, MAY_WAIT);
    }

    /** Runs a call to its end, and returns its sandbox. */
    private long run(final long tenantId) {
        final Said placed = call(tenantId);
        routed.robots.complete(placed);
        return sandboxOf(placed);
    }

    private void limitPartitionsTo(final int partitions) {
        routed =
                new RoutedCell(
                        Cell.started(
                                ClusterSettings.defaults(42, 1, 2)
                                        .with(s -> s.maxFunctions = 4 * partitions)));
    }

    @Test
    void shouldReuseASandboxOnlyForItsTenantId() {
        deploy(FunctionMaker.named("f"));
        final long first = run(1);

        assertNotEquals(first, run(2));
        routed.reload();
        assertEquals(first, run(1));
    }

    @Test
    void shouldWaitForAWorkerThatReadsTenantIds() {
        routed.cell.ask(RoutedCell.isolating(FunctionMaker.named("f").settings()));
        function = routed.cell.out.last("adminResult").longArg(2);
        final Said waiting = call(1);
        assertEquals("waiting", outcome(waiting));
        assertEquals(List.of(), routed.sandboxes());

        final Cell.Worker newer = routed.robots.add("w2", 0, 1_000);
        routed.offer(newer, "", 0);

        final int sandbox = ClusterIds.index(sandboxOf(routed.now(waiting)));
        assertEquals(
                newer.id,
                routed.state()
                        .workerId(routed.state().sandboxes.get(sandbox, SandboxTable.WORKER)));
    }

    @Test
    void shouldNotTakeAnIdWhoseDigestOnlyBeginsAlike() {
        deploy(FunctionMaker.named("f"));
        run(1);
        final Invoke alike = RoutedCell.as(1, routed.request(routed.client, function, MAY_WAIT));
        alike.tenantIdLow++;

        assertEquals("TOO_MANY_SANDBOXES", outcome(routed.send(alike)));
    }

    @Test
    void shouldRejectAMissingOrSuperfluousIdAndACallOfAPartition() {
        deploy(FunctionMaker.named("f"));
        final long partition = call(1).longArg(10);

        assertEquals(
                List.of("TENANT_ID", "TENANT_ID", "TENANT_ID", "TENANT_ID"),
                Stream.of(
                                routed.call(function, MAY_WAIT),
                                routed.callAs(1, routed.cell.function("g"), MAY_WAIT),
                                routed.call(partition, MAY_WAIT),
                                routed.callAs(2, partition, MAY_WAIT))
                        .map(RoutedCell::outcome)
                        .toList());
    }

    @Test
    void shouldShareTheReservationInOrderOfArrival() {
        deploy(FunctionMaker.named("f").reserved(1));
        run(3);
        run(2);
        final Said first = call(1);
        final Said second = call(2);
        final Said third = call(3);
        assertEquals("FUNCTION_CONCURRENCY", outcome(routed.callAs(4, function, 0)));

        routed.reload();
        routed.robots.complete(first);
        assertEquals(
                List.of("placed", "waiting"),
                List.of(outcome(routed.now(second)), outcome(routed.now(third))));
        routed.robots.complete(routed.now(second));

        assertEquals("placed", outcome(routed.now(third)));
    }

    @Test
    void shouldServeAllWaitingIdsWhenTheReservationGrows() {
        deploy(FunctionMaker.named("f").reserved(1));
        final List<Said> calls = List.of(call(1), call(2), call(3), call(4));

        routed.cell.function(FunctionMaker.named("f").reserved(4).settings());
        routed.robots.settle();

        calls.forEach(one -> assertEquals("placed", outcome(routed.now(one))));
    }

    @Test
    void shouldShareTheQueueAndKeepNoPartitionForARejectedId() {
        deploy(FunctionMaker.named("f").reserved(1).maxQueued(2));

        assertEquals(
                List.of("placed", "waiting", "waiting", "QUEUE_FULL"),
                Stream.of(1, 2, 3, 4).map(id -> outcome(call(id))).toList());
        assertEquals(3, routed.state().partitions.size());
    }

    @Test
    void shouldShareTheScaleUpRateInOrderOfArrival() {
        deploy(FunctionMaker.named("f").scaleUpSize(1)); // One start in 10 s.
        run(1);
        final Said second = call(2);
        final Said third = call(3);
        assertEquals("SCALE_UP_RATE", outcome(routed.callAs(4, function, 0)));

        routed.reload();
        routed.robots.pass(10_500);
        assertEquals(
                List.of("placed", "waiting"),
                List.of(outcome(routed.now(second)), outcome(routed.now(third))));
        routed.robots.complete(routed.now(second));
        routed.robots.pass(10_000);

        assertEquals("placed", outcome(routed.now(third)));
    }

    @Test
    void shouldRecallABookingOfAnotherIdBehindManyOlderBookingsOfTheTenant() {
        routed.worker.use();
        final long neighbour = routed.cell.function("g");
        IntStream.range(0, Recalls.MAX_LOOKED_AT + 6)
                .forEach(i -> routed.call(neighbour, MAY_WAIT | MAY_BOOK));
        deploy(FunctionMaker.named("f").reserved(1));
        final Said booking = routed.callAs(1, function, MAY_WAIT | MAY_BOOK);
        routed.reload();
        final int before = routed.cell.out.all("recallBooking").size();

        final Said waiting = call(2);
        assertEquals(before + 1, routed.cell.out.all("recallBooking").size());
        routed.worker.bookingOver(WorkerEventKind.BOOKING_ENDED, booking, 1);
        routed.robots.settle();

        assertNotEquals(sandboxOf(booking), sandboxOf(routed.now(waiting)));
    }

    @Test
    void shouldRecallABookingThatWasGrantedWhileAnotherIdWaited() {
        routed.worker.use();
        deploy(FunctionMaker.named("f").reserved(1));
        final Said first = call(1);
        final Said booker = routed.callAs(1, function, MAY_WAIT | MAY_BOOK);
        call(2);

        routed.robots.complete(first);

        assertTrue(BookingMark.isBooking(routed.now(booker).longArg(13)));
        assertTrue(routed.cell.out.has("recallBooking"));
    }

    @Test
    void shouldGiveAQueuedCallNoSandboxOfAFormerDeploymentEvenInTheSameInstant() {
        deploy(FunctionMaker.named("f").reserved(1));
        final long former = run(1);
        call(2);
        final Said waiting = call(1);

        routed.cell.function(FunctionMaker.named("f").reserved(2).code("new").settings());
        routed.robots.settle();

        assertNotEquals(former, sandboxOf(routed.now(waiting)));
        assertEquals(2, routed.now(waiting).longArg(11));
    }

    @Test
    void shouldReplaceSandboxesForMoreSlotsAndShareThemWithinAnId() {
        routed.worker.use();
        deploy(FunctionMaker.named("f"));
        final long single = run(1);

        routed.cell.receive(new SetPerSandbox(ADMIN, 1, "acme", "f", 2));
        final long shared = sandboxOf(call(1));

        assertNotEquals(single, shared);
        assertNotEquals(shared, sandboxOf(call(2)));
        assertEquals(shared, sandboxOf(call(1)));
    }

    @Test
    void shouldExpireAPartitionAfterItsLastSandbox() {
        deploy(FunctionMaker.named("f").keepAliveMs(1_000));
        run(1);

        routed.robots.pass(2_500);
        assertEquals(1, routed.state().partitions.size());
        routed.robots.pass(1_000);

        assertEquals(0, routed.state().partitions.size());
    }

    @Test
    void shouldFreeEverythingOfADeletedFunction() {
        deploy(FunctionMaker.named("f").reserved(1));
        run(1);
        final Said running = call(2);
        final Said waiting = call(3);

        routed.cell.receive(new DeleteFunction(ADMIN, 1, "acme", "f"));
        assertEquals("UNKNOWN_FUNCTION", outcome(routed.now(waiting)));
        routed.reload();
        routed.robots.complete(running);

        assertEquals(0, routed.state().functions.size());
    }

    @Test
    void shouldListTheFunctionOnceWithTheCallsOfAllIds() {
        deploy(FunctionMaker.named("f").reserved(2));
        List.of(1, 2, 3).forEach(this::call);

        routed.cell.receive(new ListFunctions(ADMIN, 1, 0));

        assertEquals(
                List.of(List.of(function, 2, 1)),
                routed.cell.out.<FunctionDescription>listed("functionPage").stream()
                        .map(one -> List.of(one.functionId(), one.inFlight(), one.queued()))
                        .toList());
    }

    @Test
    void shouldReplaceTheLeastRecentlyCalledIdAndLeaveRoomForAnotherFunction() {
        limitPartitionsTo(4);
        deploy(FunctionMaker.named("f"));
        final long first = run(1);
        final long second = run(2);
        run(1);

        run(3);

        assertEquals(first, run(1));
        assertNotEquals(second, run(2));
        deploy(FunctionMaker.of("rival", "g"));
        assertEquals("placed", outcome(call(1)));
    }

    @Test
    void shouldFindAnUnusedPartitionBehindManyThatAreBusy() {
        limitPartitionsTo(82);
        deploy(FunctionMaker.named("f"));
        IntStream.rangeClosed(1, 40).forEach(this::call);
        run(41);

        assertEquals(
                List.of("TOO_MANY_SANDBOXES", "placed"),
                List.of(outcome(call(42)), outcome(call(42))));
    }

    @Test
    void shouldNotLetAFunctionBeginToIsolateOrBeProvisioned() {
        routed.cell.function("g");
        deploy(FunctionMaker.named("f"));

        assertNotEquals(
                RejectReason.NONE, routed.cell.ask(RoutedCell.isolating(Cell.settings("g"))));
        assertEquals(
                RejectReason.INVALID_ARGUMENT,
                routed.cell.ask(
                        RoutedCell.isolating(FunctionMaker.named("h").provisioned(1).settings())));
        assertEquals(
                RejectReason.INVALID_ARGUMENT,
                routed.cell.ask(
                        new CreateFunction(
                                ADMIN, 1, FunctionMaker.named("f").provisioned(1).settings())));
    }
}
