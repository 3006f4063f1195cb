package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.history.HistoryFeed;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunEnd;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.OfferServerDecoder;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.RunningWorker;
import io.berth.simulation.model.SandboxRun;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.workload.Workload;
import io.berth.wire.BookingMark;
import io.berth.worker.WorkerRecorder;
import io.berth.worker.history.SourceKind;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.PlacementVerifier;
import io.berth.worker.protocol.ServerOffer;
import io.berth.worker.protocol.WorkerOutput;
import io.berth.worker.protocol.WorkerProtocol;
import io.berth.worker.protocol.WorkerSettings;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A worker process: the real protocol class over simulated sandboxes. */
public final class SimulatedWorker extends SimulatedProcess implements WorkerOutput, RunningWorker {
    private static final String NETWORK = "10.0.";
    private static final int HOSTS = 250;
    private static final int PORT = 9_000;

    /** Whether the worker has the IP address of the first one, from its next start on. */
    boolean isOnFirstHost;

    /** Whether a poll follows the end of a run at once, as in a real worker. */
    boolean pollsAfterRuns;

    /** The share of its unshared sandboxes that take runs ahead. */
    int takesAheadPerMille = 500;

    /** What the process offers until its next restart. */
    List<ServerOffer> offers = List.of();

    private final World world;
    private final String registeredName;
    private final int place;
    private final int number;

    private PlacementVerifier verifier;
    private WorkerProtocol protocol;
    private SimulatedSandboxes sandboxes;
    private SimulatedCpu cpu;
    private SimulatedMeter meter;
    private HistoryFeed history;
    private Workload.Shape shape;
    private boolean retired;
    private long retiredIncarnation;

    /** If false, its clients know only the version that a connection shows before a response. */
    boolean statesVersion = true;

    /**
     * @param name the unique name of the process.
     * @param registeredName the name that the worker sends in its Hello.
     * @param place the worker's index in the fleet, which determines its size and zone.
     * @param number the index of the process, which determines its endpoint.
     */
    SimulatedWorker(
            final World world,
            final String name,
            final String registeredName,
            final int place,
            final int number) {
        super(name, world.time, world.random(name), world.trace, world.cluster);
        this.world = world;
        this.registeredName = registeredName;
        this.place = place;
        this.number = number;
    }

    static int numberOf(final String endpoint) {
        final int dot = endpoint.indexOf('.', NETWORK.length());
        return Integer.parseInt(endpoint.substring(NETWORK.length(), dot)) * HOSTS
                + Integer.parseInt(endpoint.substring(dot + 1, endpoint.indexOf(':')))
                - 1
                + Integer.parseInt(endpoint.substring(endpoint.indexOf(':') + 1))
                - PORT;
    }

    private String endpoint() {
        final int host = isOnFirstHost ? 0 : number;
        return NETWORK + host / HOSTS + '.' + (host % HOSTS + 1) + ':' + (PORT + number - host);
    }

    String registeredName() {
        return registeredName;
    }

    int place() {
        return place;
    }

    /** Marks this process as replaced, so that it does not restart after it exits. */
    void retire() {
        retired = true;
        retiredIncarnation = protocol.incarnation();
        history.superseded();
    }

    @Override
    public boolean isRetired() {
        return retired;
    }

    boolean holdsSandboxes() {
        return sandboxes.count() > 0;
    }

    public WorkerProtocol protocol() {
        return protocol;
    }

    @Override
    public long incarnation() {
        return protocol.incarnation();
    }

    @Override
    public List<SandboxRun> runs() {
        return sandboxes.runs();
    }

    /** Returns the capacity and labels that the worker has until its next restart. */
    Workload.Shape shape() {
        return shape;
    }

    public SimulatedSandboxes sandboxes() {
        return sandboxes;
    }

    /** Returns the worker's CPUs, or null if the simulation does not model CPUs. */
    public SimulatedCpu cpu() {
        return cpu;
    }

    /** Returns the CPU meter, or null if this process reports no load. */
    public SimulatedMeter meter() {
        return meter;
    }

    /** Gives the process CPUs and, if {@code isMetered}, a meter that reports their load. */
    void installCpus(final SimulationRandom ofCpus, final boolean isMetered) {
        cpu = new SimulatedCpu(time, this, ofCpus);
        meter = isMetered ? new SimulatedMeter(this, cpu, ofCpus) : null;
    }

    /** Starts a graceful stop. The process exits when it has drained, and restarts later. */
    void drain() {
        trace.add(name(), () -> "drains");
        protocol.drain(localNowNs());
    }

    // ---- the process

