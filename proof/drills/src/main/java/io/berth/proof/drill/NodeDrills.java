package io.berth.proof.drill;

import io.berth.client.CellStatus;
import io.berth.client.FunctionInfo;
import io.berth.client.protocol.EndReason;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.ops.cluster.RollingRestart;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.ProcessIdentity;
import io.berth.ops.local.Signal;
import io.berth.ops.local.Supervisor;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.SandboxCount;
import io.berth.proof.load.LoadTally;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Drills that kill or pause the leader, a follower, a majority or all of the nodes. */
public final class NodeDrills {
    private static final long GAP_WINDOW_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long TERM_GAP_MS = 500;
    private static final long KILL_GAP_MS = 1_000;
    private static final long FAST_KILL_GAP_MS = 600;
    private static final Duration BURST_AFTER = Duration.ofMillis(500);
    private static final Duration BURST_RUN = Duration.ofMillis(1);
    private static final Duration LATE_LIMIT = Duration.ofSeconds(5);
    private static final int BURST = 2_000;
    private static final int BURST_UNDER_WAY = 300;
    private static final int MAX_ROUNDS = 6;
    private static final Duration DEADLINE = Duration.ofSeconds(3);
    private static final Duration SLOT_TIME = Duration.ofSeconds(2);
    private static final long UNDER_WAY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long LEASE_NS = TimeUnit.MILLISECONDS.toNanos(2_500);
    private static final long LATE_LIMIT_MS = 500;

    /** Tolerance for calls that time out early because timers round their deadlines. */
    private static final long EARLY_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** A client shortens the balancer's deadline by this much, so a rejection arrives in time. */
    private static final long REASON_AHEAD_NS = 100_000_000L;

    private NodeDrills() {}

    private static List<Integer> followers(final DrillContext ctx, final NodeView leader) {
        return ctx.cluster().views().stream()
                .map(NodeView::node)
                .filter(node -> node != leader.node())
                .toList();
    }

    /** Returns the longest allowed time without a placement after the leader is killed. */
    private static long killGapMs(final DrillContext ctx) {
        return "fast".equals(ctx.settings().failoverProfile()) ? FAST_KILL_GAP_MS : KILL_GAP_MS;
    }

    private static void checkGap(final DrillContext ctx, final long gapMs, final long mostMs) {
        ctx.measured("gapMs", gapMs);
        ctx.checkTime(gapMs <= mostMs, "the gap is at most " + mostMs + " ms", gapMs + " ms");
    }

    // ---- the leader exits

    /**
     * Returns a drill that stops the leader with KILL or TERM under load and restarts it. Every
     * call must run, warm sandboxes must survive, and the node must catch up.
     */
    public static Drill leaderLoss(final Signal signal) {
        return new Drill(
                "leader-" + signal.name().toLowerCase(Locale.ROOT),
                "SIG"
                        + signal
                        + " of the leader: another node takes over, no call or warm sandbox is"
                        + " lost, and the node rejoins",
                ctx -> leaderLoss(ctx, signal));
    }

    private static void leaderLoss(final DrillContext ctx, final Signal signal) {
        final int rate = ctx.settings().ratePerSecond();
        final DrillLoad load = ctx.loggedLoad(ctx.shape());
        final DrillLoad booked = ctx.steadyLoad(5);
        final SandboxCount sandboxes = SandboxCount.of(ctx.cluster());
        final NodeView leader = ctx.leader();
        final long strikeNs = ctx.strike(signal, ctx.cluster().node(leader.node()));
        ctx.step("SIG%s to node %d, the leader of term %d", signal, leader.node(), leader.term());
        ctx.step("node %d is the leader", ctx.awaitLeaderAfter(leader.term()));
        load.awaitMoreEnds(2 * rate);
        ctx.measured("catchUpMs", ctx.startAgain(leader.node()));
        load.awaitMoreEnds(rate);
        load.stop();
        checkGap(
                ctx,
                load.longestGapMs(strikeNs, strikeNs + GAP_WINDOW_NS),
                signal == Signal.TERM ? TERM_GAP_MS : killGapMs(ctx));
        ctx.measured("resent", load.counters().invokesResent());
        ctx.checkAllRan(booked);
        ctx.measured("bookedGapMs", booked.longestGapMs(strikeNs, strikeNs + GAP_WINDOW_NS));
        ctx.checkAllRan(load);
        ctx.checkNoneGone(sandboxes);
    }

