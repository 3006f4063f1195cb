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

/** One of many does not do its part; the others must notice nothing. */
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

    /** A call there meets some stops: placement, payload, run and result may each wait for one. */
    private static final int MAX_STOPS = 5;

    /** With what it takes to say so, less than the heartbeat timeout of every profile. */
    private static final Duration NODES_STOPPED = Duration.ofMillis(120);

    private static final Duration NODES_RUNNING = Duration.ofMillis(30);
    private static final Duration NORMAL_AFTER = Duration.ofSeconds(10);

    private NeighbourDrills() {}

    /** Another tenant with its own limits, and a function of it that is called as the drill. */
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

    /** Has processes stand still and run in turns. @return how often one was stopped. */
    private static int stutter(
            final DrillContext ctx,
            final List<LocalProcess> processes,
            final Duration stopped,
            final Duration running,
            final Duration time) {
        ctx.step(
                "%s: %d ms running, %d ms standing still, in turns, for %d s",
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
     * A tenant calls ten times as much as its limit lets run. It gets its share, the rest of it is
     * refused, and others notice nothing.
     *
     * @param calm before the flood.
     * @param flood length of it.
     */
    public static Drill flood(final Duration calm, final Duration flood) {
        return new Drill(
                "flood",
                "a tenant calls 10 times as much as its limit lets run: it gets its share and no"
                        + " more, others notice nothing",
                ctx -> flood(ctx, calm, flood));
    }

    private static void flood(final DrillContext ctx, final Duration calm, final Duration flood) {
        createTenant(ctx, FLOODER, FLOOD_SLOTS, FLOOD_QUEUED);
        final BystanderCalls others = new BystanderCalls(ctx, ctx.steadyLoad(WARM_UP_S), calm);
        final QueueWatch watch = new QueueWatch(ctx);
        final int share = (int) (FLOOD_SLOTS * 1_000 / FLOOD_RUN.toMillis());
        ctx.step(
                "%s calls %d times a second; its %d slots can run %d",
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
        ctx.check(refused > 0, "what is too much is refused", "nothing was");
        ctx.checkTime(
                100 * perSecond >= LEAST_SHARE_PERCENT * share,
                "who floods gets at least " + LEAST_SHARE_PERCENT + " % of what its limit lets run",
                "%d a second of %d".formatted(perSecond, share));
        others.check(call -> true);
        watch.check(FLOOD_QUEUED + others.before().count());
    }

    // ---- a client does not read

    /**
     * A client asks and does not read its answers. They wait in the part of the outbox that one
     * session may have, the oldest are dropped; its session stays, others notice nothing, and when
     * it listens again it can ask for what it missed.
     *
     * @param calm before it is deaf.
     * @param deaf how long it is.
     */
    public static Drill deafClient(final Duration calm, final Duration deaf) {
        return new Drill(
                "deaf-client",
                "a client asks and does not read its answers: they wait in its part of the outbox,"
                        + " the oldest go, others notice nothing; when it listens again it is answered",
                ctx -> deafClient(ctx, calm, deaf));
    }

    private static void deafClient(
            final DrillContext ctx, final Duration calm, final Duration deaf) {
        final String tenant = "drill-deaf";
        createTenant(ctx, tenant, 8, DEAF_QUEUED);
        // Before the client is there: a long calm outlasts the session of one that says nothing.
        final BystanderCalls others = new BystanderCalls(ctx, ctx.steadyLoad(WARM_UP_S), calm);
        try (DeafClient client = new DeafClient(ctx.cluster().ingress(), DEAF_SLOTS)) {
            client.introduce(tenant, ctx.name());
            final QueueWatch watch = new QueueWatch(ctx);
            ctx.step(
                    "a client asks %d times a second, and about all its requests %d times, and reads nothing",
                    ASKS_PER_S, QUESTIONS_PER_S);
            final long heard = client.heard();
            beDeaf(client, watch, deaf);
            others.over();
            ctx.measured("deafAsked", client.asked());
            ctx.measured("deafOwed", client.owed());
            ctx.check(client.heard() == heard, "it is deaf", "it heard " + client.heard());
            if (watch.wasElection()) {
                ctx.step("  another node leads, which the deaf one can't know: not judged");
            } else {
                watch.checkOutboxOfOne();
                ctx.check(
                        client.listens(),
                        "when it listens again it is answered",
                        "it heard no answer to what it asked");
            }
            others.check(call -> true);
            watch.check(DEAF_QUEUED + DEAF_SLOTS + ctx.settings().ratePerSecond());
        }
    }

    /** The looks are short and seldom, so one thread does both. */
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
     * A worker that is slow in everything: its process gets the processor for a fifth of the time,
     * in turns. It is not given up, its calls take longer, and those on other workers do not.
     *
     * @param calm before the worker is slow.
     * @param slow how long it is.
     */
    public static Drill slowWorker(final Duration calm, final Duration slow) {
        return new Drill(
                "slow-worker",
                "a worker gets the processor for a fifth of the time: its calls take longer and"
                        + " none is lost, calls on other workers notice nothing",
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
        ctx.check(there.wrong() == 0, "every call there runs", there);
        ctx.checkTime(
                there.p99Us() <= mostMs * 1_000,
                "calls there take at most " + mostMs + " ms",
                there);
        ctx.check(
                ctx.worker(victim).incarnation() == info.incarnation(),
                "it is not given up",
                "it is a new incarnation");
        watch.check(Long.MAX_VALUE);
    }

    // ---- somebody else uses the machine

    /**
     * All nodes get too little of the processors for a while, under load, as on a machine that
     * somebody else uses. What piles up then, and what is asked again because it was late, must not
     * be a load that keeps the cluster slow when the processors are back: a metastable failure (N.
     * Bronson et al., HotOS 2021).
     *
     * @param calm before and after.
     * @param disturbed how long it lasts.
     */
    public static Drill disturbed(final Duration calm, final Duration disturbed) {
        return new Drill(
                "disturbed",
                ("all nodes get a quarter of their processor time under load: no call is "
                                + "lost, and all is normal again within %s s")
                        .formatted(NORMAL_AFTER.toSeconds()),
                ctx -> disturbed(ctx, calm, disturbed));
    }

    private static void disturbed(
            final DrillContext ctx, final Duration calm, final Duration disturbed) {
        // Where elections are held, a node may give up and is to be started again.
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
        // A turn takes about 200 ms.
        ctx.check(
                stops >= disturbed.toSeconds() * nodes.size(),
                "nodes stand still again and again",
                stops + " stops");
        others.checkNormal(NORMAL_AFTER, calm);
        ctx.checkAllRan(load);
    }
}
