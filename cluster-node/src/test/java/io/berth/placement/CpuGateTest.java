package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.InvokeFlags;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When calls wait for CPU, and every way out of that wait (rule 57). */
class CpuGateTest {
    private static final long NONE_RESERVED = PlacementCommands.FunctionSettings.NONE_RESERVED;

    private final LoadedCluster fleet = new LoadedCluster();
    private final Cell.Worker worker = fleet.worker("a", 2);

    /** Completes the newest placement every 100 ms, so that the function makes progress. */
    private void progress(final long ms) {
        for (long left = ms; left > 0; left -= 100) {
            fleet.pass(100);
            fleet.complete(fleet.cell.out.last("placed"));
        }
    }

    @Test
    void shouldServeABurstWithFewSandboxesAndRejectNothing() {
        fleet.call(fleet.computing("f"), 64, 0);
        assertEquals(3, fleet.starts().size());
        assertEquals(RejectReason.NO_CPU, fleet.cause());

        for (int i = 0; i < 64; i++) {
            fleet.complete(fleet.placed().get(i));
        }

        assertEquals(3, fleet.starts().size());
        assertFalse(fleet.cell.out.has("rejected"));
    }

    @Test
    void shouldStartNothingBesideBookingsThatWereReportedBeforeTheBurst() {
        final long function = fleet.computing("f");
        fleet.call(function, 3, LoadedCluster.BOOKS);
        fleet.report(worker, host -> host.booked = 500);

        fleet.call(function, 20, LoadedCluster.BOOKS);

        assertEquals(3, fleet.starts().size());
        assertEquals(RejectReason.NO_CPU, fleet.cause());
    }

    @Test
    void shouldGiveAFunctionOneStartAtATimeOnAStarvedWorker() {
        fleet.report(worker, host -> host.available = 400);
        final long function = fleet.function("f");
        for (int i = 0; i < 10; i++) {
            fleet.invoke(function, 0);
        }
        assertEquals(1, fleet.starts().size());
        assertEquals(RejectReason.NO_CPU, fleet.cause());

        fleet.finishStarts();

        assertEquals(10, fleet.placed().size());
    }

    @Test
    void shouldScaleAFunctionThatWaitsOrWasNeverMeasured() {
        final long waits = fleet.function("waits");
        fleet.measure(waits, 1, 100);

        fleet.call(waits, 40, 0);
        fleet.call(fleet.function("new"), 40, 0);

        assertEquals(80, fleet.placed().size());
    }

    @Test
    void shouldHoldNoCallThatIsBrieferThanFiftyMicroseconds() {
        final long function = fleet.function("f");
        fleet.measureNs(function, 50_000, 50_000);
        fleet.call(function, 40, 0);
        assertEquals(RejectReason.NO_CPU, fleet.cause());

        fleet.measureNs(function, 45_000, 45_000);
        fleet.finishStarts();

        assertEquals(40, fleet.placed().size());
    }

    @Test
    void shouldGiveAnotherTenantItsShareOfASaturatedWorker() {
        fleet.call(fleet.computing("f"), 64, 0);
        final long other = fleet.function("other", "g", 30_000, NONE_RESERVED);
        fleet.measure(other, 10, 10);

        fleet.call(other, 64, 0);

        assertEquals(3 + 2, fleet.placed().size(), "its share is one of the two cores");
    }

    @Test
    void shouldStartMoreOnceAWorkerWithFreeCoresJoins() {
        fleet.call(fleet.computing("f"), 64, 0);

        final Cell.Worker added = fleet.worker("b", 4);
        fleet.pass(300);

        assertEquals(List.of(0L, 6L), List.of(fleet.startsOn(worker), fleet.startsOn(added)));
    }

    @Test
    void shouldReleaseTheQueueWhenAReportShowsThatTheCallsBlock() {
        final long function = fleet.computing("f");
        fleet.call(function, 20, 0);

        fleet.measure(function, 1, 250);
        fleet.finishStarts();

        assertEquals(20, fleet.placed().size());
    }

    @Test
    void shouldReleaseTheQueueWithoutAnyReportWhenNoCallEnds() {
        fleet.call(fleet.computing("calls itself"), 20, 0);
        progress(1_000);
        assertEquals(3, fleet.starts().size());

        fleet.pass(3_000);

        assertEquals(20, fleet.placed().size());
    }