    // ---- the leader is paused

    /**
     * Returns a drill that pauses the leader (SIGSTOP) with requests in progress. After resuming,
     * the node must become a follower or restart, and its late responses must be ignored.
     *
     * @param wantsLateAnswers whether to repeat until late responses occur. This requires a stall
     *     shorter than the transport's liveness timeout of 10 s.
     */
    public static Drill leaderStall(final Duration stall, final boolean wantsLateAnswers) {
        return new Drill(
                "leader-stall-" + stall.toSeconds() + "s",
                "SIGSTOP of the leader for "
                        + stall.toSeconds()
                        + " s: it rejoins as a follower or restarts, and its late responses are"
                        + " ignored",
                ctx -> leaderStall(ctx, stall, wantsLateAnswers));
    }

    private static void leaderStall(
            final DrillContext ctx, final Duration stall, final boolean wantsLateAnswers) {
        ctx.supervise();
        final DrillLoad load = ctx.loggedLoad(ctx.shape());
        final DrillLoad booked = ctx.steadyLoad(3);
        final SandboxCount sandboxes = SandboxCount.of(ctx.cluster());
        long late = 0;
        long gapMs = 0;
        int round = 0;
        do {
            round++;
            final DrillLoad burst =
                    ctx.batch(
                            ctx.shape().withRunTime(BURST_RUN).withoutBookings(),
                            BURST,
                            BURST_AFTER);
            final long before = lateAnswers(ctx, load, burst);
            gapMs = Math.max(gapMs, stallOnce(ctx, stall, load, burst));
            // Late responses arrive as soon as the old leader resumes, or not at all.
            Await.until(LATE_LIMIT, () -> lateAnswers(ctx, load, burst) > before);
            final long lateNow = lateAnswers(ctx, load, burst) - before;
            ctx.measured("droppedByBurst", burst.counters().lowerTermDropped());
            late += lateNow;
            ctx.checkAllRan(burst);
            ctx.step("round %d: %d late responses dropped", round, lateNow);
        } while (wantsLateAnswers && late == 0 && round < MAX_ROUNDS);
        load.stop();
        ctx.checkAllRan(booked);
        ctx.measured("rounds", round);
        ctx.measured("lateAnswersDropped", late);
        checkGap(ctx, gapMs, killGapMs(ctx));
        ctx.check(
                late > 0 || !wantsLateAnswers,
                "the drill provokes late responses",
                "none in " + MAX_ROUNDS + " rounds");
        ctx.checkAllRan(load);
        ctx.checkNoneGone(sandboxes);
    }

    /**
     * Pauses the leader once, and returns the longest time without a placement during the pause.
     */
    private static long stallOnce(
            final DrillContext ctx,
            final Duration stall,
            final DrillLoad load,
            final DrillLoad burst) {
        final NodeView leader = ctx.leader();
        final LocalProcess node = ctx.cluster().node(leader.node());
        final int restarts = ctx.supervise().restarts(node);
        ctx.await("the burst", () -> burst.sent() >= BURST_UNDER_WAY);
        final long strikeNs = ctx.strike(Signal.STOP, node);
        ctx.step(
                "SIGSTOP to node %d, the leader of term %d, with %d calls of a burst open",
                leader.node(), leader.term(), burst.open());
        ctx.step("node %d is the leader", ctx.awaitLeaderAfter(leader.term()));
        ctx.pass(stall.minusNanos(Math.min(stall.toNanos(), System.nanoTime() - strikeNs)));
        final long endNs = ctx.strike(Signal.CONT, node);
        ctx.step("SIGCONT to node %d", leader.node());
        ctx.awaitCaughtUp(leader.node());
        ctx.measured("backMs", Harness.msSince(endNs));
        final NodeView view = ctx.cluster().view(leader.node());
        final int startedAgain = ctx.supervise().restarts(node) - restarts;
        ctx.step(
                "node %d is a %s of term %d%s",
                leader.node(),
                view.role(),
                view.term(),
                startedAgain > 0 ? ", after a restart" : "");
        ctx.measured("startedAgain", startedAgain);
        ctx.check(!view.isLeader(), "the paused leader becomes a follower", view);
        return load.longestGapMs(strikeNs, endNs);
    }

