package io.berth.placement;

import static io.berth.placement.Cell.ADMIN;
import static io.berth.placement.Cell.MAY_BOOK;
import static io.berth.placement.Cell.MAY_WAIT;
import static io.berth.placement.RoutedCell.outcome;
import static io.berth.placement.RoutedCell.sandboxOf;
import static io.berth.schemas.protocol.SandboxState.BUSY;
import static io.berth.schemas.protocol.SandboxState.IDLE;
import static io.berth.schemas.protocol.SandboxState.LOST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.ClientRequests.OwnWorker;
import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.DeleteFunction;
import io.berth.placement.message.OperatorRequests.DrainWorker;
import io.berth.placement.message.OperatorRequests.ForgetWorker;
import io.berth.placement.message.OperatorRequests.SetBookings;
import io.berth.placement.message.OperatorRequests.SetPerSandbox;
import io.berth.placement.message.ServerRequests.ChangeServer;
import io.berth.placement.message.WorkerRequests.WorkerGoodbye;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.BookingMode;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ServerAction;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.BookingMark;
import io.berth.wire.PassThrough;
import io.berth.wire.ServerLimits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers and their seats (rule 72). */
class ServerRulesTest {
    private static final String A = "http://a:80";
    private static final String B = "http://b:80";

    private final RoutedCell routed = new RoutedCell();
    private final Cell cell = routed.cell;
    private final Robots robots = routed.robots;
    private final long function = routed.serverFunction();

    @AfterEach
    void shouldFitInASnapshot() {
        routed.reload();
    }

    private Said call() {
        return routed.call(function, MAY_WAIT);
    }

    @Test
    void shouldStartOneSeatForEachSlotWithoutTheWorkersMemory() {
        routed.change(ServerAction.ATTACH, A, 3, "/health");

        assertEquals(List.of(IDLE, IDLE, IDLE), routed.sandboxes());
        assertEquals(A + " /health", cell.out.last("startSandbox").args()[13]);
        assertEquals(
                0,
                routed.state()
                        .workers
                        .get(ClusterIds.index(routed.worker.id), WorkerTable.USED_MB));
    }

    @Test
    void shouldQueueBeyondTheSlotsAndKeepSeatsBeyondTheKeepAlive() {
        routed.attach(A, 1);
        robots.passMinutes(3);
        final Said first = call();
        final Said second = call();
        assertEquals("waiting", outcome(second));

        routed.reload();
        robots.complete(first);

        assertEquals(sandboxOf(first), sandboxOf(routed.now(second)));
        assertEquals(1, robots.takeStarts());
    }

    @Test
    void shouldChooseTheLowestShareOfBusySlots() {
        routed.attach(A, 1);
        routed.attach(B, 3);

        assertEquals(
                List.of(A, B, B, B),
                Stream.generate(this::call).limit(4).map(routed::serverOf).toList());
    }

    @Test
    void shouldLetIdleServersTakeTurnsAlsoAfterASnapshot() {
        routed.attach(A, 2);
        routed.attach(B, 2);
        final List<String> chosen = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            final Said placed = call();
            chosen.add(routed.serverOf(placed));
            robots.complete(placed);
            routed.reload();
        }

