package io.berth.proof.load;

import io.berth.client.CallListener;
import io.berth.client.ClusterHandle;
import io.berth.client.InvokeClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.PayloadSource;
import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientCounters;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Placement;
import io.berth.errors.Failure;
import io.berth.ops.admin.InvokeTool;
import io.berth.worker.history.History;
import io.berth.worker.history.StreamHash;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/** Sends a load through the real client, on the thread of the load. */
public final class ClientLoadTarget implements LoadTarget {
    private static final int SLOTS = 4_096;
    private static final int MAX_FUNCTIONS = 1 << 17;

    private final History history;
    private final CallRecorder recorder;
    private final InvokeClient client;
    private final InvokeRequest request = new InvokeRequest();
    private final long deadlineNs;
    private int[] handles = {};
    private Consumer<LoadCall> listener;
    private boolean safeToRepeat;
    private boolean mayBook = true;
    private int zone = InvokeRequest.ANY_ZONE;
    private boolean hasTransfers;
    private int payloadBytes = Long.BYTES;
    private List<byte[]> payloads = List.of();
    private final ArrayDeque<SyntheticCall> ended = new ArrayDeque<>();
    private volatile int damaged;

    /** Connects and waits until the client is ready. Records no history. */
    public ClientLoadTarget(
            final ClusterHandle cluster, final Duration connectTimeout, final Duration deadline) {
        this(cluster, connectTimeout, deadline, History.NONE);
    }

    /**
     * Connects and waits until the client is ready. Records calls in, and owns, {@code history}.
     */
    public ClientLoadTarget(
            final ClusterHandle cluster,
            final Duration connectTimeout,
            final Duration deadline,
            final History history) {
        this(cluster, connectTimeout, deadline, history, ClientSettings.defaults());
    }

    /** Connects with these settings, except for the numbers of request slots and functions. */
    public ClientLoadTarget(
            final ClusterHandle cluster,
            final Duration connectTimeout,
            final Duration deadline,
            final History history,
            final ClientSettings settings) {
        this(
                cluster.invokeContext()
                        .runsDriver(true)
                        .settings(settings.withSlots(SLOTS, SLOTS).withFunctions(MAX_FUNCTIONS)),
                deadline,
                new CallRecorder(history),
                history);
        if (!client.workUntil(client::isReady, connectTimeout.toNanos())) {
            final String why = InvokeTool.notReady(client, cluster.ingress(), connectTimeout);
            close();
            throw new Failure(why);
        }
    }

    /** Creates one of a process's many sessions. It connects when it is first polled. */
    public ClientLoadTarget(
            final InvokeClientContext context,
            final Duration deadline,
            final CallRecorder recorder) {
        this(context, deadline, recorder, History.NONE);
    }

    private ClientLoadTarget(
            final InvokeClientContext context,
            final Duration deadline,
            final CallRecorder recorder,
            final History history) {
        this.history = history;
        this.recorder = recorder;
        deadlineNs = deadline.toNanos();
        client = InvokeClient.connect(context.listener(new Listener()));
    }

    /** Returns the underlying client, for reading its state but not for making calls. */
    public InvokeClient client() {
        return client;
    }

    /** Disables bookings, so that every later call goes through the Raft log. */
    public ClientLoadTarget withoutBookings() {
        mayBook = false;
        return this;
    }

    /** Sets whether later calls may run more than once. */
    public void safeToRepeat(final boolean isSafe) {
        safeToRepeat = isSafe;
    }

    /** Sets the payload size: 8 bytes for only the run time, or 24 to 65,536 to have it echoed. */
    public void payloadBytes(final int bytes) {
        payloadBytes = bytes;
        ended.clear();
    }

    /** Sends these payloads in turn, in place of those of a synthetic function. */
    public void payloads(final List<byte[]> given) {
        payloads = given;
    }

    /** Gives every tenth call a 300 kB payload and result, and streams every second such result. */
    public void withTransfers() {
        hasTransfers = true;
    }

    @Override
    public long clientId() {
        return client.clientId();
    }

    @Override
    public ClientCounters counters() {
        return client.counters();
    }

    @Override
    public int damagedResults() {
        return damaged;
    }

    /** Registers a function. Functions are indexed from 0 in the order of registration. */
    public void function(final String tenant, final String name) {
        handles = Arrays.copyOf(handles, handles.length + 1);
        handles[handles.length - 1] = client.function(tenant, name);
    }

    @Override
    public void invoke(
            final int index,
            final int functionIndex,
            final long runNs,
            final long intendedStartNs) {
        final SyntheticCall call = newCall(index, runNs);
        request.reset()
                .functionHandle(handles[functionIndex])
                .payloadLength(call.payloadLength())
                .deadlineNs(deadlineNs)
                .safeToRepeat(safeToRepeat)
                .mayBook(mayBook)
                .zone(zone)
                .wantsStream(call.streamed != null)
                .intendedStartNs(intendedStartNs);
        recorder.asked(call, request, client.clientId());
        client.invoke(request, call);
    }

    /** Reuses finished calls with large payloads, to avoid excessive garbage collection. */
    private SyntheticCall newCall(final int index, final long runNs) {
        if (!payloads.isEmpty()) {
            return new SyntheticCall(index, payloads.get(index % payloads.size()));
        }
        if (hasTransfers && index % 10 == 0) {
            final SyntheticCall large = new SyntheticCall(index, runNs, 300_000);
            // A stream that has started is never retried, so retryable calls use none.
            large.streamed = index % 20 == 0 && !safeToRepeat ? new StreamHash() : null;
            return large;
        }
        final SyntheticCall free = ended.poll();
        if (free == null) {
            return new SyntheticCall(index, runNs, payloadBytes);
        }
        free.again(index, runNs);
        return free;
    }

    @Override
    public int poll() {
        return client.doWork();
    }

    @Override
    public void idle(final int work, final long longestNs) {
        client.idle(work, longestNs);
    }

    @Override
    public void listener(final Consumer<LoadCall> ends) {
        listener = ends;
    }

    private final class Listener implements CallListener {
        @Override
        public void onCallEnded(final CallOutcome outcome) {
            onOutcome(outcome);
        }

        @Override
        public void onResultPart(
                final PayloadSource call,
                final DirectBuffer buffer,
                final int offset,
                final int length) {
            ((SyntheticCall) call).streamed.add(buffer, offset, length);
        }

        @Override
        public void onPayloadLeaves(final PayloadSource attachment, final Placement placement) {
            recorder.leaves((SyntheticCall) attachment, placement);
        }
    }

    private void onOutcome(final CallOutcome outcome) {
        final SyntheticCall call = (SyntheticCall) outcome.attachment();
        recorder.ended(call, outcome);
        if (outcome.end() == ClientEnd.RAN
                && outcome.reason() == EndReason.NONE
                && !call.isAnsweredBy(
                        outcome.result(), outcome.resultOffset(), outcome.resultLength())) {
            damaged++;
        }
        listener.accept(LoadCall.of(call.index(), outcome));
        if (payloadBytes > Long.BYTES && call.payloadLength() == payloadBytes) {
            ended.add(call);
        }
    }

    @Override
    public void close() {
        client.close();
        history.close();
    }

    public void preferZone(final int preferred) {
        zone = preferred;
    }
}