    private static long lateAnswers(
            final DrillContext ctx, final DrillLoad load, final DrillLoad burst) {
        return load.counters().lowerTermDropped()
                + burst.counters().lowerTermDropped()
                + ctx.cluster().sumOfWorkers("berth-worker-lower-term-dropped");
    }

    // ---- a follower is down

    /**
     * The delays that clients saw in a time window.
     *
     * @param gapMs the longest time in which calls waited but none was placed.
     * @param p99Us the 99th percentile from the intended start to the placement.
     */
    private record ClientView(long gapMs, long p99Us) {
        private static final long NOISE_GAP_MS = 50;
        private static final long NOISE_P99_US = 10_000;

        static ClientView of(
                final DrillContext ctx,
                final String prefix,
                final DrillLoad load,
                final long fromNs,
                final long toNs) {
            final ClientView view =
                    new ClientView(
                            load.longestGapMs(fromNs, toNs),
                            load.tally(fromNs, toNs).placement().percentileUs(99));
            ctx.measured(prefix + "GapMs", view.gapMs);
            ctx.measured(prefix + "P99Us", view.p99Us);
            return view;
        }

        /** Returns whether this window differs from a fault-free window only by noise. */
        boolean isNoiseBeside(final ClientView calm) {
            return gapMs <= 2 * calm.gapMs + NOISE_GAP_MS && p99Us <= 2 * calm.p99Us + NOISE_P99_US;
        }
    }

    /**
     * Returns a drill that kills (KILL) or pauses (STOP) a follower for {@code away}. Clients must
     * see no more than noise compared with a fault-free window of length {@code calm}.
     */
    public static Drill follower(final Signal signal, final Duration away, final Duration calm) {
        final boolean isStall = signal == Signal.STOP;
        return new Drill(
                isStall ? "follower-stall" : "follower-kill",
                (isStall
                                ? "SIGSTOP of a follower for " + away.toSeconds() + " s"
                                : "SIGKILL of a follower")
                        + ": clients see only normal jitter, and the follower catches up",
                ctx -> follower(ctx, signal, away, calm));
    }

    private static void follower(
            final DrillContext ctx, final Signal signal, final Duration away, final Duration calm) {
        final Supervisor supervisor = ctx.supervise();
        final DrillLoad load = ctx.steadyLoad(5);
        final SandboxCount sandboxes = SandboxCount.of(ctx.cluster());
        final NodeView leader = ctx.leader();
        final int follower = followers(ctx, leader).get(0);
        final LocalProcess node = ctx.cluster().node(follower);
        final long calmNs = System.nanoTime();
        ctx.pass(calm);
        final long strikeNs = ctx.strike(signal, node);
        ctx.step("SIG%s to node %d, a follower", signal, follower);
        ctx.pass(away);
        final long backNs = System.nanoTime();
        if (signal == Signal.STOP) {
            ctx.strike(Signal.CONT, node);
            ctx.awaitCaughtUp(follower);
        } else {
            ctx.startAgain(follower);
        }
        final long caughtUpNs = System.nanoTime();
        load.awaitMoreEnds(ctx.settings().ratePerSecond());
        final long term = ctx.leader().term();
        load.stop();
        ctx.measured("catchUpMs", TimeUnit.NANOSECONDS.toMillis(caughtUpNs - backNs));
        ctx.measured("startedAgain", supervisor.restarts(node));
        final ClientView before = ClientView.of(ctx, "calm", load, calmNs, strikeNs);
        final ClientView meanwhile = ClientView.of(ctx, "away", load, strikeNs, backNs);
        // Measured but not checked, because a starting JVM takes the CPUs of a small machine.
        ClientView.of(ctx, "back", load, backNs, caughtUpNs);
        ctx.checkTime(
                meanwhile.isNoiseBeside(before),
                "clients see only normal jitter (at most twice the baseline's"
                        + " longest gap plus 50 ms, and twice its p99 plus 10 ms)",
                "%s; baseline: %s".formatted(meanwhile, before));
        ctx.checkTime(
                term == leader.term(),
                "no election is held",
                "term %d after term %d".formatted(term, leader.term()));
        ctx.checkAllRan(load);
        ctx.checkNoneGone(sandboxes);
    }

