package io.berth.proof.simulate;

import io.berth.proof.trace.TraceRandom;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.WorkerCounts;
import io.berth.worker.protocol.WorkerOutput;
import io.berth.worker.protocol.WorkerProtocol;
import io.berth.worker.protocol.WorkerSettings;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.agrona.DirectBuffer;

/**
 * The real protocol of a worker over {@link SimulatedSandboxes}. The protocol gets only samples of
 * CPU time, and decides itself what to report and when.
 */
final class SimulatedWorker implements WorkerOutput {
    private static final long ROUND_NS = 250_000_000L;
    private static final int MAX_SANDBOXES = 1 << 16;
    private static final int WORKER_PART = -7;

    /** Without real timing, the sampling interval grows by this factor while nothing changes. */
    private static final int QUIET_ROUND_FACTOR = 8;

    private static final long LONGEST_ROUND_NS = 512 * ROUND_NS;

    final String endpoint;
    final WorkerProtocol protocol;

    private final Timeline time;
    private final int cores;
    private final SimulatedThread thread;
    private final boolean hasRealTiming;
    private final SimulatedSandboxes sandboxes;
    private final SimulatedBalancer.Session session;
    private final LongFunction<Consumer<DirectBuffer>> clients;
    private final Timeline.Link toClients;
    private final Timeline.Alarm wake;
    private final Timeline.Alarm round;
    private long roundAtNs;
    private long roundNs = ROUND_NS;
    private long changes;
    private int held;

    /** {@code clients} maps a client's index to the receiver of its messages. */
    SimulatedWorker(
            final int index,
            final SimulatedFleet fleet,
            final SimulatedBalancer balancer,
            final LongFunction<Consumer<DirectBuffer>> clients) {
        final DaySettings settings = fleet.settings();
        final TraceRandom random = TraceRandom.of(settings.seed(), index, WORKER_PART);
        this.clients = clients;
        time = fleet.time();
        cores = settings.cpus().coresOf(index);
        hasRealTiming = settings.callers().hasRealTiming();
        endpoint = "127.0.0.1:" + (index + 1);
        toClients = time.new Link(Timeline.DIRECT_DELAY_NS);
        wake = time.new Alarm(this::poll);
        round = time.new Alarm(this::sample);
        sandboxes = new SimulatedSandboxes(fleet, index, this::poll);
        thread = new SimulatedThread(fleet.cpus().get(index), fleet.overheads().messageNs());
        protocol =
                new WorkerProtocol(
                        protocolSettings(index, settings),
                        this,
                        sandboxes,
                        run -> true,
                        random::nextLong);
        sandboxes.tell(protocol);
        session = balancer.connect(this::onBalancerMessage);
        roundAtNs = (long) (random.nextDouble() * ROUND_NS);
        round.set(roundAtNs);
        protocol.onConnected(time.nowNs());
        poll();
    }

    private WorkerSettings protocolSettings(final int index, final DaySettings settings) {
        final WorkerSettings defaults =
                WorkerSettings.defaults(
                        "worker-" + index,
                        endpoint,
                        index % settings.zones(),
                        settings.memoryMb(),
                        Math.min(settings.memoryMb(), MAX_SANDBOXES));
        return hasRealTiming
                ? defaults.with(s -> s.unansweredNs = DaySettings.DAY_NS)
                : defaults.with(
                        s -> {
                            s.batchWindowNs = 0;
                            s.reportIntervalNs = DaySettings.DAY_NS;
                            s.unansweredNs = DaySettings.DAY_NS;
                        });
    }

    private void onBalancerMessage(final DirectBuffer message) {
        protocol.onBalancerMessage(time.nowNs(), message, 0);
        poll();
    }

    void onClientMessage(final int client, final DirectBuffer message) {
        thread.execute(
                () -> {
                    protocol.onCallerMessage(time.nowNs(), client, message, 0, message.capacity());
                    poll();
                });
    }

    private void poll() {
        final long nowNs = time.nowNs();
        protocol.poll(nowNs);
        if (hasRealTiming) {
            wake.set(nowNs + Math.max(1, protocol.untilDueNs(nowNs, DaySettings.DAY_NS)));
        } else {
            sampleSoonAfterChange(nowNs);
        }
    }

    /**
     * Restores the normal sampling interval after a change. Otherwise sampling backs off, because
     * most of a day's 345,600 samples per worker would be identical; that can only make the
     * balancer's view staler. Without message delays, the protocol needs no other timed polls.
     */
    private void sampleSoonAfterChange(final long nowNs) {
        final WorkerCounts counts = protocol.counts();
        final long newChanges =
                counts.begun + counts.completed + counts.sandboxesStarted + counts.sandboxesGone;
        if (newChanges != changes || protocol.sandboxes() != held) {
            changes = newChanges;
            held = protocol.sandboxes();
            roundNs = ROUND_NS;
            round.set(Math.min(round.dueNs(), nowNs + ROUND_NS - (nowNs - roundAtNs) % ROUND_NS));
        }
    }

    private void sample() {
        sandboxes.sample(protocol.load(), cores);
        roundAtNs = time.nowNs();
        if (!hasRealTiming) {
            roundNs = Math.min(LONGEST_ROUND_NS, roundNs * QUIET_ROUND_FACTOR);
        }
        round.set(roundAtNs + roundNs);
        poll();
    }

    @Override
    public boolean sendToBalancer(final DirectBuffer message, final int length) {
        session.send(message, length);
        return true;
    }

    @Override
    public boolean sendBookingUse(final DirectBuffer message, final int length) {
        return sendToBalancer(message, length);
    }

    @Override
    public boolean sendToCaller(final long replyTo, final DirectBuffer message, final int length) {
        toClients.send(message, 0, length, clients.apply(replyTo));
        return true;
    }

    @Override
    public void seekSession() {
        throw new IllegalStateException("the balancer did not respond to worker " + endpoint);
    }

    @Override
    public void halt(final HaltReason reason) {
        throw new IllegalStateException("worker " + endpoint + " halts: " + reason);
    }
}
