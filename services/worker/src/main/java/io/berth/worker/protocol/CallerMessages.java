package io.berth.worker.protocol;

import io.berth.schemas.payload.ChunkDecoder;
import io.berth.schemas.payload.CreditDecoder;
import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.PingDecoder;
import io.berth.schemas.payload.PongEncoder;
import io.berth.schemas.payload.ResultAckDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.wire.StructureCheck;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Decodes and dispatches the messages that callers send to the worker. */
final class CallerMessages {
    private final Registration registration;
    private final RunAdmission admission;
    private final ResultStore results;
    private final StructureCheck structure = StructureCheck.payload();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RunDecoder run = new RunDecoder();
    private final OpenRunDecoder open = new OpenRunDecoder();
    private final ResultAckDecoder ack = new ResultAckDecoder();
    private final ChunkDecoder chunk = new ChunkDecoder();
    private final CreditDecoder credit = new CreditDecoder();
    private final PingDecoder ping = new PingDecoder();
    private final PongEncoder pong = new PongEncoder();
    private final MessageHeaderEncoder pongHeader = new MessageHeaderEncoder();
    private final RunInput input = new RunInput();

    CallerMessages(
            final Registration registration,
            final RunAdmission admission,
            final ResultStore results) {
        this.registration = registration;
        this.admission = admission;
        this.results = results;
    }

    /**
     * @return whether the message is well formed and of a type that a worker accepts.
     */
    boolean read(
            final long nowNs,
            final long replyTo,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final byte[] lent) {
        switch (templateOf(buffer, offset, length)) {
            case RunDecoder.TEMPLATE_ID -> {
                input.wrap(run.wrapAndApplyHeader(buffer, offset, header));
                admission.onRun(nowNs, replyTo, run, input);
            }
            case OpenRunDecoder.TEMPLATE_ID -> {
                open.wrapAndApplyHeader(buffer, offset, header);
                final int inner = open.limit() + OpenRunDecoder.runHeaderLength();
                if (templateOf(buffer, inner, open.runLength()) != RunDecoder.TEMPLATE_ID) {
                    return false;
                }
                input.wrap(run.wrapAndApplyHeader(buffer, inner, header)).open = open;
                if (lent != null) {
                    input.transferred(new UnsafeBuffer(lent));
                }
                admission.onRun(nowNs, replyTo, run, input);
                input.wrap(run); // drops the reference to a lent payload
            }
            case ResultAckDecoder.TEMPLATE_ID -> {
                ack.wrapAndApplyHeader(buffer, offset, header);
                results.acknowledge(replyTo, ack.invocationId(), ack.token());
            }
            case PingDecoder.TEMPLATE_ID ->
                    onPing(replyTo, ping.wrapAndApplyHeader(buffer, offset, header).workerId());
            case ChunkDecoder.TEMPLATE_ID ->
                    admission.arrivals.onChunk(
                            nowNs, replyTo, chunk.wrapAndApplyHeader(buffer, offset, header));
            case CreditDecoder.TEMPLATE_ID ->
                    results.deliveries.onCredit(
                            nowNs, replyTo, credit.wrapAndApplyHeader(buffer, offset, header));
            default -> {
                return false;
            }
        }
        return true;
    }

    /**
     * Returns -1 for a malformed message. The caller's codecs may come from a later release's
     * schema.
     */
    private int templateOf(final DirectBuffer buffer, final int offset, final int length) {
        final int template = structure.templateOf(buffer, offset, length);
        return template < 0 && structure.lowestVersion(buffer, offset, length) > 0
                ? header.wrap(buffer, offset).templateId()
                : template;
    }

    /**
     * A later incarnation does not respond, because it would refuse the caller's runs (rule 75).
     */
    private void onPing(final long replyTo, final long workerId) {
        if (workerId == registration.workerId) {
            pong.wrapAndApplyHeader(registration.buffer, 0, pongHeader).workerId(workerId);
            registration.output.sendToCaller(replyTo, registration.buffer, pong.limit());
        }
    }
}