    // ---- a majority is lost

    /**
     * Returns a drill that kills two of three nodes. No call may be placed, callers must get
     * NOT_RUN at their deadline, and work must resume when one node is back.
     *
     * @param leaderSurvives whether the surviving node is the leader or a follower.
     * @param outage how long both are down; over 4 s, so that deadlines expire meanwhile.
     */
    public static Drill majorityLoss(final boolean leaderSurvives, final Duration outage) {
        return new Drill(
                leaderSurvives ? "majority-loss" : "majority-loss-leader",
                "two of three nodes dead, "
                        + (leaderSurvives ? "only the leader left" : "the leader among them")
                        + ": calls are rejected, and work resumes when a node returns",
                ctx -> majorityLoss(ctx, leaderSurvives, outage));
    }

    private static void majorityLoss(
            final DrillContext ctx, final boolean leaderSurvives, final Duration outage) {
        final LocalCluster cluster = ctx.cluster();
        final int rate = ctx.settings().ratePerSecond();
        ctx.createFunction(ctx.name(), Duration.ofSeconds(10));
        final DrillLoad booked = ctx.load(ctx.shape().withDeadline(DEADLINE));
        final DrillLoad load = ctx.loggedLoad(ctx.shape().withDeadline(DEADLINE));
        load.awaitMoreEnds(3 * rate);
        final OpenWork work = new OpenWork(ctx, outage.plusSeconds(20), SLOT_TIME);
        final FleetIds ids = FleetIds.of(ctx, load);
        final SandboxCount sandboxes = SandboxCount.of(cluster);
        final NodeView leader = ctx.leader();
        final List<Integer> others = followers(ctx, leader);
        final List<Integer> victims =
                leaderSurvives ? others : List.of(leader.node(), others.get(0));
        final long lostNs = ctx.strike(Signal.KILL, victims.stream().map(cluster::node).toList());
        ctx.step("SIGKILL to nodes %s of three; node %d was the leader", victims, leader.node());
        ctx.pass(outage);
        for (final NodeView view : cluster.views()) {
            ctx.check(!view.isLeader(), "there is no leader without a majority", view);
        }
        final long backNs = System.nanoTime();
        cluster.start(cluster.node(victims.get(0)));
        ctx.step("restarted node %d", victims.get(0));
        ctx.step("node %d is the leader", ctx.awaitLeaderAfter(leader.term()));
        ctx.measured("leaderAfterMs", Harness.msSince(backNs));
        ctx.newOperator();
        work.checkKnown();
        load.awaitMoreEnds(2 * rate);
        ids.checkSame(ctx, load);
        cluster.start(cluster.node(victims.get(1)));
        ctx.awaitHealthy();
        load.stop();
        ctx.measured("gapMs", load.longestGapMs(lostNs, System.nanoTime()));
        // Placements committed just before the kill may still be in transit.
        checkOutage(ctx, load, lostNs + UNDER_WAY_NS, backNs);
        booked.stop();
        ctx.checkNone(
                booked.calls()
                        .where(
                                call ->
                                        call.isOk()
                                                && call.startedIn(
                                                        lostNs + UNDER_WAY_NS + LEASE_NS, backNs)
                                                && call.endNs() - backNs < 0),
                "no booked call starts after its worker's lease expires");
        work.checkDone();
        ctx.checkNoneGone(sandboxes);
    }

