package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.berth.placement.message.OperatorRequests.SetLease;
import io.berth.schemas.protocol.RejectReason;
import org.junit.jupiter.api.Test;

/** Rule 51: no worker is dead while a lease that it got may last. */
class LeasesTest {
    private final Cell cell = Cell.started();
    private final Cell.Worker worker = cell.worker("w1");

    private Object set(final long ms) {
        cell.machine.receive(cell.nowNs, new SetLease(Cell.ADMIN, 1, ms * Cell.MS));
        return cell.out.last("adminResult").args()[4];
    }

    private void raise() {
        assertEquals(RejectReason.NONE, set(30_000));
        worker.use();
        worker.pulse();
    }

    private void assertDeadAfter(final long ms) {
        cell.pass(ms - 100);
        assertEquals(1, cell.machine.core.operators.status(0, 0).workersDisconnected());
        cell.pass(100);
        assertEquals(0, cell.machine.state().workers.size());
    }

    @Test
    void shouldPlaceNothingOnASilentWorkerAsSoonAsEverButAwaitItsLease() {
        raise();
        worker.pulse();
        assertEquals(30_000 * Cell.MS, cell.out.only("longLease").longArg(4));
        cell.pass(2_500);
        assertEquals(0, cell.machine.core.operators.status(0, 0).workersActive());
        assertDeadAfter(28_500);
    }

    @Test
    void shouldAwaitALeaseThatWasGrantedBeforeItWasLowered() {
        raise();
        set(2_500);
        worker.hello(cell.newSession(), 2, 1024);
        cell.machine = Snapshots.load(Snapshots.save(cell.machine), cell.out.asOutput());
        cell.closeSession(worker.session);
        assertDeadAfter(31_000);
    }

    @Test
    void shouldBeAsQuickAsBeforeWhenTheLastLongLeaseIsOver() {
        raise();
        set(2_500);
        for (int i = 0; i < 30; i++) {
            cell.pass(1_000);
            worker.pulse();
        }
        assertEquals(1, cell.out.all("longLease").size());
        assertDeadAfter(5_500);
    }

    @Test
    void shouldLeaveAReleasedWorkerItsLeaseAndGrace() {
        set(30_000);
        worker.pulse();
        assertFalse(cell.out.has("longLease"));
        assertDeadAfter(5_500);
    }

    @Test
    void shouldAwaitALeaseThatARestoredStateMayNotKnow() {
        set(30_000);
        cell.raise(0, 0, false);
        assertDeadAfter(31_000);
    }

    @Test
    void shouldRefuseALeaseOutOfRange() {
        assertEquals(RejectReason.INVALID_ARGUMENT, set(2_499));
        assertEquals(RejectReason.INVALID_ARGUMENT, set(30_001));
    }
}
