package io.berth.proof.drill;

import io.berth.client.InvocationInfo;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillClientFile;
import io.berth.proof.harness.DrillClientFile.Counter;
import io.berth.proof.harness.DrillClientProcess;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.LoadShape;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.PlacementGap;
import io.berth.schemas.protocol.InvocationState;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Drills for clients: killing a client process, and killing the leader of many sessions. */
public final class ClientDrills {
    /** The default session counts to test. The last is the supported maximum. */
    public static final List<Integer> SESSIONS = List.of(1, 50, 100, 250, 500);

    private static final Duration LONG = Duration.ofMinutes(5);
    private static final Duration MARGIN = Duration.ofSeconds(2);
    private static final int SLOTS = 4;
    private static final int WAITING = 20;
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(30);
    private static final int REQUEST_SLOTS = 64;

    private ClientDrills() {}

    // ---- a client is killed

    /**
     * Returns a drill that kills a client with queued and running invocations. After the session
     * timeout and the client grace period, its invocations must be gone and other clients served.
     *
     * @param sessionTimeout the time after which the nodes notice that the client is gone.
     * @param grace how much longer the nodes keep the client's invocations.
     */
    public static Drill kill(final Duration sessionTimeout, final Duration grace) {
        return new Drill(
                "client-kill",
                "SIGKILL of a client with queued and running calls: its slots are freed after the"
                        + " session timeout and grace period, and other clients are served",
                ctx -> kill(ctx, sessionTimeout, grace));
    }

    private static void kill(
            final DrillContext ctx, final Duration sessionTimeout, final Duration grace) {
        final LocalCluster cluster =
                ctx.start(
                        ctx.newCluster()
                                .nodeProperty(
                                        "berth.session.timeout", sessionTimeout.toMillis() + "ms")
                                .nodeProperty("berth.cell.client.grace", grace.toMillis() + "ms"));
        ctx.createFunction(ctx.name(), LONG, SLOTS);
        // Otherwise the calls could wait in the client instead of the cluster.
        final LoadShape shape = ctx.shape().withDeadline(LONG).withoutBookings();
        final long strikeNs;
        try (DrillClientProcess client =
                new DrillClientProcess(
                                cluster,
                                "client-0",
                                shape.withRate(10).withRunTime(Duration.ofSeconds(60)))
                        .start()) {
            client.awaitStarted(Harness.LIMIT);
            ctx.await(
                    "the client to fill all slots and queue more calls",
                    () ->
                            open(ctx, InvocationState.PLACED::equals).size() == SLOTS
                                    && open(ctx, InvocationState.QUEUED::equals).size() >= WAITING);
            strikeNs = ctx.strike(Signal.KILL, client.process());
        }
        final Set<Long> ids = open(ctx, state -> true);
        ctx.step("SIGKILL to the client, which has %d open invocations", ids.size());
        final DrillLoad others = ctx.load(shape.withRate(5).withRunTime(Duration.ofMillis(100)));
        ctx.await(
                "the queued calls to be dropped",
                () -> Collections.disjoint(ids, open(ctx, InvocationState.QUEUED::equals)));
        final long droppedMs = Harness.msSince(strikeNs);
        ctx.await(
                "all slots to be free", () -> Collections.disjoint(ids, open(ctx, state -> true)));
        final long freeMs = Harness.msSince(strikeNs);
        others.awaitMoreEnds(SLOTS);
        others.stop();
        ctx.measured("queuedDroppedMs", droppedMs);
        ctx.measured("slotsFreeMs", freeMs);
        ctx.check(
                droppedMs >= grace.toMillis(),
                "no call is dropped during the grace period",
                "calls were dropped after " + droppedMs + " ms");
        final long mostMs = sessionTimeout.plus(grace).plus(MARGIN).toMillis();
        ctx.checkTime(
                freeMs <= mostMs,
                "the client's slots are freed after the session timeout and grace period",
                "took %d ms, limit %d ms".formatted(freeMs, mostMs));
        ctx.checkNone(others.calls().where(call -> !call.isOk()), "other clients' calls run");
        ctx.measured(
                "firstOfOthersMs",
                TimeUnit.NANOSECONDS.toMillis(
                        others.calls().where(LoadCall::isOk).stream()
                                        .mapToLong(LoadCall::placedNs)
                                        .min()
                                        .orElse(strikeNs)
                                - strikeNs));
    }

    private static Set<Long> open(final DrillContext ctx, final Predicate<InvocationState> wanted) {
        return ctx.operator().listInvocations().stream()
                .filter(call -> call.function().equals(ctx.name()) && wanted.test(call.state()))
                .map(InvocationInfo::invocationId)
                .collect(Collectors.toSet());
    }

    // ---- many sessions

    /**
     * Returns a drill that kills the leader once for each session count in {@code counts}, at the
     * same total call rate, and checks that every session recovers.
     */
    public static Drill sessions(final List<Integer> counts) {
        return new Drill(
                "sessions",
                "SIGKILL of the leader with "
                        + counts
                        + " sessions at one total rate: nothing is lost, every session serves again",
                ctx -> {
                    final int most = Collections.max(counts);
                    ctx.start(
                            ctx.newCluster()
                                    .workers(1)
                                    .nodeProperty(
                                            "berth.sessions.max",
                                            Integer.toString(Math.min(1_000, most + 50)))
                                    .workerProperty(
                                            "berth.worker.callers.max",
                                            Integer.toString(most + 50)));
                    ctx.createFunction(ctx.name(), Duration.ofSeconds(10));
                    counts.forEach(sessions -> strike(ctx, sessions));
                });
    }

