package io.berth.worker.protocol;

import io.berth.schemas.payload.CloseRunEncoder;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.ResultEncoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.Crc32c;
import io.berth.wire.Downgrade;
import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import io.berth.wire.StructureCheck;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Keeps results by token, independently of sandboxes; for a booking, only those that its client may
 * await (rules 43 and 65). A result stays until it is acknowledged, expires, or is evicted as the
 * oldest above the budget.
 */
final class ResultStore {
    /** The bytes charged per result besides its body, so that empty results are limited too. */
    private static final int OVERHEAD = 128;

    private static final int TRIES_PER_POLL = 16;

    /**
     * The longest wait of a result for others to share its datagram, while its slot runs a
     * successor.
     */
    static final long BATCH_NS = 1_000_000;

    private static final int MAX_BATCH = 32;

    final ResultSender deliveries;
    private final Registration registration;
    private final LoadTracker load;
    private final Downgrade downgrade = new Downgrade(StructureCheck.payload());

    /** The newest result of each token. */
    private final Long2ObjectHashMap<KeptResult> byToken = new Long2ObjectHashMap<>();

    private final ArrayDeque<KeptResult> waiting = new ArrayDeque<>();
    private final ArrayDeque<KeptResult> batch = new ArrayDeque<>();
    private final MutableDirectBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final ResultEncoder message = new ResultEncoder();
    private final MutableDirectBuffer closeBuffer = new ExpandableArrayBuffer();
    private final CloseRunEncoder close = new CloseRunEncoder();
    private final Crc32c crc = new Crc32c();
    private KeptResult oldest;
    private KeptResult newest;
    private KeptResult free;
    private long bytes;
    private int count;
    private int unsent;
    private long batchDueNs;

    ResultStore(
            final Registration registration,
            final SandboxRuntime runtime,
            final LongSupplier random,
            final LoadTracker load) {
        this.load = load;
        this.registration = registration;
        deliveries = new ResultSender(registration, runtime, this, random);
    }

    long bytes() {
        return bytes + deliveries.bytes();
    }

    int size() {
        return count;
    }

    boolean allSent() {
        return unsent == 0;
    }

    /** {@code run} is the number of a booked run, or 0. Returns null if the result is not kept. */
    KeptResult find(final long token, final long run) {
        KeptResult result = byToken.get(token);
        while (result != null && result.run > run) {
            result = result.previous;
        }
        return result != null && result.run == run ? result : null;
    }

    /** Stores a run's outcome and sends it to the caller. */
    void put(final long nowNs, final RunSlot slot, final RunEnd end, final byte[] body) {
        final KeptResult result = free == null ? new KeptResult() : free;
        free = result.newer;
        result.replyTo = slot.replyTo;
        result.invocationId = slot.invocationId;
        result.token = slot.runningToken;
        result.run = slot.runNumber();
        result.sequence = slot.sequence;
        result.requestSlot = slot.requestSlot;
        result.durationNs = nowNs - slot.begunNs;
        result.end = end;
        result.callerVersion = slot.callerVersion;
        result.cpuShare = slot.sandbox.use.share;
        result.body = body;
        result.attributes = attributesOf(slot, end);
        result.transferLength = 0;
        registration.gate.onAnswered(
                result.token, result.invocationId, result.durationNs, end, result.attributes, body);
        deliveries.conclude(nowNs, slot, result);
        result.expiresNs = nowNs + registration.settings.resultKeptNs();
        result.previous = byToken.put(result.token, result);
        count++;
        append(result);
        while (bytes > registration.settings.resultBudgetBytes() && oldest != result) {
            drop(oldest);
        }
        if (Successors.waitFor(slot) && mayWait(result)) {
            // The caller must get the result in time to send another run before the successor ends.
            if (batch.isEmpty()) {
                batchDueNs = nowNs + Math.min(BATCH_NS, result.durationNs / 2);
            }
            batch.add(result);
        } else {
            reply(result);
        }
    }

    private boolean mayWait(final KeptResult result) {
        return result.end == RunEnd.COMPLETED
                && result.delivery == null
                && !registration.output.isLocal(result.replyTo)
                && batch.size() < MAX_BATCH
                && registration.output.hasRoomFor(result.replyTo);
    }

    boolean hasBatch() {
        return !batch.isEmpty();
    }

    /** Sends the batch if it is due, or if no further result can join it. */
    int pollBatch(final long nowNs, final boolean mayGrow) {
        return mayGrow && nowNs - batchDueNs < 0 ? 0 : sendBatch();
    }

    /** Sends the batch. It must precede every other response, to keep responses in order. */
    int sendBatch() {
        final int sent = batch.size();
        while (!batch.isEmpty()) {
            offer(batch.remove());
        }
        return sent;
    }

    /** Selects the attributes to send. An error type goes to every caller that can decode it. */
    private static ResultAttributes attributesOf(final RunSlot slot, final RunEnd end) {
        final ResultAttributes said = slot.output.attributes;
        if (!(end == RunEnd.FAILED ? slot.output.readsAttributes : slot.output.wantsAttributes)) {
            return ResultAttributes.NONE;
        }
        return slot.cause == RunSlot.Cause.TOO_LARGE
                ? new ResultAttributes("", ResultAttributes.TOO_LARGE, said.logTail())
                : said;
    }

