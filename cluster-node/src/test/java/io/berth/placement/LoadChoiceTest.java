package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.FunctionTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerEventKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * How load is counted, and how it guides the choice of a sandbox or worker (rules 55, 56, 58, 59).
 */
class LoadChoiceTest {
    private LoadedCluster fleet = new LoadedCluster();

    @Test
    void shouldSpreadTwoComputingCallsOverTwoSingleCoreWorkers() {
        fleet.worker("a", 1);
        fleet.worker("b", 1);
        final long function = fleet.computing("f");

        assertNotEquals(fleet.call(function), fleet.call(function));
    }

    @Test
    void shouldIgnoreLoadBelowLevel3() {
        final LoadedCluster old = new LoadedCluster(2);
        old.worker("a", 1);
        old.worker("b", 1);
        final long function = old.computing("f");

        assertSame(old.call(function), old.call(function));
    }

    @Test
    void shouldKeepPackingWhileAWorkerHasAFreeCore() {
        fleet.worker("a", 4);
        fleet.worker("b", 4);
        final long function = fleet.computing("f");

        final Cell.Worker first = fleet.call(function);

        assertEquals(
                List.of(first, first, first),
                List.of(fleet.call(function), fleet.call(function), fleet.call(function)));
        assertNotEquals(first, fleet.call(function));
    }

    @Test
    void shouldLoadWorkersInProportionToTheirSize() {
        final Cell.Worker small = fleet.worker("small", 2);
        final Cell.Worker large = fleet.worker("large", 8);

        final long function = fleet.computing("f");
        for (int i = 0; i < 10; i++) {
            fleet.call(function);
        }

        assertEquals(List.of(2L, 8L), List.of(fleet.startsOn(small), fleet.startsOn(large)));
    }

    @Test
    void shouldPassOverTheLastUsedSandboxWhenOtherProgramsTakeItsCore() {
        fleet.worker("a", 1);
        fleet.worker("b", 1);
        final long function = fleet.computing("f");
        fleet.call(function, 2, 0);
        fleet.placed().forEach(fleet::complete);
        final Cell.Worker last = fleet.workerOf(fleet.placed().get(1));

        fleet.report(last, host -> host.available = 200);

        assertSame(fleet.otherThan(last), fleet.call(function));
        assertEquals(2, fleet.starts().size());
    }

    @Test
    void shouldPreferAFastWorkerUntilItsCoresAreTaken() {
        final Cell.Worker slow = fleet.worker("slow", 4);
        final Cell.Worker fast = fleet.worker("fast", 1);
        fleet.report(slow, host -> host.speed = 400);
        final long function = fleet.computing("f");

        assertEquals(List.of(fast, slow), List.of(fleet.call(function), fleet.call(function)));
    }

    @Test
    void shouldTreatAWorkerThatReportsNothingAsAnAverageOne() {
        final Cell.Worker reporting = fleet.worker("new", 2);
        final Cell.Worker silent = fleet.worker("old", 0);
        final long function = fleet.computing("f");

        for (int i = 0; i < 4; i++) {
            fleet.call(function, 1, LoadedCluster.BOOKS);
        }

        assertEquals(List.of(2L, 2L), List.of(fleet.startsOn(reporting), fleet.startsOn(silent)));
    }

    @Test
    void shouldChargeACallUntilItEndsAndFollowANewShare() {
        final Cell.Worker worker = fleet.worker("a", 4);
        final long function = fleet.function("f");
        fleet.call(function, 2, 0);
        assertEquals(0, fleet.demandOn(worker), "it has not been measured");

        fleet.measure(function, 1_000, 2_000);
        assertEquals(2 * 499, fleet.demandOn(worker));

        fleet.placed().forEach(fleet::complete);
        assertEquals(0, fleet.demandOn(worker));
    }

    @Test
    void shouldReplaceTheEstimateForBookingsByTheNextReport() {
        final Cell.Worker worker = fleet.worker("a", 4);
        fleet.call(fleet.computing("f"), 2, LoadedCluster.BOOKS);
        assertEquals(2 * 975, fleet.demandOn(worker));

        fleet.report(worker, host -> host.booked = 300);

        assertEquals(300, fleet.demandOn(worker));
    }

    @Test
    void shouldNotAddUpTheEstimatesOfBookingsThatEndBeforeTheirUseIsReported() {
        final Cell.Worker worker = fleet.worker("a", 4);
        final long function = fleet.computing("f");

        for (int i = 0; i < 3; i++) {
            fleet.call(function, 1, LoadedCluster.BOOKS);
            assertEquals(975, fleet.demandOn(worker));
            worker.bookingOver(WorkerEventKind.BOOKING_RUNS, fleet.placed().get(i), 0);
            worker.bookingOver(WorkerEventKind.BOOKING_ENDED, fleet.placed().get(i), 1);
        }

        assertEquals(0, fleet.demandOn(worker));
    }

