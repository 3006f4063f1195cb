package io.berth.proof.overload;

import io.berth.client.FunctionSettings;
import io.berth.client.WorkerInfo;
import io.berth.client.protocol.ClientEnd;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.LoadShape;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Drills in which one tenant, client or process misbehaves and must not affect the others. */
public final class NeighbourDrills {
    private static final int WARM_UP_S = 2;
    private static final String FLOODER = "drill-flood";
    private static final int TIMES = 10;
    private static final int FLOOD_SLOTS = 4;
    private static final int FLOOD_QUEUED = 40;
    private static final Duration FLOOD_RUN = Duration.ofMillis(100);
    private static final int LEAST_SHARE_PERCENT = 80;
    private static final int DEAF_SLOTS = 64;
    private static final int DEAF_QUEUED = 200;
    private static final int ASKS_PER_S = 200;
    private static final int QUESTIONS_PER_S = 20;
    private static final long TURN_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final Duration WORKER_STOPPED = Duration.ofMillis(400);
    private static final Duration WORKER_RUNNING = Duration.ofMillis(100);

    /** The most pauses that one call can hit: placement, payload, run and result may each wait. */
    private static final int MAX_STOPS = 5;

    /** Shorter than every profile's heartbeat timeout, even with the time to send the signals. */
    private static final Duration NODES_STOPPED = Duration.ofMillis(120);

    private static final Duration NODES_RUNNING = Duration.ofMillis(30);
    private static final Duration NORMAL_AFTER = Duration.ofSeconds(10);

    private NeighbourDrills() {}

    /** Creates a tenant with these limits and one function that is named after the drill. */
    private static void createTenant(
            final DrillContext ctx,
            final String tenant,
            final int concurrency,
            final int maxQueued) {
        ctx.setTenant(tenant, concurrency);
        ctx.operator().setTenant(tenant, concurrency, 1, maxQueued);
        ctx.createFunction(
                Harness.synthetic(
                        tenant,
                        ctx.name(),
                        Duration.ofSeconds(30),
                        FunctionSettings.NONE_RESERVED,
                        maxQueued));
    }

    /** Pauses and resumes the processes repeatedly, and returns the total number of pauses. */
    private static int stutter(
            final DrillContext ctx,
            final List<LocalProcess> processes,
            final Duration stopped,
            final Duration running,
            final Duration time) {
        ctx.step(
                "%s: alternately running %d ms and paused %d ms, for %d s",
                processes.stream().map(LocalProcess::name).toList(),
                running.toMillis(),
                stopped.toMillis(),
                time.toSeconds());
        int stops = 0;
        final long endNs = System.nanoTime() + time.toNanos();
        try {
            while (System.nanoTime() - endNs < 0) {
                stops += (int) processes.stream().filter(one -> one.signal(Signal.STOP)).count();
                ctx.pass(stopped);
                processes.forEach(one -> one.signal(Signal.CONT));
                ctx.pass(running);
            }
        } finally {
            processes.forEach(one -> one.signal(Signal.CONT));
        }
        return stops;
    }

    // ---- a tenant calls too much

    /**
     * Returns a drill in which a tenant calls at ten times its limit, after a baseline of {@code
     * calm}. It must get its share, its excess must be rejected, and others must be unaffected.
     */
    public static Drill flood(final Duration calm, final Duration flood) {
        return new Drill(
                "flood",
                "a tenant calls at 10 times its limit: it gets only its share, and other tenants"
                        + " are unaffected",
                ctx -> flood(ctx, calm, flood));
    }