    /** Renews the result's expiry, because its caller is fetching it. */
    void renew(final long nowNs, final KeptResult result) {
        unlink(result);
        result.expiresNs = nowNs + registration.settings.resultKeptNs();
        append(result);
    }

    void drop(final KeptResult result) {
        registration.counts.resultsDropped++;
        remove(result);
    }

    void reply(final KeptResult result) {
        sendBatch();
        offer(result);
    }

    /** Whether back pressure or a transfer still holds the result of the booking's previous run. */
    boolean wouldOvertake(final long token, final long run) {
        final KeptResult previous =
                unsent == 0 && deliveries.isEmpty() || run < 2 ? null : find(token, run - 1);
        return previous != null && (previous.unsent || previous.delivery != null);
    }

    private void offer(final KeptResult result) {
        if (result.delivery != null) {
            result.delivery.offerTo(result.replyTo);
            return;
        }
        final boolean sent = !wouldOvertake(result.token, result.sequence) && send(result);
        if (result.unsent == sent) {
            result.unsent = !sent;
            unsent += sent ? -1 : 1;
        }
        if (!sent && !result.queued) {
            result.queued = true;
            waiting.addLast(result);
        }
    }

    private boolean send(final KeptResult result) {
        final boolean isLent = result.body.length > PayloadLimits.INLINE;
        final byte[] body = isLent ? KeptResult.EMPTY : result.body;
        message.wrapAndApplyHeader(buffer, 0, header)
                .invocationId(result.invocationId)
                .token(result.token)
                .sequence(result.sequence)
                .durationNs(result.durationNs)
                .checksum(crc.compute(body))
                .requestSlot(result.requestSlot)
                .end(result.end)
                .cpuShare(result.cpuShare)
                .availableCpu(load.available)
                .cpuDemand(Math.min(load.demand(), Integer.MAX_VALUE))
                .putBody(body, 0, body.length);
        final int length = downgrade.to(result.callerVersion, buffer, message.limit());
        final ResultAttributes attributes = result.attributes;
        if (attributes == ResultAttributes.NONE && result.transferLength == 0 && !isLent) {
            return registration.output.sendToCaller(result.replyTo, buffer, length);
        }
        close.wrapAndApplyHeader(closeBuffer, 0, header)
                .transferLength(result.transferLength)
                .putResult(buffer, 0, length)
                .contentType(attributes.contentType())
                .errorType(attributes.errorType())
                .putLogTail(attributes.logTail(), 0, attributes.logTail().length);
        return isLent
                ? registration.output.lendToCaller(
                        result.replyTo, closeBuffer, close.limit(), result.body)
                : registration.output.sendToCaller(result.replyTo, closeBuffer, close.limit());
    }

    void acknowledge(final long replyTo, final long invocationId, final long token) {
        final KeptResult result = byToken.get(token);
        // Another caller could guess both numbers.
        if (result != null && result.invocationId == invocationId && result.replyTo == replyTo) {
            acknowledgeBefore(token, Long.MAX_VALUE);
        }
    }

    /** Discards the results of a booking's runs before this one. */
    void acknowledgeBefore(final long token, final long firstAwaited) {
        KeptResult result = byToken.get(token);
        while (result != null) {
            final KeptResult previous = result.previous;
            if (result.run < firstAwaited) {
                remove(result);
            }
            result = previous;
        }
    }

    int poll(final long nowNs) {
        int work = 0;
        while (oldest != null && nowNs - oldest.expiresNs >= 0) {
            drop(oldest);
            work++;
        }
        return work + replyWaiting() + deliveries.poll(nowNs);
    }

    /** Retries a few replies per poll in rotation, so an unreachable caller blocks no others. */
    private int replyWaiting() {
        int work = 0;
        for (int tries = Math.min(waiting.size(), TRIES_PER_POLL); tries > 0; tries--) {
            final KeptResult result = waiting.pollFirst();
            result.queued = false;
            if (result.unsent) {
                reply(result);
                work += result.unsent ? 0 : 1;
            }
        }
        return work;
    }

    private void append(final KeptResult result) {
        bytes += sizeOf(result);

        result.older = newest;
        result.newer = null;
        if (newest == null) {
            oldest = result;
        } else {
            newest.newer = result;
        }
        newest = result;
    }

    private void remove(final KeptResult result) {
        if (batch.contains(result)) {
            sendBatch();
        }
        unlink(result);
        unindex(result);
        if (result.delivery != null) {
            deliveries.drop(result.delivery);
        }
        if (result.unsent) {
            unsent--;
            result.unsent = false;
        }
        result.body = KeptResult.EMPTY;
        result.attributes = ResultAttributes.NONE;
        result.older = null;
        result.newer = free;
        free = result;
    }

    private void unindex(final KeptResult result) {
        count--;
        KeptResult later = byToken.get(result.token);
        if (later != result) {
            while (later.previous != result) {
                later = later.previous;
            }
            later.previous = result.previous;
        } else if (result.previous == null) {
            byToken.remove(result.token);
        } else {
            byToken.put(result.token, result.previous);
        }
    }

    private static int sizeOf(final KeptResult result) {
        return result.body.length + result.attributes.logTail().length + OVERHEAD;
    }

    private void unlink(final KeptResult result) {

        bytes -= sizeOf(result);
        if (result.older == null) {
            oldest = result.newer;
        } else {
            result.older.newer = result.newer;
        }
        if (result.newer == null) {
            newest = result.older;
        } else {
            result.newer.older = result.older;
        }
    }
}