    @Override
    protected void onStart() {
        final SimulationRandom entropy = random.fork();
        shape = world.workload.drawingFrom(random).worker(place);
        sandboxes = new SimulatedSandboxes(world, this, random.fork());
        history = world.history.begin(SourceKind.WORKER, name());
        verifier = world.wire.verifier(registeredName);
        protocol =
                new WorkerProtocol(
                        WorkerSettings.defaults(
                                        registeredName,
                                        endpoint(),
                                        place % 3,
                                        shape.memoryMb(),
                                        shape.maxSandboxes())
                                .with(
                                        s -> {
                                            s.maxStuck = (int) random.between(0, 3);
                                            s.drainNs = 3 * SECOND;
                                            s.labels = shape.labels();
                                        }),
                        this,
                        sandboxes,
                        verifier,
                        entropy::nextLong,
                        new WorkerRecorder(history, name()));
        schemaVersion = world.schemaVersion(this);
        if (world.settings.routing()) {
            offers = RoutingOperator.offers(world.random(name() + " offers " + life()));
            protocol.offer(offers);
        }
        cpu = null;
        meter = null;
        if (world.settings.cpus()) {
            final SimulationRandom ofCpus = world.random(name() + " cpus " + life());
            installCpus(ofCpus, ofCpus.perMille(900));
        }
    }

    @Override
    protected void onStall(final long durationNs) {
        world.history.stands(name(), true);
    }

    @Override
    protected void onResume() {
        world.history.stands(name(), false);
    }

    @Override
    protected void onCrash() {
        world.history.gone(name());
        world.servers.abandon(runs());
        sandboxes = new SimulatedSandboxes(world, this, random.fork());
    }

    @Override
    protected void onPoll() {
        protocol.poll(localNowNs());
        world.checker.onWorkerTurn(this);
        if (retired && protocol.incarnation() != retiredIncarnation) {
            // The worker would register a new incarnation under its successor's name.
            crash();
        }
    }

    @Override
    protected void onConnected() {
        protocol.onConnected(localNowNs());
    }

    @Override
    protected void onDisconnected() {
        protocol.onDisconnected(localNowNs());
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

    // ---- messages from callers

    void onCaller(final byte[] message, final long replyTo) {
        checkReadable(message);

        protocol.onCallerMessage(
                localNowNs(), replyTo, new UnsafeBuffer(message), 0, message.length);
    }

    /**
     * Returns whether the starting run has an authentic placement and a payload of the placed
     * length. A booking's placement states no length.
     */
    public boolean mayBelieveThePayload() {
        final RunDecoder run = sandboxes.beginning;
        final long length = run.payloadLength();
        return (BookingMark.isBooking(length) || sandboxes.beginningLength == length)
                && verifier.verify(run);
    }

    // ---- sandbox events

    /** Schedules a sandbox event. A crash of the worker cancels the event. */
    void inside(final long delayNs, final Runnable action) {
        later(delayNs, action);
    }

    void sandboxStarted(final long sandboxId) {
        protocol.onSandboxStarted(localNowNs(), sandboxId);
    }

    void sandboxStartFailed(final long sandboxId) {
        protocol.onSandboxStartFailed(localNowNs(), sandboxId);
    }

    void sandboxStopped(final long sandboxId) {
        protocol.onSandboxStopped(localNowNs(), sandboxId);
    }

    void runEnded(final SandboxRun run, final RunEnd end) {
        if (pollsAfterRuns) {
            inside(0, this::onPoll);
        }
        protocol.onRunEnded(
                localNowNs(),
                run.sandboxId,
                run.slot,
                run.token,
                end == RunEnd.COMPLETED,
                run.result());
    }

    // ---- protocol output

    @Override
    public boolean sendToBalancer(final DirectBuffer message, final int length) {
        world.checker.onSaid(this, message);
        final boolean isSent = session() != null && cluster.send(session(), message, length);
        if (isSent) {
            world.checker.onSent(this, message);
        }
        return isSent;
    }

    /** Drops the message unless bookings or sharing are on; clients then get no bookings. */
    @Override
    public boolean sendBookingUse(final DirectBuffer message, final int length) {
        final boolean isOffer =
                new MessageHeaderDecoder().wrap(message, 0).templateId()
                        == OfferServerDecoder.TEMPLATE_ID;
        return !isOffer && !world.settings.bookings() && !world.settings.sharing()
                || sendToBalancer(message, length);
    }

    @Override
    public void seekSession() {
        seek(true);
    }

    @Override
    public void keepSession() {
        seek(false);
    }

    @Override
    public boolean sendToCaller(final long replyTo, final DirectBuffer message, final int length) {
        world.checker.onAnswered(this, message);
        return world.reply(this, replyTo, Wire.copy(message, length));
    }

    @Override
    public boolean takesChunks(final long replyTo) {
        return true;
    }

    @Override
    public void halt(final HaltReason reason) {
        trace.add(name(), () -> "halts: " + reason);
        final long halted = life();
        time.after(
                random.between(0, 20 * MS),
                () -> {
                    if (life() == halted) {
                        crash();
                        time.after(random.between(100 * MS, 5 * SECOND), this::startAgain);
                    }
                });
    }
}
