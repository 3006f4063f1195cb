package io.berth.proof.drill;

import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.SandboxCount;
import io.berth.proof.loss.LossRate;
import io.berth.proof.loss.LossyNetwork;
import io.berth.proof.loss.StreamKind;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Drops and reorders 1 % to 20 % of datagrams, on all streams and on each stream separately, and
 * checks that every call still runs.
 */
public final class LossDrill {
    private static final int PER_CENT = 10;
    private static final Set<StreamKind> ALL = EnumSet.allOf(StreamKind.class);

    /**
     * A period of datagram loss.
     *
     * @param kinds the affected streams.
     * @param longestCall the maximum time from a call's intended start to its outcome.
     */
    public record Phase(String name, Set<StreamKind> kinds, LossRate rate, Duration longestCall) {}

    /** Loss on all streams at 1, 5 and 20 %, in bursts, and on each stream separately at 20 %. */
    public static final List<Phase> FULL =
            List.of(
                    everywhere("1", new LossRate(PER_CENT, PER_CENT, 1), 5),
                    everywhere("5", new LossRate(5 * PER_CENT, 5 * PER_CENT, 1), 10),
                    everywhere("20", new LossRate(20 * PER_CENT, 20 * PER_CENT, 1), 20),
                    everywhere("5Bursts", new LossRate(5 * PER_CENT, 0, 10), 20),
                    everywhere("Reordered50", new LossRate(0, 50 * PER_CENT, 1), 5),
                    alone("Ingress20", StreamKind.INGRESS),
                    alone("Egress20", StreamKind.EGRESS),
                    alone("Log20", StreamKind.LOG),
                    alone("Payload20", StreamKind.PAYLOAD, StreamKind.RESULT));

    /** A single phase, for the tests that run in the build. */
    public static final List<Phase> SHORT =
            List.of(everywhere("5", new LossRate(5 * PER_CENT, 5 * PER_CENT, 1), 20));

    private LossDrill() {}

    /** Returns a drill that runs the phases in order, each for {@code time}. */
    public static Drill of(final List<Phase> phases, final Duration time) {
        return new Drill(
                "loss",
                "datagrams are lost and reordered on ingress, log, egress and payload streams: every call runs",
                ctx -> run(ctx, phases, time));
    }

    private static Phase everywhere(
            final String name, final LossRate rate, final int longestSeconds) {
        return new Phase("all" + name, ALL, rate, Duration.ofSeconds(longestSeconds));
    }

    private static Phase alone(final String name, final StreamKind... kinds) {
        return new Phase(
                "only" + name,
                Set.of(kinds),
                new LossRate(20 * PER_CENT, 20 * PER_CENT, 1),
                Duration.ofSeconds(10));
    }

    private static void run(final DrillContext ctx, final List<Phase> phases, final Duration time) {
        final LocalClusterContext context = ctx.newCluster().workers(2);
        for (final String option : LossyNetwork.jvmOptions(ctx.settings().seed())) {
            context.nodeJvmOption(option).workerJvmOption(option);
        }
        final LocalCluster cluster = ctx.start(context);
        try (LossyNetwork network = LossyNetwork.of(cluster, ctx.settings().seed())) {
            final DrillLoad warmUp = network.inThisJvm(() -> ctx.steadyLoad(1));
            warmUp.stop();
            warmUp.close();
            final SandboxCount sandboxes = SandboxCount.of(cluster);
            final long term = cluster.newestTerm();
            phases.forEach(phase -> run(ctx, network, phase, time));
            network.set(ALL, LossRate.NONE);
            ctx.measured("elections", cluster.newestTerm() - term);
            ctx.checkNoneGone(sandboxes);
        }
    }

    private static void run(
            final DrillContext ctx,
            final LossyNetwork network,
            final Phase phase,
            final Duration time) {
        ctx.step("%s: %s on %s", phase.name(), phase.rate(), phase.kinds());
        final long term = ctx.cluster().newestTerm();
        final LossyNetwork.Counts before = network.counts();
        network.set(ALL, LossRate.NONE);
        network.set(phase.kinds(), phase.rate());
        // Each phase uses new clients, so that connecting is also tested under loss.
        final DrillLoad booked = network.inThisJvm(() -> ctx.load(ctx.shape()));
        final DrillLoad load = network.inThisJvm(() -> ctx.load(ctx.shape().withoutBookings()));
        load.awaitMoreEnds(
                ctx.settings().ratePerSecond() * (int) time.toSeconds(), time.plus(Harness.LIMIT));
        load.stop();
        booked.stop();
        ctx.checkRan(
                booked, booked.sent(), phase.name() + ": every call that may use a booking runs");
        booked.close();
        final LossyNetwork.Counts counts = network.counts().since(before);
        final long longestMs = Math.max(load.longestCallMs(), booked.longestCallMs());
        ctx.measured(phase.name() + "Calls", load.sent());
        ctx.measured(phase.name() + "LongestCallMs", longestMs);
        ctx.measured(phase.name() + "Elections", ctx.cluster().newestTerm() - term);
        ctx.measured(phase.name() + "Lost", counts.toString());
        ctx.checkRan(load, load.sent(), phase.name() + ": every call runs");
        ctx.checkTime(
                longestMs <= phase.longestCall().toMillis(),
                phase.name() + ": no call takes longer than " + phase.longestCall(),
                longestMs + " ms");
        for (final StreamKind kind : phase.kinds()) {
            ctx.check(
                    counts.hits(kind) > 0,
                    "%s: datagrams of %s are lost or reordered"
                            .formatted(phase.name(), kind.name().toLowerCase(Locale.ROOT)),
                    counts);
        }
        load.close();
    }
}
