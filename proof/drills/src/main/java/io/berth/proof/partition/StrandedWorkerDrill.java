package io.berth.proof.partition;

import io.berth.client.InvocationInfo;
import io.berth.ops.local.LocalCluster;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillClientFile;
import io.berth.proof.harness.DrillClientProcess;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import io.berth.proof.harness.Harness;
import io.berth.proof.harness.LoadShape;
import io.berth.proof.load.LoadCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Cuts off a worker together with a client that has a standing booking on it. The history shows
 * whether the leader gives that slot to other calls while it is still in use. Needs root.
 */
public final class StrandedWorkerDrill {
    private static final String CLIENT = PartitionedFleet.CLIENT;
    private static final int RESERVED = 4;

    /** A dead worker's ordinary slots are freed 2 s after this timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Too low for an ordinary booking, so the client's only booking is a standing one. */
    private static final int CLIENT_RATE = 2;

    private static final Duration RUN_TIME = Duration.ofMillis(300);

    private StrandedWorkerDrill() {}

    /**
     * Returns the drill, which saturates the reservation for this long after the worker is declared
     * dead.
     */
    public static Drill of(final Duration saturated) {
        return new Drill(
                "stranded-worker",
                "a worker and a client are cut off together: their calls run, and limits stay exact (needs root)",
                NetworkNamespaces::unavailable,
                ctx -> run(ctx, saturated));
    }

    private static void run(final DrillContext ctx, final Duration saturated) {
        final NetworkNamespaces network = PartitionDrill.newNetwork(ctx);
        final LinkCuts cuts = LinkCuts.in(network);
        final LocalCluster cluster = ctx.start(ctx.newCluster().places(network));
        ctx.createFunction(ctx.name(), TIMEOUT, RESERVED);
        final LoadShape shape = ctx.shape().withRunTime(RUN_TIME);
        final DrillClientProcess client =
                ctx.own(new DrillClientProcess(cluster, CLIENT, shape.withRate(CLIENT_RATE)))
                        .standingBookings()
                        .egressAddress(network.host(CLIENT))
                        .start()
                        .awaitStarted(Harness.LIMIT);
        client.awaitMoreEnds(2 * CLIENT_RATE, Harness.LIMIT);

        final List<String> stranded = List.of(awaitBookedWorker(ctx), CLIENT);
        final List<String> others = new ArrayList<>(network.places());
        others.add(NetworkNamespaces.OUTSIDE);
        others.removeAll(stranded);
        final long cutNs = System.nanoTime();
        stranded.forEach(place -> cuts.cut(place, others));
        ctx.step("%s reach only each other", String.join(" and ", stranded));
        ctx.await("the worker to be declared dead", () -> lostSandboxes(ctx) > 0);

        final int count = (RESERVED - 1) * (int) saturated.dividedBy(RUN_TIME);
        final DrillLoad rivals =
                ctx.batch(
                        shape.withoutBookings().withDeadline(Harness.LIMIT), count, Duration.ZERO);
        rivals.awaitMoreEnds(count);
        ctx.checkAllRan(rivals);
        ctx.check(
                lostSandboxes(ctx) > 0,
                "the dead worker's standing slot stays counted",
                "it was freed");
        checkServed(ctx, client, cutNs);

        cuts.healAll();
        ctx.await(
                "the worker to return and its slot to be freed",
                () ->
                        lostSandboxes(ctx) == 0
                                && ctx.operator().status().workersActive()
                                        == cluster.workers().size());
        final long completed = client.calls().get(DrillClientFile.Counter.COMPLETED);
        ctx.await(
                "the client's calls to run again",
                () -> client.calls().get(DrillClientFile.Counter.COMPLETED) > completed);
        final long open = client.stop();
        ctx.check(open == 0, "every call of the client finishes", open + " did not finish");
    }

    private static int lostSandboxes(final DrillContext ctx) {
        return ctx.operator().status().sandboxesLost();
    }

    /** Waits until one booking serves all calls, and returns the name of its worker. */
    private static String awaitBookedWorker(final DrillContext ctx) {
        final List<InvocationInfo> open = new ArrayList<>();
        ctx.await(
                "one booking to serve the client",
                () -> {
                    open.clear();
                    open.addAll(ctx.operator().listInvocations());
                    return open.size() == 1 && open.get(0).booking() != null;
                });
        return open.get(0).worker();
    }

    private static void checkServed(
            final DrillContext ctx, final DrillClientProcess client, final long cutNs) {
        final long nowNs = System.nanoTime();
        final Supplier<Stream<LoadCall>> calls =
                () -> client.calls().calls().stream().filter(call -> call.startedIn(cutNs, nowNs));
        ctx.await(
                "the stranded calls to finish",
                () -> calls.get().allMatch(call -> call.endNs() != 0));
        ctx.measured("strandedCalls", calls.get().count());
        ctx.checkNone(
                calls.get().filter(call -> !call.isOk()).toList(),
                "every call of the stranded client runs");
    }
}
