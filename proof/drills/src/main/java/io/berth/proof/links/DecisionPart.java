package io.berth.proof.links;

import io.berth.bench.latency.RoundRunner.Results;
import io.berth.errors.Failure;
import io.berth.ops.local.ClusterStarter;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** Compares the time from a logged call's scheduled start to its placement, on three nodes. */
public final class DecisionPart extends LinksBench {
    private static final String FUNCTION = "empty";
    private static final int SANDBOXES = 512;
    private static final int CONCURRENCY = 100_000;
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    /** An installed node has both compilers, and only the second one uses AES instructions. */
    private static final String BOTH_COMPILERS = "-XX:TieredStopAtLevel=4";

    private final Turns turns;
    private final int highRate;

    public DecisionPart(final Turns turns, final int highRate, final Consumer<String> steps) {
        super(steps);
        this.turns = turns;
        this.highRate = highRate;
    }

    @Override
    void measure() {
        final Map<Transport, Caller> callers = new EnumMap<>(Transport.class);
        Transport.BOTH.forEach(transport -> callers.put(transport, new Caller(transport)));
        int warmUps = turns.inWarmUp();
        // The high rate comes first, because its warm-up also serves the low one.
        for (final int rate : List.of(highRate, LOW_RATE)) {
            final String name = rate + " calls/s";
            final Results<Transport, LatencySummary> results =
                    rounds(warmUps, turns.rounds())
                            .run(
                                    name,
                                    Transport.BOTH,
                                    transport -> callers.get(transport).turn(rate));
            compare(name + ": p50 us", results, turn -> turn.percentileUs(50), Bound.atMost(1.25));
            compare(name + ": p99 us", results, turn -> turn.percentileUs(99), Bound.NONE);
            warmUps = 1;
        }
    }

    /** A cluster, and a client that makes no bookings. */
    private final class Caller {
        private final Transport transport;
        private final Bursts bursts = new Bursts();
        private final Queue<LoadCall> ended = new ConcurrentLinkedQueue<>();
        private final ClientLoadTarget target;
        private final BackgroundLoad load;

        Caller(final Transport transport) {
            this.transport = transport;
            final Harness harness = newHarness(transport);
            harness.start(
                    harness.newCluster().records(false).workers(1).nodeJvmOption(BOTH_COMPILERS),
                    ClusterStarter.WARM_UP);
            harness.setTenant(TENANT, CONCURRENCY);
            harness.createFunction(provisioned(TENANT, FUNCTION, SANDBOXES));
            target = harness.connect(DEADLINE, TENANT, List.of(FUNCTION)).withoutBookings();
            load = harness.own(new BackgroundLoad(bursts, target, DEADLINE, ended::add));
        }

        LatencySummary turn(final int rate) {
            final int calls =
                    bursts.run(load.startNs(), rate, turns.length(), target.client()::wake);
            await(
                    transport + ": the calls to finish",
                    () -> ended.size() >= calls || load.isOver());
            load.failIfBroken();
            final LatencySummary decisions = new LatencySummary();
            for (LoadCall call = ended.poll(); call != null; call = ended.poll()) {
                if (!call.isOk()) {
                    throw new Failure(
                            "%s: a call at %d/s ended as %s; try a lower --rate"
                                    .formatted(transport, rate, call.endText()));
                }
                decisions.record(call.placedNs() - call.startNs());
            }
            return decisions;
        }
    }
}
