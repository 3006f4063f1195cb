package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.view.CallJournal;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Thousands of random commands, sane and insane, the invariants checked after each; copies decide
 * as the original.
 */
@Tag("long")
@Tag("concurrent")
class RandomCommandsTest {
    private static final int COMMANDS = 8_000;

    private int recalls;
    private int keeps;
    private boolean areLoadsReported;

    /** Commands after which some function waited for CPU. */
    private int holds;

    /** Null: no sandbox is shared. */
    private RandomSharing sharing;

    /** Null: no tenant has a quota. */
    private RandomQuotas quotas;

    private RandomRouting routing;

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {2, 3, 4, 5, 6, 7, 8, 12, 13, 14, 15, 18})
    void shouldKeepInvariantsAndDecideAlikeAfterALoad(final long seed) {
        assertSomethingHappened(run(seed, false));
    }

    @Test
    void shouldKeepInvariantsAndDecideAlikeWhereBookingsAreRecalled() {
        for (long seed = 1; seed <= 8; seed++) {
            run(seed, true);
        }
        assertTrue(recalls > 60 && keeps > 10, recalls + " recalls, " + keeps + " withdrawn");
    }

    @Test
    void shouldKeepInvariantsAndDecideAlikeWhereSandboxesAreShared() {
        long joined = 0;
        for (long seed = 1; seed <= Long.getLong("berth.seeds", 4); seed++) {
            sharing = new RandomSharing();
            run(seed, true);
            joined += sharing.joined();
        }
        assertTrue(joined > 20, joined + " calls joined others");
    }

    @Test
    void shouldKeepInvariantsAndDecideAlikeWhateverLoadIsReported() {
        areLoadsReported = true;
        for (long seed = 1; seed <= Long.getLong("berth.seeds", 6); seed++) {
            run(seed, seed % 2 == 0);
        }
        assertTrue(holds > 100, holds + " commands left a function waiting for CPU");
    }

    @Test
    void shouldKeepInvariantsAndDecideAlikeWhereTenantsHaveQuotas() {
        quotas = new RandomQuotas();
        for (long seed = 1; seed <= Long.getLong("berth.seeds", 4); seed++) {
            run(seed, seed % 2 == 0);
        }
        assertTrue(quotas.reached > 100, quotas.reached + " commands left a tenant at its quota");
    }

    @Test
    void shouldKeepInvariantsAndDecideAlikeWithServersHomesAndTenantIds() {
        routing = new RandomRouting();
        for (long seed = 1; seed <= Long.getLong("berth.seeds", 6); seed++) {
            sharing = seed % 3 == 0 ? new RandomSharing() : null;
            run(seed, seed % 2 == 0);
        }

        assertTrue(
                routing.seatsGranted > 20 && routing.partitionsGranted > 20,
                routing.seatsGranted + " seats, " + routing.partitionsGranted + " partitions");
        assertTrue(routing.loansGranted > 20, routing.loansGranted + " loans");
    }

    private static boolean isAnyHeld(final PlacementStateMachine machine) {
        final FunctionTable functions = machine.state().functions;
        return IntStream.range(0, functions.highWater())
                .anyMatch(one -> functions.isLive(one) && machine.core.cpuGate.isHeld(one));
    }

    private PlacementStateMachine run(final long seed, final boolean areBooked) {
        final RecordingOutput firstOut = new RecordingOutput();
        RecordingOutput secondOut = new RecordingOutput();
        final PlacementStateMachine first = new PlacementStateMachine(firstOut.asOutput());
        PlacementStateMachine second = new PlacementStateMachine(secondOut.asOutput());
        // Only one of the two keeps a journal, and is asked: that must change nothing.
        final CallJournal journal = first.keepJournal();
        journal.leads(true);
        final RandomCommands commands = new RandomCommands(seed, areBooked);
        for (int i = 0; i < COMMANDS; i++) {
            final RandomCommands.Command command = commands.next(first);
            if (routing != null) {
                command.on(routing.before(first, sharing == null ? first : sharing.before(first)));
                command.on(
                        routing.before(second, sharing == null ? second : sharing.before(second)));
                routing.hear(firstOut, first.state());
                if (sharing != null) {
                    sharing.hear(firstOut);
                }
            } else if (areLoadsReported) {
                command.on(RandomLoads.before(first));
                command.on(RandomLoads.before(second));
                holds += isAnyHeld(first) ? 1 : 0;
            } else if (sharing == null) {
                command.on(first);
                command.on(second);
            } else {
                command.on(sharing.before(first));
                command.on(sharing.before(second));
                sharing.hear(firstOut);
            }
            if (quotas != null) {
                quotas.between(first, second, commands.timestampNs);
            }
            final String where = "seed " + seed + ", command " + i + " " + command;
            assertNull(first.brokenInvariant(), where);
            if (!leavesDue(first)) {
                assertNull(first.unservedHead(), where);
            }
            assertEquals(firstOut.said.toString(), secondOut.said.toString(), where);
            assertEquals(first.rollingDigest(), second.rollingDigest(), where);
            commands.hear(firstOut.said);
            recalls += firstOut.all("recallBooking").size();
            keeps += firstOut.all("keepBooking").size();
            firstOut.clear();
            secondOut.clear();
            if (i % 97 == 0) {
                journal.overview()
                        .functions()
                        .forEach(one -> journal.ofFunction(one.tenant(), one.name()));
                final List<byte[]> records = Snapshots.save(second);
                assertEquals(first.structuralDigest(), second.structuralDigest(), where);
                secondOut = new RecordingOutput();
                second = Snapshots.load(records, secondOut.asOutput());
                assertEquals(first.structuralDigest(), second.structuralDigest(), where);
                assertNull(second.brokenInvariant(), where);
            }
        }
        return first;
    }

    /** A skipped entry moves time and does nothing of what is due: the next one does. */
    private static boolean leavesDue(final PlacementStateMachine machine) {
        final PlacementState state = machine.state();
        return state.deadlines.earliest() <= state.nowNs();
    }

    private static void assertSomethingHappened(final PlacementStateMachine machine) {
        final ClusterTable cell = machine.state().cell;
        if (cell.get(ClusterTable.COMPLETED) < 30
                || cell.get(ClusterTable.WARM_PLACEMENTS) < 5
                || cell.get(ClusterTable.COLD_PLACEMENTS) < 10
                || cell.get(ClusterTable.QUEUED_PLACEMENTS) < 5
                || cell.get(ClusterTable.LOST) < 2
                || cell.get(ClusterTable.REPAIRS) < 2
                || cell.get(ClusterTable.RAISES) < 2) {
            throw new AssertionError(
                    "too little happened: completed "
                            + cell.get(ClusterTable.COMPLETED)
                            + ", warm "
                            + cell.get(ClusterTable.WARM_PLACEMENTS)
                            + ", cold "
                            + cell.get(ClusterTable.COLD_PLACEMENTS)
                            + ", queued "
                            + cell.get(ClusterTable.QUEUED_PLACEMENTS)
                            + ", lost "
                            + cell.get(ClusterTable.LOST)
                            + ", rejected "
                            + cell.get(ClusterTable.REJECTED)
                            + ", epochs raised "
                            + cell.get(ClusterTable.RAISES));
        }
    }
}
