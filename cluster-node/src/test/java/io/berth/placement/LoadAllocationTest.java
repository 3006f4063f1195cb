package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.LoadReport;
import io.berth.placement.message.WorkerRequests.BookingUse;
import io.berth.placement.message.WorkerRequests.WorkerEvents;
import io.berth.placement.message.WorkerRequests.WorkerPulse;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Load reports, waits for CPU and moves allocate nothing once everything has its size. */
class LoadAllocationTest {
    private static final int STEPS = 5_000;
    private static final int WARM_UP_BATCHES = 4;
    private static final int BATCHES = 10;

    /** The two workers take turns at losing their CPU, for this many steps each. */
    private static final int TURN = 1_250;

    private final Cell cell = Cell.started();
    private final long function =
            cell.function(FunctionMaker.named("f").keepAliveMs(300).settings());
    private final Cell.Worker[] workers = {
        cell.worker("a", 1, 65_536), cell.worker("b", 1, 65_536)
    };
    private final Cell.Client client = cell.client();
    private final long[] sequences = new long[client.slots];
    private final MessageRing ring = new MessageRing();
    private final Invoke invoke = new Invoke();
    private final WorkerEvents events = new WorkerEvents();
    private final WorkerPulse pulse = new WorkerPulse();
    private final BookingUse use = new BookingUse();
    private PlacementStateMachine machine;
    private boolean isBooking;
    private long steps;
    private long heldSteps;

    @Test
    void shouldAllocateNothingWhileCallsWaitForCpu() {
        run(client.slots);
        assertTrue(heldSteps > steps / 2, heldSteps + " of " + steps + " steps with a hold");
    }

    @Test
    void shouldAllocateNothingForAMove() {
        run(1);
        assertTrue(ring.starts >= steps / TURN, ring.starts + " starts for one caller");
    }

    @Test
    void shouldAllocateNothingForTheMoveOfABooking() {
        isBooking = true;
        shouldAllocateNothingForAMove();
    }

    private void run(final int callers) {
        Arrays.stream(workers).forEach(Cell.Worker::use);
        machine = Snapshots.load(Snapshots.save(cell.machine), ring.asOutput());
        machine.keepJournal().leads(true);
        report(workers[0], 1_000);
        report(workers[1], 1_000);
        for (int slot = 0; slot < callers; slot++) {
            invoke(slot);
        }
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final long[] allocated = new long[BATCHES];
        for (int i = 0; i < BATCHES; i++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int step = 0; step < STEPS; step++) {
                step();
            }
            allocated[i] = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertTrue(ring.runs > steps / 2, "hardly anything ran");
        final long least = LongStream.of(allocated).skip(WARM_UP_BATCHES).min().orElseThrow();
        assertEquals(0, least, () -> "bytes in batches: " + Arrays.toString(allocated));
    }

    private void step() {
        cell.nowNs += Cell.MS;
        final int slow = (int) (steps++ / TURN % 2);
        if (steps % 10 == 0) {
            report(workers[slow], 200);
            report(workers[1 - slow], 1_000);
        }
        heldSteps += machine.core.cpuGate.isHeld(ClusterIds.index(function)) ? 1 : 0;
        final int kind = ring.kind();
        final int slot = ring.requestSlot();
        final long sandbox = ring.sandboxId();
        final long token = ring.runToken();
        ring.drop();
        final Cell.Worker worker =
                workers[
                        machine.state()
                                .sandboxes
                                .get(ClusterIds.index(sandbox), SandboxTable.WORKER)];
        if (kind != MessageRing.RUN) {
            event(
                    worker,
                    kind == MessageRing.START ? WorkerEventKind.STARTED : WorkerEventKind.STOPPED,
                    sandbox,
                    0);
            return;
        }
        if (isBooking) {
            use(worker, sandbox, token);
        }
        event(
                worker,
                isBooking ? WorkerEventKind.BOOKING_ENDED : WorkerEventKind.COMPLETED,
                sandbox,
                token);
        invoke(slot);
    }

    private void report(final Cell.Worker worker, final int available) {
        pulse.sessionId = worker.session;
        pulse.workerId = worker.id;
        pulse.registrationEpoch = worker.epoch;
        pulse.lastCommandApplied = issuedTo(worker);
        pulse.pulseNumber = 1;
        final LoadReport load = pulse.load();
        load.clear();
        load.cores = 1_000;
        load.availableCpu = available;
        // Each report changes the share a little, so that running calls are charged again.
        load.add(function, 1, 10 * Cell.MS - available * 100L, 10 * Cell.MS);
        machine.receive(cell.nowNs, pulse);
    }

    private long issuedTo(final Cell.Worker worker) {
        return machine.state()
                .workers
                .get(ClusterIds.index(worker.id), WorkerTable.LAST_COMMAND_ISSUED);
    }

    private void event(
            final Cell.Worker worker,
            final WorkerEventKind kind,
            final long sandbox,
            final long token) {
        events.sessionId = worker.session;
        events.workerId = worker.id;
        events.registrationEpoch = worker.epoch;
        events.lastCommandApplied = issuedTo(worker);
        events.firstEventNumber = worker.nextEvent++;
        events.pulseNumber = 1;
        events.events.clear();
        events.add(sandbox, token, Cell.MS, 0, kind, RefuseReason.NONE);
        machine.receive(cell.nowNs, events);
    }

    private void use(final Cell.Worker worker, final long sandbox, final long token) {
        use.sessionId = worker.session;
        use.workerId = worker.id;
        use.registrationEpoch = worker.epoch;
        use.bookings.clear();
        use.add(sandbox, token, Cell.MS, 1, 1).running = true;
        machine.receive(cell.nowNs, use);
    }

    private void invoke(final int slot) {
        invoke.sessionId = client.session;
        invoke.clientId = client.id;
        invoke.requestSlot = slot;
        invoke.sequence = ++sequences[slot];
        invoke.functionId = function;
        invoke.deadlineNs = 60_000 * Cell.MS;
        invoke.payloadLength = 10;
        invoke.flags = isBooking ? LoadedCluster.BOOKS : 0;
        invoke.zone = 255;
        machine.receive(cell.nowNs, invoke);
    }
}
