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
 * Payloads that come in chunks (rule 42). Nothing is decided here: a whole one goes through {@link
 * RunAdmission} as if it had just come in one message. All that a moving transfer does to its slot
 * is to delay a revoke, as a slow network might.
 */
final class PayloadReceiver {
    /** When memory was lacking it is looked for again after this, or when a transfer is over. */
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

    /** Whether a credit waits for the transport. */
    boolean isPressed() {
        return isPressed;
    }

    /** The run would begin if its payload were here. @return its transfer, new or under way. */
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
            slot.arrival.window.creditDue(false); // the answer says it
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
        if (fresh > 0 || arrival.bytes == null) { // to wait for memory is not to stand still
            arrival.movedNs = nowNs;
        }
        if (arrival.isWhole()) {
            arrival.slot.arrival = null;
            inputOf(arrival).transferred(arrival.bytes);
            admission.onRun(nowNs, arrival.replyTo, arrival.run, input);
            arrival.loan = input.loan;
            inputOf(arrival); // lets go of the payload
            leave(arrival);
        }
    }

    /** Whatever is on its way to the slot is not wanted any more. */
    void end(final RunSlot slot) {
        final Arrival arrival = slot.arrival;
        if (arrival != null) {
            slot.arrival = null;
            leave(arrival);
        }
    }

    /** Revokes the token, at once or when its transfer is over. */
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

    /**
     * Memory goes to those that wait for it in the order in which they came, within their shares.
     */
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
        if (isHere(arrival.slot)) { // its caller is refused without having to ask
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
        input.wrap(arrival.run).open = arrival.open;
        return input;
    }
}
