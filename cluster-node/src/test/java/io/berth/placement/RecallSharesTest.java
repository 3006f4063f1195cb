package io.berth.placement;

import static io.berth.placement.Cell.MAY_BOOK;
import static io.berth.placement.Cell.MAY_WAIT;
import static io.berth.placement.Cell.PREVIOUS_ENDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.schemas.protocol.WorkerEventKind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The promises of {@code docs/internals/spec/Shares.tla}, with clients that want all slots for
 * ever.
 */
class RecallSharesTest {
    private static final int REST = 2_000;

    private final Cell cell = Cell.started();
    private final Cell.Worker worker = cell.worker("w1", 1, 1 << 14);
    private final List<Greedy> clients = new ArrayList<>();

    /** Recalled bookings by sandbox and token, whose worker has not answered. */
    private final List<Said> recalled = new ArrayList<>();

    /** Those that end with a run that goes on. */
    private final List<Said> running = new ArrayList<>();

    /** Sandboxes whose runs never end. */
    private final Set<Long> slow = new HashSet<>();

    private int grants;

    /** Has one Invoke open at any time. */
    private final class Greedy {
        private final Cell.Client client = cell.client();
        private final long[] sequences = new long[client.slots];
        private final Deque<Integer> free = new ArrayDeque<>();
        private boolean waits;
        private int held;
        private int got;

        Greedy() {
            for (int slot = 0; slot < sequences.length; slot++) {
                free.add(slot);
            }
        }

        void ask(final long function) {
            final int slot = free.remove();
            waits = true;
            client.invoke(
                    slot,
                    ++sequences[slot],
                    function,
                    MAY_WAIT | MAY_BOOK | PREVIOUS_ENDED,
                    3_600_000);
            hear();
        }
    }

    private void hear() {
        final List<Said> said = List.copyOf(cell.out.said);
        cell.out.clear();
        for (final Said one : said) {
            switch (one.name()) {
                case "startSandbox" -> {
                    worker.event(WorkerEventKind.STARTED, one.longArg(4), 0);
                    hear();
                }
                case "placed" -> {
                    final Greedy owner = clientOf(one);
                    owner.waits = false;
                    owner.held++;
                    owner.got++;
                    grants++;
                }
                case "bookingOver" -> {
                    final Greedy owner = clientOf(one);
                    owner.held--;
                    owner.free.add((int) one.longArg(2));
                }
                case "recallBooking" -> recalled.add(one);
                case "keepBooking" -> {
                    recalled.removeIf(other -> other.longArg(6) == one.longArg(6));
                    running.removeIf(other -> other.longArg(6) == one.longArg(6));
                }
                default -> {
                    // Changes no slot.
                }
            }
        }
    }

    private Greedy clientOf(final Said said) {
        return clients.stream()
                .filter(one -> one.client.id == said.longArg(1))
                .findFirst()
                .orElseThrow();
    }

    /** One thing happens, if anything can. */
    private boolean step(final long function, final Random random) {
        final List<Greedy> modest = clients.stream().filter(one -> !one.waits).toList();
        final boolean mayEnd = running.stream().anyMatch(one -> !slow.contains(one.longArg(4)));
        if (modest.isEmpty() && recalled.isEmpty() && !mayEnd) {
            return false;
        }
        final int dice = random.nextInt(3);
        if (dice == 0 && !modest.isEmpty()) {
            modest.get(random.nextInt(modest.size())).ask(function);
        } else if (dice == 1 && !recalled.isEmpty()) {
            final Said one = recalled.remove(random.nextInt(recalled.size()));
            if (slow.contains(one.longArg(4)) || random.nextInt(3) == 0) {
                running.add(one);
                answer(WorkerEventKind.BOOKING_RUNS, one);
            } else {
                answer(WorkerEventKind.BOOKING_ENDED, one);
            }
        } else if (dice == 2 && mayEnd) {
            final Said one = running.get(random.nextInt(running.size()));
            if (!slow.contains(one.longArg(4))) {
                running.remove(one);
                answer(WorkerEventKind.BOOKING_ENDED, one);
            }
        }
        return true;
    }

    private void answer(final WorkerEventKind kind, final Said recall) {
        worker.event(kind, recall.longArg(4), recall.longArg(6));
        hear();
    }

    private long begin(final int slots, final int clientCount) {
        worker.use();
        final long function = cell.function(FunctionMaker.named("f").reserved(slots).settings());
        clients.add(new Greedy());
        for (int i = 0; i < slots; i++) {
            clients.get(0).ask(function);
        }
        assertEquals(slots, clients.get(0).held);
        while (clients.size() < clientCount) {
            clients.add(new Greedy());
        }
        return function;
    }

    @ParameterizedTest(name = "{0} slots, {1} clients, {2} slow, seed {3}")
    @CsvSource({
        "4, 2, 0, 1", "4, 2, 1, 2", "3, 3, 0, 3", "8, 3, 0, 4", "8, 3, 2, 5", "9, 4, 3, 6",
        "5, 2, 0, 7", "7, 7, 0, 8", "9, 5, 0, 9", "8, 2, 4, 10", "6, 5, 1, 11", "9, 2, 0, 12"
    })
    void shouldComeToRestWithEqualShares(
            final int slots, final int clientCount, final int slowCount, final long seed) {
        final Random random = new Random(seed);
        final long function = begin(slots, clientCount);
        cell.machine.forEachSandbox(
                (id, functionId, version, workerId, memoryMb, state, isPooled, isRetiring) -> {
                    if (slow.size() < slowCount) {
                        slow.add(id);
                    }
                });
        int steps = 0;
        while (step(function, random)) {
            assertTrue(++steps < REST, "slots go to and fro");
        }
        assertEquals(slots, clients.stream().mapToInt(one -> one.held).sum());
        final int most = clients.stream().mapToInt(one -> one.held).max().orElseThrow();
        final int least = clients.stream().mapToInt(one -> one.held).min().orElseThrow();
        assertTrue(most - least <= 1, "from " + least + " to " + most);
    }

    @ParameterizedTest(name = "{0} slots, {1} clients, seed {2}")
    @CsvSource({"1, 2, 1", "2, 3, 2", "2, 7, 3", "5, 6, 4", "4, 12, 5"})
    void shouldLetAllHaveTheirTurnWhereThereAreMoreClientsThanSlots(
            final int slots, final int clientCount, final long seed) {
        final Random random = new Random(seed);
        final long function = begin(slots, clientCount);
        grants = 0;
        clients.get(0).got = 0;
        for (int i = 0; i < 4_000; i++) {
            assertTrue(step(function, random));
        }
        final int fair = grants / clientCount;
        assertTrue(fair > 20, grants + " grants");
        for (final Greedy one : clients) {
            assertTrue(one.got > fair / 2 && one.got < fair * 2, one.got + " of " + grants);
        }
    }
}
