package io.berth.worker.warmup;

import io.aeron.Aeron;
import io.aeron.logbuffer.Header;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Placement;
import io.berth.client.transport.PayloadConnections;
import io.berth.client.transport.RunPublisher;
import io.berth.client.transport.StreamPair;
import io.berth.schemas.payload.BookingRefusedDecoder;
import io.berth.schemas.payload.CloseRunDecoder;
import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.wire.BookingMark;
import io.berth.wire.CallAttributes;
import io.berth.wire.KeyFile;
import io.berth.wire.PlacementMac;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Sends runs to the warm-up's worker as a front end does, under bookings that it signs itself. */
public final class BookedCaller {
    /** Bookings end often, so that the code for their start and end is compiled too. */
    private static final long BOOKING_NS = 50_000_000L;

    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[] {'{', '}'});
    private final InvokeRequest request =
            new InvokeRequest()
                    .payloadLength(payload.capacity())
                    .attributes(
                            CallAttributes.NONE
                                    .withRequestId(new UUID(0, 0).toString())
                                    .withInvokedArn(
                                            "arn:aws:lambda:us-east-1:000000000000:function:warm-up"));
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final CloseRunDecoder close = new CloseRunDecoder();
    private final BookingRefusedDecoder refusal = new BookingRefusedDecoder();
    private final ResultDecoder result = new ResultDecoder();
    private final PlacementMac mac = new PlacementMac();
    private final List<Placement> bookings = new ArrayList<>();
    private final ArrayDeque<Placement> idle = new ArrayDeque<>();
    private final Aeron aeron;
    private final KeyFile.Entry key;
    private final PayloadConnections connections;
    private final RunPublisher runs;
    private volatile Slice slice = new Slice(0, CompletableFuture.completedFuture(0));
    private long token;
    private int calls;

    private record Slice(long endNs, CompletableFuture<Integer> calls) {}

    public BookedCaller(final Aeron aeron, final KeyFile.Entry key) {
        this.aeron = aeron;
        this.key = key;
        connections =
                new PayloadConnections(aeron, StreamPair.SMALL, this::onMessage, 1, Long.MAX_VALUE);
        runs = new RunPublisher(connections::offer);
    }

    /** Begins to call, and completes with the number of results. Any thread may call this. */
    public CompletableFuture<Integer> callFor(final long durationNs) {
        slice = new Slice(System.nanoTime() + durationNs, new CompletableFuture<>());
        return slice.calls;
    }

    /** Takes a placement that names a ready sandbox. */
    void add(final Placement placement) {
        placement.requestSlot = bookings.size();
        placement.payloadLength = BookingMark.of(BOOKING_NS);
        placement.keyId = key.keyId();
        placement.workerVersion = ResultDecoder.availableCpuSinceVersion();
        bookings.add(placement);
        book(placement);
    }

    private void book(final Placement next) {
        next.token = ++token;
        next.invocationId = token;
        next.sequence = 1;
        mac.compute(
                key.key(),
                next.cellEpoch,
                next.workerId,
                next.incarnation,
                next.sandboxId,
                next.sandboxSlot,
                next.token,
                next.invocationId,
                next.clientId,
                next.functionVersion,
                next.timeoutNs,
                next.payloadLength,
                next.mac);
        idle.add(next);
    }

    int poll(final long nowNs) {
        int work = aeron.conductorAgentInvoker().invoke() + connections.poll(nowNs);
        final Slice current = slice;
        if (calls > 0 && nowNs - current.endNs >= 0 && current.calls.complete(calls)) {
            calls = 0;
        }
        while (!current.calls.isDone()
                && !idle.isEmpty()
                && runs.openRun(nowNs, idle.peek(), request, 0, payload, 0)) {
            idle.remove();
            work++;
        }
        return work;
    }

    private void onMessage(
            final DirectBuffer buffer, final int offset, final int length, final Header frame) {
        final int templateId = header.wrap(buffer, offset).templateId();
        if (templateId == CloseRunDecoder.TEMPLATE_ID) {
            close.wrapAndApplyHeader(buffer, offset, header);
            onMessage(
                    buffer,
                    close.limit() + CloseRunDecoder.resultHeaderLength(),
                    close.resultLength(),
                    frame);
        } else if (templateId == BookingRefusedDecoder.TEMPLATE_ID
                && refusal.wrapAndApplyHeader(buffer, offset, header).lastRun() > 0) {
            book(bookings.get(refusal.requestSlot()));
        } else if (templateId == ResultDecoder.TEMPLATE_ID
                && result.wrapAndApplyHeader(buffer, offset, header).end() == RunEnd.COMPLETED) {
            final Placement booking = bookings.get(result.requestSlot());
            booking.sequence++;
            idle.add(booking);
            calls++;
        } else {
            slice.calls.completeExceptionally(new IOException("a run was refused or failed"));
        }
    }
}
