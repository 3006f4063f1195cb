package io.berth.worker.protocol;

import io.berth.schemas.protocol.CancelRunDecoder;
import io.berth.schemas.protocol.KeepBookingDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.RecallBookingDecoder;
import io.berth.schemas.protocol.RevokeTokenDecoder;
import io.berth.schemas.protocol.StartSandboxDecoder;
import io.berth.schemas.protocol.StopSandboxDecoder;
import org.agrona.DirectBuffer;

/**
 * Decodes the balancer's commands and hands each to the part of the protocol that carries it out.
 */
final class CommandReader {
    private final SandboxSupervisor supervisor;
    private final PayloadReceiver arrivals;
    private final BookingEnds bookings;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final StartSandboxDecoder start = new StartSandboxDecoder();
    private final StopSandboxDecoder stop = new StopSandboxDecoder();
    private final RevokeTokenDecoder revoke = new RevokeTokenDecoder();
    private final CancelRunDecoder cancel = new CancelRunDecoder();
    private final RecallBookingDecoder recall = new RecallBookingDecoder();
    private final KeepBookingDecoder keep = new KeepBookingDecoder();

    CommandReader(
            final SandboxSupervisor supervisor,
            final PayloadReceiver arrivals,
            final BookingEnds bookings) {
        this.supervisor = supervisor;
        this.arrivals = arrivals;
        this.bookings = bookings;
    }

    /** Applies a command that {@link CommandFilter} has found to be the next one. */
    void apply(final long nowNs, final DirectBuffer buffer, final int offset) {
        switch (header.wrap(buffer, offset).templateId()) {
            case StartSandboxDecoder.TEMPLATE_ID ->
                    supervisor.start(nowNs, start.wrapAndApplyHeader(buffer, offset, header));
            case StopSandboxDecoder.TEMPLATE_ID ->
                    supervisor.stop(
                            nowNs, stop.wrapAndApplyHeader(buffer, offset, header).sandboxId());
            case RevokeTokenDecoder.TEMPLATE_ID -> {
                revoke.wrapAndApplyHeader(buffer, offset, header);
                arrivals.revoke(revoke.sandboxId(), revoke.sandboxSlot(), revoke.token());
            }
            case CancelRunDecoder.TEMPLATE_ID -> {
                cancel.wrapAndApplyHeader(buffer, offset, header);
                supervisor.cancel(nowNs, cancel.sandboxId(), cancel.sandboxSlot(), cancel.token());
            }
            case RecallBookingDecoder.TEMPLATE_ID -> {
                recall.wrapAndApplyHeader(buffer, offset, header);
                bookings.recall(
                        nowNs,
                        recall.sandboxId(),
                        recall.sandboxSlot(),
                        recall.token(),
                        recall.turnNs());
            }
            case KeepBookingDecoder.TEMPLATE_ID -> {
                keep.wrapAndApplyHeader(buffer, offset, header);
                bookings.keep(nowNs, keep.sandboxId(), keep.sandboxSlot(), keep.token());
            }
            default ->
                    throw new IllegalArgumentException(
                            "template " + header.templateId() + " is not a command");
        }
    }
}