    private static void flood(final DrillContext ctx, final Duration calm, final Duration flood) {
        createTenant(ctx, FLOODER, FLOOD_SLOTS, FLOOD_QUEUED);
        final BystanderCalls others = new BystanderCalls(ctx, ctx.steadyLoad(WARM_UP_S), calm);
        final QueueWatch watch = new QueueWatch(ctx);
        final int share = (int) (FLOOD_SLOTS * 1_000 / FLOOD_RUN.toMillis());
        ctx.step(
                "%s makes %d calls per second; its %d slots can run %d",
                FLOODER, TIMES * share, FLOOD_SLOTS, share);
        final DrillLoad flooding =
                ctx.load(
                        new LoadShape(
                                FLOODER,
                                ctx.name(),
                                TIMES * share,
                                FLOOD_RUN,
                                Duration.ofSeconds(2),
                                false,
                                true));
        watch.watch(flood);
        others.over();
        flooding.stop();
        flooding.close();
        final int refused = flooding.calls().where(call -> call.end() == ClientEnd.NOT_RUN).size();
        final long perSecond =
                others.perSecond(
                        flooding.calls()
                                .where(call -> call.isOk() && others.endedMeanwhile(call))
                                .size());
        ctx.measured("refused", flooding.tally().rejectedByReason().toString());
        ctx.measured("floodSent", flooding.sent());
        ctx.measured("floodRanPerS", perSecond);
        ctx.measured("floodRefused", refused);
        ctx.check(refused > 0, "excess calls are rejected", "no call was rejected");
        ctx.checkTime(
                100 * perSecond >= LEAST_SHARE_PERCENT * share,
                "the flooding tenant gets at least " + LEAST_SHARE_PERCENT + " % of its share",
                "got %d of %d calls per second".formatted(perSecond, share));
        others.check(call -> true);
        watch.check(FLOOD_QUEUED + others.before().count());
    }

    // ---- a client does not read

    /**
     * Returns a drill in which a client stops reading responses, after a baseline of {@code calm}.
     * The leader must drop the oldest responses beyond the session's outbox quota, keep the
     * session, serve other clients normally, and respond once the client reads again.
     */
    public static Drill deafClient(final Duration calm, final Duration deaf) {
        return new Drill(
                "deaf-client",
                "a client stops reading responses: the oldest are dropped, other clients are"
                        + " unaffected, and it gets responses when it reads again",
                ctx -> deafClient(ctx, calm, deaf));
    }

    private static void deafClient(
            final DrillContext ctx, final Duration calm, final Duration deaf) {
        final String tenant = "drill-deaf";
        createTenant(ctx, tenant, 8, DEAF_QUEUED);
        // Take the baseline first, because a silent client's session would time out during it.
        final BystanderCalls others = new BystanderCalls(ctx, ctx.steadyLoad(WARM_UP_S), calm);
        try (DeafClient client = new DeafClient(ctx.cluster().ingress(), DEAF_SLOTS)) {
            client.introduce(tenant, ctx.name());
            final QueueWatch watch = new QueueWatch(ctx);
            ctx.step(
                    "a client sends %d calls and %d resyncs per second, and reads nothing",
                    ASKS_PER_S, QUESTIONS_PER_S);
            final long heard = client.heard();
            beDeaf(client, watch, deaf);
            others.over();
            ctx.measured("deafAsked", client.asked());
            ctx.measured("deafOwed", client.owed());
            ctx.check(
                    client.heard() == heard,
                    "the client reads nothing",
                    "it received " + client.heard());
            if (watch.wasElection()) {
                ctx.step("  the leader changed unnoticed by the client: not checked");
            } else {
                watch.checkOutboxOfOne();
                ctx.check(
                        client.listens(),
                        "the client gets responses when it reads again",
                        "it got none");
            }
            others.check(call -> true);
            watch.check(DEAF_QUEUED + DEAF_SLOTS + ctx.settings().ratePerSecond());
        }
    }

    /** Sends requests and samples the queues on one thread, since sampling is quick and rare. */
    private static void beDeaf(
            final DeafClient client, final QueueWatch watch, final Duration deaf) {
        final long startNs = System.nanoTime();
        long asks = 0;
        long questions = 0;
        long looks = 0;
        for (double s = 0; s < deaf.toSeconds(); s = (System.nanoTime() - startNs) / 1e9) {
            if (s * ASKS_PER_S >= asks) {
                asks++;
                client.ask();
            }
            if (s * QUESTIONS_PER_S >= questions) {
                questions++;
                client.askForAll();
            }
            if (s * 2 >= looks) {
                looks++;
                watch.look();
            }
            client.keepAlive();
            LockSupport.parkNanos(TURN_NS);
        }
    }

