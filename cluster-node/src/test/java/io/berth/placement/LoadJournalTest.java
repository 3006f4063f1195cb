package io.berth.placement;

import static io.berth.placement.Cell.MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.view.CallJournal;
import io.berth.placement.view.CallNote;
import io.berth.placement.view.ClusterOverview;
import io.berth.placement.view.ClusterOverview.FleetLoad;
import io.berth.placement.view.CpuFigures;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the journal tells people about load: the causes of waits, and each worker's figures. */
class LoadJournalTest {
    private LoadedCluster fleet = new LoadedCluster();
    private CallJournal journal = fleet.cell.machine.keepJournal();

    /** The calls of a {@link LoadedCluster} are numbered from 0. */
    private CallNote call(final int number) {
        return journal.ofRequest(fleet.client.id, number, 1).get(0);
    }

    private void assertWaited(
            final int number, final RejectReason cause, final long cpuMs, final long startSlotMs) {
        final CallNote note = call(number);
        assertEquals(
                List.of(cause, cpuMs * MS, startSlotMs * MS),
                List.of(note.cause, note.cpuWaitNs, note.startSlotWaitNs));
    }

    private void invoke(final long function, final int calls, final int flags) {
        for (int i = 0; i < calls; i++) {
            fleet.invoke(function, flags);
        }
    }

    @Test
    void shouldBlameCpuOnlyForTheCallsThatGotNoStart() {
        // At this level, the worker has a start slot for each sandbox that its CPUs can use.
        fleet = new LoadedCluster(4);
        journal = fleet.cell.machine.keepJournal();
        fleet.worker("a", 2);
        invoke(fleet.computing("f"), 100, 0);
        fleet.cell.pass(30);
        fleet.finishStarts();
        fleet.cell.pass(20);
        assertWaited(99, RejectReason.NO_CPU, 50, 0);
        assertEquals(97, journal.overview().load().queuedForCpu());
        assertEquals(97, journal.tenant("acme").overview("").functions().get(0).queuedForCpu());
        for (int i = 0; i < 100; i++) {
            fleet.complete(fleet.placed().get(i));
        }

        assertWaited(2, RejectReason.SANDBOX_EXPECTED, 0, 0);
        assertWaited(3, RejectReason.NO_CPU, 50, 0);
        assertWaited(99, RejectReason.NO_CPU, 50, 0);
        assertEquals(0, journal.overview().load().queuedForCpu());
    }

    @Test
    void shouldTellBothWaitsOfACallThatLackedAStartSlotAndThenCpu() {
        fleet.worker("a", 1);
        invoke(fleet.function("other"), 2, 0);
        final long function = fleet.function("f");
        invoke(function, 10, 0);
        fleet.cell.pass(40);
        assertWaited(11, RejectReason.NO_START_SLOT, 0, 40);
        assertEquals(10, journal.overview().load().queuedForStartSlot());

        fleet.measure(function, 10, 10);
        fleet.finishStarts();
        fleet.cell.pass(70);
        for (int i = 2; i < 12; i++) {
            fleet.complete(fleet.placed().get(i));
        }

        assertWaited(2, RejectReason.NO_START_SLOT, 0, 40);
        assertWaited(11, RejectReason.NO_CPU, 70, 40);
    }

    @Test
    void shouldBlameCpuAtTheDeadlineAlthoughAStartHadJustBegun() {
        fleet.worker("a", 2);
        final long function = fleet.computing("f");
        fleet.call(function, 3, 0);
        fleet.client.invoke(3, 1, function, 0, 200);
        fleet.cell.pass(150);
        fleet.measure(function, 1, 250);
        fleet.cell.pass(60);

        assertEquals(RejectReason.DEADLINE, call(3).reason);
        assertWaited(3, RejectReason.NO_CPU, 150, 0);
    }

