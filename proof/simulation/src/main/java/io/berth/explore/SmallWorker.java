package io.berth.explore;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.simulation.Wire;
import io.berth.simulation.WorkerSandboxes;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.RunningWorker;
import io.berth.simulation.model.SandboxRun;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.WorkerOutput;
import io.berth.worker.protocol.WorkerProtocol;
import io.berth.worker.protocol.WorkerSettings;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A worker process: the real protocol class with sandboxes that the explorer controls. */
final class SmallWorker extends SmallPeer implements WorkerOutput, RunningWorker {
    private static final String HOST = "10.0.0.";
    static final int SANDBOX_MB = 128;

    final int number;
    private final int maxSandboxes;
    private WorkerProtocol protocol;
    private SmallSandboxes sandboxes;
    private int life;
    private boolean reconnects;
    private boolean halts;

    SmallWorker(final SmallWorld world, final int index, final int number, final int maxSandboxes) {
        super(world, index, "worker-" + number);
        this.number = number;
        this.maxSandboxes = maxSandboxes;
        begin();
    }

    static int numberOf(final String endpoint) {
        return Integer.parseInt(endpoint.substring(HOST.length(), endpoint.indexOf(':'))) - 1;
    }

    SmallSandboxes sandboxes() {
        return sandboxes;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public long incarnation() {
        return protocol.incarnation();
    }

    @Override
    public List<SandboxRun> runs() {
        return sandboxes.runs();
    }

    /** Returns a hash of the worker's externally visible state. */
    long signature() {
        return running
                ? SequenceHash.of(
                        protocol.state().ordinal(),
                        (protocol.holdsLease(localNowNs()) ? 1 : 0)
                                + 2L * protocol.running()
                                + 16L * protocol.sandboxes())
                : -1;
    }

    void checkCounts() {
        if (running && protocol.counts().doubleGranted != 0) {
            throw new CheckFailure(name + " detected a slot that was granted twice");
        }
    }

    // ---- the process

    private void begin() {
        sandboxes = new SmallSandboxes(world, this);
        protocol =
                new WorkerProtocol(
                        WorkerSettings.defaults(
                                        name,
                                        HOST + (number + 1) + ":9000",
                                        0,
                                        maxSandboxes * SANDBOX_MB,
                                        maxSandboxes)
                                .with(
                                        s -> {
                                            s.stuckAfterNs = 500 * MS;
                                            s.drainNs = 3 * SECOND;
                                            s.resendNs = 1_200 * MS;
                                            s.confirmNs = 0;
                                            s.batchWindowNs = 0;
                                            s.resultKeptNs = 5 * SECOND;
                                            s.resultBudgetBytes = 1L << 20;
                                            s.unansweredNs = 4 * SECOND;
                                            s.maxPendingEvents = 64;
                                        }),
                        this,
                        sandboxes,
                        world.wire.verifier(name),
                        this::entropy);
    }

    /** Kills the process, together with its session and sandboxes. */
    void crash() {
        world.trace(name, () -> "dies");
        running = false;
        life++;
        if (link != null) {
            final Link lost = link;
            link = null;
            lost.clear();
            world.log.closeLater(lost);
        }
        sandboxes = new SmallSandboxes(world, this);
        world.clearLanesOf(this);
    }

    /** Restarts the process and opens a session. */
    void start() {
        running = true;
        reconnects = false;
        halts = false;
        begin();
        connect();
    }

    @Override
    Object protocol() {
        return protocol;
    }

    @Override
    void onConnected(final long sessionId) {
        protocol.onConnected(localNowNs());
    }

    @Override
    void onDisconnected() {
        protocol.onDisconnected(localNowNs());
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
        int work = sandboxes.finishStops() ? 1 : 0;
        for (final SandboxRun run : runs()) {
            if (run.mayWrite() && run.written == 0) { // The rest is sent when the run ends.
                protocol.onResultPart(
                        localNowNs(), run.sandboxId, run.slot, run.token, run.next(Long.BYTES));
            }
        }
        work += protocol.poll(localNowNs());
        if (halts) {
            crash();
            return 1;
        }
        if (reconnects) {
            reconnects = false;
            if (link != null) {
                loseLink();
            }
            if (!held) {
                connect();
            }
            work++;
        }
        return work;
    }

    @Override
    void digest(final SequenceHash hash) {
        hash.add(life);
        sandboxes.digest(hash);
    }

    // ---- messages from callers

    void onCaller(final byte[] message, final int client) {
        protocol.onCallerMessage(
                localNowNs(), client, new UnsafeBuffer(message), 0, message.length);
    }

    // ---- sandbox events

    void started(final WorkerSandboxes.Sandbox sandbox) {
        world.trace(name, () -> "has started a sandbox");
        sandbox.ready = true;
        protocol.onSandboxStarted(localNowNs(), sandbox.id);
    }

    void startFailed(final WorkerSandboxes.Sandbox sandbox) {
        world.trace(name, () -> "could not start a sandbox");
        sandboxes.remove(sandbox);
        protocol.onSandboxStartFailed(localNowNs(), sandbox.id);
    }

    void sandboxStopped(final long sandboxId) {
        world.trace(name, () -> "has stopped a sandbox");
        protocol.onSandboxStopped(localNowNs(), sandboxId);
    }

    void runEnded(final SandboxRun run) {
        protocol.onRunEnded(localNowNs(), run.sandboxId, run.slot, run.token, true, run.result());
    }

    // ---- protocol output

    @Override
    public boolean sendToBalancer(final DirectBuffer message, final int length) {
        world.checker.onSaid(this, message);
        return say(message, length);
    }

    @Override
    public boolean sendBookingUse(final DirectBuffer message, final int length) {
        return !world.scenario.bookings && world.scenario.perSandbox == 1
                || sendToBalancer(message, length);
    }

    @Override
    public void seekSession() {
        reconnects = true;
    }

    @Override
    public boolean sendToCaller(final long replyTo, final DirectBuffer message, final int length) {
        final SmallClient client = world.client((int) replyTo);
        final byte[] copy = Wire.copy(message, length);
        world.lane(client.index, number)
                .toClient
                .addLast(
                        new PayloadLane.Message(
                                copy, world.objectDigest.of(copy), () -> client.onReply(copy)));
        return true;
    }

    @Override
    public void halt(final HaltReason reason) {
        halts = true;
    }
}