    private static void checkOutage(
            final DrillContext ctx, final DrillLoad load, final long fromNs, final long toNs) {
        final int placed =
                load.calls()
                        .where(
                                call ->
                                        call.isPlaced()
                                                && call.placedNs() - fromNs >= 0
                                                && call.placedNs() - toNs < 0)
                        .size();
        ctx.measured("placedMeanwhile", placed);
        ctx.check(
                placed == 0, "nothing is placed without a majority", placed + " calls were placed");
        final LoadTally meanwhile = load.tally(fromNs, toNs - DEADLINE.toNanos());
        final int unavailable = meanwhile.rejectedByReason().getOrDefault("UNAVAILABLE", 0);
        ctx.measured("unavailable", unavailable);
        ctx.measured("unknown", load.tally().lostEnds());
        ctx.check(meanwhile.ended() > 0, "calls are made during the outage", "none");
        ctx.check(
                unavailable == meanwhile.ended(),
                "calls during the outage get NOT_RUN(UNAVAILABLE)",
                "%d of %d did; %s"
                        .formatted(unavailable, meanwhile.ended(), meanwhile.rejectedByReason()));
        // A call must not fail before its deadline, because a majority may return until then.
        ctx.checkNone(
                load.calls()
                        .where(
                                call ->
                                        !call.isOk()
                                                && call.lengthNs()
                                                        < DEADLINE.toNanos()
                                                                - EARLY_NS
                                                                - (call.reason()
                                                                                == EndReason
                                                                                        .DEADLINE
                                                                        ? REASON_AHEAD_NS
                                                                        : 0)),
                "a call that does not run fails at its deadline, not before");
        final long lateMs = Math.max(0, load.longestCallMs() - DEADLINE.toMillis());
        ctx.measured("latestEndMs", lateMs);
        ctx.checkTime(
                lateMs <= LATE_LIMIT_MS,
                "calls finish at their deadline, at most " + LATE_LIMIT_MS + " ms after it",
                lateMs + " ms after it");
    }

    // ---- all nodes are killed

    /**
     * Returns a drill that kills and restarts all nodes together. The state, open calls, client and
     * worker IDs, and warm sandboxes must all survive.
     *
     * @param afterSnapshot whether to take a snapshot first, from which the nodes then recover.
     */
    public static Drill blackout(final boolean afterSnapshot) {
        return new Drill(
                afterSnapshot ? "blackout-snapshot" : "blackout",
                "all nodes killed at once and started again"
                        + (afterSnapshot ? ", with a snapshot before" : "")
                        + ": the state and warm sandboxes survive",
                ctx -> blackout(ctx, afterSnapshot));
    }

    private static void blackout(final DrillContext ctx, final boolean afterSnapshot) {
        final int rate = ctx.settings().ratePerSecond();
        final DrillLoad load = ctx.steadyLoad(3);
        if (afterSnapshot) {
            ctx.step("took a snapshot in %d ms", ctx.takeSnapshot());
            load.awaitMoreEnds(rate);
        }
        final OpenWork work = new OpenWork(ctx, Duration.ofSeconds(20), SLOT_TIME);
        final FleetIds ids = FleetIds.of(ctx, load);
        final FunctionInfo function =
                ctx.operator().describeFunction(DrillContext.TENANT, ctx.name());
        final SandboxCount sandboxes = SandboxCount.of(ctx.cluster());
        final long term = ctx.leader().term();
        final CellStatus before = ctx.operator().status();
        final long strikeNs = ctx.killNodes();
        final long startNs = System.nanoTime();
        ctx.cluster().startNodes();
        ctx.step("restarted all nodes");
        ctx.step("node %d is the leader", ctx.awaitLeaderAfter(term));
        ctx.measured("leaderAfterMs", Harness.msSince(startNs));
        // Retry, because on a loaded machine the first leader may be deposed immediately.
        ctx.await("a response to a status query", () -> isAnswered(ctx));
        checkState(ctx, before, function);
        work.checkKnown();
        ctx.awaitHealthy();
        ctx.measured("allBackMs", Harness.msSince(startNs));
        load.awaitMoreEnds(2 * rate);
        ids.checkSame(ctx, load);
        load.stop();
        ctx.measured("gapMs", load.longestGapMs(strikeNs, System.nanoTime()));
        ctx.checkAllRan(load);
        work.checkDone();
        ctx.checkNoneGone(sandboxes);
    }

