package io.berth.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.berth.placement.message.ClientRequests.Invoke;
import io.berth.placement.message.OperatorRequests.SetPerSandbox;
import io.berth.placement.message.WorkerRequests.BookingUse;
import io.berth.placement.message.WorkerRequests.WorkerEvents;
import io.berth.placement.message.WorkerRequests.WorkerGoodbye;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.PolicySettings;
import io.berth.placement.state.WorkerTable;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Invoke and Completed, and what waiting, evicting and starting take, allocate nothing once
 * everything has its size.
 */
class AllocationTest {
    private static final int PAIRS = 5_000;
    private static final int WARM_UP_BATCHES = 4;
    private static final int MEASURED_BATCHES = 8;
    private static final long NONE_RESERVED = PlacementCommands.FunctionSettings.NONE_RESERVED;

    private final Cell cell = Cell.started();
    private final long function = cell.function("f");
    private Cell.Worker worker = cell.worker("w1");
    private final Cell.Client client = cell.client();
    private final Invoke invoke = new Invoke();
    private final WorkerEvents events = new WorkerEvents();
    private final BookingUse use = new BookingUse();
    private boolean isBooking;

    /** They invoke one after another, before the first run ends. */
    private List<Cell.Client> callers = List.of(client);

    @Test
    void shouldAllocateNothingForAWarmInvocation() {
        checkWarmPairs();
    }

    @Test
    void shouldAllocateNothingForAReservedFunction() {
        cell.function(settings("f", "acme", 5, 0));
        checkWarmPairs();
    }

    @Test
    void shouldAllocateNothingForAProvisionedFunction() {
        cell.function(settings("f", "acme", NONE_RESERVED, 1));
        checkWarmPairs();
    }

    @Test
    void shouldAllocateNothingWhereHistogramsAreKept() {
        setKeepAlive(KeepAlivePolicy.HISTOGRAM);
        checkWarmPairs();
    }

    @Test
    void shouldAllocateNothingForBookingsAndTheirUse() {
        worker.use();
        isBooking = true;
        checkWarmPairs();
    }

    @Test
    void shouldAllocateNothingForASlotOfASharedSandbox() {
        worker.use();
        cell.machine.receive(cell.nowNs, new SetPerSandbox(Cell.ADMIN, 1, "acme", "f", 8));
        checkWarmPairs();
    }

    @Test
    void shouldAllocateNothingForRecalls() {
        cell.function(settings("f", "acme", 1, 0));
        worker.use();
        isBooking = true;
        callers = List.of(client, cell.client());
        checkWarmPairs();
    }

    @Test
    void shouldAllocateNothingWhileATenantIsAtItsLimit() {
        cell.tenantLimit("acme", 1);
        final MessageRing ring = runBacklog(function, function);
        assertEquals(0, ring.stops, "room was short");
    }

    /** Two sandboxes fit: room is given by turns, idle ones make way, and starts take tokens. */
    @Test
    void shouldAllocateNothingWhileTenantsShareTooLittleRoom() {
        final Cell.Worker small = cell.worker("w2", 2, 256);
        cell.machine.receive(
                cell.nowNs, new WorkerGoodbye(worker.session, worker.id, worker.epoch));
        worker = small;
        final long other = cell.function(settings("g", "other", NONE_RESERVED, 0));
        final long third = cell.function(settings("h", "third", NONE_RESERVED, 0));
        final MessageRing ring = runBacklog(function, other, third);
        assertTrue(ring.starts > 100 && ring.stops > 100, "too little room was given by turns");
    }

    private static PlacementCommands.FunctionSettings settings(
            final String name, final String tenant, final long reserved, final int provisioned) {
        return FunctionMaker.of(tenant, name)
                .reserved(reserved)
                .provisioned(provisioned)
                .settings();
    }

    private void setKeepAlive(final KeepAlivePolicy keepAlive) {
        cell.policy(PolicySettings.defaults(4).with(p -> p.keepAlive = keepAlive));
    }

    // ---- waiting, granted, evicted, started

