package io.berth.placement;

import static io.berth.schemas.protocol.FunctionAction.DELETE;
import static io.berth.schemas.protocol.FunctionAction.PUBLISH;
import static io.berth.schemas.protocol.RejectReason.NONE;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.state.PlacementState;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import io.berth.wire.SplitMix;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Calls, bookings and changes of versions in random order, judged by what the state machine says
 * alone. More seeds: {@code -Dberth.versions.seeds=N}.
 */
@Tag("long")
@Tag("concurrent")
class VersionLimitsPropertyTest {
    private static final int STEPS = 400;

    @Test
    void shouldHoldTheReservationExactlyAndDecideTheSameAfterSnapshots() {
        int refused = 0;
        int recalled = 0;
        for (int seed = 1; seed <= Integer.getInteger("berth.versions.seeds", 20); seed++) {
            final Run plain = new Run(seed);
            final Run loaded = new Run(seed);
            assertDoesNotThrow(
                    () -> assertEquals(plain.play(false), loaded.play(true)), "seed " + seed);
            refused += plain.refused;
            recalled += plain.recalled;
        }
        assertTrue(refused > 0 && recalled > 0, "the limit was never met");
    }

    private static final class Run {
        private final Random random;
        private final Cell cell = Cell.started();
        private final Publisher operator = new Publisher(cell);
        private final Cell.Worker worker;
        private final List<Cell.Client> clients =
                List.of(
                        cell.client(cell.newSession(), STEPS),
                        cell.client(cell.newSession(), STEPS));
        private final long neighbour = cell.function("g");

        /** Placements whose last word the worker has not said. */
        private final List<Said> held = new ArrayList<>();

        /** By request slot: the function of each call that has been neither placed nor rejected. */
        private final Map<Long, Long> open = new HashMap<>();

        private final Deque<Runnable> commands = new ArrayDeque<>();
        private final Set<Long> commandNumbers = new HashSet<>();
        private long reserved = 2;
        private int code;
        private int refused;
        private int recalled;

        Run(final long seed) {
            random = new Random(SplitMix.mix(seed));
            worker = cell.worker("w", 1, random.nextBoolean() ? 8_192 : 768);
            worker.use();
            operator.publish(function(reserved));
        }

        private FunctionMaker function(final long slots) {
            return FunctionMaker.named("f").code("c" + code).reserved(slots);
        }

        List<Long> play(final boolean withSnapshots) {
            for (int step = 0; step < STEPS; step++) {
                act(step);
                judge();
                if (withSnapshots && step % 7 == 0) {
                    cell.machine =
                            Snapshots.load(Snapshots.save(cell.machine), cell.out.asOutput());
                }
            }
            if (random.nextBoolean()) {
                finish();
                assertFalse(cell.machine.hasQueued(), "a call is never served");
            }
            operator.delete("f");
            finish();
            final PlacementState state = cell.machine.state();
            assertEquals(
                    List.of(1, 0, 0),
                    List.of(
                            state.functions.size(),
                            state.deployments.size(),
                            state.aliases.size()));
            return List.of(cell.machine.rollingDigest(), cell.machine.structuralDigest());
        }

        private void act(final int step) {
            switch (random.nextInt(12)) {
                case 0, 1, 2, 3 -> {
                    final long function =
                            random.nextInt(8) == 0
                                    ? neighbour
                                    : operator.resolve("f:" + Qualifier.nameOf(version()))
                                            .functionId;
                    judge();
                    open.put((long) step, function);
                    clients.get(random.nextInt(2))
                            .invoke(
                                    step,
                                    1,
                                    function,
                                    random.nextInt(2) * Cell.MAY_WAIT
                                            | random.nextInt(2) * Cell.MAY_BOOK);
                }
                case 4, 5 -> endOne();
                case 6, 7, 8 -> obey();
                case 9 -> {
                    final long slots =
                            random.nextInt(8) == 0
                                    ? FunctionSettings.NONE_RESERVED
                                    : random.nextInt(5);
                    code += random.nextInt(2);
                    if (operator.put(function(slots)) == NONE) {
                        reserved = slots;
                    }
                }
                default -> change();
            }
        }

        private int version() {
            return random.nextInt(4);
        }

        private void change() {
            final FunctionAction action =
                    FunctionAction.get((short) random.nextInt(DELETE.value() + 1));
            final boolean isShared = random.nextBoolean();
            final String alias =
                    action != PUBLISH && random.nextBoolean() ? "a" + random.nextInt(2) : "";
            operator.change(
                    action,
                    alias,
                    isShared
                            ? new Route(version(), version(), random.nextInt(Route.ALL))
                            : Route.to(version()),
                    random.nextInt(2));
        }

        private void obey() {
            if (!commands.isEmpty()) {
                commands.poll().run();
            }
        }

        private void endOne() {
            if (held.isEmpty()) {
                return;
            }
            final Said placed = held.remove(random.nextInt(held.size()));
            if (placed.longArg(13) > Integer.MAX_VALUE) {
                worker.bookingOver(WorkerEventKind.BOOKING_ENDED, placed, 1);
            } else {
                worker.event(WorkerEventKind.COMPLETED, placed.longArg(6), placed.longArg(5));
            }
        }

        private void finish() {
            do {
                cell.pass(1);
                judge();
                obey();
                judge();
                endOne();
                judge();
            } while (!held.isEmpty() || !commands.isEmpty() || cell.machine.hasWork());
        }

        private long inFlight() {
            return held.stream().filter(placed -> placed.longArg(10) != neighbour).count();
        }

        private void judge() {
            for (final Said said : cell.out.said) {
                switch (said.name()) {
                    case "placed" -> {
                        held.add(said);
                        open.remove(said.longArg(2));
                        assertTrue(
                                said.longArg(10) == neighbour || inFlight() <= reserved,
                                "granted beyond the reservation");
                    }
                    case "rejected" -> {
                        final Long function = open.remove(said.longArg(2));
                        if (said.args()[4] == RejectReason.FUNCTION_CONCURRENCY) {
                            refused++;
                            final long waiting =
                                    inFlight() < reserved
                                            ? Collections.frequency(open.values(), function)
                                            : 0;
                            assertEquals(inFlight() + waiting, said.longArg(7));
                            assertTrue(
                                    inFlight() + waiting >= reserved,
                                    "refused below the reservation");
                        }
                    }
                    case "startSandbox" -> later(said, WorkerEventKind.STARTED);
                    case "stopSandbox" -> later(said, WorkerEventKind.STOPPED);
                    case "recallBooking" -> recalled++;
                    default -> {}
                }
            }
            cell.out.clear();
            assertNull(cell.machine.unservedHead());
        }

        private void later(final Said command, final WorkerEventKind kind) {
            if (commandNumbers.add(command.longArg(3))) {
                commands.add(() -> worker.event(kind, command.longArg(4), 0));
            }
        }
    }
}
