package io.berth.explore;

import static io.berth.simulation.model.VirtualTime.MS;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.Placement;
import io.berth.simulation.TransferringClient;
import io.berth.simulation.Wire;
import io.berth.simulation.model.SimulatedCall;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A client process: the real protocol class, and callers that follow a script. */
final class SmallClient extends SmallPeer implements TransferringClient {
    /** Size of each client's range of call numbers, so that a number identifies its client. */
    static final int MAX_CALLS = 8;

    private static final int SLOTS = 2;

    private static final ClientSettings SETTINGS =
            ClientSettings.defaults()
                    .with(
                            s -> {
                                s.slotsWanted = SLOTS;
                                s.maxQueuedCalls = 2;
                                s.maxFunctions = 2;
                                s.resendNs = 1_200 * MS;
                                s.resendMaxNs = 2_400 * MS;
                                s.leaderChangeJitterNs = 0;
                                s.resyncIntervalNs = 3_000 * MS;
                                s.probeIntervalNs = 3_000 * MS;
                                s.resultWaitNs = 4_000 * MS;
                                s.maxAttempts = 2;
                                s.retryPercent = 100;
                                s.retryBurst = 2;
                                s.retryBaseNs = 100 * MS;
                            });

    private final List<CallSpec> script;
    private final ClientProtocol protocol;
    private final InvokeRequest request = new InvokeRequest();
    private int made;

    SmallClient(final SmallWorld world, final int index, final List<CallSpec> script) {
        super(world, index, "client-" + index);
        this.script = script;
        protocol =
                new ClientProtocol(
                        SETTINGS.withBookings(world.scenario.bookings), this, this::entropy);
    }

    // ---- callers

    boolean hasCallToMake() {
        return made < script.size();
    }

    boolean isReady() {
        return protocol.isReady();
    }

    long openCalls() {
        return protocol.openCalls();
    }

    void makeCall(final long functionId) {
        final CallSpec spec = script.get(made);
        final SimulatedCall call =
                new SimulatedCall(
                        index * MAX_CALLS + made++,
                        name,
                        "f",
                        spec.safeToRepeat(),
                        spec.transfer(),
                        world.nowNs + spec.deadlineNs());
        world.checker.calls().onCall(call);
        world.trace(name, () -> "starts " + call);
        request.reset()
                .functionId(functionId)
                .payloadLength(spec.transfer().payloadLength())
                .wantsStream(spec.transfer().isStream())
                .deadlineNs(spec.deadlineNs())
                .mayWait(spec.mayWait())
                .safeToRepeat(spec.safeToRepeat());
        call.callId = protocol.invoke(localNowNs(), request, call);
    }

    void cancel(final SimulatedCall call) {
        world.trace(name, () -> "cancels " + call);
        call.cancelled = true;
        protocol.cancel(localNowNs(), call.callId);
    }

    // ---- the process

    @Override
    Object protocol() {
        return protocol;
    }

    @Override
    void onConnected(final long sessionId) {
        protocol.onSessionConnected(localNowNs(), sessionId);
    }

    @Override
    void onDisconnected() {
        protocol.onSessionLost(localNowNs());
    }

    @Override
    void onNewLeader(final long term) {
        protocol.onNewLeader(localNowNs(), term);
    }

    @Override
    void onMessage(final byte[] message) {
        world.wire.deliver(protocol, localNowNs(), message);
    }

    @Override
    int poll() {
        return protocol.poll(localNowNs());
    }

    @Override
    void digest(final SequenceHash hash) {
        hash.add(made);
    }

    // ---- protocol output

    @Override
    public boolean sendToBalancer(
            final DirectBuffer message, final int length, final boolean isQuestion) {
        return say(message, length);
    }

    @Override
    public boolean sendRun(final Placement placement, final Object attachment) {
        return send(placement, world.wire.run(placement, ((SimulatedCall) attachment).payload()));
    }

    @Override
    public boolean sendOpenRun(
            final Placement placement,
            final Object attachment,
            final InvokeRequest asked,
            final long payloadId) {
        final SimulatedCall call = (SimulatedCall) attachment;
        return send(placement, world.wire.openRun(placement, asked, payloadId, call.payload()));
    }

    @Override
    public boolean sendBulk(
            final Placement placement, final DirectBuffer message, final int length) {
        return send(placement, Wire.copy(message, length));
    }

    @Override
    public boolean sendResultAck(final Placement placement) {
        return send(placement, world.wire.resultAck(placement));
    }

    private boolean send(final Placement placement, final byte[] message) {
        final SmallWorker worker = world.workerAt(placement.endpoint);
        if (worker.running) {
            world.lane(index, worker.number)
                    .toWorker
                    .addLast(
                            new PayloadLane.Message(
                                    message,
                                    world.objectDigest.of(message),
                                    () -> worker.onCaller(message, index)));
        }
        return true;
    }

    void onReply(final byte[] message) {
        protocol.onWorkerMessage(
                localNowNs(),
                (endpoint, name) -> true,
                new UnsafeBuffer(message),
                0,
                message.length,
                null);
    }

    @Override
    public void callEnded(final CallOutcome outcome) {
        final SimulatedCall call = (SimulatedCall) outcome.attachment();
        world.trace(name, () -> call + " ended");
        world.checker.calls().onEnded(call, outcome);
    }

    static String text(final long token) {
        return "t" + (token & 0xFF_FFFF_FFFF_FFFFL);
    }
}
