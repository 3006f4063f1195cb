package io.berth.placement;

import static io.berth.placement.Cell.MAY_BOOK;
import static io.berth.placement.Cell.MAY_WAIT;
import static io.berth.schemas.protocol.WorkerEventKind.COMPLETED;
import static io.berth.schemas.protocol.WorkerEventKind.RETIRING;
import static io.berth.schemas.protocol.WorkerEventKind.STARTED;
import static io.berth.schemas.protocol.WorkerEventKind.TIMED_OUT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.OperatorPages.InvocationDescription;
import io.berth.placement.message.OperatorRequests.DrainWorker;
import io.berth.placement.message.OperatorRequests.ListInvocations;
import io.berth.placement.message.OperatorRequests.SetPerSandbox;
import io.berth.placement.message.OperatorRequests.UndrainWorker;
import io.berth.placement.message.WorkerRequests.WorkerEvents;
import io.berth.placement.message.WorkerRequests.WorkerReport;
import io.berth.placement.message.WorkerRequests.WorkerReportSlot;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerEventKind;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rules 52 to 54. After each test a loaded snapshot has the same state. */
class SharingRulesTest {
    private final Cell cell = Cell.started();
    private final long function = cell.function("f");
    private final Cell.Worker worker = cell.worker("w1", 1, 3 * 128);
    private final Cell.Client client = cell.client(cell.newSession(), 1_024);
    private final Set<Long> started = new HashSet<>();
    private int requests;

    private record Place(long sandbox, int slot, long token) {}

    @AfterEach
    void load() {
        final PlacementStateMachine copy =
                Snapshots.load(Snapshots.save(cell.machine), cell.out.asOutput());
        assertEquals(cell.machine.structuralDigest(), copy.structuralDigest());
        cell.machine = copy;
        cell.check();
    }

    private static Object set(final Cell cell, final String name, final int slots) {
        return cell.ask(new SetPerSandbox(Cell.ADMIN, 1, "acme", name, slots));
    }

    private void share(final int slots) {
        worker.use();
        assertEquals(RejectReason.NONE, set(cell, "f", slots));
    }

    private List<Place> call(final int count) {
        return call(count, MAY_WAIT);
    }

    /** Calls, and lets sandboxes start. @return the placements that have come of it. */
    private List<Place> call(final int count, final int flags) {
        final int before = cell.out.all("placed").size();
        for (int i = 0; i < count; i++) {
            client.invoke(requests++, 1, function, flags, 60_000);
        }
        for (final Said start : cell.out.all("startSandbox")) {
            if (started.add(start.longArg(4))) {
                worker.event(STARTED, start.longArg(4), 0);
            }
        }
        return cell.out.all("placed").stream()
                .skip(before)
                .map(one -> new Place(one.longArg(6), (int) one.longArg(7), one.longArg(5)))
                .toList();
    }

    private void say(final WorkerEventKind kind, final Place place) {
        worker.applyAll();
        final WorkerEvents events =
                Messages.message(
                        WorkerEvents.class,
                        worker.session,
                        worker.id,
                        worker.epoch,
                        worker.applied,
                        worker.nextEvent++,
                        ++worker.pulse);
        events.add(
                place.sandbox,
                place.token,
                1,
                place.slot,
                kind,
                kind == WorkerEventKind.REFUSED ? RefuseReason.UNKNOWN_SANDBOX : RefuseReason.NONE);
        cell.receive(events);
    }

    private void live(final int ms) {
        for (int i = 0; i < ms; i += 500) {
            worker.pulse();
            cell.pass(500);
        }
    }

    private int inFlight() {
        return cell.machine.state().cell.get(ClusterTable.IN_FLIGHT);
    }

    private List<Long> stopped() {
        return cell.out.all("stopSandbox").stream().map(one -> one.longArg(4)).distinct().toList();
    }

    private List<Place> commanded(final String name) {
        return cell.out.all(name).stream()
                .map(one -> new Place(one.longArg(4), (int) one.longArg(5), one.longArg(6)))
                .distinct()
                .toList();
    }

    @Test
    void shouldRefuseWhatIsOutOfRangeUnknownOrBelowItsLevel() {
        assertEquals(RejectReason.INVALID_ARGUMENT, set(cell, "f", 0));
        assertEquals(RejectReason.INVALID_ARGUMENT, set(cell, "f", 65));
        assertEquals(RejectReason.UNKNOWN_FUNCTION, set(cell, "g", 2));
        final Cell first = Cell.startedAtLevel(1);
        first.function("f");
        assertEquals(RejectReason.UNSUPPORTED_VERSION, set(first, "f", 2));
    }

