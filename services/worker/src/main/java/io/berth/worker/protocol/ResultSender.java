package io.berth.worker.protocol;

import io.berth.schemas.payload.CreditDecoder;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.ResultOfferEncoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.PayloadLimits;
import io.berth.wire.SendWindow;
import io.berth.wire.TransferCodec;
import java.util.ArrayList;
import java.util.function.LongSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends streams and large results in chunks (rules 42 and 43). The run's outcome is sent only after
 * the caller has acknowledged the last byte.
 */
final class ResultSender {

    /** Above the memory budget, a result is dropped if its caller has been silent for this long. */
    private static final long FORSAKEN_NS = 3_000_000_000L;

    /** Above this multiple of the budget, even results that are being fetched are dropped. */
    private static final int MAX_BUDGETS = 4;

    final Collectors collectors;
    private final Registration registration;
    private final SandboxRuntime runtime;
    private final ResultStore results;
    private final LongSupplier random;
    private final ArrayList<Delivery> underWay = new ArrayList<>();
    private final Long2ObjectHashMap<Delivery> byId = new Long2ObjectHashMap<>();
    private final TransferCodec codec = new TransferCodec();
    private final UnsafeBuffer view = new UnsafeBuffer(KeptResult.EMPTY);
    private final MutableDirectBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final ResultOfferEncoder offer = new ResultOfferEncoder();

    /** Undelivered bytes of finished runs. Active runs are limited by their send windows. */
    private long bytes;

    private int turn;
    private boolean isPressed;

    ResultSender(
            final Registration registration,
            final SandboxRuntime runtime,
            final ResultStore results,
            final LongSupplier random) {
        this.registration = registration;
        this.runtime = runtime;
        this.results = results;
        this.random = random;
        collectors = new Collectors(runtime);
    }

    long bytes() {
        return bytes;
    }

    boolean isEmpty() {
        return underWay.isEmpty();
    }

    /** Whether more chunks may be ready to send. */
    boolean isPressed() {
        return isPressed;
    }

    /** Above the budget, a slot starts no new run until its previous result has been delivered. */
    boolean holdsBack(final RunSlot slot) {
        return slot.output.undelivered > 0 && bytes > registration.settings.resultBudgetBytes();
    }

    /** Registers the delivery and offers it to the run's caller. */
    void open(final long nowNs, final Delivery delivery) {
        delivery.id = random.getAsLong();
        while (byId.containsKey(delivery.id)) {
            delivery.id++;
        }
        delivery.heardNs = nowNs;
        delivery.window.begin(nowNs, 0, 0);
        delivery.offerTo(delivery.slot.replyTo);
        byId.put(delivery.id, delivery);
        underWay.add(delivery);
    }

    /** Moves the part of a finished run's result that needs chunks into a delivery. */
    void conclude(final long nowNs, final RunSlot slot, final KeptResult result) {
        Delivery delivery = slot.output.wantsStream ? slot.output.parts : null;
        if (delivery != slot.output.parts) {
            collectors.onEnded(slot.output.parts);
        }
        slot.output.parts = null;
        if (delivery != null && result.end == RunEnd.COMPLETED) {
            delivery.append(result.body);
            result.body = KeptResult.EMPTY;
        } else if (delivery != null && result.end != RunEnd.FAILED) {
            drop(delivery); // a timeout or cancellation does not wait for the reader
            return;
        } else if (result.body.length > PayloadLimits.INLINE
                && (slot.output.wantsStream || !registration.output.isLocal(result.replyTo))) {
            delivery = new Delivery(slot);
            delivery.bytes = result.body;
            delivery.length = result.body.length;
            result.body = KeptResult.EMPTY;
            open(nowNs, delivery);
        }
        if (delivery != null) {
            result.transferLength = delivery.length;
            result.delivery = delivery;
            delivery.end = result;
            slot.output.undelivered++;
            bytes += delivery.bytes.length;
            collectors.onUndelivered(slot, delivery.bytes.length);
            if (delivery.isConfirmed()) {
                drop(delivery);
            }
        }
    }

