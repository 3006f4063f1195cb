package io.berth.placement;

import static io.berth.placement.Cell.MAY_BOOK;
import static io.berth.placement.Cell.MAY_WAIT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.OperatorRequests.SetTenant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Section "Renewal" of {@code docs/internals/protocol/bookings.md}. */
class BookingRenewalTest {
    private Cell cell = Cell.started();
    private long function;
    private Cell.Worker worker;
    private Cell.Client client;
    private Said placed;

    private void book() {
        function = cell.function("f");
        worker = cell.worker("w1");
        client = cell.client();
        worker.use();
        client.invoke(0, 1, function, MAY_WAIT | MAY_BOOK);
        worker.startLast();
        placed = cell.out.last("placed");
    }

    /** Returns the first whole second that is at most 4 s before the booking expires. */
    private long dueSecond() {
        return Bookings.durationNs(placed.longArg(5)) / (1_000 * Cell.MS) + 1 - 4;
    }

    /** Reports runs once a second, and returns the seconds in which the booking was renewed. */
    private List<Long> use(final long seconds, final int runs) {
        final List<Long> renewals = new ArrayList<>();
        for (long second = 1; second <= seconds; second++) {
            cell.pass(1_000);
            worker.pulse();
            final int before = cell.out.all("keepBooking").size();
            worker.use(placed, runs, 0);
            if (cell.out.all("keepBooking").size() > before) {
                renewals.add(second);
            }
        }
        return renewals;
    }

    @Test
    void shouldRenewABookingInUseFourSecondsBeforeEachExpiry() {
        book();
        final long due = dueSecond();

        assertEquals(List.of(due, 2 * due), use(55, 1));
        assertEquals(1, cell.out.all("placed").size());
    }

    @Test
    void shouldNotRenewABookingWithoutRuns() {
        book();

        assertEquals(List.of(), use(30, 0));
    }

    @Test
    void shouldNotRenewBelowLevelThree() {
        cell = Cell.startedAtLevel(2);
        book();

        assertEquals(List.of(), use(30, 1));
    }

    @Test
    void shouldNotRenewWhileACallOfTheTenantWaits() {
        book();
        final long other = cell.function("g");
        use(dueSecond() - 1, 1);
        client.invoke(1, 1, other, MAY_WAIT);

        assertEquals(List.of(), use(2, 1));
        worker.startLast();
        assertEquals(List.of(1L), use(1, 1), "nothing waits any more");
    }

    @Test
    void shouldNotRenewForAClientWithoutASession() {
        book();
        use(dueSecond() - 1, 1);
        cell.closeSession(client.session);

        assertEquals(List.of(), use(2, 1));
    }

    @Test
    void shouldRenewTwentyTimesAlsoAcrossASnapshot() {
        book();
        final int before = use(100, 1).size();
        cell.machine = Snapshots.load(Snapshots.save(cell.machine), cell.out.asOutput());

        assertEquals(20, before + use(500, 1).size());
    }

    @Test
    void shouldNotRenewWhileAnotherTenantWaitsForCapacity() {
        book();
        final long large = cell.function(largeFunction().settings());
        use(dueSecond() - 1, 1);
        client.invoke(1, 1, large, MAY_WAIT);

        assertEquals(List.of(), use(2, 1));
    }

    @Test
    void shouldNotRenewWhileAProvisionedSandboxWaitsForCapacity() {
        book();
        use(dueSecond() - 1, 1);
        cell.function(largeFunction().provisioned(1).settings());

        assertEquals(List.of(), use(2, 1));
    }

    /** Returns a function of another tenant that needs all of the worker's memory. */
    private static FunctionMaker largeFunction() {
        return FunctionMaker.of("other", "large").memoryMb(1_024);
    }

    @Test
    void shouldNotRenewAboveALoweredMemoryQuota() {
        book();
        use(dueSecond() - 1, 1);
        cell.machine.receive(
                cell.nowNs, new SetTenant(Cell.ADMIN, 8, "acme", 1_000, 1, 1_000, 64, -1));

        assertEquals(List.of(), use(2, 1));
    }
}