    @Test
    void shouldGrowWhileTheWorkerMeasuresIdleCpuAgainstThePrediction() {
        fleet.report(worker, host -> host.idle = 1_000);
        fleet.call(fleet.computing("f"), 20, 0);
        progress(400);
        assertEquals(3, fleet.starts().size(), "the report may be older than the burst");

        progress(300);

        assertTrue(fleet.starts().size() > 3);
    }

    @Test
    void shouldLetLongCallsShareTheCpusAsFarAsTheirTimeoutAllows() {
        final long patient = fleet.function("acme", "f", 900_000, NONE_RESERVED);
        fleet.measure(patient, 2_000, 2_000);
        fleet.call(patient, 12, 0);
        assertEquals(12, fleet.placed().size());
        fleet.placed().forEach(fleet::complete);

        final long hasty = fleet.function("acme", "g", 6_000, NONE_RESERVED);
        fleet.measure(hasty, 2_000, 2_000);
        for (int i = 0; i < 12; i++) {
            fleet.call(hasty, 1, 0);
        }

        assertEquals(12 + 4, fleet.placed().size(), "a fifth would make each take 5 of its 6 s");
    }

    @Test
    void shouldNotHoldACallThatWouldWaitForMostOfItsDeadline() {
        final long function = fleet.computing("f");
        fleet.call(function, 3, 0);
        fleet.complete(fleet.placed().get(0));
        fleet.call(function, 1, 0);

        fleet.client.invoke(1_000, 1, function, 0, 15);

        assertEquals(4, fleet.starts().size());
    }

    @Test
    void shouldNotHoldTheCallsOfAClientThatCannotReuseItsRequests() {
        fleet.call(fleet.computing("f"), 20, InvokeFlags.MAY_BOOK);

        assertEquals(20, fleet.placed().size());
    }

    @Test
    void shouldRejectABurstAtTheLimitAlsoWhileTheFunctionHasBookings() {
        final long function = fleet.function("acme", "f", 30_000, 8);
        fleet.measure(function, 10, 10);
        fleet.call(function, 3, LoadedCluster.BOOKS);

        fleet.call(function, 10, LoadedCluster.BOOKS);

        assertEquals(3, fleet.placed().size());
        assertEquals(5, fleet.cell.out.all("rejected").size());
        assertEquals(RejectReason.FUNCTION_CONCURRENCY, fleet.cell.out.last("rejected").args()[4]);
    }

    @Test
    void shouldLeaveIdleSandboxesUnusedOnAnOverloadedWorker() {
        final long function = fleet.function("f");
        fleet.call(function, 20, 0);
        fleet.placed().forEach(fleet::complete);
        fleet.measure(function, 10, 10);

        fleet.call(function, 20, 0);

        assertEquals(20 + 5, fleet.placed().size());
        assertEquals(RejectReason.NO_CPU, fleet.cause());
    }

    @Test
    void shouldEndSurplusBookingsOfAFunctionThatHasBegunToCompute() {
        final long function = fleet.function("f");
        fleet.call(function, 20, LoadedCluster.BOOKS);
        fleet.measure(function, 10, 10);
        fleet.report(worker, host -> host.booked = 20 * 975);

        for (final Said booking : fleet.placed()) {
            final long before = fleet.cell.out.all("revokeToken").size();
            worker.use(booking, 10, 0);
            if (fleet.cell.out.all("revokeToken").size() > before) {
                worker.bookingOver(WorkerEventKind.BOOKING_ENDED, booking, 10);
                fleet.report(worker, host -> host.booked -= 975);
            }
        }

        assertEquals(6, fleet.cell.machine.bookingsHeld());
    }

    @Test
    void shouldEvictNothingForAStartThatCouldNotGetCpu() {
        final LoadedCluster small = new LoadedCluster();
        small.worker("a", 1, 3 * 128);
        small.call(small.function("idle"));
        small.complete(small.placed().get(0));

        small.call(small.computing("f"), 20, 0);

        assertEquals(RejectReason.NO_CPU, small.cause());
        assertFalse(small.cell.out.has("stopSandbox"));
    }
}
