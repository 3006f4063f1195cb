package io.berth.front.warmup;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.Subscription;
import io.berth.client.transport.BoundedAssembler;
import io.berth.client.transport.CallerLinks;
import io.berth.client.transport.LocalWorker;
import io.berth.client.transport.MessagePipe;
import io.berth.client.transport.PayloadChannels;
import io.berth.client.transport.PeerLinks;
import io.berth.client.transport.StreamPair;
import io.berth.schemas.payload.BookingRefusedEncoder;
import io.berth.schemas.payload.CloseRunEncoder;
import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.PingDecoder;
import io.berth.schemas.payload.PongEncoder;
import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.ResultEncoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.BookingMark;
import io.berth.wire.CpuLoad;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Responds to each run with its payload. */
final class EchoWorker {
    /** Bookings end often, so that the client's requests for new ones are compiled too. */
    private static final int RUNS_PER_BOOKING = 40;

    private static final int FRAGMENT_LIMIT = 4;
    private static final long RUN_NS = 100_000;

    private final UnsafeBuffer out = new UnsafeBuffer(new byte[8_192]);
    private final UnsafeBuffer inner = new UnsafeBuffer(new byte[4_096]);
    private final CloseRunEncoder close = new CloseRunEncoder();
    private final UnsafeBuffer view = new UnsafeBuffer();
    private final UnsafeBuffer body = new UnsafeBuffer();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final MessageHeaderEncoder outHeader = new MessageHeaderEncoder();
    private final OpenRunDecoder open = new OpenRunDecoder();
    private final RunDecoder run = new RunDecoder();
    private final ResultEncoder result = new ResultEncoder();
    private final BoundedAssembler assembler =
            new BoundedAssembler(
                    (buffer, offset, length, frame) -> respondOverAeron(buffer, offset), () -> {});
    private final MessagePipe.Reader reader =
            (buffer, offset, length, lent) -> respondInMemory(buffer, offset);
    private final LocalWorker local;
    private final Aeron aeron;
    private final String endpoint;
    private final Subscription runs;
    private ExclusivePublication results;

    /** The worker that the latest message has pinged, or 0 if that was a run. */
    private long pingedId;

    /** Null unless the process uses links. */
    private final CallerLinks callers;

    EchoWorker(
            final Aeron aeron,
            final PeerLinks links,
            final String endpoint,
            final LocalWorker local) {
        this.local = local;
        this.aeron = aeron;
        this.endpoint = endpoint;
        runs =
                aeron.addSubscription(
                        PayloadChannels.runSubscription(endpoint), PayloadChannels.RUN_STREAM_ID);
        try {
            callers =
                    links == null
                            ? null
                            : new CallerLinks(
                                    links.payloads(),
                                    endpoint,
                                    links.choice()::standIn,
                                    1,
                                    this::respondOnLink);
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void close() {
        CloseHelper.quietClose(callers);
    }

    private void respondOnLink(
            final long replyTo, final DirectBuffer buffer, final int offset, final int length) {
        if (needsResponse(buffer, offset)) {
            callers.send(replyTo, out, response());
        }
    }

    int poll() {
        int work = aeron.conductorAgentInvoker().invoke();
        for (final LocalWorker.Link link : local.links()) {
            work += link.toWorker.poll(reader);
        }
        if (results == null && !runs.hasNoImages()) {
            results =
                    aeron.addExclusivePublication(
                            PayloadChannels.answerPublication(
                                    StreamPair.SMALL, endpoint, runs.imageAtIndex(0)),
                            PayloadChannels.ANSWER_STREAM_ID);
        }
        return results != null && results.isConnected()
                ? work + runs.poll(assembler, FRAGMENT_LIMIT)
                : work;
    }

    /** Back pressure needs no handling, since the client resends its run. */
    private void respondOverAeron(final DirectBuffer buffer, final int offset) {
        if (needsResponse(buffer, offset)) {
            results.offer(out, 0, response(), PayloadChannels.WORKER_VERSION);
        }
    }

    private void respondInMemory(final DirectBuffer buffer, final int offset) {
        if (needsResponse(buffer, offset)) {
            local.links()[0].toClient.offer(out, response(), null);
        }
    }

    private boolean needsResponse(final DirectBuffer buffer, final int offset) {
        if (header.wrap(buffer, offset).templateId() != OpenRunDecoder.TEMPLATE_ID) {
            pingedId =
                    header.templateId() == PingDecoder.TEMPLATE_ID
                            ? new PingDecoder()
                                    .wrapAndApplyHeader(buffer, offset, header)
                                    .workerId()
                            : 0;
            return pingedId != 0;
        }
        pingedId = 0;
        open.wrapAndApplyHeader(buffer, offset, header).wrapRun(view);
        run.wrapAndApplyHeader(view, 0, header).wrapBody(body);
        return true;
    }

    private int response() {
        if (pingedId != 0) {
            return new PongEncoder()
                    .wrapAndApplyHeader(out, 0, outHeader)
                    .workerId(pingedId)
                    .limit();
        }
        return run.sequence() > RUNS_PER_BOOKING && BookingMark.isBooking(run.payloadLength())
                ? refusal()
                : echo();
    }

    private int echo() {
        result.wrapAndApplyHeader(inner, 0, outHeader)
                .invocationId(run.invocationId())
                .token(run.token())
                .sequence(run.sequence())
                .requestSlot(run.requestSlot())
                .durationNs(RUN_NS)
                .end(RunEnd.COMPLETED)
                .checksum(run.checksum())
                .cpuShare(CpuLoad.ONE)
                .availableCpu(CpuLoad.ONE)
                .cpuDemand(run.sequence() % 2 * CpuLoad.ONE)
                .putBody(body, 0, body.capacity());
        return close.wrapAndApplyHeader(out, 0, outHeader)
                .transferLength(0)
                .putResult(inner, 0, result.limit())
                .contentType("application/json")
                .errorType("")
                .putLogTail(inner, 0, 0)
                .limit();
    }

    private int refusal() {
        return new BookingRefusedEncoder()
                .wrapAndApplyHeader(out, 0, outHeader)
                .invocationId(run.invocationId())
                .token(run.token())
                .sequence(run.sequence())
                .requestSlot(run.requestSlot())
                .lastRun(RUNS_PER_BOOKING)
                .reason(RefuseReason.REVOKED)
                .limit();
    }
}
