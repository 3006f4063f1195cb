package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.placement.RecordingOutput.Said;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerEventKind;
import org.junit.jupiter.api.Test;

/** Cases from the fault simulation, in which a wait or an estimate outlived its reason. */
class LoadRecoveryTest {
    private final LoadedCluster fleet = new LoadedCluster();

    @Test
    void shouldStartOnAFaultyWorkerOnceTheLastHealthyOneHasLeft() {
        final Cell.Worker small = fleet.worker("small", 1, 64);
        final Cell.Worker faulty = fleet.worker("faulty", 8);
        fleet.report(faulty, host -> host.isFaulty = true);
        fleet.call(fleet.function("f"), 1, Cell.MAY_WAIT);
        assertEquals(0, fleet.startsOn(faulty));

        fleet.cell.closeSession(small.session);

        assertEquals(1, fleet.startsOn(faulty));
    }

    @Test
    void shouldLetACallWaitForAStartSlotAfterABookingHasFreedItsLimit() {
        final Cell.Worker worker = fleet.worker("a", 1);
        fleet.call(fleet.function("booked"), 1, LoadedCluster.BOOKS);
        fleet.cell.tenantLimit("acme", 1);
        final long other =
                fleet.function(
                        "other", "g", 30_000, PlacementCommands.FunctionSettings.NONE_RESERVED);
        for (int i = 0; i < 3; i++) {
            fleet.invoke(other, 0);
        }
        fleet.invoke(fleet.function("f"), 0);
        worker.bookingOverAndStopped(fleet.placed().get(0));

        fleet.cell.pass(100);

        assertFalse(fleet.cell.out.has("rejected"));
        assertEquals(RejectReason.NO_START_SLOT, fleet.cause());
        fleet.finishStarts();
        assertEquals(1 + 3 + 1, fleet.placed().size());
    }

    @Test
    void shouldForgetTheEstimateForABookingOfWhichItsWorkerNeverHeard() {
        final Cell.Worker worker = fleet.worker("a", 1);
        final long function = fleet.computing("f");
        fleet.call(function, 1, LoadedCluster.BOOKS);
        final Said booking = fleet.placed().get(0);
        // A new version has no share, so less is taken back than was added.
        fleet.function("acme", "f", 20_000, PlacementCommands.FunctionSettings.NONE_RESERVED);

        fleet.client.cancel(0, 1);

        worker.event(WorkerEventKind.REVOKED, booking.longArg(6), booking.longArg(5));

        assertEquals(0, fleet.demandOn(worker));
    }
}