    private static boolean isAnswered(final DrillContext ctx) {
        try {
            return ctx.newOperator().status().initialised();
        } catch (final Failure ex) {
            return false;
        }
    }

    /** Checks that all acknowledged state has survived. */
    private static void checkState(
            final DrillContext ctx, final CellStatus before, final FunctionInfo function) {
        final CellStatus after = ctx.operator().status();
        ctx.measured("entriesBefore", before.entries());
        ctx.measured("entriesAfter", after.entries());
        ctx.check(
                after.entries() >= before.entries()
                        && after.clusterTimeNs() >= before.clusterTimeNs(),
                "no acknowledged log entry is missing",
                "%s after %s".formatted(after, before));
        final FunctionInfo now = ctx.operator().describeFunction(DrillContext.TENANT, ctx.name());
        ctx.check(
                now.functionId() == function.functionId() && now.version() == function.version(),
                "functions are unchanged",
                "%s after %s".formatted(now, function));
        ctx.check(
                after.lost() == before.lost(),
                "nothing is lost",
                "%s after %s".formatted(after, before));
    }

    // ---- rolling restart

    /**
     * Returns a drill that restarts every node under load, the leader last. The leader must change
     * only once, no call may fail, and warm sandboxes must survive.
     */
    public static Drill rollingRestart() {
        return new Drill(
                "rolling-restart",
                "every node restarted under load, the leader last: no call fails, no warm sandbox"
                        + " is lost",
                NodeDrills::rollingRestart);
    }

    private static void rollingRestart(final DrillContext ctx) {
        final LocalCluster cluster = ctx.cluster();
        final int rate = ctx.settings().ratePerSecond();
        final DrillLoad load = ctx.loggedLoad(ctx.shape());
        final DrillLoad booked = ctx.steadyLoad(3);
        final SandboxCount sandboxes = SandboxCount.of(cluster);
        final NodeView leader = ctx.leader();
        final List<ProcessIdentity> before = identities(cluster);
        final long startNs = System.nanoTime();
        final Duration limit = Duration.ofSeconds(90);
        final Map<String, Object> report =
                new RollingRestart(
                                cluster,
                                new RollingRestart.Limits(Duration.ofSeconds(20), limit, limit),
                                ctx::step)
                        .run();
        final long endNs = System.nanoTime();
        load.awaitMoreEnds(3 * rate);
        load.stop();
        ctx.measured("totalMs", TimeUnit.NANOSECONDS.toMillis(endNs - startNs));
        ctx.check(
                Collections.disjoint(before, identities(cluster)),
                "every node has a new process",
                "previous processes: " + before);
        final List<?> nodes = (List<?>) report.get("nodes");
        final Map<?, ?> last = (Map<?, ?>) nodes.get(nodes.size() - 1);
        ctx.measured("nodes", nodes.toString());
        ctx.checkTime(
                last.get("node").equals(leader.node()),
                "the leader restarts last",
                "node %d was the leader; %s".formatted(leader.node(), nodes));
        ctx.check(
                last.get("role").equals("LEADER"),
                "the last node remains the leader until it restarts",
                nodes);
        final long terms = ctx.leader().term() - leader.term();
        ctx.measured("newTerms", terms);
        checkGap(ctx, load.longestGapMs(startNs, endNs), TERM_GAP_MS);
        ctx.checkTime(terms == 1, "the leader changes only once", terms + " new terms");
        ctx.checkAllRan(booked);
        ctx.checkAllRan(load);
        ctx.checkNoneGone(sandboxes);
    }

    private static List<ProcessIdentity> identities(final LocalCluster cluster) {
        return cluster.nodes().stream().map(node -> node.identity().orElseThrow()).toList();
    }
}