    private static void strike(final DrillContext ctx, final int sessions) {
        ctx.awaitHealthy();
        final LocalCluster cluster = ctx.cluster();
        final int rate = ctx.settings().ratePerSecond();
        final LocalProcess host = cluster.node(ctx.leader().node());
        final long mappedBefore = host.counter("Bytes currently mapped");
        final long loggedBefore = cluster.committed();
        try (DrillClientProcess client =
                new DrillClientProcess(cluster, "client-" + sessions, ctx.shape())
                        .sessions(sessions)
                        .lowPriority()
                        .slots(REQUEST_SLOTS)
                        .threads(Math.min(2, sessions))
                        .start()
                        .awaitStarted(Harness.LIMIT)) {
            final DrillClientFile calls = client.calls();
            final String key = "sessions." + sessions + ".";
            ctx.measured(
                    key + "mappedBytesPerSession",
                    (host.counter("Bytes currently mapped") - mappedBefore) / sessions);
            ctx.measured(
                    key + "logBytesPerSession", (cluster.committed() - loggedBefore) / sessions);
            client.awaitMoreEnds(5 * rate, Harness.LIMIT);
            final long ready = calls.get(Counter.READY);
            final long openedBefore = calls.get(Counter.SESSIONS_OPENED);
            final long resentBefore = calls.get(Counter.INVOKES_RESENT);
            // Check again with the sessions open: a lagging node would make this a double failure.
            ctx.awaitHealthy();
            final NodeView leader = ctx.leader();
            final long strikeNs = ctx.strike(Signal.KILL, cluster.node(leader.node()));
            ctx.step("SIGKILL to node %d with %d sessions", leader.node(), sessions);
            ctx.step("node %d is the leader", ctx.awaitLeaderAfter(leader.term()));
            final long electedMs = Harness.msSince(strikeNs);
            final long followedMs = awaitServed(ctx, calls, leader.term(), strikeNs);
            ctx.startAgain(leader.node());
            ctx.awaitHealthy();
            client.awaitMoreEnds(rate, Harness.LIMIT);
            final long elections = ctx.leader().term() - leader.term();
            final long open = client.stop();
            measureWaits(ctx, key, calls, strikeNs);
            ctx.measured(key + "electionMs", electedMs);
            ctx.measured(key + "followedMs", followedMs);
            ctx.measured(key + "elections", elections);
            ctx.measured(key + "reopened", calls.get(Counter.SESSIONS_OPENED) - openedBefore);
            ctx.measured(key + "resent", calls.get(Counter.INVOKES_RESENT) - resentBefore);
            ctx.measured(
                    key + "clientPauseMs",
                    TimeUnit.NANOSECONDS.toMillis(calls.get(Counter.LONGEST_PAUSE_NS)));
            ctx.check(
                    ready == sessions,
                    "every session is ready before the kill",
                    "%d of %d were ready".formatted(ready, sessions));
            ctx.check(open == 0, "every call finishes", open + " did not finish");
            ctx.checkNone(
                    calls.calls().stream().filter(call -> !call.isOk()).toList(),
                    "nothing is lost with " + sessions + " sessions");
            final long lost = calls.get(Counter.CLIENT_IDS_LOST);
            ctx.check(lost == 0, "no client loses its ID", lost + " lost their ID");
        }
    }

    /**
     * Waits until every session follows a new leader and has placed a call due after the kill.
     *
     * @return the milliseconds from the kill until all sessions first followed the new leader.
     */
    private static long awaitServed(
            final DrillContext ctx,
            final DrillClientFile calls,
            final long formerTerm,
            final long strikeNs) {
        final long sessions = calls.get(Counter.SESSIONS);
        final long[] followedMs = {0};
        ctx.await(
                Harness.LIMIT,
                () ->
                        ("all sessions to recover: %d of %d follow the new leader, %d"
                                        + " served, %d ready; %d attempts failed")
                                .formatted(
                                        calls.get(Counter.FOLLOWING),
                                        sessions,
                                        calls.served(strikeNs),
                                        calls.get(Counter.READY),
                                        calls.get(Counter.FAILED_ATTEMPTS)),
                () -> {
                    final boolean follow =
                            calls.get(Counter.TERM) > formerTerm
                                    && calls.get(Counter.FOLLOWING) == sessions;
                    if (follow && followedMs[0] == 0) {
                        followedMs[0] = Harness.msSince(strikeNs);
                    }
                    return follow && calls.served(strikeNs) == sessions;
                });
        return followedMs[0];
    }

    /** Records how long the sessions waited for placements after the kill. */
    private static void measureWaits(
            final DrillContext ctx,
            final String key,
            final DrillClientFile file,
            final long strikeNs) {
        final long untilNs = strikeNs + WINDOW_NS;
        final List<LoadCall> ended =
                file.calls().stream().filter(call -> call.endNs() != 0).toList();
        final PlacementGap gap = new PlacementGap();
        ended.forEach(gap);
        // For each session, the longest wait for a placement after the kill.
        final long[] longest = new long[(int) file.get(Counter.SESSIONS)];
        for (final LoadCall call : ended) {
            if (call.startNs() < untilNs && call.isPlaced()) {
                final int session = call.index() % longest.length;
                longest[session] =
                        Math.max(
                                longest[session],
                                call.placedNs() - Math.max(strikeNs, call.startNs()));
            }
        }
        Arrays.sort(longest);
        ctx.measured(
                key + "gapMs", TimeUnit.NANOSECONDS.toMillis(gap.longestNs(strikeNs, untilNs)));
        for (final int percent : new int[] {50, 99, 100}) {
            ctx.measured(
                    key + (percent == 100 ? "waitMaxMs" : "waitP" + percent + "Ms"),
                    TimeUnit.NANOSECONDS.toMillis(
                            longest[(longest.length * percent + 99) / 100 - 1]));
        }
    }
}
