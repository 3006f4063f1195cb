package io.berth.worker.protocol;

import io.berth.schemas.payload.CloseRunEncoder;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.ResultEncoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.Crc32c;
import io.berth.wire.Downgrade;
import io.berth.wire.ResultAttributes;
import io.berth.wire.StructureCheck;
import java.util.ArrayDeque;
import java.util.function.LongSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Keeps results by token, independently of sandboxes; for a booking, only the last two (rules 43
 * and 65). A result stays until it is acknowledged, expires, or is evicted as the oldest above the
 * budget.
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
        return byToken.size();
    }

    boolean allSent() {
        return unsent == 0;
    }

    /** {@code run} is the number of a booked run, or 0. The result may be that of another run. */
    KeptResult find(final long token, final long run) {
        return byToken.get(keyOf(token, run));
    }

    /** Gives two consecutive runs of a booking different keys. Tokens are positive. */
    private static long keyOf(final long token, final long run) {
        return run % 2 == 0 ? token : -token;
    }

    /** Stores a run's outcome and sends it to the caller. */
    void put(final long nowNs, final RunSlot slot, final RunEnd end, final byte[] body) {
        final KeptResult result = free == null ? new KeptResult() : free;
        free = result.newer;
        result.replyTo = slot.replyTo;
        result.invocationId = slot.invocationId;
        result.token = slot.runningToken;
        result.key = keyOf(result.token, slot.runNumber());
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
        append(result);
        while (bytes > registration.settings.resultBudgetBytes() && oldest != result) {
            drop(oldest);
        }
        if (Successors.waitsFor(slot) && mayWait(result)) {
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
        final int count = batch.size();
        while (!batch.isEmpty()) {
            offer(batch.remove());
        }
        return count;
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

    /** Whether back pressure still holds the result of the booking's previous run. */
    boolean wouldOvertake(final long token, final long run) {
        final KeptResult previous = unsent == 0 ? null : find(token, run - 1);
        return previous != null && previous.unsent && previous.sequence == run - 1;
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
        message.wrapAndApplyHeader(buffer, 0, header)
                .invocationId(result.invocationId)
                .token(result.token)
                .sequence(result.sequence)
                .durationNs(result.durationNs)
                .checksum(crc.compute(result.body))
                .requestSlot(result.requestSlot)
                .end(result.end)
                .cpuShare(result.cpuShare)
                .availableCpu(load.available)
                .cpuDemand(Math.min(load.demand(), Integer.MAX_VALUE))
                .putBody(result.body, 0, result.body.length);
        final int length = downgrade.to(result.callerVersion, buffer, message.limit());
        final ResultAttributes attributes = result.attributes;
        if (attributes == ResultAttributes.NONE && result.transferLength == 0) {
            return registration.output.sendToCaller(result.replyTo, buffer, length);
        }
        close.wrapAndApplyHeader(closeBuffer, 0, header)
                .transferLength(result.transferLength)
                .putResult(buffer, 0, length)
                .contentType(attributes.contentType())
                .errorType(attributes.errorType())
                .putLogTail(attributes.logTail(), 0, attributes.logTail().length);
        return registration.output.sendToCaller(result.replyTo, closeBuffer, close.limit());
    }

    void acknowledge(final long invocationId, final long token) {
        for (int run = 0; run < 2; run++) {
            final KeptResult result = find(token, run);
            if (result != null && result.invocationId == invocationId) {
                remove(result);
            }
        }
    }

    /** Discards the results of a booking's runs before this one. */
    void acknowledgeBefore(final long token, final long firstAwaited) {
        for (int run = 0; run < 2; run++) {
            final KeptResult result = find(token, run);
            if (result != null && result.sequence < firstAwaited) {
                remove(result);
            }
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
        byToken.put(result.key, result);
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

    private static int sizeOf(final KeptResult result) {
        return result.body.length + result.attributes.logTail().length + OVERHEAD;
    }

    private void unlink(final KeptResult result) {
        byToken.remove(result.key);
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
