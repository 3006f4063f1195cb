package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.client.protocol.CallOutcome;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.ClientProtocol;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.InvokeRequest;
import io.berth.client.protocol.PingResult;
import io.berth.client.protocol.Placement;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.model.SimulatedCall;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.model.Transfer;
import io.berth.simulation.workload.FunctionCatalog;
import io.berth.worker.history.History;
import io.berth.worker.history.SourceKind;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A client process: the real protocol class, with callers that call at random. */
final class SimulatedClient extends SimulatedProcess implements TransferringClient {
    private static final int MIN_PAYLOAD = 16;
    private static final int[] AGAIN_PER_MILLE = {0, 700, 980};

    private final World world;
    private final Map<Long, SimulatedCall> open = new TreeMap<>();
    private final InvokeRequest request = new InvokeRequest();
    private final SimulationRandom habits;

    /** Whether calls are uniform, and callers call again immediately while they are served. */
    private final boolean isSteady;

    /** Chance, per mille, that a caller calls the function again after a call ends. */
    private int againPerMille;

    private boolean callsAgain = true;
    private boolean isPlain;
    ClientProtocol protocol;

    /** The worker that counts as sharing this process, or null. */
    SimulatedWorker ownWorker;

    private History history;
    private boolean closed;
    private Transfer next;

    SimulatedClient(final World world, final String name) {
        super(name, world.time, world.random(name), world.trace, world.cluster);
        this.world = world;
        isSteady =
                world.settings.hasSteadyCallers()
                        || world.settings.isSaturated()
                                && world.random(name + " steady").perMille(750);
        habits = world.random(name + " again");
    }

    // ---- callers

    SimulatedCall call(
            final String function,
            final long deadlineNs,
            final long beginWithinNs,
            final boolean mayWait,
            final boolean safeToRepeat) {
        return call(random, function, deadlineNs, beginWithinNs, mayWait, safeToRepeat);
    }

    private SimulatedCall call(
            final SimulationRandom act,
            final String function,
            final long deadlineNs,
            final long beginWithinNs,
            final boolean mayWait,
            final boolean safeToRepeat) {
        final SimulatedCall call =
                new SimulatedCall(
                        world.nextCallNumber(),
                        name(),
                        function,
                        safeToRepeat,
                        transfer(act),
                        time.nowNs() + deadlineNs);
        world.checker.onCall(call);
        if (!isPlain && world.settings.transfers() && act.perMille(200)) {
            pause(act, call);
        }
        request.reset()
                .functionHandle(protocol.function(FunctionCatalog.tenantOf(function), function))
                .payloadLength(call.transfer.payloadLength())
                .wantsStream(call.transfer.isStream())
                .deadlineNs(deadlineNs)
                .beginWithinNs(beginWithinNs)
                .mayWait(mayWait)
                .safeToRepeat(safeToRepeat)
                .priority(act.below(3))
                .zone(act.perMille(700) ? InvokeRequest.ANY_ZONE : act.below(3));
        if (world.settings.routing()) {
            RoutingOperator.route(act, call, request);
        }
        if (isPlain) {
            request.priority(1).zone(InvokeRequest.ANY_ZONE);
        } else if (isSteady) {
            request.zone(InvokeRequest.ANY_ZONE);
        }
        trace.add(name(), () -> call + ", with a deadline of " + deadlineNs / MS + "ms");
        open.put(call.number, call);
        SimulatedHistory.asked(history, call, deadlineNs);
        call.callId = protocol.invoke(localNowNs(), request, call);
        return call;
    }

    /** Sets the payload and result sizes of the next call. */
    void carryNext(final Transfer transfer) {
        next = transfer;
    }

    private Transfer transfer(final SimulationRandom act) {
        final Transfer asked = next;
        next = null;
        if (asked != null) {
            return asked;
        }
        if (!isPlain && world.settings.transfers() && act.perMille(300)) {
            return Transfer.any(act);
        }
        return Transfer.small(
                isPlain || isSteady ? MIN_PAYLOAD : (int) act.between(MIN_PAYLOAD, 64));
    }

    /** Makes the caller withhold part of the payload and stop reading the stream for a while. */
    private void pause(final SimulationRandom act, final SimulatedCall call) {
        call.available = act.below(call.available);
        call.isReading = false;
        later(
                act.between(0, 4 * SECOND),
                () -> {
                    call.available = call.transfer.payloadLength();
                    call.isReading = true;
                });
    }