    @Test
    void shouldNameTheStartSlotAlthoughAFaultyWorkerHasMemoryFree() {
        fleet.report(fleet.worker("broken", 8), host -> host.isFaulty = true);
        fleet.worker("a", 1);
        invoke(fleet.function("f"), 4, 0);
        fleet.cell.pass(40);
        fleet.finishStarts();

        assertWaited(0, RejectReason.SANDBOX_EXPECTED, 0, 0);
        assertWaited(3, RejectReason.NO_START_SLOT, 0, 40);
        assertTrue(call(3).sandbox.avoidedSuspects);
    }

    @Test
    void shouldNotBlameMemoryForStartSlotsBelowFeatureLevel3() {
        fleet = new LoadedCluster(2);
        journal = fleet.cell.machine.keepJournal();
        fleet.cell.worker("a", 1, 4_096);
        final int slots = fleet.cell.machine.core.state.settings.maxStartsPerWorker();
        invoke(fleet.function("f"), slots, 0);
        invoke(fleet.function("g"), 1, 0);

        assertEquals(
                List.of(RejectReason.NO_CAPACITY, RejectReason.NO_START_SLOT),
                List.of(call(slots).reason, call(slots).cause));
    }

    @Test
    void shouldNotBlameMemoryWhileABusySandboxIsExpectedToComeFree() {
        fleet.worker("a", 4, 128);
        final long function = fleet.cell.function("f");
        fleet.call(function);
        fleet.complete(fleet.placed().get(0));
        invoke(function, 1, 0);
        fleet.cell.pass(2);
        invoke(function, 1, 0);
        fleet.cell.pass(5);
        fleet.complete(fleet.placed().get(1));

        assertWaited(2, RejectReason.SANDBOX_EXPECTED, 0, 0);
    }

    @Test
    void shouldKeepTheLimitThatHeldACallAfterItArrived() {
        fleet.worker("a", 4);
        fleet.cell.tenantLimit("acme", 1);
        final long warm = fleet.function("warm");
        fleet.call(warm);
        fleet.complete(fleet.placed().get(0));
        invoke(fleet.function("f"), 1, Cell.MAY_WAIT);
        invoke(warm, 1, Cell.MAY_WAIT);
        fleet.finishStarts();
        fleet.cell.pass(60);
        fleet.complete(fleet.placed().get(1));

        assertWaited(1, RejectReason.TENANT_CONCURRENCY, 0, 0);
        assertEquals(List.of(1L, 1L), List.of(call(1).limitCurrent, call(1).limitAllowed));
    }

    @Test
    void shouldTellThatCallsUnderABookingWaitedInTheirClient() {
        fleet.worker("a", 2);
        fleet.call(fleet.computing("f"), 8, LoadedCluster.BOOKS);
        fleet.cell.pass(80);
        for (int i = 3; i < 8; i++) {
            fleet.client.cancel(i, 1);
        }
        fleet.cell.pass(50);

        assertEquals(80 * MS, call(0).bookedCpuWaitNs);
        assertFalse(call(0).isAmongBookings);
        assertEquals(InvocationState.CANCELLED, call(7).state);
        assertWaited(7, RejectReason.NO_CPU, 80, 0);
        assertTrue(call(7).isAmongBookings);
    }

    @Test
    void shouldTellWhenLoadOverrodeTheMostRecentSandbox() {
        final Cell.Worker crowded = fleet.worker("a", 4);
        final long function = fleet.computing("f");
        fleet.call(function);
        final Said first = fleet.placed().get(0);
        fleet.worker("b", 4, 1_024);
        fleet.call(function);
        assertEquals(List.of("a", "b"), List.of(call(0).worker, call(1).worker));
        fleet.complete(fleet.placed().get(0));
        fleet.complete(first);

        fleet.report(crowded, host -> host.available = 200);
        fleet.call(function);
        assertEquals(
                List.of("b", true, 4_000, 975),
                List.of(call(2).worker, call(2).isByLoad, call(2).availableCpu, call(2).cpuDemand));
        assertFalse(call(1).sandbox.isByLoad);
        fleet.complete(fleet.placed().get(1));
        fleet.call(function);
        assertEquals(List.of("b", false), List.of(call(3).worker, call(3).isByLoad));
    }

