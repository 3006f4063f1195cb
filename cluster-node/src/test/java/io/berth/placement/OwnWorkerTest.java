package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.berth.migration.LevelRule;
import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.ClientRequests.OwnWorker;
import io.berth.placement.message.OperatorRequests.Handover;
import io.berth.schemas.protocol.HandoverStep;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How the balancer prefers the worker in a client's process (rule 71). */
class OwnWorkerTest {
    private static final long BRIEF_NS = 100_000;

    private LoadedCluster fleet = new LoadedCluster();

    private void own(final Cell.Worker worker) {
        fleet.cell.receive(new OwnWorker(fleet.client.session, fleet.client.id, worker.id));
    }

    private Cell.Worker worker(final String name, final int cores, final String host) {
        fleet.address = host;
        return fleet.worker(name, cores);
    }

    private List<Cell.Worker> threeHosts() {
        return List.of(
                worker("a", 2, "10.0.0.1"), worker("b", 2, "10.0.0.2"), worker("c", 2, "10.0.0.3"));
    }

    private long brief() {
        final long function = fleet.function("f");
        fleet.measureNs(function, BRIEF_NS, BRIEF_NS);
        return function;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldStartOnTheOwnWorkerUntilItsCoresAreTaken(final int own) {
        final List<Cell.Worker> workers = threeHosts();
        own(workers.get(own));

        fleet.call(fleet.computing("f"), 4, 0);

        assertEquals(2, fleet.startsOn(workers.get(own)));
        assertSame(workers.get(own), fleet.workerOf(fleet.placed().get(0)));
        assertSame(workers.get(own), fleet.workerOf(fleet.placed().get(1)));
    }

    @ParameterizedTest
    @CsvSource({"4, 1", "5, 0"})
    void shouldPreferTheOwnSandboxToTheMostRecentOneFromLevel5(final int level, final int chosen) {
        fleet = new LoadedCluster(level);
        worker("a", 1, "10.0.0.1");
        worker("b", 1, "10.0.0.2");
        final long function = fleet.computing("f");
        fleet.call(function, 2, 0);
        fleet.placed().forEach(fleet::complete);
        own(fleet.workerOf(fleet.placed().get(0)));

        assertSame(fleet.workerOf(fleet.placed().get(chosen)), fleet.call(function));
    }

    @Test
    void shouldTakeAMoreRecentSandboxElsewhereIfTheOwnWorkerHasNoFreeCore() {
        worker("a", 1, "10.0.0.1");
        worker("b", 1, "10.0.0.2");
        final long function = fleet.computing("f");
        fleet.call(function, 2, 0);
        fleet.placed().forEach(fleet::complete);
        final Cell.Worker own = fleet.workerOf(fleet.placed().get(0));
        own(own);
        fleet.report(own, host -> host.available = 200);

        assertSame(fleet.otherThan(own), fleet.call(function));
    }

    @Test
    void shouldUseAnotherWorkersIdleSandboxRatherThanStartOne() {
        worker("a", 2, "10.0.0.1");
        worker("b", 2, "10.0.0.2");
        final long function = fleet.computing("f");
        final Cell.Worker other = fleet.call(function);
        fleet.complete(fleet.placed().get(0));
        own(fleet.otherThan(other));

        assertSame(other, fleet.call(function));
        assertEquals(1, fleet.starts().size());
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.1, true", "10.0.0.11, false"})
    void shouldKeepBriefCallsWithABusyOwnWorkerOnlyIfTheOtherSharesItsHost(
            final String otherHost, final boolean staysHome) {
        final Cell.Worker own = worker("own", 1, "10.0.0.1");
        final Cell.Worker other = worker("other", 1, otherHost);
        own(own);
        fleet.report(own, host -> host.available = 300);

        assertSame(staysHome ? own : other, fleet.call(brief()));
    }

    @Test
    void shouldSpreadComputingCallsOverTheWorkersOfOneHost() {
        final Cell.Worker own = worker("own", 1, "10.0.0.1");
        final Cell.Worker other = worker("other", 1, "10.0.0.1");
        own(own);
        final long function = fleet.computing("f");

        assertEquals(List.of(own, other), List.of(fleet.call(function), fleet.call(function)));
    }

    @Test
    void shouldMoveABusyBookingHomeButNoOccasionalOne() {
        worker("a", 2, "10.0.0.1");
        worker("b", 2, "10.0.0.2");
        fleet.call(brief(), 1, LoadedCluster.BOOKS);
        final Said booking = fleet.placed().get(0);
        final Cell.Worker first = fleet.workerOf(booking);
        final Cell.Worker own = fleet.otherThan(first);
        own(own);
        fleet.report(own, host -> host.idle = 2_000);

        first.use(booking, 19, 0);
        assertEquals(0, fleet.startsOn(own));

        first.use(booking, 20, 0);
        assertEquals(1, fleet.startsOn(own));
        assertFalse(fleet.cell.out.has("revokeToken"), "the calls go on while the sandbox starts");

        fleet.finishStarts();
        first.use(booking, 20, 0);
        assertEquals(booking.longArg(6), fleet.cell.out.only("revokeToken").longArg(4));
    }

    @Test
    void shouldNotMoveABookingToAnOwnWorkerWithoutIdleCpu() {
        worker("a", 2, "10.0.0.1");
        worker("b", 2, "10.0.0.2");
        fleet.call(brief(), 1, LoadedCluster.BOOKS);
        final Said booking = fleet.placed().get(0);
        final Cell.Worker first = fleet.workerOf(booking);
        own(fleet.otherThan(first));

        first.use(booking, 1_000, 0);

        assertEquals(1, fleet.starts().size());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldPrepareAVersionWhereTheCallersOfAnotherVersionAre(final int own) {
        final List<Cell.Worker> workers = threeHosts();
        own(workers.get(own));
        final Publisher operator = new Publisher(fleet.cell);
        final long first = operator.publish(FunctionMaker.named("f").code("old"));
        operator.publish(FunctionMaker.named("f").code("new"));
        fleet.call(first, 1, LoadedCluster.BOOKS);
        fleet.cell.out.clear();

        fleet.cell.receive(new Handover(Cell.ADMIN, 2, "acme", "f:2", HandoverStep.PREPARE, 1));

        assertEquals(1, fleet.startsOn(workers.get(own)));
    }

    @Test
    void shouldChooseAsUsualIfTheOwnWorkerIsUnknown() {
        final Cell.Worker only = worker("a", 2, "10.0.0.1");
        fleet.cell.receive(new OwnWorker(fleet.client.session, fleet.client.id, only.id + 1));

        assertSame(only, fleet.call(fleet.computing("f")));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldRestoreTheOwnWorkerFromASnapshot(final int own) {
        fleet = new LoadedCluster(LevelRule.OWN_WORKERS.level());
        final List<Cell.Worker> workers =
                List.of(worker("a", 2, "10.0.0.1"), worker("b", 2, "10.0.0.2"));
        own(workers.get(own));

        fleet.cell.machine =
                Snapshots.load(Snapshots.save(fleet.cell.machine), fleet.cell.out.asOutput());

        assertSame(workers.get(own), fleet.call(fleet.computing("f")));
    }
}
