package io.berth.client.protocol;

import io.berth.schemas.payload.ChunkDecoder;
import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.payload.ResultOfferDecoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.PayloadLimits;
import io.berth.wire.ReceiveWindow;
import io.berth.wire.ResultAttributes;
import io.berth.wire.TransferCodec;
import java.util.ArrayList;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/** Receives chunked results, and streams or reassembles them (rules 42 and 43). */
final class Downloads {
    /** Interval of credit messages, which keep the worker's result alive and its route fresh. */
    private static final long HEARTBEAT_NS = 1_000_000_000L;

    private static final DirectBuffer NOTHING = new UnsafeBuffer(new byte[0]);

    /** The transfer of one result. */
    static final class Download extends Transfer {
        private final ReceiveWindow window = new ReceiveWindow();
        private int wholeLength;

        /** The reassembly buffer; null for a stream, or while the download waits for memory. */
        private UnsafeBuffer whole;

        private long heardNs;
        private long toldNs;

        Download(final RequestSlot slot) {
            super(slot);
        }
    }

    private final ClientOutput output;
    private final long silenceNs;
    private final ArrayList<Download> underWay = new ArrayList<>();
    private final Long2ObjectHashMap<Download> byId = new Long2ObjectHashMap<>();
    private final TransferCodec codec = new TransferCodec();
    private long bytes;
    private long wakeNs = Alarm.NEVER;

    Downloads(final ClientOutput output, final ClientSettings settings) {
        this.output = output;
        // A paused stream sends only responses to probes, so allow at least two intervals.
        silenceNs =
                Math.max(
                        settings.resultWaitNs(),
                        2 * Math.max(settings.probeIntervalNs(), HEARTBEAT_NS));
    }

    long nextWakeNs() {
        return wakeNs;
    }

    /** Starts the download that a worker offers. Returns false if the offer is invalid. */
    boolean onOffer(final long nowNs, final RequestSlot slot, final ResultOfferDecoder offer) {
        if (of(slot) != null) {
            heard(nowNs, slot.download);
            slot.download.window.creditDue(true);
            return true;
        }
        final boolean isStream = slot.call.request.wantsStream();
        if (offer.wholeLength() > PayloadLimits.WHOLE
                || isStream != (offer.wholeLength() == 0)
                || byId.containsKey(offer.transferId())) {
            return false;
        }
        final Download download = new Download(slot);
        download.id = offer.transferId();
        download.wholeLength = (int) offer.wholeLength();
        slot.download = download;
        slot.payloadLeft = true;
        underWay.add(download);
        byId.put(download.id, download);
        download.window.creditDue(true);
        heard(nowNs, download);
        if (isStream) {
            download.call.hasStreamed = true;
            output.resultBegins(
                    download.call.attachment, offer.contentType(), download.call.outcome.version());
        }
        return true;
    }

    /** Stores or forwards a chunk. Returns false if the chunk is corrupt. */
    boolean onChunk(final long nowNs, final ChunkDecoder chunk) {
        if (!codec.isWhole(chunk)) {
            return false;
        }
        final Download download = byId.get(chunk.transferId());
        if (download == null || download.isOver()) {
            return true;
        }
        heard(nowNs, download);
        final int at = download.window.received();
        final int fresh = download.window.take(chunk);
        // Each Credit wakes the worker, which needs none for the middle of a whole result.
        if (download.window.received() >= download.wholeLength) {
            download.window.creditDue(true);
        }
        final int offset = TransferCodec.offsetOfLast(fresh, chunk);
        if (fresh > 0 && download.whole != null) {
            download.whole.putBytes(at, chunk.buffer(), offset, fresh);
        } else if (fresh > 0) {
            output.resultPart(download.call.attachment, chunk.buffer(), offset, fresh);
        }
        return true;
    }