    /** Makes or cancels calls at random. */
    void actAtRandom(final SimulationRandom act) {
        if (!isResponsive() || closed) {
            return;
        }
        if (!open.isEmpty() && act.perMille(120)) {
            cancel(new ArrayList<>(open.values()).get(act.below(open.size())));
            return;
        }
        final int burst = act.perMille(100) ? (int) act.between(2, 8) : 1;
        for (int i = 0; i < burst && open.size() < world.settings.maxOpenCallsPerClient(); i++) {
            final long deadlineNs = deadlineNs(act);
            final SimulatedCall call = call(act, world.operator.publisher.toCall(act), deadlineNs);
            if (act.perMille(40) && call.isOpen()) {
                cancel(call);
            }
        }
    }

    private static long deadlineNs(final SimulationRandom act) {
        return act.between(300 * MS, act.perMille(500) ? 3 * SECOND : 25 * SECOND);
    }

    private SimulatedCall call(
            final SimulationRandom act, final String function, final long deadlineNs) {
        return call(
                act,
                function,
                deadlineNs,
                act.perMille(300) ? act.between(50 * MS, deadlineNs) : 0,
                act.perMille(world.settings.isSaturated() ? 600 : 850),
                act.perMille(250));
    }

    /** May call the same function again, which produces the traffic that bookings serve. */
    private void perhapsCallAgain(final SimulatedCall ended) {
        final boolean hasRun = ended.end == ClientEnd.RAN;
        final int perMille = !isSteady ? againPerMille : hasRun ? 980 : 300;
        if ((world.settings.bookings() || isSteady) && callsAgain && habits.perMille(perMille)) {
            later(
                    hasRun && (isSteady || habits.perMille(800))
                            ? 0
                            : habits.between(0, 2 * SECOND),
                    () -> {
                        if (callsAgain && !closed) {
                            call(habits, ended.function, deadlineNs(habits));
                        }
                    });
        }
    }

    /** Sets up a scripted test before the start: many slots, uniform calls, no follow-up calls. */
    void makePlain() {
        isPlain = true;
        callsAgain = false;
    }

    void stopCallingAgain() {
        callsAgain = false;
    }

    void cancel(final SimulatedCall call) {
        trace.add(name(), () -> "cancels " + call.number);
        call.cancelled = true;
        protocol.cancel(localNowNs(), call.callId);
    }

    /** Closes the client gracefully. Every open call must then end. */
    void close() {
        closed = true;
        protocol.close(localNowNs());
    }

    int openCalls() {
        return open.size();
    }

    // ---- the process

    @Override
    protected void onStart() {
        schemaVersion = world.schemaVersion(this);
        closed = false;
        history = world.history.begin(SourceKind.CLIENT, name());
        final SimulationRandom entropy = random.fork();
        againPerMille = AGAIN_PER_MILLE[habits.below(AGAIN_PER_MILLE.length)];
        final int slots = !isPlain && random.perMille(500) ? 4 : 32;
        protocol =
                new ClientProtocol(
                        ClientSettings.defaults()
                                .withSlots(slots, !isPlain && random.perMille(300) ? 0 : 64)
                                .withBookings(world.settings.bookings())
                                .with(draft -> draft.standingBookings = world.settings.outages()),
                        this,
                        entropy::nextLong);
    }

    @Override
    protected void onCrash() {
        world.history.gone(name());
        for (final SimulatedCall call : open.values()) {
            call.abandoned = true;
        }
        open.clear();
    }

    @Override
    protected void onStall(final long durationNs) {
        for (final SimulatedCall call : open.values()) {
            call.dueNs = Math.max(call.dueNs, time.nowNs() + durationNs);
        }
    }

    @Override
    protected void onPoll() {
        protocol.poll(localNowNs());
    }

    @Override
    protected void onConnected() {
        protocol.onSessionConnected(localNowNs(), session().id);
    }

    @Override
    protected void onDisconnected() {
        protocol.onSessionLost(localNowNs());
    }

    @Override
    protected void onNewLeader(final long term) {
        protocol.onNewLeader(localNowNs(), term);
    }