    void drop(final Delivery delivery) {
        underWay.remove(delivery);
        byId.remove(delivery.id);
        if (delivery.end != null) {
            delivery.end.delivery = null;
            delivery.slot.output.undelivered--;
            bytes -= delivery.bytes.length;
            collectors.onUndelivered(delivery.slot, -delivery.bytes.length);
        }
    }

    void onCredit(final long nowNs, final long replyTo, final CreditDecoder credit) {
        final Delivery delivery = byId.get(credit.transferId());
        if (delivery == null) {
            return;
        }
        delivery.isAskedFor = true;
        delivery.chunksTo = replyTo;
        delivery.heardNs = nowNs;
        final int before = delivery.window.confirmed();
        delivery.window.onCredit(credit);
        final int taken = delivery.window.confirmed() - before;
        if (delivery.end != null) {
            results.renew(nowNs, delivery.end);
            if (delivery.isConfirmed()) {
                drop(delivery);
                results.reply(delivery.end);
            }
        } else if (taken > 0) {
            runtime.resultTaken(
                    delivery.slot.sandbox.id, delivery.slot.index, delivery.token, taken);
        }
    }

    int poll(final long nowNs) {
        makeRoom(nowNs);
        isPressed = false;
        int work = 0;
        int passed = 0;
        while (passed++ < underWay.size() && work < PayloadLimits.CHUNKS_PER_POLL) {
            turn = (turn + 1) % underWay.size();
            final Delivery delivery = underWay.get(turn);
            work += sendOffer(delivery);
            if (sendChunk(nowNs, delivery) > 0) {
                work++;
                passed = 0;
            }
        }
        return work + collectors.poll(registration.settings.resultBudgetBytes());
    }

    /**
     * While over budget, drops the results of silent callers, newest first. Far over budget, it
     * also drops results that are being fetched.
     */
    private void makeRoom(final long nowNs) {
        final long budget = registration.settings.resultBudgetBytes();
        for (int i = underWay.size() - 1; i >= 0 && bytes > budget; i--) {
            final Delivery delivery = underWay.get(i);
            if (delivery.end != null
                    && (nowNs - delivery.heardNs >= FORSAKEN_NS || bytes / MAX_BUDGETS > budget)) {
                results.drop(delivery.end);
            }
        }
    }

    private int sendOffer(final Delivery delivery) {
        if (!delivery.isOfferDue) {
            return 0;
        }
        isPressed = true;
        if (results.wouldOvertake(delivery.token, delivery.sequence)) {
            return 0;
        }
        offer.wrapAndApplyHeader(buffer, 0, header)
                .transferId(delivery.id)
                .token(delivery.token)
                .sequence(delivery.sequence)
                .wholeLength(delivery.isStream ? 0 : delivery.length)
                .requestSlot(delivery.requestSlot)
                .contentType(delivery.contentType);
        delivery.isOfferDue =
                !registration.output.sendToCaller(delivery.replyTo, buffer, offer.limit());
        return delivery.isOfferDue ? 0 : 1;
    }

    private int sendChunk(final long nowNs, final Delivery delivery) {
        final int length = delivery.window.next(nowNs, delivery.length);
        if (length == SendWindow.NOTHING || !delivery.isAskedFor) {
            return 0;
        }
        isPressed = true;
        if (!registration.output.hasRoomFor(delivery.chunksTo)) {
            return 0;
        }
        final int position = delivery.window.position();
        view.wrap(delivery.bytes);
        final int encoded =
                codec.chunk(delivery.id, position, view, position - delivery.base, length);
        view.wrap(KeptResult.EMPTY);
        if (!registration.output.sendToCaller(delivery.chunksTo, codec.buffer(), encoded)) {
            return 0;
        }
        delivery.window.sent(nowNs, length);
        return 1;
    }
}
