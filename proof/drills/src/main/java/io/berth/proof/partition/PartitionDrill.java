package io.berth.proof.partition;

import io.berth.ops.local.LocalCluster;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillClientProcess;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Runs nodes, workers and a client in network namespaces, and cuts their links: first in each named
 * scenario, then in scenarios drawn from the seed. Needs root.
 */
public final class PartitionDrill {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int CLIENT_RATE = 20;
    private static final int LONG_LIMIT = 30;
    private static final int MAX_LINKS = 8;

    private PartitionDrill() {}

    /**
     * Returns the drill with the named scenarios in order, or with all if {@code only} is empty.
     */
    public static Drill of(final List<String> only) {
        return new Drill(
                "partition",
                "links between nodes, workers and clients are cut, one way or both, and healed (needs"
                        + " root)",
                NetworkNamespaces::unavailable,
                ctx ->
                        run(
                                ctx,
                                only.isEmpty()
                                        ? all()
                                        : only.stream().map(PartitionDrill::named).toList()));
    }

    private static PartitionScenario named(final String name) {
        return all().stream()
                .filter(scenario -> scenario.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("no case " + name));
    }

    private static List<PartitionScenario> all() {
        return Stream.of(
                        NodeCuts.all(),
                        WorkerCuts.all(),
                        ClientCuts.all(),
                        List.of(
                                new PartitionScenario(
                                        "any-links",
                                        "one to eight random links are cut, one after another",
                                        PartitionDrill::anyLinks)))
                .flatMap(List::stream)
                .toList();
    }

    /** Cuts random links. Only the invariants that all drills share are checked. */
    private static void anyLinks(final PartitionedFleet fleet, final Random random) {
        final List<String> places = fleet.everyone();
        final int links = 1 + random.nextInt(MAX_LINKS);
        final List<String> told = new ArrayList<>();
        for (int i = 0; i < links; i++) {
            // Nodes are drawn more often, because their links affect every process.
            final String from =
                    places.get(random.nextInt(i % 2 == 0 ? fleet.nodes().size() : places.size()));
            final String to = places.get(random.nextInt(places.size()));
            fleet.cuts().cutOneWay(from, to);
            told.add(from + ">" + to);
            fleet.pause(random.nextInt(1_000));
        }
        fleet.measured("cut", String.join(" ", told));
        fleet.pause(random.nextInt(4_000));
    }

    private static void run(final DrillContext ctx, final List<PartitionScenario> named) {
        final NetworkNamespaces network = newNetwork(ctx);
        final LinkCuts cuts = LinkCuts.in(network);
        ctx.measured("cutBy", cuts.means());
        final LocalCluster cluster = ctx.start(ctx.newCluster().places(network));
        final DrillLoad load = ctx.steadyLoad(3);
        ctx.createFunction(PartitionedFleet.LONG_FUNCTION, TIMEOUT, LONG_LIMIT);
        final DrillClientProcess client =
                ctx.own(
                                new DrillClientProcess(
                                        cluster,
                                        PartitionedFleet.CLIENT,
                                        ctx.shape()
                                                // Booked calls need no leader.
                                                .withoutBookings()
                                                .withRate(CLIENT_RATE)
                                                .withDeadline(PartitionedFleet.CLIENT_DEADLINE)))
                        .egressAddress(network.host(PartitionedFleet.CLIENT))
                        .start()
                        .awaitStarted(Harness.LIMIT);
        final PartitionedFleet fleet = new PartitionedFleet(ctx, cuts, load, client);
        final List<PartitionScenario.Step> steps =
                PartitionScenario.steps(
                        named, all(), ctx.settings().rounds(), ctx.settings().seed());
        for (int i = 0; i < steps.size(); i++) {
            fleet.run(i + 1, steps.get(i));
        }
        load.stop();
        fleet.finish();
        final long open = client.stop();
        ctx.check(open == 0, "every call of the client finishes", open + " did not finish");
    }

    /** Creates the namespaces, which are removed at the end of the drill. */
    static NetworkNamespaces newNetwork(final DrillContext ctx) {
        return ctx.own(NetworkNamespaces.createAfterCleanUp(places(ctx), ctx::step));
    }

    /** Returns the process names. Each process gets its own network namespace. */
    private static List<String> places(final DrillContext ctx) {
        final List<String> places = new ArrayList<>();
        for (int node = 0; node < ctx.settings().nodes(); node++) {
            places.add("node-" + node);
        }
        for (int worker = 0; worker < ctx.settings().workers(); worker++) {
            places.add("worker-" + worker);
        }
        places.add(PartitionedFleet.CLIENT);
        return places;
    }
}
