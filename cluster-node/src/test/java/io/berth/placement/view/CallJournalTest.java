package io.berth.placement.view;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.Cell;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.Snapshots;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.StartCause;
import io.berth.schemas.protocol.StopCause;
import io.berth.schemas.protocol.WorkerEventKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CallJournalTest {
    private final Cell cell = Cell.started();
    private final CallJournal journal = cell.machine.keepJournal();
    private final long function = cell.function("f");
    private final Cell.Worker worker = cell.worker("w1", 1, 128);
    private final Cell.Client client = cell.client();
    private long sequence;

    private Said cold(final long functionId, final int flags) {
        client.invoke(0, ++sequence, functionId, flags);
        cell.pass(30);
        worker.startLast();
        return cell.out.last("placed");
    }

    private void complete(final Said placed) {
        worker.event(WorkerEventKind.COMPLETED, placed.longArg(6), placed.longArg(5));
    }

    private CallNote noteOf(final Said placed) {
        return journal.ofInvocation(placed.longArg(4)).get(0);
    }

    @Test
    void shouldKeepAColdCallThroughAFloodOfWarmOnesAndCountOnlyAsLeader() {
        final Said first = cold(function, Cell.MAY_WAIT);
        complete(first);
        journal.leads(true);
        final List<Long> warm = new ArrayList<>();
        for (int i = 0; i <= CallJournal.NOTES; i++) {
            cell.out.clear();
            client.invoke(0, ++sequence, function, 0);
            warm.add(cell.out.last("placed").longArg(4));
            complete(cell.out.last("placed"));
        }
        final CallNote note = noteOf(first);
        assertEquals(
                List.of(
                        InvocationState.COMPLETED,
                        PlacementKind.COLD,
                        "w1",
                        30 * Cell.MS,
                        10 * Cell.MS,
                        StartCause.DEMAND,
                        128,
                        0),
                List.of(
                        note.state,
                        note.kind,
                        note.worker,
                        note.placedNs - note.arrivedNs,
                        note.runNs,
                        note.sandbox.cause,
                        note.sandbox.freeMb,
                        note.sandbox.onWorker));
        assertEquals(List.of(), journal.ofInvocation(warm.get(0)));
        assertEquals(1, journal.ofInvocation(warm.get(1)).get(0).idle);
        assertEquals(
                Map.of("warm", (long) warm.size(), "cold", 0L, "queued", 0L, "booked", 0L),
                journal.overview().placements());
        assertEquals(warm.size() * 10_000L, journal.overview().runs().sumUs());
    }

    @Test
    void shouldTellWhatACallWaitsForAndThatItsSandboxWasEvicted() {
        complete(cold(function, Cell.MAY_WAIT));
        client.invoke(1, 1, cell.function("g"), Cell.MAY_WAIT);
        client.invoke(2, 1, function, Cell.MAY_WAIT, 100);
        final CallNote waiting = journal.ofRequest(client.id, 2, 1).get(0);
        assertEquals(
                List.of(InvocationState.QUEUED, RejectReason.NO_CAPACITY, StopCause.EVICTED),
                List.of(waiting.state, waiting.cause, waiting.stopCause));
        cell.pass(200);
        assertEquals(RejectReason.DEADLINE, journal.ofRequest(client.id, 2, 1).get(0).reason);
    }

    @Test
    void shouldKeepTheRefusalsOfAFunctionThroughAFloodOfOthers() {
        cell.tenantLimit("acme", 1);
        cold(function, Cell.MAY_WAIT);
        client.invoke(1, 1, function, 0);
        final long other = cell.function("g");
        for (int i = 1; i < CallJournal.NOTES + 100; i++) {
            client.invoke(2, i, other, 0);
        }
        final CallNote refused = journal.ofRequest(client.id, 1, 1).get(0);
        assertEquals(
                List.of(RejectReason.TENANT_CONCURRENCY, 1L, 1L),
                List.of(refused.reason, refused.limitCurrent, refused.limitAllowed));
        assertEquals(
                List.of(InvocationState.PLACED, InvocationState.REJECTED),
                journal.ofFunction("acme", "f").stream().map(note -> note.state).toList());
        assertEquals(FunctionTallies.REFUSALS, journal.ofFunction("acme", "g").size());
        assertEquals(List.of(), journal.ofRequest(client.id, 2, 1));
        assertNull(journal.ofFunction("acme", "h"));
    }

    @Test
    void shouldTellABookingAlsoFromASnapshotAndCountItsRunsOnce() {
        journal.leads(true);
        worker.use();
        final Said booked = cold(function, Cell.MAY_WAIT | Cell.MAY_BOOK);
        worker.use(booked, 7, 2);
        final CallNote loaded =
                Snapshots.load(Snapshots.save(cell.machine), cell.out.asOutput())
                        .keepJournal()
                        .ofInvocation(booked.longArg(4))
                        .get(0);
        assertEquals(
                List.of(true, 7L, "w1", -1, StartCause.NONE),
                List.of(
                        loaded.isBooking,
                        loaded.lastRun,
                        loaded.worker,
                        loaded.ahead,
                        loaded.sandbox.cause));
        worker.bookingOver(WorkerEventKind.BOOKING_ENDED, booked, 8);
        assertEquals(8, noteOf(booked).lastRun);
        assertEquals(
                Map.of("completed", 5L, "failed", 2L, "timed_out", 0L, "cancelled", 0L, "lost", 0L),
                journal.overview().ends());
        assertEquals(7, journal.overview().functions().get(0).runs());
    }

    @Test
    void shouldBoundTheFunctionsThatItNames() {
        cell.tenantLimit("acme", 0);
        journal.leads(true);
        for (int i = 0; i < FunctionTallies.MOST; i++) {
            client.invoke(0, ++sequence, cell.function("g" + i), 0);
        }
        client.invoke(0, ++sequence, function, 0);
        assertEquals(FunctionTallies.MOST, journal.overview().functions().size());
        assertEquals(sequence, journal.overview().refusals().get("tenant_concurrency"));
        assertEquals(1, journal.ofFunction("acme", "f").size());
        cell.pass(FunctionTallies.IDLE_NS / Cell.MS);
        client.invoke(0, ++sequence, function, 0);
        assertTrue(journal.overview().functions().stream().anyMatch(one -> one.name().equals("f")));
    }

    @Test
    void shouldShowATenantWhatItUsesFirstAndNothingOfOthers() {
        journal.leads(true);
        for (int i = 0; i < 300; i++) {
            cell.function("g" + i);
        }
        complete(cold(cell.function("used"), Cell.MAY_WAIT));

        final TenantOverview own = journal.tenant("acme").overview("");
        assertEquals(List.of(302, 256), List.of(own.functionCount(), own.functions().size()));
        final TenantOverview.Counts counts = own.functions().get(0).counts();
        assertEquals(
                List.of(1L, 10 * Cell.MS, 1L, 30 * Cell.MS, 1L),
                List.of(
                        counts.runs(),
                        counts.runNs(),
                        counts.runBuckets()[6],
                        counts.waitNs(),
                        counts.cold()));
        assertEquals(Map.of("used", 1), own.workers().get(0).functions());

        final TenantOverview other = journal.tenant("other").overview("");
        assertEquals(List.of(), other.functions());
        assertEquals(Map.of(), other.workers().get(0).sandboxes());
        assertEquals(0, other.workers().get(0).usedMb());
    }

    @Test
    void shouldAddFailingAndNamedFunctionsToAFullOverview() {
        cell.function("named");
        cell.tenantLimit("acme", 0);
        for (int i = 0; i < FunctionTallies.MOST; i++) {
            client.invoke(0, ++sequence, cell.function("g" + i), 0);
        }
        cell.tenantLimit("acme", 10);
        client.invoke(0, ++sequence, cell.function("broken"), Cell.MAY_WAIT);
        worker.event(WorkerEventKind.START_FAILED, cell.out.last("startSandbox").longArg(4), 0);

        final List<TenantOverview.Function> listed =
                journal.tenant("acme").overview("named").functions();

        assertEquals(
                List.of("named", "broken"),
                listed.stream().skip(256).map(TenantOverview.Function::name).toList());
    }

    @Test
    void shouldAnswerBeforeTheCellHasSettings() {
        final CallJournal empty = new PlacementStateMachine(cell.out.asOutput()).keepJournal();
        assertEquals(List.of(), empty.ofInvocation(-1));
        assertNull(empty.ofFunction("", ""));
        assertEquals(List.of(), empty.overview().workers());
    }

    @Test
    void shouldNameAForgottenWorkerUntilItReturns() {
        assertEquals(Map.of(), journal.directory().formerWorkers());
        cell.pass(60_000);

        assertEquals(List.of(), journal.directory().workers());
        assertEquals(List.of("w1"), List.copyOf(journal.directory().formerWorkers().keySet()));
        cell.worker("w1", 2, 128);
        assertEquals(Map.of(), journal.directory().formerWorkers());
    }
}