    /** Always more waiting than can run: the worker does what it is told, the client asks again. */
    private MessageRing runBacklog(final long... functions) {
        final MessageRing ring = new MessageRing();
        final PlacementStateMachine copy =
                Snapshots.load(Snapshots.save(cell.machine), ring.asOutput());
        copy.keepJournal().leads(true);
        final long[] sequences = new long[client.slots];
        for (int slot = 0; slot < sequences.length; slot++) {
            invoke(copy, functions, sequences, slot);
        }
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        final long[] allocated = new long[WARM_UP_BATCHES + MEASURED_BATCHES];
        for (int i = 0; i < allocated.length; i++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            for (int step = 0; step < PAIRS; step++) {
                step(copy, ring, functions, sequences);
            }
            allocated[i] = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertTrue(ring.runs > PAIRS, "hardly anything ran");
        final long least = LongStream.of(allocated).skip(WARM_UP_BATCHES).min().orElseThrow();
        assertEquals(0, least, () -> "bytes in batches: " + Arrays.toString(allocated));
        return ring;
    }

    private void step(
            final PlacementStateMachine machine,
            final MessageRing ring,
            final long[] functions,
            final long[] sequences) {
        cell.nowNs += Cell.MS;
        if (ring.isEmpty()) {
            machine.timerFired(cell.nowNs, 0);
            return;
        }
        final int kind = ring.kind();
        final int slot = ring.requestSlot();
        final WorkerEventKind word =
                kind == MessageRing.START
                        ? WorkerEventKind.STARTED
                        : kind == MessageRing.STOP
                                ? WorkerEventKind.STOPPED
                                : WorkerEventKind.COMPLETED;
        events.sessionId = worker.session;
        events.workerId = worker.id;
        events.registrationEpoch = worker.epoch;
        events.lastCommandApplied =
                machine.state()
                        .workers
                        .get(ClusterIds.index(worker.id), WorkerTable.LAST_COMMAND_ISSUED);
        events.firstEventNumber = worker.nextEvent++;
        events.pulseNumber = 1;
        events.events.clear();
        events.add(ring.sandboxId(), ring.runToken(), Cell.MS, 0, word, RefuseReason.NONE);
        ring.drop();
        machine.receive(cell.nowNs, events);
        if (kind == MessageRing.RUN) {
            invoke(machine, functions, sequences, slot);
        }
    }

    private void invoke(
            final PlacementStateMachine machine,
            final long[] functions,
            final long[] sequences,
            final int slot) {
        invoke.sessionId = client.session;
        invoke.clientId = client.id;
        invoke.requestSlot = slot;
        invoke.sequence = ++sequences[slot];
        invoke.functionId = functions[slot % functions.length];
        invoke.deadlineNs = 3_600_000 * Cell.MS;
        invoke.payloadLength = 10;
        invoke.flags = Cell.MAY_WAIT;
        invoke.priority = slot % 3;
        invoke.zone = 255;
        machine.receive(cell.nowNs, invoke);
    }

    // ---- warm pairs

    private void checkWarmPairs() {
        client.invoke(0, 1, function, Cell.MAY_WAIT);
        final long sandbox = worker.startLast();
        final long token = cell.out.last("placed").longArg(5);
        worker.event(WorkerEventKind.COMPLETED, sandbox, token);
        final LastToken last = new LastToken();
        final PlacementStateMachine copy =
                Snapshots.load(Snapshots.save(cell.machine), last.asOutput());
        final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long sequence = 2;
        for (int i = 0; i < WARM_UP_BATCHES; i++) {
            run(copy, last, sandbox, sequence, PAIRS);
            sequence += PAIRS;
        }
        final long[] allocated = new long[MEASURED_BATCHES];
        for (int i = 0; i < MEASURED_BATCHES; i++) {
            final long before = threads.getCurrentThreadAllocatedBytes();
            run(copy, last, sandbox, sequence, PAIRS);
            allocated[i] = threads.getCurrentThreadAllocatedBytes() - before;
            sequence += PAIRS;
        }
        assertEquals(
                token + callers.size() * (sequence - 2), last.token, "every invocation was placed");
        final long least = LongStream.of(allocated).min().orElseThrow();
        // What the machine allocates it allocates in every batch; a batch may pay for the JVM.
        assertEquals(0, least, () -> "bytes in batches: " + Arrays.toString(allocated));
    }

    private void run(
            final PlacementStateMachine machine,
            final LastToken last,
            final long sandbox,
            final long firstSequence,
            final int count) {
        for (int i = 0; i < count; i++) {
            cell.nowNs += 100_000;
            for (int c = 0; c < callers.size(); c++) {
                invoke(machine, callers.get(c), firstSequence + i);
            }
            if (isBooking) {
                use(machine, sandbox, last.token);
            }
            for (int c = 0; c < callers.size(); c++) {
                end(machine, sandbox, last.token);
            }
        }
    }

    private void invoke(
            final PlacementStateMachine machine, final Cell.Client caller, final long sequence) {
        invoke.sessionId = caller.session;
        invoke.clientId = caller.id;
        invoke.requestSlot = 0;
        invoke.sequence = sequence;
        invoke.functionId = function;
        invoke.deadlineNs = 1_000_000_000L;
        invoke.payloadLength = 10;
        invoke.flags = isBooking ? Cell.MAY_BOOK : 0;
        invoke.priority = 0;
        invoke.zone = 255;
        machine.receive(cell.nowNs, invoke);
    }

    private void end(final PlacementStateMachine machine, final long sandbox, final long token) {
        events.sessionId = worker.session;
        events.workerId = worker.id;
        events.registrationEpoch = worker.epoch;
        events.lastCommandApplied =
                machine.state()
                        .workers
                        .get(ClusterIds.index(worker.id), WorkerTable.LAST_COMMAND_ISSUED);
        events.firstEventNumber = worker.nextEvent;
        events.pulseNumber = 1;
        events.events.clear();
        final WorkerEventKind end =
                isBooking ? WorkerEventKind.BOOKING_ENDED : WorkerEventKind.COMPLETED;
        events.add(sandbox, token, 50_000, 0, end, RefuseReason.NONE);
        machine.receive(cell.nowNs, events);
        worker.nextEvent++;
    }

    private void use(final PlacementStateMachine machine, final long sandbox, final long token) {
        use.sessionId = worker.session;
        use.workerId = worker.id;
        use.registrationEpoch = worker.epoch;
        use.bookings.clear();
        use.add(sandbox, token, 50_000, 9, 1);
        machine.receive(cell.nowNs, use);
    }
}
