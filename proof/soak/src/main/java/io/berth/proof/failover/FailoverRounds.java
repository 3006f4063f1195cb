package io.berth.proof.failover;

import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.PlacementGap;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Runs failover rounds. Each waits for a healthy cluster, kills or pauses a node, brings it back,
 * and waits until it has the same state as the other nodes.
 */
public final class FailoverRounds {
    private static final Duration CALM = Duration.ofSeconds(1);
    private static final int MAX_DELAY_MS = 500;

    private final FailoverSettings settings;
    private final Harness harness;
    private final LocalCluster cluster;
    private final BackgroundLoad load;
    private final PlacementGap gap;
    private final ElectionTimer watch;
    private final Random random;

    /** {@code gap} must already be receiving the load's finished calls. */
    public FailoverRounds(
            final FailoverSettings settings,
            final Harness harness,
            final BackgroundLoad load,
            final PlacementGap gap,
            final ElectionTimer watch) {
        this.settings = settings;
        this.harness = harness;
        cluster = harness.cluster();
        this.load = load;
        this.gap = gap;
        this.watch = watch;
        random = new Random(settings.seed());
    }

    /** Runs one round. Rounds are numbered from 1. */
    public FailoverRound round(final int number) {
        harness.awaitHealthy();
        harness.await(
                "all workers to be ACTIVE",
                () -> harness.operator().status().workersActive() >= cluster.workers().size());
        load.awaitFlowing(CALM, Harness.LIMIT);
        final int node = settings.target().choose(cluster.ids(), harness.leader().node(), random);
        final boolean leads = node == cluster.leader().orElse(-1);
        final LocalProcess process = cluster.node(node);
        // A random delay keeps the faults out of phase with heartbeats and timer ticks.
        harness.pass(Duration.ofMillis(random.nextInt(MAX_DELAY_MS)));
        final long resentBefore = load.counters().invokesResent();
        watch.strike(System.nanoTime());
        final long strikeNs = harness.strike(settings.signal(), process);
        if (leads) {
            harness.await("a new leader", () -> watch.elected() != null);
        }
        final long catchUpMs = comeBack(process, node, strikeNs);
        final boolean equal = harness.haveOneState();
        load.awaitFlowing(CALM, Harness.LIMIT);
        final PlacementGap.Gap longest = gap.longest(strikeNs, System.nanoTime());
        final FailoverRound round =
                new FailoverRound(
                        number,
                        leads ? "leader" : "follower",
                        node,
                        settings.signal().name(),
                        TimeUnit.NANOSECONDS.toMillis(longest.ns()),
                        leads ? watch.elected() : null,
                        leads ? firstPlacementMs(longest) : null,
                        catchUpMs,
                        load.counters().invokesResent() - resentBefore,
                        equal,
                        strikeNs);
        harness.step(
                "round %d of %d: SIG%s to node %d (%s): gap %d ms%s, caught up after %d ms",
                number,
                settings.strikes(),
                settings.signal(),
                node,
                round.target(),
                round.gapMs(),
                leads ? ", election " + round.phases().electionMs() + " ms" : "",
                catchUpMs);
        return round;
    }

    /** Returns the time from the election to the gap's end, or 0 if the gap does not span it. */
    private Long firstPlacementMs(final PlacementGap.Gap longest) {
        final long ns = longest.toNs() - watch.electedNs();
        return ns < 0 || longest.fromNs() > watch.electedNs()
                ? 0
                : TimeUnit.NANOSECONDS.toMillis(ns);
    }

    /** Restarts or resumes the node, and returns the milliseconds that it took to catch up. */
    private long comeBack(final LocalProcess process, final int node, final long strikeNs) {
        if (settings.signal() == Signal.STOP) {
            harness.pass(settings.stall().minusMillis(Harness.msSince(strikeNs)));
            final long backNs = harness.strike(Signal.CONT, process);
            harness.awaitCaughtUp(node);
            return Harness.msSince(backNs);
        }
        harness.await(process.name() + " to exit", () -> !process.isRunning());
        load.awaitFlowing(CALM, Harness.LIMIT);
        return harness.startAgain(node);
    }
}