    // ---- a worker is slow

    /**
     * Returns a drill in which a worker runs only a fifth of the time, after a baseline of {@code
     * calm}. It must not be declared dead, and calls on other workers must not slow down.
     */
    public static Drill slowWorker(final Duration calm, final Duration slow) {
        return new Drill(
                "slow-worker",
                "a worker runs only a fifth of the time: its calls slow down but none is lost, and"
                        + " other workers' calls are unaffected",
                ctx -> slowWorker(ctx, calm, slow));
    }

    private static void slowWorker(
            final DrillContext ctx, final Duration calm, final Duration slow) {
        final DrillLoad load = ctx.steadyLoad(WARM_UP_S);
        final LocalProcess victim = ctx.cluster().worker(0);
        final WorkerInfo info = ctx.worker(victim);
        final BystanderCalls others = new BystanderCalls(ctx, load, calm);
        final QueueWatch watch = new QueueWatch(ctx);
        stutter(ctx, List.of(victim), WORKER_STOPPED, WORKER_RUNNING, slow);
        others.over();
        watch.watch(Duration.ofSeconds(1));
        others.check(call -> call.workerId() != info.workerId());
        final BystanderCalls.Seen there =
                others.during(call -> call.workerId() == info.workerId()).measure(ctx, "there");
        final long mostMs = MAX_STOPS * WORKER_STOPPED.plus(WORKER_RUNNING).toMillis();
        ctx.check(there.wrong() == 0, "every call on the slow worker runs", there);
        ctx.checkTime(
                there.p99Us() <= mostMs * 1_000,
                "calls on the slow worker take at most " + mostMs + " ms",
                there);
        ctx.check(
                ctx.worker(victim).incarnation() == info.incarnation(),
                "the worker is not declared dead",
                "it has a new incarnation");
        watch.check(Long.MAX_VALUE);
    }

    // ---- the nodes are short of CPU

    /**
     * Returns a drill that starves all nodes of CPU under load. The backlog and retries must not
     * keep the cluster slow afterwards, which would be a metastable failure (N. Bronson et al.,
     * HotOS 2021). Latency is measured for {@code calm} before and after.
     */
    public static Drill disturbed(final Duration calm, final Duration disturbed) {
        return new Drill(
                "disturbed",
                ("all nodes get a quarter of their CPU time under load: no call is"
                                + " lost, and the cluster recovers within %s s")
                        .formatted(NORMAL_AFTER.toSeconds()),
                ctx -> disturbed(ctx, calm, disturbed));
    }

    private static void disturbed(
            final DrillContext ctx, final Duration calm, final Duration disturbed) {
        // A node may exit during an election, and must then be restarted.
        ctx.supervise();
        final DrillLoad load = ctx.steadyLoad(WARM_UP_S);
        final BystanderCalls others = new BystanderCalls(ctx, load, calm);
        final long term = ctx.cluster().newestTerm();
        final List<LocalProcess> nodes = ctx.cluster().nodes();
        final int stops = stutter(ctx, nodes, NODES_STOPPED, NODES_RUNNING, disturbed);
        others.over();
        ctx.step("over");
        ctx.pass(NORMAL_AFTER.plus(calm));
        ctx.measured("stops", stops);
        ctx.measured("elections", ctx.cluster().newestTerm() - term);
        // One cycle of pausing and resuming takes about 200 ms.
        ctx.check(
                stops >= disturbed.toSeconds() * nodes.size(),
                "the nodes are paused repeatedly",
                stops + " stops");
        others.checkNormal(NORMAL_AFTER, calm);
        ctx.checkAllRan(load);
    }
}
