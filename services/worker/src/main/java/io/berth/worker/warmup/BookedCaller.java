package io.berth.worker.warmup;

import io.aeron.Aeron;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Placement;
import io.berth.client.transport.LocalWorker;
import io.berth.client.transport.MessagePipe;
import io.berth.client.transport.PayloadConnections;
import io.berth.client.transport.PeerLinks;
import io.berth.client.transport.RunPublisher;
import io.berth.client.transport.StreamPair;
import io.berth.schemas.payload.BookingRefusedDecoder;
import io.berth.schemas.payload.CloseRunDecoder;
import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.payload.RunStatusDecoder;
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

    /** The endpoint that stands for the link in memory. */
    public static final String LOCAL = "local";

    /** The numbers of runs that a booking gets at once, in successive rounds (rule 65). */
    private static final int[] BURSTS = {1, 1, 3, 1, 1, 6};

    /**
     * Beside a front end, the last booking still uses datagrams, and gets one in this many rounds.
     */
    private static final int LOCAL_SHARE = 4;

    /** Both JSON and the run time of a synthetic function. */
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[] {'0'});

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
    private final RunStatusDecoder status = new RunStatusDecoder();
    private final List<Booking> bookings = new ArrayList<>();
    private final ArrayDeque<Booking> idle = new ArrayDeque<>();
    private final MessagePipe.Reader reader =
            (buffer, offset, length, lent) -> onMessage(buffer, offset);

    /** Null unless the worker may get a front end. */
    private final LocalWorker.Link local;

    private final Aeron aeron;
    private final KeyFile.Entry key;
    private final PayloadConnections connections;
    private final RunPublisher runs;
    private final Runnable wake;
    private volatile Slice slice = new Slice(0, CompletableFuture.completedFuture(0));
    private long token;
    private int calls;
    private int rounds;

    /** Whether a link has brought a message since the last poll. */
    private boolean hasNews;

    private record Slice(long endNs, CompletableFuture<Integer> calls) {}

    /** A placement, whose sequence is that of the next run, and the last run that it awaits. */
    private static final class Booking {
        private final Placement placement;
        private long lastAwaited;
        private long lastEnded;

        Booking(final Placement placement) {
            this.placement = placement;
        }
    }

    /** {@code worker} is null unless most runs should be passed in memory. */
    public BookedCaller(
            final Aeron aeron,
            final PeerLinks links,
            final KeyFile.Entry key,
            final LocalWorker worker,
            final Runnable wake) {
        this.aeron = aeron;
        this.key = key;
        this.wake = wake;
        local = worker == null ? null : worker.connect(wake);
        connections =
                new PayloadConnections(
                        aeron,
                        links,
                        StreamPair.SMALL,
                        (origin, buffer, offset, length) -> onRemoteMessage(buffer, offset),
                        // The warm-up reports its own timeout.
                        error -> {},
                        1,
                        Long.MAX_VALUE);
        runs = new RunPublisher(connections::offer, local);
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
        placement.workerName = key.workerName();
        placement.workerVersion = ResultDecoder.availableCpuSinceVersion();
        if (local != null && bookings.size() < StartingBalancer.SANDBOXES - 1) {
            placement.endpoint = LOCAL;
        }
        bookings.add(new Booking(placement));
        book(bookings.get(placement.requestSlot));
    }

    private void book(final Booking booking) {
        final Placement next = booking.placement;
        booking.lastAwaited = 0;
        booking.lastEnded = 0;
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
        idle.add(booking);
    }

    boolean hasMessages() {
        return hasNews || local != null && local.toClient.hasMore();
    }

    int poll(final long nowNs) {
        int work =
                aeron.conductorAgentInvoker().invoke()
                        + connections.poll(nowNs)
                        + (local == null ? 0 : local.toClient.poll(reader));
        hasNews = false;
        final Slice current = slice;
        if (calls > 0 && nowNs - current.endNs >= 0 && current.calls.complete(calls)) {
            calls = 0;
        }
        for (int left = idle.size(); left > 0 && !current.calls.isDone(); left--) {
            final Booking booking = idle.remove();
            final boolean skips =
                    local != null && !runs.isLocal(booking.placement) && rounds % LOCAL_SHARE != 0;
            if (skips || !sendBurst(nowNs, booking)) {
                idle.add(booking);
            } else {
                work++;
            }
        }
        return work;
    }

    private boolean sendBurst(final long nowNs, final Booking booking) {
        final Placement placement = booking.placement;
        final int count = BURSTS[rounds % BURSTS.length];
        int sent = 0;
        placement.isPipelined = false;
        while (sent < count && runs.openRun(nowNs, placement, request, 0, payload, 0)) {
            booking.lastAwaited = placement.sequence++;
            placement.isPipelined = true;
            sent++;
        }
        booking.lastEnded = booking.lastAwaited - sent;
        rounds += sent > 0 ? 1 : 0;
        return sent > 0;
    }

    /** A link is read outside {@link #poll}, so the next run would wait for a timer. */
    void onRemoteMessage(final DirectBuffer buffer, final int offset) {
        onMessage(buffer, offset);
        hasNews = true;
        wake.run();
    }

    private void onMessage(final DirectBuffer buffer, final int offset) {
        switch (header.wrap(buffer, offset).templateId()) {
            case CloseRunDecoder.TEMPLATE_ID ->
                    onMessage(
                            buffer,
                            close.wrapAndApplyHeader(buffer, offset, header).limit()
                                    + CloseRunDecoder.resultHeaderLength());
            case ResultDecoder.TEMPLATE_ID ->
                    onResult(result.wrapAndApplyHeader(buffer, offset, header));
            case RunStatusDecoder.TEMPLATE_ID -> {
                status.wrapAndApplyHeader(buffer, offset, header);
                final Booking booking = bookings.get(status.requestSlot());
                if (awaits(booking, status.token(), status.sequence())) {
                    booking.lastAwaited = status.sequence() - 1;
                    restIfDone(booking);
                }
            }
            case BookingRefusedDecoder.TEMPLATE_ID -> {
                refusal.wrapAndApplyHeader(buffer, offset, header);
                final Booking booking = bookings.get(refusal.requestSlot());
                if (refusal.lastRun() == 0) {
                    fail();
                } else if (awaits(booking, refusal.token(), refusal.sequence())) {
                    book(booking);
                }
            }
            default -> fail();
        }
    }

    private void onResult(final ResultDecoder message) {
        final Booking booking = bookings.get(message.requestSlot());
        if (message.end() != RunEnd.COMPLETED) {
            fail();
        } else if (awaits(booking, message.token(), message.sequence())) {
            calls++;
            booking.lastEnded = message.sequence();
            restIfDone(booking);
        }
    }

    private static boolean awaits(final Booking booking, final long ofToken, final long run) {
        return ofToken == booking.placement.token
                && run > booking.lastEnded
                && run <= booking.lastAwaited;
    }

    private void restIfDone(final Booking booking) {
        if (booking.lastEnded == booking.lastAwaited) {
            idle.add(booking);
        }
    }

    private void fail() {
        slice.calls.completeExceptionally(new IOException("a run was refused or failed"));
    }
}
