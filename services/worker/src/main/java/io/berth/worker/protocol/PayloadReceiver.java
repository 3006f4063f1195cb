package io.berth.worker.protocol;

import io.berth.schemas.payload.ChunkDecoder;
import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.PayloadLimits;
import io.berth.wire.ReceiveWindow;
import io.berth.wire.TransferCodec;
import java.util.ArrayList;
import java.util.function.LongSupplier;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Receives chunked payloads (rule 42). A complete payload goes through {@link RunAdmission} as if
 * it had arrived in one message. The only effect of an active transfer on its slot is to delay a
 * revocation, as a slow network could.
 */
final class PayloadReceiver {
    /** A failed allocation is retried after this time, or as soon as a transfer finishes. */
    private static final long RETRY_NS = 500_000_000L;

    private final Registration registration;
    private final HeldSandboxes table;
    private final SandboxSupervisor supervisor;
    private final RunAdmission admission;
    private final LongSupplier random;
    private final ArrayList<Arrival> underWay = new ArrayList<>();
    private final Long2ObjectHashMap<Arrival> byId = new Long2ObjectHashMap<>();
    private final ArrivalMemory memory = new ArrivalMemory();
    private final TransferCodec codec = new TransferCodec();
    private final RunInput input = new RunInput();
    private boolean isFull;
    private long fullNs;
    private boolean isPressed;

    PayloadReceiver(
            final Registration registration,
            final HeldSandboxes table,
            final SandboxSupervisor supervisor,
            final RunAdmission admission,
            final LongSupplier random) {
        this.registration = registration;
        this.table = table;
        this.supervisor = supervisor;
        this.admission = admission;
        this.random = random;
    }

    long bytes() {
        return memory.bytes();
    }

    boolean isEmpty() {
        return underWay.isEmpty();
    }

    /** Whether a flow control credit is blocked by back pressure. */
    boolean isPressed() {
        return isPressed;
    }

    /**
     * Opens the transfer for an admitted run that lacks only its payload.
     *
     * @return the new or existing transfer.
     */
    Arrival open(
            final long nowNs,
            final long replyTo,
            final RunSlot slot,
            final OpenRunDecoder open,
            final RunDecoder run) {
        if (!slot.isReceiving(run.token()) || slot.arrival.run.sequence() != run.sequence()) {
            end(slot);
            long id = random.getAsLong();
            while (byId.containsKey(id)) {
                id++;
            }
            slot.arrival = new Arrival(id, slot, open, run, nowNs);
            slot.arrival.creditTo = replyTo;
            underWay.add(slot.arrival);
            byId.put(id, slot.arrival);
            memory.resume(slot.arrival);
            allow(nowNs);
            slot.arrival.window.creditDue(false); // the response carries this credit
        }
        slot.arrival.replyTo = replyTo;
        return slot.arrival;
    }

    void onChunk(final long nowNs, final long replyTo, final ChunkDecoder chunk) {
        final Arrival arrival = byId.get(chunk.transferId());
        if (arrival == null) {
            return;
        }
        if (!codec.isWhole(chunk)) {
            registration.counts.malformed++;
            return;
        }
        arrival.creditTo = replyTo;
        final int at = arrival.window.received();
        final int fresh = arrival.window.take(chunk);
        if (fresh > 0) {
            arrival.bytes.putBytes(
                    at, chunk.buffer(), TransferCodec.offsetOfLast(fresh, chunk), fresh);
        }
        if (fresh > 0 || arrival.bytes == null) { // waiting for memory does not count as a stall
            arrival.movedNs = nowNs;
        }
        if (arrival.isWhole()) {
            arrival.slot.arrival = null;
            inputOf(arrival).transferred(arrival.bytes);
            admission.onRun(nowNs, arrival.replyTo, arrival.run, input);
            arrival.loan = input.loan;
            inputOf(arrival); // drops the reference to the payload
            leave(arrival);
        }
    }

    /** Aborts the transfer to this slot, if there is one. */
    void end(final RunSlot slot) {
        final Arrival arrival = slot.arrival;
        if (arrival != null) {
            slot.arrival = null;
            leave(arrival);
        }
    }

    /** Revokes the token immediately, or when its active transfer finishes. */
    void revoke(final long sandboxId, final int sandboxSlot, final long token) {
        final RunSlot slot = table.slot(sandboxId, sandboxSlot);
        if (slot != null && slot.isReceiving(token)) {
            slot.arrival.isRevoked = true;
        } else {
            supervisor.revoke(sandboxId, sandboxSlot, token);
        }
    }

    int poll(final long nowNs) {
        memory.poll(nowNs);
        allow(nowNs);
        isPressed = false;
        int work = 0;
        for (int i = underWay.size() - 1; i >= 0; i--) {
            final Arrival arrival = underWay.get(i);
            if (nowNs - arrival.movedNs >= PayloadLimits.STANDSTILL_NS
                    || nowNs - arrival.openedNs >= PayloadLimits.LONGEST_TRANSFER_NS) {
                expire(nowNs, arrival);
                work++;
            } else if (arrival.window.isCreditDue()) {
                final int length = codec.credit(arrival.id, arrival.window);
                final boolean sent =
                        registration.output.sendToCaller(arrival.creditTo, codec.buffer(), length);
                arrival.window.creditDue(!sent);
                isPressed |= !sent;
                work += sent ? 1 : 0;
            }
        }
        return work;
    }

    /** Assigns buffers to waiting transfers in arrival order, within each function's share. */
    private void allow(final long nowNs) {
        isFull &= !memory.collectLoans() && nowNs - fullNs < RETRY_NS;
        for (int i = 0; i < underWay.size(); i++) {
            final Arrival arrival = underWay.get(i);
            if (arrival.bytes == null && !isFull && memory.isWithinShare(arrival)) {
                isFull = !memory.provide(arrival);
                fullNs = nowNs;
            }
            final ReceiveWindow window = arrival.window;
            if (arrival.bytes != null && window.runsLow()) {
                window.allow(Math.min(arrival.length, window.received() + PayloadLimits.WINDOW));
            }
        }
    }

    private void expire(final long nowNs, final Arrival arrival) {
        arrival.isRevoked = true;
        end(arrival.slot);
        if (isHere(arrival.slot)) { // sends the refusal without waiting for a retry
            admission.onRun(nowNs, arrival.replyTo, arrival.run, inputOf(arrival));
        }
    }

    private void leave(final Arrival arrival) {
        underWay.remove(arrival);
        byId.remove(arrival.id);
        memory.keep(arrival);
        isFull = false;
        if (arrival.isRevoked && isHere(arrival.slot)) {
            supervisor.revoke(arrival.slot.sandbox.id, arrival.slot.index, arrival.run.token());
        }
    }

    private boolean isHere(final RunSlot slot) {
        return table.find(slot.sandbox.id) == slot.sandbox;
    }

    private RunInput inputOf(final Arrival arrival) {
        return arrival.copy.wrapIn(input);
    }
}
