package io.berth.client.protocol;

import io.berth.schemas.payload.BookingRefusedDecoder;
import io.berth.schemas.payload.ChunkDecoder;
import io.berth.schemas.payload.CloseRunDecoder;
import io.berth.schemas.payload.CreditDecoder;
import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.PayloadWantedDecoder;
import io.berth.schemas.payload.PongDecoder;
import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.payload.ResultOfferDecoder;
import io.berth.schemas.payload.RunRefusedDecoder;
import io.berth.schemas.payload.RunStatusDecoder;
import io.berth.wire.Crc32c;
import io.berth.wire.ResultAttributes;
import io.berth.wire.StructureCheck;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Validates and dispatches the messages that workers send to the client. */
final class WorkerInbox {
    private final ClientCore core;
    private final ResponseHandler responses;
    private final StructureCheck structure = StructureCheck.payload();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final ResultDecoder result = new ResultDecoder();
    private final CloseRunDecoder close = new CloseRunDecoder();
    private final RunStatusDecoder status = new RunStatusDecoder();
    private final RunRefusedDecoder refused = new RunRefusedDecoder();
    private final BookingRefusedDecoder bookingRefused = new BookingRefusedDecoder();
    private final PayloadWantedDecoder wanted = new PayloadWantedDecoder();
    private final ResultOfferDecoder offer = new ResultOfferDecoder();
    private final ChunkDecoder chunk = new ChunkDecoder();
    private final CreditDecoder credit = new CreditDecoder();
    private final PongDecoder pong = new PongDecoder();
    private final Crc32c crc = new Crc32c();

    /** Where the message in hand has come from. */
    private WorkerOrigin origin;

    WorkerInbox(final ClientCore core, final ResponseHandler responses) {
        this.core = core;
        this.responses = responses;
    }

    /**
     * Handles one message, and the result that it lends, if any. Returns false if it is malformed.
     */
    boolean read(
            final long nowNs,
            final WorkerOrigin from,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final byte[] lent) {
        origin = from;
        switch (structure.templateOf(buffer, offset, length)) {
            case ResultDecoder.TEMPLATE_ID -> {
                result.wrapAndApplyHeader(buffer, offset, header);
                return onResult(nowNs, 0, ResultAttributes.NONE, null);
            }
            case CloseRunDecoder.TEMPLATE_ID -> {
                return onClose(nowNs, close.wrapAndApplyHeader(buffer, offset, header), lent);
            }
            case ResultOfferDecoder.TEMPLATE_ID -> {
                return onOffer(nowNs, offer.wrapAndApplyHeader(buffer, offset, header));
            }
            case ChunkDecoder.TEMPLATE_ID -> {
                return core.downloads.onChunk(
                        nowNs, chunk.wrapAndApplyHeader(buffer, offset, header));
            }
            case PayloadWantedDecoder.TEMPLATE_ID ->
                    onWanted(nowNs, wanted.wrapAndApplyHeader(buffer, offset, header));
            case CreditDecoder.TEMPLATE_ID ->
                    core.uploads.onCredit(nowNs, credit.wrapAndApplyHeader(buffer, offset, header));
            case PongDecoder.TEMPLATE_ID ->
                    onPong(nowNs, pong.wrapAndApplyHeader(buffer, offset, header).workerId());
            case RunStatusDecoder.TEMPLATE_ID -> {
                if (isFromItsWorker(
                        status.wrapAndApplyHeader(buffer, offset, header).requestSlot())) {
                    responses.onRunStatus(nowNs, status);
                }
            }
            case RunRefusedDecoder.TEMPLATE_ID -> {
                if (isFromItsWorker(
                        refused.wrapAndApplyHeader(buffer, offset, header).requestSlot())) {
                    responses.onRunRefused(nowNs, refused);
                }
            }
            case BookingRefusedDecoder.TEMPLATE_ID -> {
                if (isFromItsWorker(
                        bookingRefused.wrapAndApplyHeader(buffer, offset, header).requestSlot())) {
                    responses.onBookingRefused(nowNs, bookingRefused);
                }
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Chunks and credits need no such check, because their transfer's ID is random. */
    private boolean isFromItsWorker(final int requestSlot) {
        final RequestSlot slot = core.slots.find(requestSlot);
        if (slot != null && origin.leadsTo(slot.placement.endpoint, slot.placement.workerName)) {
            return true;
        }
        core.counters.ignored++;
        return false;
    }

    private RequestSlot findRun(final int requestSlot, final long sequence, final long token) {
        return isFromItsWorker(requestSlot)
                ? responses.findRun(requestSlot, sequence, token)
                : null;
    }

    private boolean onClose(final long nowNs, final CloseRunDecoder message, final byte[] lent) {
        final DirectBuffer buffer = message.buffer();
        final int inner = message.limit() + CloseRunDecoder.resultHeaderLength();
        if (structure.templateOf(buffer, inner, message.skipResult())
                != ResultDecoder.TEMPLATE_ID) {
            return false;
        }
        result.wrapAndApplyHeader(buffer, inner, header);
        final String contentType = message.contentType();
        final String errorType = message.errorType();
        final byte[] logTail = new byte[message.logTailLength()];
        message.getLogTail(logTail, 0, logTail.length);
        return onResult(
                nowNs,
                message.transferLength(),
                new ResultAttributes(contentType, errorType, logTail),
                lent);
    }

    private boolean onResult(
            final long nowNs,
            final long transferred,
            final ResultAttributes attributes,
            final byte[] lent) {
        if (!isWhole(result)) {
            return false; // the worker keeps the result, and the resent Run fetches it again
        }
        final RequestSlot slot = findRun(result.requestSlot(), result.sequence(), result.token());
        if (slot == null) {
            return true;
        }
        if (slot.call != null && !core.downloads.conclude(slot, result, transferred, attributes)) {
            return false;
        }
        if (slot.call != null && lent != null) {
            slot.call.outcome.whole = new UnsafeBuffer(lent);
        }
        responses.onResult(nowNs, slot, result);
        return true;
    }

    private void onPong(final long nowNs, final long workerId) {
        final WorkerPresence presence = core.bookings.presenceOf(workerId);
        if (presence != null && presence.wasPingedOn(origin)) {
            presence.onHeard(nowNs);
        }
    }

    private void onWanted(final long nowNs, final PayloadWantedDecoder message) {
        final RequestSlot slot =
                findRun(message.requestSlot(), message.sequence(), message.token());
        if (slot != null && slot.call != null && slot.phase() == RequestSlot.Phase.RUN_SENT) {
            responses.onUnderWay(nowNs, slot);
            core.uploads.onWanted(nowNs, slot, message);
        }
    }

    private boolean onOffer(final long nowNs, final ResultOfferDecoder message) {
        final RequestSlot slot =
                findRun(message.requestSlot(), message.sequence(), message.token());
        if (slot == null || slot.call == null) {
            return true;
        }
        responses.onUnderWay(nowNs, slot);
        core.uploads.onBegun(slot);
        return core.downloads.onOffer(nowNs, slot, message);
    }

    private boolean isWhole(final ResultDecoder message) {
        final int length = message.bodyLength();
        final int start = message.limit() + ResultDecoder.bodyHeaderLength();
        return length == 0 || message.checksum() == crc.compute(message.buffer(), start, length);
    }
}
