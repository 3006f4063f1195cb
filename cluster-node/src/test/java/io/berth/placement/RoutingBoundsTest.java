package io.berth.placement;

import static io.berth.placement.Cell.ADMIN;
import static io.berth.placement.Cell.MAY_WAIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.message.OperatorRequests.CreateFunction;
import io.berth.placement.message.OperatorRequests.DeleteFunction;
import io.berth.placement.message.ServerRequests.ChangeServer;
import io.berth.schemas.protocol.ServerAction;
import io.berth.wire.ServerLimits;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The memory and the work that servers, homes and tenant IDs may cost (rules 34 and 72 to 74). */
class RoutingBoundsTest {
    private static final int IDS = 100_000;

    /** The figure in partitions.md. */
    private static final long STATED_BYTES = 5_000_000;

    private final RoutedCell routed = FloodedCell.large();
    private final long neighbour = warm(FunctionMaker.named("neighbour"));
    private final long rival = warm(FunctionMaker.of("rival", "g"));
    private FloodedCell flooded;
    private int mostPartitions;

    private long warm(final FunctionMaker maker) {
        final long function = routed.cell.function(maker.keepAliveMs(3_600_000).settings());
        routed.robots.complete(routed.call(function, MAY_WAIT));
        return function;
    }

    private long isolating(final FunctionMaker maker) {
        final long function = routed.isolatingFunction(maker.maxQueued(3_000));
        flooded = new FloodedCell(routed);
        return function;
    }

    @AfterEach
    void shouldKeepTheInvariantsAndTheStepBudget() {
        assertNull(flooded.machine.brokenInvariant());
        assertTrue(flooded.mostSteps <= StepBudgetTest.MAX_STEPS, flooded.mostSteps + " steps");
    }

    private void flood(final long function, final int firstId, final int ids) {
        for (int id = firstId; id < firstId + ids; id++) {
            flooded.pass(10); // This is the default scale-up rate.
            flooded.call(function, id, 0);
            mostPartitions = Math.max(mostPartitions, flooded.machine.state().partitions.size());
            assertTrue(flooded.call(neighbour, 0, 0) && flooded.call(rival, 0, 0));
            flooded.completeAll();
        }
    }

    @Test
    void shouldServe100000IdsInTheStatedMemoryAndKeepOtherFunctionsWarm() {
        final long function = isolating(FunctionMaker.named("f"));
        flood(function, 1, 10); // This loads the classes.

        // What is allocated at all is an upper bound of what is kept.
        final long bytes = FloodedCell.allocatedBy(() -> flood(function, 11, IDS - 10));
        final long laterBytes = FloodedCell.allocatedBy(() -> flood(function, IDS + 1, 5_000));

        assertTrue(
                bytes <= STATED_BYTES && laterBytes < 5_000,
                bytes + " bytes, and then " + laterBytes);
        assertEquals(List.of(3L * (IDS + 5_000), 0L), List.of(flooded.placed, flooded.rejected));
        assertEquals(Partitions.MAX_TENANT_IDS + 1, mostPartitions);
        for (int i = 0; i < 65; i++) {
            flooded.pass(1_000);
            flooded.obey();
        }
        assertEquals(0, flooded.machine.state().partitions.size());
    }

    @Test
    void shouldPlaceANeighboursCallAtOnceWhileThousandsOfIdsWaitForTheReservation() {
        final long function = isolating(FunctionMaker.named("f").reserved(4).scaleUpSize(3_000));
        for (int id = 1; id <= 2_000; id++) {
            flooded.call(function, id, 0);
            flooded.completeAll();
        }
        for (int id = 1; id <= 2_000; id++) {
            flooded.call(function, id, 0);
        }

        flooded.completeOne();

        assertTrue(flooded.call(neighbour, 0, 0));
        flooded.completeAll();
        assertEquals(4_001, flooded.placed);
    }

    @Test
    void shouldPlaceANeighboursCallAtOnceWhileThousandsOfIdsWaitForTheScaleUpRate() {
        final long function = isolating(FunctionMaker.named("f").scaleUpSize(100));
        for (int id = 1; id <= 2_000; id++) {
            flooded.call(function, id, 0);
            flooded.completeAll();
        }

        for (int i = 0; i < 1_900; i++) {
            flooded.pass(100);
            assertTrue(flooded.call(neighbour, 0, 0));
            flooded.completeAll();
        }

        assertEquals(2_000 + 1_900, flooded.placed);
    }

    @Test
    void shouldSpreadADeploymentAndADeletionOfAllPartitionsOverEntries() {
        final long function = isolating(FunctionMaker.named("f"));
        flood(function, 1, Partitions.MAX_TENANT_IDS);

        flooded.receive(
                new CreateFunction(ADMIN, 1, FunctionMaker.named("f").code("new").settings()));
        assertFalse(
                flooded.call(function, Partitions.MAX_TENANT_IDS, 0),
                "a former sandbox got a new call");
        flooded.receive(new DeleteFunction(ADMIN, 1, "acme", "f"));
        for (int i = 0; i < 100; i++) {
            flooded.pass(1);
            flooded.completeAll();
        }

        assertEquals(2, flooded.machine.state().functions.size());
    }

    private void change(final ServerAction action, final int server, final String check) {
        flooded.receive(
                new ChangeServer(
                        ADMIN,
                        1,
                        action,
                        ServerLimits.SLOTS,
                        "acme",
                        "f",
                        "http://a:" + server,
                        check,
                        ""));
    }

    private void settle() {
        for (int i = 0; i < 100; i++) {
            flooded.pass(1);
            flooded.obey();
        }
    }

    @Test
    void shouldGiveLargeServersAFewSeatsUntilCallsNeedMore() {
        routed.serverFunction();
        flooded = new FloodedCell(routed);

        IntStream.range(0, 16).forEach(server -> change(ServerAction.ATTACH, server, ""));
        settle();
        assertEquals(2 + 16 * 4, flooded.machine.state().sandboxes.size());
        change(ServerAction.ATTACH, 0, "/health");
        IntStream.range(0, 16).forEach(server -> change(ServerAction.DETACH, server, ""));
        settle();

        assertEquals(
                List.of(2, 0),
                List.of(
                        flooded.machine.state().sandboxes.size(),
                        flooded.machine.state().servers.size()));
    }

    @Test
    void shouldAllocateNothingToGrantOrDeclineSeatsAndHomes() {
        final long function = routed.serverFunction();
        routed.attach("http://a:80", 1);
        routed.attach("http://b:80", 1);
        flooded = new FloodedCell(routed);
        final Runnable calls =
                () -> {
                    for (int i = 0; i < 2_000; i++) {
                        assertTrue(flooded.call(function, 0, 0));
                        final long home = flooded.completeOne();
                        assertTrue(flooded.call(function, 0, home));
                        assertFalse(flooded.call(function, 0, home));
                        flooded.completeOne();
                    }
                };

        assertEquals(
                0,
                IntStream.range(0, 8)
                        .mapToLong(i -> FloodedCell.allocatedBy(calls))
                        .min()
                        .orElseThrow());
    }
}
