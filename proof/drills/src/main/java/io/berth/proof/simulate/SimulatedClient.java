package io.berth.proof.simulate;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.ClientOutput;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Placement;
import io.berth.client.transport.RunPublisher;
import io.berth.proof.trace.TraceRandom;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The real protocol of a client. It does not retry, so that every rejection is counted. */
final class SimulatedClient implements ClientOutput {
    /** Kept small: a client scans all its request slots, so many small clients simulate faster. */
    private static final int SLOTS_WITHOUT_BOOKINGS = 256;

    private static final int MAX_QUEUED_CALLS = 1 << 16;
    private static final long LONGEST_RESEND_NS = 60_000_000_000L;
    private static final long LONGEST_PROBE_NS = 600_000_000_000L;
    private static final int CLIENT_PART = -8;

    /** The receiver of the messages that workers send to this client. */
    final Consumer<DirectBuffer> fromWorkers = this::onWorkerMessage;

    private final Timeline time;
    private final DayMeter meter;
    private final ClientProtocol protocol;
    private final SimulatedBalancer.Session session;
    private final RunPublisher runs;
    private final Timeline.Alarm wake;
    private final InvokeRequest request = new InvokeRequest();
    private final UnsafeBuffer payload =
            new UnsafeBuffer(new byte[SimulatedSandboxes.PAYLOAD_LENGTH]);

    /** {@code workers} is keyed by endpoint. */
    SimulatedClient(
            final int index,
            final SimulatedFleet fleet,
            final SimulatedBalancer balancer,
            final Map<String, SimulatedWorker> workers) {
        final DaySettings settings = fleet.settings();
        time = fleet.time();
        meter = fleet.meter();
        wake = time.new Alarm(this::poll);
        final Timeline.Link toWorkers = time.new Link(Timeline.DIRECT_DELAY_NS);
        runs =
                new RunPublisher(
                        (nowNs, to, incarnation, buffer, length) -> {
                            final SimulatedWorker worker = workers.get(to.endpoint);
                            toWorkers.send(
                                    buffer, 0, length, copy -> worker.onClientMessage(index, copy));
                            return true;
                        });
        request.payloadLength(payload.capacity())
                .beginWithinNs(settings.deadlineNs())
                .deadlineNs(settings.deadlineNs() + 2 * DaySettings.DAY_NS)
                .mayWait(settings.callers().mayWait());
        protocol =
                new ClientProtocol(
                        protocolSettings(settings.callers()),
                        this,
                        TraceRandom.of(settings.seed(), index, CLIENT_PART)::nextLong);
        session = balancer.connect(this::onBalancerMessage);
        protocol.onSessionConnected(time.nowNs(), session.id);
    }

    private static ClientSettings protocolSettings(final CallerSettings callers) {
        return ClientSettings.defaults()
                .with(
                        s -> {
                            s.slotsWanted = ClientSettings.MAX_SLOTS;
                            s.maxQueuedCalls = MAX_QUEUED_CALLS;
                            s.maxAttempts = 1;
                            s.standingBookings = callers.standingBookings();
                            if (!callers.hasRealTiming()) {
                                s.bookings = false;
                                s.slotsWanted = SLOTS_WITHOUT_BOOKINGS;
                                s.resendNs = LONGEST_RESEND_NS;
                                s.resendMaxNs = LONGEST_RESEND_NS;
                                s.resyncIntervalNs = LONGEST_PROBE_NS;
                                s.probeIntervalNs = LONGEST_PROBE_NS;
                            }
                        });
    }

    /** Whether a call without a booking would find a request slot. */
    boolean hasFreeSlot() {
        return protocol.openCalls() < SLOTS_WITHOUT_BOOKINGS;
    }

    void call(final Call call, final long functionId) {
        protocol.invoke(time.nowNs(), request.functionId(functionId), call);
        poll();
    }

    private void onBalancerMessage(final DirectBuffer message) {
        protocol.onBalancerMessage(time.nowNs(), message, 0);
        poll();
    }

    private void onWorkerMessage(final DirectBuffer message) {
        protocol.onWorkerMessage(
                time.nowNs(), (endpoint, name) -> true, message, 0, message.capacity(), null);
        poll();
    }

    private void poll() {
        protocol.poll(time.nowNs());
        wake.set(Math.max(time.nowNs() + 1, protocol.nextWakeNs()));
    }

    @Override
    public boolean sendToBalancer(
            final DirectBuffer message, final int length, final boolean isQuestion) {
        session.send(message, length);
        return true;
    }

    @Override
    public boolean sendRun(final Placement placement, final Object attachment) {
        final Call call = (Call) attachment;
        payload.putLong(0, call.cpuNs());
        payload.putLong(Long.BYTES, call.runNs() - call.cpuNs());
        return runs.run(time.nowNs(), placement, payload, 0, payload.capacity());
    }

    @Override
    public boolean sendResultAck(final Placement placement) {
        return runs.resultAck(time.nowNs(), placement);
    }

    @Override
    public void callEnded(final CallOutcome outcome) {
        final Call call = (Call) outcome.attachment();
        if (outcome.end() == ClientEnd.RAN) {
            meter.completed(
                    call,
                    outcome.kind(),
                    outcome.placedNs(),
                    outcome.durationNs(),
                    outcome.run() > 1);
        } else if (outcome.end() == ClientEnd.NOT_RUN) {
            meter.rejected(outcome.reason());
        } else {
            throw new IllegalStateException("a call's outcome is unknown: " + outcome.reason());
        }
        time.next(call.onEnd());
    }
}