    // ---- messages from the balancer

    @Override
    protected void onMessage(final Call message, final byte[] bytes) {
        world.wire.deliver(protocol, localNowNs(), bytes);
    }

    // ---- messages from workers

    void onReply(final byte[] message) {
        checkReadable(message);
        protocol.onWorkerMessage(
                localNowNs(),
                (endpoint, name) -> true,
                new UnsafeBuffer(message),
                0,
                message.length,
                null);
    }

    // ---- protocol output

    @Override
    public boolean sendToBalancer(
            final DirectBuffer message, final int length, final boolean isQuestion) {
        return session() != null && cluster.send(session(), message, length);
    }

    @Override
    public long ownWorkerId() {
        return ownWorker == null || ownWorker.protocol() == null
                ? 0
                : ownWorker.protocol().workerId();
    }

    @Override
    public int versionOf(final Placement placement) {
        final SimulatedWorker worker = world.workerAt(placement.endpoint);
        return worker.statesVersion ? Math.min(schemaVersion, worker.schemaVersion()) : 2;
    }

    @Override
    public boolean sendRun(final Placement placement, final Object attachment) {
        final SimulatedCall call = (SimulatedCall) attachment;
        return send(placement, call, sent -> world.wire.run(sent, call.payload()));
    }

    @Override
    public boolean sendOpenRun(
            final Placement placement,
            final Object attachment,
            final InvokeRequest asked,
            final long payloadId) {
        final SimulatedCall call = (SimulatedCall) attachment;
        return send(
                placement,
                call,
                sent -> world.wire.openRun(sent, asked, payloadId, call.payload()));
    }

    @Override
    public boolean sendBulk(
            final Placement placement, final DirectBuffer message, final int length) {
        final SimulatedWorker worker = world.workerAt(placement.endpoint);
        final byte[] copy = Wire.copy(message, length);
        final long replyTo = -world.replyTo(this, life());
        return world.payloads.sendBulk(
                name(), worker, length, toLife -> worker.onCaller(copy, replyTo));
    }

    private boolean send(
            final Placement placement,
            final SimulatedCall call,
            final Function<Placement, byte[]> encoder) {
        final SimulatedWorker worker = world.workerAt(placement.endpoint);
        SimulatedHistory.leaves(history, call, placement);
        if (placement.isPipelined) {
            world.coverage.add(LoadEvent.PIPELINED_RUNS);
        }
        final Placement copy = new Placement();
        copy.copyFrom(placement);
        if (random.perMille(world.settings.forgedMacPerMille())) {
            copy.mac[random.below(Placement.MAC_LENGTH)] ^= 1;
            world.counts.add(FaultKind.FORGED_PLACEMENTS);
        }
        final byte[] message = encoder.apply(copy);
        final long replyTo = world.replyTo(this, life());
        trace.add(
                name(), () -> "sends the payload of " + copy.invocationId + " to " + worker.name());
        return world.payloads.send(name(), worker, toLife -> worker.onCaller(message, replyTo));
    }

    @Override
    public boolean sendResultAck(final Placement placement) {
        final SimulatedWorker worker = world.workerAt(placement.endpoint);
        final byte[] message = world.wire.resultAck(placement);
        return world.payloads.send(name(), worker, toLife -> worker.onCaller(message, 0));
    }

    @Override
    public PingResult sendPing(final Placement placement) {
        final SimulatedWorker worker = world.workerAt(placement.endpoint);
        final long replyTo = world.replyTo(this, life());
        return world.wire.ping(
                placement,
                versionOf(placement),
                message ->
                        world.payloads.send(
                                name(), worker, toLife -> worker.onCaller(message, replyTo)));
    }

    @Override
    public void callEnded(final CallOutcome outcome) {
        final SimulatedCall call = (SimulatedCall) outcome.attachment();
        trace.add(name(), endText(outcome, call));
        open.remove(call.number);
        SimulatedHistory.ended(history, call, outcome);
        world.checker.onCallEnded(call, outcome);
        call.dropBytes();
        perhapsCallAgain(call);
    }

    private static Supplier<String> endText(final CallOutcome outcome, final SimulatedCall call) {
        final ClientEnd end = outcome.end();
        final Object reason = outcome.reason();
        return () -> call + " ended " + end + " " + reason;
    }
}