    @Test
    void shouldRestoreLoadFromASnapshot() {
        final Cell.Worker worker = fleet.worker("a", 1);
        final long function = fleet.computing("f");
        fleet.call(function, 8, 0);
        final long demand = fleet.demandOn(worker);
        final long digest = fleet.cell.machine.structuralDigest();

        fleet.cell.machine =
                Snapshots.load(Snapshots.save(fleet.cell.machine), fleet.cell.out.asOutput());

        fleet.cell.check();
        assertEquals(
                List.of(demand, digest),
                List.of(fleet.demandOn(worker), fleet.cell.machine.structuralDigest()));
        assertEquals(RejectReason.NO_CPU, fleet.cause());
    }

    // ---- moving

    @Test
    void shouldKeepZonesBalancedWhileEachHasAFreeCore() {
        final List<Cell.Worker> free = new ArrayList<>();
        for (fleet.zone = 0; fleet.zone < 3; fleet.zone++) {
            free.add(fleet.worker("free-" + fleet.zone, 8));
            for (int i = 0; i < 3; i++) {
                fleet.report(
                        fleet.worker("crowded-" + fleet.zone + i, 8), host -> host.available = 300);
            }
        }
        final long function = fleet.function("f");

        for (int round = 1; round <= 5; round++) {
            fleet.call(function, 3, 0);
            assertEquals(
                    Collections.nCopies(3, (long) round),
                    free.stream().map(fleet::startsOn).toList());
        }
    }

    @Test
    void shouldStartOneSandboxElsewhereForAHotFunctionWithoutMakingItsCallWait() {
        fleet.worker("a", 1);
        fleet.worker("b", 1);
        final long function = fleet.computing("f");
        final Cell.Worker first = fleet.call(function);
        fleet.complete(fleet.placed().get(0));
        fleet.report(first, host -> host.available = 300);

        for (int i = 1; i <= 3; i++) {
            fleet.invoke(function, 0);
            assertSame(first, fleet.workerOf(fleet.placed().get(i)));
            fleet.complete(fleet.placed().get(i));
        }

        assertEquals(1, fleet.startsOn(fleet.otherThan(first)));
        fleet.finishStarts();
        assertSame(fleet.otherThan(first), fleet.call(function));
    }

    @Test
    void shouldMoveABookingOnceAnotherSandboxIsReady() {
        fleet.worker("a", 1);
        fleet.worker("b", 1);
        fleet.call(fleet.computing("f"), 1, LoadedCluster.BOOKS);
        final Said booking = fleet.placed().get(0);
        final Cell.Worker first = fleet.workerOf(booking);
        fleet.report(
                first,
                host -> {
                    host.available = 300;
                    host.booked = 950;
                });

        first.use(booking, 10, 0);
        assertEquals(1, fleet.startsOn(fleet.otherThan(first)));
        assertFalse(fleet.cell.out.has("revokeToken"), "the calls go on while the sandbox starts");
        fleet.finishStarts();
        first.use(booking, 10, 0);

        assertEquals(booking.longArg(6), fleet.cell.out.only("revokeToken").longArg(4));
    }

    @Test
    void shouldMoveToAWorkerWhoseCoreOtherProgramsUseInPart() {
        fleet.worker("a", 1);
        fleet.worker("b", 1);
        fleet.call(fleet.computing("f"), 1, LoadedCluster.BOOKS);
        final Said booking = fleet.placed().get(0);
        final Cell.Worker first = fleet.workerOf(booking);
        fleet.report(fleet.otherThan(first), host -> host.available = 750);
        fleet.report(first, host -> host.booked = 1_900);

        first.use(booking, 10, 0);

        assertEquals(1, fleet.startsOn(fleet.otherThan(first)));
    }

    @Test
    void shouldNotMoveForASmallGainOrAFunctionThatMostlyWaits() {
        fleet.worker("a", 1);
        fleet.worker("b", 1);
        final long function = fleet.computing("f");
        fleet.call(function, 1, LoadedCluster.BOOKS);
        final Said booking = fleet.placed().get(0);
        final Cell.Worker first = fleet.workerOf(booking);

        fleet.report(first, host -> host.available = 750);
        first.use(booking, 10, 0);
        fleet.measure(function, 1, 100);
        fleet.report(first, host -> host.available = 200);
        first.use(booking, 10, 0);

        assertEquals(1, fleet.starts().size());
    }

