package io.berth.client.protocol;

import io.berth.schemas.payload.CreditDecoder;
import io.berth.schemas.payload.PayloadWantedDecoder;
import io.berth.wire.PayloadLimits;
import io.berth.wire.SendWindow;
import io.berth.wire.TransferCodec;
import java.util.ArrayList;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Sends a payload in a Run, in an OpenRun, or in chunks after an OpenRun (rule 42). A call cannot
 * have run until its last chunk has been sent.
 */
final class Uploads {

    private static final byte[] EMPTY = new byte[0];

    /** A payload that is too long for one message. */
    static final class Upload extends Transfer {
        private final SendWindow window = new SendWindow();
        private boolean isWanted;

        Upload(final RequestSlot slot) {
            super(slot);
        }
    }

    private final ClientOutput output;
    private final ArrayList<Upload> underWay = new ArrayList<>();
    private final TransferCodec codec = new TransferCodec();
    private final UnsafeBuffer view = new UnsafeBuffer(EMPTY);
    private int turn;
    private long wakeNs = Alarm.NEVER;

    Uploads(final ClientOutput output) {
        this.output = output;
    }

    long nextWakeNs() {
        return wakeNs;
    }

    /** Sends the slot's call in the shortest message that holds it. Returns whether it was sent. */
    boolean sendRun(final RequestSlot slot) {
        final Call call = slot.call;
        final boolean fitsRun = call.request.fitsRun();
        final boolean isConnected =
                fitsRun || output.versionOf(slot.placement) != TransferOutput.NOT_CONNECTED;
        final boolean isChunked =
                call.request.isLarge() && !output.lends(slot.placement, call.attachment);
        if (isChunked) {
            if (slot.upload == null || slot.upload.isOver()) {
                slot.upload = new Upload(slot);
                underWay.add(slot.upload);
            }

            wakeNs = Long.MIN_VALUE;
        }
        final boolean isSent =
                fitsRun
                        ? output.sendRun(slot.placement, call.attachment)
                        : isConnected
                                && output.sendOpenRun(
                                        slot.placement, call.attachment, call.request, call.callId);
        slot.payloadLeft |= isSent && !isChunked;
        return isSent;
    }

    void onWanted(final long nowNs, final RequestSlot slot, final PayloadWantedDecoder message) {
        final Upload upload = slot.upload;
        if (upload != null
                && !upload.isOver()
                && !upload.isWanted
                && message.received() < upload.call.request.payloadLength()) {
            upload.isWanted = true;
            upload.id = message.transferId();
            upload.window.begin(nowNs, (int) message.received(), message.upTo());
            wakeNs = Long.MIN_VALUE;
        }
    }

    void onCredit(final long nowNs, final CreditDecoder credit) {
        for (int i = 0; i < underWay.size(); i++) {
            final Upload upload = underWay.get(i);
            if (upload.isWanted && upload.id == credit.transferId()) {
                upload.slot.load.presence.onHeard(nowNs);
                upload.window.onCredit(credit);
                wakeNs = Long.MIN_VALUE;
            }
        }
    }

    /** Stops the upload: the run has started, so the worker has the whole payload. */
    void onBegun(final RequestSlot slot) {
        underWay.remove(slot.upload);
    }

    int poll(final long nowNs, final CallQueue queue) {
        for (int i = underWay.size() - 1; i >= 0; i--) {
            final Upload upload = underWay.get(i);
            if (upload.isOver()) {
                underWay.remove(i);
            } else if (!upload.slot.payloadLeft && nowNs >= upload.call.beginByNs) {
                queue.endHere(nowNs, upload.call, EndReason.DEADLINE);
            }
        }
        wakeNs = underWay.isEmpty() ? Alarm.NEVER : nowNs + Transfer.LOOK_NS;
        int work = 0;
        int passed = 0;
        while (passed++ < underWay.size() && work < PayloadLimits.CHUNKS_PER_POLL) {
            turn = (turn + 1) % underWay.size();
            final Upload upload = underWay.get(turn);
            if (upload.isWanted
                    && !upload.isOver()
                    && upload.slot.phase() != RequestSlot.Phase.REFUSED) {
                output.viewPayload(upload.call.attachment, view);
                if (sendChunk(nowNs, upload) > 0) {
                    work++;
                    passed = 0;
                }
                view.wrap(EMPTY);
            }
        }
        return work;
    }

    private int sendChunk(final long nowNs, final Upload upload) {
        final int length = upload.window.next(nowNs, view.capacity());
        if (length == SendWindow.NOTHING) {
            return 0;
        }
        wakeNs = Long.MIN_VALUE;
        final RequestSlot slot = upload.slot;
        if (!output.hasBulkRoom(slot.placement)) {
            return 0;
        }
        final int position = upload.window.position();
        final int encoded = codec.chunk(upload.id, position, view, position, length);
        if (!output.sendBulk(slot.placement, codec.buffer(), encoded)) {
            return 0;
        }
        upload.window.sent(nowNs, length);
        slot.payloadLeft |= position + length == upload.call.request.payloadLength();
        return 1;
    }
}