    @Test
    void shouldFillASandboxBeforeItStartsAnother() {
        share(64);
        assertEquals(
                IntStream.range(0, 64).boxed().toList(),
                call(64).stream().map(Place::slot).toList());
        assertEquals(1, started.size());
        assertEquals(64, cell.machine.state().cell.get(ClusterTable.COLD_PLACEMENTS));
        assertEquals(1, call(1).size());
        assertEquals(2 * 128, cell.machine.state().cell.get(ClusterTable.USED_MB));
    }

    @Test
    void shouldCountCallsForLimitsAndSandboxesForWhatIsProvisioned() {
        share(4);
        cell.function(
                FunctionMaker.named("f").reserved(6).provisioned(1).scaleUpSize(1).settings());
        assertEquals(6, call(20).size());
        assertEquals(2, started.size());
        assertEquals(2, cell.machine.state().functions.get(0, FunctionTable.SPILL_OVERS));
    }

    @Test
    void shouldGiveACallToTheFullestSoThatTheLeastUsedRunsEmpty() {
        share(3);
        final List<Place> places = call(6);
        Stream.of(1, 3, 4).forEach(i -> say(COMPLETED, places.get(i)));
        load();
        assertEquals(
                List.of(new Place(places.get(1).sandbox, 1, places.get(5).token + 1)), call(1));
        Stream.of(0, 5).forEach(i -> say(COMPLETED, places.get(i)));
        assertEquals(places.get(0).sandbox, call(1).get(0).sandbox, "before an idle one");
    }

    @Test
    void shouldTakeNoEventForAnotherSlot() {
        share(2);
        final Place second = call(2).get(1);
        Stream.of(0, 2, 65, -1)
                .forEach(slot -> say(COMPLETED, new Place(second.sandbox, slot, second.token)));
        assertEquals(2, inFlight());
    }

    @Test
    void shouldPlaceNothingInARetiringSandboxAndStopItAfterItsLastCall() {
        share(4);
        final List<Place> places = call(3);
        client.cancel(1, 1);
        assertEquals(List.of(places.get(1)), commanded("cancelRun"));
        say(RETIRING, places.get(1));
        load();
        assertEquals(3, inFlight(), "the run goes on");
        say(WorkerEventKind.REFUSED, places.get(2));
        assertNotEquals(places.get(2).sandbox, call(0).get(0).sandbox);
        say(COMPLETED, places.get(0));
        assertEquals(List.of(), stopped());
        say(WorkerEventKind.CANCELLED, places.get(1));
        assertEquals(List.of(places.get(0).sandbox), stopped());
        assertEquals(0, cell.machine.state().cell.get(ClusterTable.REPAIRS));
    }

    @Test
    void shouldEndTheBookingsOfARetiringSandboxAndReplaceItIfProvisioned() {
        share(4);
        cell.function(FunctionMaker.named("f").provisioned(1).settings());
        final Place plain = call(1).get(0);
        final List<Place> booked = call(2, MAY_WAIT | MAY_BOOK);
        say(TIMED_OUT, plain);
        assertEquals(booked, commanded("revokeToken"));
        assertEquals(2, cell.out.all("startSandbox").size());
        assertEquals(List.of(), stopped());
    }

    @Test
    void shouldLeaveTheCallsBesideAnOverdueOneTheirTime() {
        share(4);
        final Place overdue = call(1).get(0);
        live(6_500);
        assertEquals(overdue.sandbox, call(1).get(0).sandbox);
        live(7_000);
        assertEquals(List.of(), stopped());
        live(1_000);
        assertEquals(List.of(overdue.sandbox), stopped());
    }

    @Test
    void shouldLoseOnlyTheRunThatAReportMisses() {
        share(4);
        final List<Place> places = call(3);
        final List<WorkerReportSlot> slots =
                places.stream()
                        .map(
                                one ->
                                        new WorkerReportSlot(
                                                one.sandbox,
                                                one.token,
                                                one.slot == 1 ? 0 : one.token,
                                                one.slot,
                                                SandboxState.BUSY))
                        .toList();
        cell.machine.receive(
                cell.nowNs,
                new WorkerReport(
                        worker.session,
                        worker.id,
                        worker.epoch,
                        1,
                        worker.applied,
                        worker.nextEvent - 1,
                        0,
                        true,
                        slots));
        assertEquals(places.get(1).token, cell.out.only("ended").longArg(5));
        assertEquals(2, inFlight());
        assertEquals(List.of(), stopped());
        assertNotEquals(places.get(0).sandbox, call(1).get(0).sandbox);
    }

