package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.InvokeFlags;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Load ends no standing booking that its client could not replace (rule 58). */
class StandingUnderLoadTest {
    private static final int STANDS = LoadedCluster.BOOKS | InvokeFlags.MAY_STAND;

    private final LoadedCluster fleet = new LoadedCluster();
    private final Cell cell = fleet.cell;
    private final Cell.Worker worker = fleet.worker("a", 2);
    private Said booking;

    /** The reasons for which load ends a booking. */
    enum Cause {
        SURPLUS,
        BETTER_SANDBOX
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepAStandingBookingFor30SecondsAfterAnElection(final Cause cause) {
        book(cause, STANDS);
        cell.machine.newTerm(cell.nowNs, 2);

        assertFalse(isRevokedAfterRuns());
        fleet.pass(29_000);
        assertFalse(isRevokedAfterRuns());
        fleet.pass(1_000);
        assertTrue(isRevokedAfterRuns());
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepAStandingBookingWhoseClientHasNoSession(final Cause cause) {
        book(cause, STANDS);
        cell.closeSession(fleet.client.session);

        assertFalse(isRevokedAfterRuns());
    }

    @ParameterizedTest
    @EnumSource
    void shouldEndAnOrdinaryBookingWhoseClientHasNoSession(final Cause cause) {
        book(cause, LoadedCluster.BOOKS);
        cell.closeSession(fleet.client.session);

        assertTrue(isRevokedAfterRuns());
    }

    private void book(final Cause cause, final int flags) {
        cell.machine.core.outages.set(OutagePolicy.DEFAULT_NS);
        final long function = fleet.function("f");
        fleet.call(function, cause == Cause.SURPLUS ? 20 : 1, flags);
        booking = fleet.placed().get(0);
        fleet.placed().forEach(placed -> worker.use(placed, 1, 0));
        if (cause == Cause.BETTER_SANDBOX) {
            fleet.report(worker, host -> host.available = 200);
            final Cell.Worker other = fleet.worker("b", 2);
            fleet.measure(function, 10, 10);
            fleet.call(function, 1, InvokeFlags.MAY_BOOK);
            other.bookingOver(WorkerEventKind.BOOKING_ENDED, cell.out.last("placed"), 1);
        } else {
            fleet.measure(function, 10, 10);
            fleet.report(worker, host -> host.booked = 20 * 975);
        }
    }

    private boolean isRevokedAfterRuns() {
        worker.use(booking, 10, 0);
        return cell.out.has("revokeToken");
    }
}