    // ---- start slots and faulty workers

    @ParameterizedTest
    @CsvSource({"5, 1, 2", "5, 2, 2", "5, 8, 8", "4, 1, 3", "4, 2, 5"})
    void shouldLetCallsWaitForAStartSlotInsteadOfRejectingThem(
            final int level, final int cores, final int starts) {
        fleet = new LoadedCluster(level);
        fleet.worker("a", cores);
        for (int i = 0; i < 60; i++) {
            fleet.invoke(fleet.function("f" + i), 0);
        }
        assertEquals(starts, fleet.starts().size(), "these keep the cores busy");
        assertEquals(RejectReason.NO_START_SLOT, fleet.cause());

        fleet.finishStarts();

        assertEquals(60, fleet.placed().size());
        assertFalse(fleet.cell.out.has("rejected"));
    }

    @Test
    void shouldStillRejectACallForWhichNoWorkerHasMemory() {
        fleet.worker("a", 1, 2 * 128);
        for (int i = 0; i < 3; i++) {
            fleet.invoke(fleet.function("f" + i), 0);
        }

        assertEquals(RejectReason.NO_CAPACITY, fleet.cell.out.only("rejected").args()[4]);
    }

    @Test
    void shouldAllowMoreStartsWhenAWorkerReportsThatTheyOnlyWait() {
        final Cell.Worker worker = fleet.worker("a", 1);
        final long function = fleet.function("f");
        for (int i = 0; i < 30; i++) {
            fleet.invoke(function, 0);
        }

        for (int i = 0; i < 10; i++) {
            fleet.report(worker, host -> host.starts = 0);
        }

        assertEquals(16, fleet.starts().size(), "the setting maxStartsPerWorker still holds");
    }

    @Test
    void shouldEvictOnAHealthyWorkerRatherThanStartOnAFaultyOne() {
        final Cell.Worker healthy = fleet.worker("healthy", 1, 128);
        fleet.call(fleet.function("idle"));
        fleet.complete(fleet.placed().get(0));
        final Cell.Worker faulty = fleet.worker("faulty", 8);
        fleet.report(faulty, host -> host.isFaulty = true);

        fleet.invoke(fleet.function("f"), Cell.MAY_WAIT);
        healthy.event(WorkerEventKind.STOPPED, fleet.cell.out.only("stopSandbox").longArg(4), 0);
        fleet.invoke(fleet.function("g"), Cell.MAY_WAIT);
        assertEquals(List.of(1L, 0L), List.of(fleet.startsOn(healthy), fleet.startsOn(faulty)));

        fleet.report(faulty, host -> host.isFaulty = false);
        assertEquals(1, fleet.startsOn(faulty));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "10, false", "2000, true"})
    void shouldEvictOnAFreeCoreOnlyForCallsThatMayComputeForLongerThanAStart(
            final long cpuMs, final boolean isOnFreeCore) {
        final Cell.Worker crowded = fleet.worker("crowded", 1, 128);
        fleet.call(fleet.function("rare"));
        fleet.complete(fleet.placed().get(0));
        fleet.report(crowded, host -> host.available = 500);
        final Cell.Worker free = fleet.worker("free", 1, 128);
        final long popular = fleet.function("popular");
        for (int i = 0; i < 5; i++) {
            fleet.call(popular);
            fleet.complete(fleet.cell.out.last("placed"));
        }
        final long function = fleet.function("f");
        fleet.cell.machine.core.state.functions.set(
                ClusterIds.index(function), FunctionTable.AVERAGE_START_NS, 100_000_000L);
        if (cpuMs > 0) {
            fleet.measure(function, cpuMs, cpuMs);
        }

        fleet.invoke(function, Cell.MAY_WAIT);

        assertEquals(
                (isOnFreeCore ? free : crowded).id, fleet.cell.out.only("stopSandbox").longArg(1));
    }

    @Test
    void shouldStillStartFunctionsThatNeedNoProcessOnAFaultyWorker() {
        fleet.worker("small", 1, 64);
        final Cell.Worker faulty = fleet.worker("faulty", 8);
        fleet.report(faulty, host -> host.isFaulty = true);

        assertSame(faulty, fleet.call(fleet.cell.function("synthetic")));
    }

    @Test
    void shouldTryAFaultyWorkerIfThereIsNoOtherSoThatTheCallerLearnsTheCause() {
        final Cell.Worker faulty = fleet.worker("faulty", 8);
        fleet.report(faulty, host -> host.isFaulty = true);

        fleet.invoke(fleet.function("f"), 0);

        assertEquals(1, fleet.startsOn(faulty));
    }
}