    @Test
    void shouldTellWhenLoadOverrodeThePolicy() {
        final Cell.Worker fullest = fleet.worker("a", 4, 1_024);
        fleet.worker("b", 4);
        fleet.call(fleet.function("f"));
        fleet.report(fullest, host -> host.available = 200);
        fleet.call(fleet.function("g"));

        assertEquals(
                List.of("a", false, "b", true),
                List.of(
                        call(0).worker,
                        call(0).sandbox.isByLoad,
                        call(1).worker,
                        call(1).sandbox.isByLoad));
    }

    @Test
    void shouldTellOfASandboxThatWasStartedToMoveItsFunction() {
        final Cell.Worker crowded = fleet.worker("a", 1);
        final long function = fleet.computing("f");
        fleet.call(function);
        fleet.complete(fleet.placed().get(0));
        fleet.worker("b", 4);
        fleet.report(crowded, host -> host.available = 200);
        fleet.call(function);
        fleet.complete(fleet.placed().get(0));
        fleet.call(function);

        assertEquals(
                List.of("b", StartCause.REBALANCE), List.of(call(2).worker, call(2).sandbox.cause));
    }

    @Test
    void shouldShowEachWorkersLoadAndLeaveFaultyWorkersOutOfTheTotals() {
        fleet.report(
                fleet.worker("slow", 4),
                host -> {
                    host.available = 1_000;
                    host.booked = 1_500;
                    host.speed = 400;
                });
        fleet.worker("fine", 2);
        fleet.report(fleet.worker("broken", 8), host -> host.isFaulty = true);
        fleet.worker("older", 0);

        final ClusterOverview overview = journal.overview();
        assertEquals(
                new FleetLoad(6_000, 3_000, 1_500, 1, 1, 1, 0, 0, 6_000, 3_000), overview.load());
        assertEquals(
                List.of(
                        new CpuFigures(8_000, 8_000, 0, false, true),
                        new CpuFigures(4_000, 1_000, 1_500, true, false),
                        new CpuFigures(2_000, 2_000, 0, false, false),
                        CpuFigures.UNKNOWN),
                overview.workers().stream().map(ClusterOverview.WorkerUse::cpu).toList());
        assertEquals(
                overview.workers().get(1).cpu(),
                journal.tenant("acme").overview("").workers().get(0).cpu());
    }

    @Test
    void shouldCountTheCoresOfASharedHostOnce() {
        fleet.address = "10.0.0.1";
        fleet.report(fleet.worker("first", 2), host -> host.available = 1_500);
        fleet.report(fleet.worker("second", 2), host -> host.available = 1_500);
        fleet.address = "10.0.0.2";
        fleet.report(fleet.worker("apart", 2), host -> host.available = 500);

        final FleetLoad load = journal.overview().load();
        assertEquals(List.of(6_000L, 3_500L), List.of(load.cores(), load.available()));
        assertEquals(List.of(4_000L, 2_500L), List.of(load.hostCores(), load.hostAvailable()));
    }

    @Test
    void shouldDecideTheSameWithoutAJournal() {
        assertEquals(digestAfterABurst(new LoadedCluster()), digestAfterABurst(fleet));
    }

    /** So many functions wait for start slots that the entries run out of steps. */
    private static long digestAfterABurst(final LoadedCluster cluster) {
        for (int i = 0; i < 6; i++) {
            cluster.worker("w" + i, 1);
        }
        for (int i = 0; i < 150; i++) {
            final long function = cluster.computing("f" + i);
            cluster.invoke(function, 0);
            cluster.invoke(function, LoadedCluster.BOOKS);
        }
        cluster.pass(300);
        return cluster.cell.machine.rollingDigest();
    }
}