        assertEquals(List.of(A, B, A, B), chosen);
    }

    @Test
    void shouldPlaceNothingOnADrainedServerEvenInTheSameInstant() {
        routed.attach(A, 2);
        final Said running = call();

        cell.receive(new ChangeServer(ADMIN, 1, ServerAction.DRAIN, 0, "acme", "f", A, "", ""));
        final Said next = call();
        assertEquals(List.of(BUSY), routed.sandboxes());
        robots.complete(running);
        assertEquals(List.of(), routed.sandboxes());
        assertEquals("waiting", outcome(routed.now(next)));

        routed.change(ServerAction.UNDRAIN, A);
        assertEquals("placed", outcome(routed.now(next)));
    }

    @Test
    void shouldPlaceNothingWhileAShrunkServerHasAsManyCallsAsSlots() {
        routed.attach(A, 3);
        final List<Said> running = List.of(call(), call(), call());
        routed.attach(A, 1);
        final Said next = call();

        robots.complete(running.get(2));
        robots.complete(running.get(0));
        robots.pass(100);
        assertEquals("waiting", outcome(routed.now(next)));
        robots.complete(running.get(1));
        robots.pass(100);

        assertEquals("placed", outcome(routed.now(next)));
        assertEquals(List.of(BUSY), routed.sandboxes());
    }

    @Test
    void shouldReplaceSeatsForAnotherHealthCheck() {
        routed.attach(A, 2);

        routed.change(ServerAction.ATTACH, A, 2, "/up");
        robots.pass(100);

        assertEquals(List.of(4, 2), List.of(robots.takeStarts(), robots.takeStops()));
        assertEquals(A + " /up", cell.out.last("startSandbox").args()[13]);
    }

    @Test
    void shouldProbeAFailingServerOnceASecondAndRejectCallsThatMayNotWait() {
        robots.startsFail(true);
        routed.attach(A, 4);
        robots.takeStarts();

        robots.pass(3_000);
        assertEquals(3, robots.takeStarts());
        assertEquals("NO_SERVER", outcome(routed.call(function, 0)));
        assertFalse(cell.machine.core.startFailures.isSuspect(ClusterIds.index(routed.worker.id)));
        robots.startsFail(false);
        robots.pass(1_500);

        assertEquals(List.of(IDLE, IDLE, IDLE, IDLE), routed.sandboxes());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepTheSlotOfAWorkerThatIsKnownToBeGone(final boolean isForgotten) {
        routed.attach(A, 1);
        call();
        final Cell.Worker gone = routed.worker;
        robots.silence(gone);
        routed.offer(robots.add("w2", 0, 1_024), "", 0);
        if (isForgotten) {
            cell.closeSession(gone.session);
            assertEquals(RejectReason.NONE, cell.ask(new ForgetWorker(ADMIN, 1, gone.name)));
        } else {
            cell.receive(new WorkerGoodbye(gone.session, gone.id, gone.epoch));
        }

        // The timeout is 3 s, and the margin 2 s.
        robots.pass(4_900);
        assertEquals(List.of(LOST), routed.sandboxes());
        robots.pass(1_000);

        assertEquals(List.of(IDLE), routed.sandboxes());
    }

    @Test
    void shouldSeatAnAttachedServerOnlyOnAWorkerThatForwards() {
        robots.add("w2", 0, 1_024);
        routed.attach(A, 1);

        cell.receive(new DrainWorker(ADMIN, 1, "w1", 0));
        robots.pass(2_000);

        assertEquals(List.of(), routed.sandboxes());
    }

    @Test
    void shouldSeatAnOfferOnItsWorkerAndForgetItWithThatWorker() {
        final Cell.Worker library = robots.add("library", 0, 0);
        routed.offer(library, "f", 2);
        assertEquals(
                List.of(library.id, ""),
                List.of(
                        cell.out.last("startSandbox").longArg(1),
                        cell.out.last("startSandbox").args()[13]));
        assertEquals(RejectReason.INVALID_ARGUMENT, routed.attach("library", 1));

        cell.receive(new WorkerGoodbye(library.session, library.id, library.epoch));
        robots.silence(library);
        robots.pass(100);

        assertEquals(0, routed.state().servers.size());
    }

    @Test
    void shouldIgnoreAnOfferForAFunctionWhoseRoutesPassHttpThrough() {
        cell.function(RoutedCell.withServers().code(PassThrough.CODE).settings());

        routed.offer(robots.add("library", 0, 0), "f", 2);

        assertEquals(0, routed.state().servers.size());
        assertEquals(RejectReason.NONE, routed.attach(A, 1));
    }

    @Test
    void shouldKeepAnOfferedServerDrainedAcrossARestartOfItsWorker() {
        final Cell.Worker library = robots.add("library", 0, 0);
        routed.offer(library, "f", 2);
        routed.change(ServerAction.DRAIN, "library");
        cell.receive(new WorkerGoodbye(library.session, library.id, library.epoch));
        robots.silence(library);
        robots.pass(100);

        routed.offer(robots.add("library", 0, 0), "f", 2);

        assertEquals(List.of(), routed.sandboxes());
    }

    @Test
    void shouldFreeADeletedFunctionAfterItsLastCall() {
        routed.attach(A, 2);
        final Said running = call();

        cell.receive(new DeleteFunction(ADMIN, 1, "acme", "f"));
        robots.complete(running);
        robots.pass(100);

        assertEquals(
                List.of(0, 0),
                List.of(routed.state().servers.size(), routed.state().functions.size()));
    }

    @Test
    void shouldBookOnlyServersThatAreFastTogether() {
        routed.worker.use();
        routed.attach(A, 4);
        robots.complete(call()); // A run takes 10 ms.

        final Said onFourSeats = routed.call(function, MAY_WAIT | MAY_BOOK);
        routed.attach(B, 1);
        final Said onFiveSeats = routed.call(function, MAY_WAIT | MAY_BOOK);

        assertFalse(BookingMark.isBooking(onFourSeats.longArg(13)));
        assertTrue(BookingMark.isBooking(onFiveSeats.longArg(13)));
    }

    @Test
    void shouldMoveABusySeatToItsClientsOwnWorker() {
        routed.worker.use();
        cell.receive(new SetBookings(ADMIN, 1, "acme", "f", BookingMode.ON));
        routed.attach(A, 1);
        final Cell.Worker own = robots.add("w2", 0, 1_024);
        routed.offer(own, "", 0);
        cell.receive(new OwnWorker(routed.client.session, routed.client.id, own.id));
        final Said booking = routed.call(function, MAY_WAIT | MAY_BOOK);

        routed.worker.use(booking, 20, 0);
        routed.worker.bookingOver(WorkerEventKind.BOOKING_ENDED, booking, 20);
        robots.settle();
        robots.pass(100);

        assertEquals(own.id, call().longArg(8));
    }

    @Test
    void shouldNotEvictASeatForAnotherFunction() {
        for (int i = 0; i < 25; i++) {
            routed.attach("http://a:" + i, 4); // In the end, the worker takes no more sandboxes.
        }
        robots.pass(1_000);

        assertEquals("NO_CAPACITY", outcome(routed.call(cell.function("other"), 0)));
        assertEquals(0, robots.takeStops());
    }

    @Test
    void shouldRejectWhatAServerCannotBe() {
        assertEquals(
                Set.of(RejectReason.INVALID_ARGUMENT),
                new HashSet<>(
                        List.of(
                                routed.attach(A, 0),
                                routed.attach(A, ServerLimits.SLOTS + 1),
                                routed.attach("", 1),
                                routed.attach("a b", 1),
                                routed.change(
                                        ServerAction.ATTACH,
                                        A,
                                        1,
                                        "x".repeat(ServerLimits.CHECK_BYTES + 1)),
                                cell.ask(new CreateFunction(ADMIN, 1, Cell.settings("f"))),
                                cell.ask(
                                        new CreateFunction(
                                                ADMIN,
                                                1,
                                                RoutedCell.withServers()
                                                        .provisioned(1)
                                                        .settings())),
                                cell.ask(new SetPerSandbox(ADMIN, 1, "acme", "f", 2)))));
        assertEquals(RejectReason.NO_SERVER, routed.change(ServerAction.DRAIN, A));
        assertEquals(0, routed.state().servers.size());
    }

    @Test
    void shouldLimitTheServersOfAFunction() {
        robots.startsHang(true);
        IntStream.range(0, ServerLimits.PER_FUNCTION)
                .forEach(i -> routed.attach("http://a:" + i, 1));

        assertEquals(RejectReason.TOO_MANY_SANDBOXES, routed.attach(B, 1));
    }

    @Test
    void shouldKnowNoServersBelowFeatureLevel5() {
        final Cell older = Cell.startedAtLevel(4);

        assertEquals(
                RejectReason.INVALID_ARGUMENT,
                older.ask(new CreateFunction(ADMIN, 1, RoutedCell.withServers().settings())));
        assertEquals(
                "helloRejected",
                older.new Worker("library", 1).hello(older.newSession(), 1, 0).name());
    }
}