    @Test
    void shouldCountAndListEachSlotOfALostWorker() {
        share(20);
        final List<Place> places = call(30);
        cell.closeSession(worker.session);
        cell.pass(3_100);
        load();
        assertEquals(30, cell.out.all("ended").size());
        assertEquals(30, inFlight());
        for (long cursor = 0;
                cursor != Operators.NO_MORE;
                cursor = cell.out.last("invocationPage").longArg(4)) {
            cell.machine.receive(cell.nowNs, new ListInvocations(Cell.ADMIN, 1, cursor));
        }
        assertEquals(
                places.stream().map(Place::token).toList(),
                cell.out.<InvocationDescription>listed("invocationPage").stream()
                        .map(InvocationDescription::token)
                        .toList());
        cell.pass(5_500);
        assertEquals(0, inFlight());
    }

    @Test
    void shouldUseFreeSlotsAgainWhenADrainIsTakenBack() {
        share(4);
        final Place first = call(1).get(0);
        cell.machine.receive(cell.nowNs, new DrainWorker(Cell.ADMIN, 1, "w1", 0));
        assertEquals(List.of(), call(1));
        cell.machine.receive(cell.nowNs, new UndrainWorker(Cell.ADMIN, 1, "w1"));
        assertEquals(2, inFlight());
        assertEquals(first.sandbox, cell.out.last("placed").longArg(6));
    }

    @Test
    void shouldStartNoneOnAWorkerThatMayBeOfTheReleasedVersion() {
        set(cell, "f", 2);
        assertEquals(List.of(), call(2));
        worker.use();
        assertEquals(2, call(0).size());
    }

    @Test
    void shouldReplaceSandboxesThatHaveAnotherNumberOfSlots() {
        share(4);
        final Place former = call(1).get(0);
        share(1);
        assertEquals(2, cell.out.last("adminResult").longArg(3));
        assertEquals(List.of(0, 0), call(2).stream().map(Place::slot).toList());
        say(COMPLETED, former);
        assertEquals(List.of(former.sandbox), stopped());
    }

    @Test
    void shouldEmptyOnlyTheLeastUsedSandboxForAFunctionWithoutRoom() {
        share(3);
        final List<Place> places = call(7, MAY_WAIT | MAY_BOOK);
        final long other = cell.function("g");
        client.invoke(requests++, 1, other, MAY_WAIT);
        client.invoke(requests++, 1, other, MAY_WAIT);
        assertEquals(List.of(places.get(6)), commanded("revokeToken"));
        say(WorkerEventKind.BOOKING_ENDED, places.get(6));
        worker.event(WorkerEventKind.STOPPED, places.get(6).sandbox, 0);
        assertEquals(other, cell.out.last("startSandbox").longArg(5));
        assertEquals(List.of(places.get(6)), commanded("revokeToken"), "it would have less than g");
    }

    @Test
    void shouldMakeWayForCallersThatDoNotWaitAndComeAgain() {
        share(3);
        final Place alone = call(7, MAY_WAIT | MAY_BOOK).get(6);
        final long other = cell.function("g");
        client.invoke(requests++, 1, other, 0);
        client.invoke(requests++, 1, other, 0);
        assertEquals(RejectReason.NO_CAPACITY, cell.out.last("rejected").args()[4]);
        assertEquals(List.of(alone), commanded("revokeToken"));
        say(WorkerEventKind.BOOKING_ENDED, alone);
        worker.event(WorkerEventKind.STOPPED, alone.sandbox, 0);
        client.invoke(requests++, 1, other, 0);
        assertEquals(other, cell.out.last("startSandbox").longArg(5));
    }

    @Test
    void shouldKeepAWorkerThatHasACommandForEachOfManySlots() {
        worker.maxSandboxes = 8;
        worker.hello(cell.newSession(), 2, 8 * 128);
        share(64);
        for (int i = 0; i < 8; i++) {
            call(64);
        }
        for (int i = 0; i < 512; i++) {
            client.cancel(i, 1);
        }
        assertEquals(512, commanded("cancelRun").size());
        assertTrue(cell.machine.state().isActive(0));
    }
}
