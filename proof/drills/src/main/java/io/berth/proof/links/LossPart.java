package io.berth.proof.links;

import io.aeron.AeronCounters;
import io.berth.bench.Target;
import io.berth.errors.Failure;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.failover.FailoverBench;
import io.berth.proof.failover.FailoverReport;
import io.berth.proof.failover.FailoverSettings;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.output.FailedChecks;
import io.berth.proof.partition.NetworkNamespaces;
import io.berth.proof.partition.RandomLoss;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Counts elections while packets between the nodes are lost. Its four clusters run side by side.
 */
public final class LossPart extends LinksBench {
    private static final List<Integer> PERCENTS = List.of(1, 5);
    private static final int NODES = 3;
    private static final int RATE = 20;

    private final Duration duration;
    private final ProgressLine progress;

    /** One of the clusters. */
    private record Case(int percent, Transport transport) {
        String prefix() {
            return transport + "-" + percent + "-";
        }

        List<String> places() {
            return IntStream.range(0, NODES).mapToObj(node -> prefix() + "node-" + node).toList();
        }

        String name(final String figure) {
            return "%d %% loss: %s, %s".formatted(percent, figure, transport);
        }
    }

    /**
     * @param elections the leaders that were elected.
     * @param entered how often a node entered an election, even if it then found the same leader.
     */
    private record Counts(long elections, long entered) {
        static Counts of(final FailoverBench bench) {
            return new Counts(
                    bench.elections(),
                    bench.cluster().nodes().stream()
                            .mapToLong(
                                    node ->
                                            node.counter(
                                                    AeronCounters.CLUSTER_ELECTION_COUNT_TYPE_ID))
                            .sum());
        }

        Counts since(final Counts earlier) {
            return new Counts(elections - earlier.elections, entered - earlier.entered);
        }
    }

    /** A cluster while it loses packets. */
    private record Watched(FailoverBench bench, Counts before, long fromNs, RandomLoss loss) {
        /** Ends the loss. */
        Seen end() {
            try (loss) {
                return new Seen(
                        Counts.of(bench).since(before),
                        loss.dropped(),
                        loss.passed(),
                        System.nanoTime());
            }
        }
    }

    private record Seen(Counts counts, long dropped, long passed, long toNs) {}

    public LossPart(final Duration duration, final ProgressLine progress) {
        super(progress::update);
        this.duration = duration;
        this.progress = progress;
    }

    @Override
    void measure() {
        final List<Case> cases = new ArrayList<>();
        PERCENTS.forEach(
                percent -> Transport.BOTH.forEach(one -> cases.add(new Case(percent, one))));
        final NetworkNamespaces network =
                own(
                        NetworkNamespaces.createAfterCleanUp(
                                cases.stream().flatMap(one -> one.places().stream()).toList(),
                                this::step));
        final List<FailoverBench> benches = cases.stream().map(one -> start(one, network)).toList();

        // Counting begins only now, because a starting cluster takes the CPU from the others.
        final Map<Case, Watched> watched = new LinkedHashMap<>();
        for (final Case one : cases) {
            final FailoverBench bench = benches.get(cases.indexOf(one));
            watched.put(
                    one,
                    new Watched(
                            bench,
                            Counts.of(bench),
                            System.nanoTime(),
                            new RandomLoss(network, one.places(), one.percent)));
        }
        for (long second = 0; second < duration.toSeconds(); second++) {
            step("losing packets: %d of %d s", second, duration.toSeconds());
            pass(Duration.ofSeconds(1));
            benches.forEach(FailoverBench::failIfBroken);
        }
        final Map<Case, Seen> seen = new LinkedHashMap<>();
        watched.forEach((one, cluster) -> seen.put(one, cluster.end()));
        watched.forEach(
                (one, cluster) ->
                        report(
                                one,
                                cluster,
                                seen.get(one),
                                seen.get(new Case(one.percent, Transport.UDP))));
    }

    private FailoverBench start(final Case one, final NetworkNamespaces network) {
        final FailoverSettings settings =
                FailoverSettings.of(
                        s -> {
                            s.calm = duration;
                            s.ratePerSecond = RATE;
                        });
        final FailoverBench bench =
                own(one.transport.applyTo(new FailoverBench(settings, progress)));
        bench.begin(
                context -> context.nodes(NODES).workers(1).places(network.placesOf(one.prefix())),
                ClientLoadTarget::withoutBookings);
        return bench;
    }

    private void report(
            final Case one, final Watched cluster, final Seen seen, final Seen overUdp) {
        final FailoverReport report = cluster.bench.finish();
        final FailedChecks failed = report.soundness().addTo(new FailedChecks());
        if (!failed.isEmpty()) {
            throw new Failure(one.name(failed.toText()));
        }
        final long elections = seen.counts.elections;
        final long limit = overUdp.counts.elections;
        add(
                new Target(
                        one.name("elections"),
                        one.transport == Transport.LINKS ? "at most " + limit : "-",
                        Long.toString(elections),
                        elections <= limit));
        add(one.name("times that a node entered an election"), Long.toString(seen.counts.entered));
        add(
                one.name("longest gap ms"),
                Long.toString(cluster.bench.longestGapMs(cluster.fromNs, seen.toNs)));
        add(
                one.name("failed calls"),
                Long.toString(
                        report.lost()
                                + report.tally().rejected()
                                + report.tally().functionErrors()));
        final long packets = seen.dropped + seen.passed;
        add(
                one.name("packets dropped"),
                String.format(
                        Locale.ROOT, "%.2f %% of %d", 100.0 * seen.dropped / packets, packets));
    }
}