    /**
     * Completes the result when the worker reports that the run has finished. Returns false if some
     * of the {@code transferred} bytes are missing, so that no result is silently truncated.
     */
    boolean conclude(
            final RequestSlot slot,
            final ResultDecoder result,
            final long transferred,
            final ResultAttributes attributes) {
        final Call call = slot.call;
        final Download download = of(slot);
        final int received = download == null ? 0 : download.window.received();
        final boolean isCutShort =
                result.end() == RunEnd.TIMED_OUT || result.end() == RunEnd.CANCELLED;
        if (!isCutShort && received != transferred
                || download != null && received < download.wholeLength) {
            return false;
        }
        call.outcome.attributes = attributes;
        call.outcome.whole = download == null ? null : download.whole;
        if (call.request.wantsStream() && result.end() == RunEnd.COMPLETED) {
            call.outcome.whole = NOTHING;
            slot.payloadLeft = true;
            if (download == null) {
                output.resultBegins(
                        call.attachment, attributes.contentType(), call.outcome.version());
            }
            if (result.bodyLength() > 0) {
                final int offset = result.limit() + ResultDecoder.bodyHeaderLength();
                output.resultPart(call.attachment, result.buffer(), offset, result.bodyLength());
            }
        }
        return true;
    }

    int poll(final long nowNs, final CallQueue queue) {
        for (int i = underWay.size() - 1; i >= 0; i--) {
            final Download download = underWay.get(i);
            if (!download.isOver() && nowNs - download.heardNs >= silenceNs) {
                queue.endHere(nowNs, download.call, EndReason.RESULT_LOST);
            }
            if (download.isOver()) {
                underWay.remove(i);
                byId.remove(download.id);
                bytes -= download.whole == null ? 0 : download.wholeLength;
                download.whole = null;
            }
        }
        wakeNs = underWay.isEmpty() ? Alarm.NEVER : nowNs + Transfer.LOOK_NS;
        int work = 0;
        boolean hasRoom = true;
        for (int i = 0; i < underWay.size(); i++) {
            final Download download = underWay.get(i);
            hasRoom = hasRoom && provide(download); // memory is granted in order of arrival
            if (!download.isOver()) {
                allow(download);
                work += tell(nowNs, download);
            }
        }
        return work;
    }

    private boolean provide(final Download download) {
        if (download.whole == null && download.wholeLength > 0) {
            if (bytes + download.wholeLength > PayloadLimits.REASSEMBLY) {
                return false;
            }
            download.whole = new UnsafeBuffer(new byte[download.wholeLength]);
            bytes += download.wholeLength;
        }
        return true;
    }

    private void allow(final Download download) {
        final ReceiveWindow window = download.window;
        final int ahead = window.received() + PayloadLimits.WINDOW;
        if (download.whole != null) {
            window.allow(Math.min(download.wholeLength, ahead));
        } else if (download.wholeLength == 0 && window.runsLow()) {
            final int room = ahead - output.resultUnread(download.call.attachment);
            if (room - window.upTo() >= PayloadLimits.CHUNK) {
                window.allow(Math.min(PayloadLimits.STREAMED, room));
            }
        }
    }

    private int tell(final long nowNs, final Download download) {
        if (!download.window.isCreditDue() && nowNs - download.toldNs < HEARTBEAT_NS) {
            return 0;
        }
        final int length = codec.credit(download.id, download.window);
        if (!output.sendBulk(download.slot.placement, codec.buffer(), length)) {
            wakeNs = Long.MIN_VALUE;
            return 0;
        }
        download.window.creditDue(false);
        download.toldNs = nowNs;
        return 1;
    }

    private void heard(final long nowNs, final Download download) {
        download.heardNs = nowNs;
        wakeNs = Long.MIN_VALUE;
        if (download.slot.loggedEnd != null) {
            download.slot.resultLimitNs = Alarm.after(nowNs, silenceNs);
        }
    }

    private static Download of(final RequestSlot slot) {
        return slot.download == null || slot.download.isOver() ? null : slot.download;
    }
}
