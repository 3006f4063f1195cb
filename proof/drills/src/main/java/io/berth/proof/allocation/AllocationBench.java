package io.berth.proof.allocation;

import io.aeron.AeronCounters;
import io.aeron.cluster.service.Cluster;
import io.berth.client.warmup.WarmUpSettings;
import io.berth.errors.Failure;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.harness.Harness;
import io.berth.wire.BookingMark;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Calls a function on a local cluster at a steady rate and reads how much each process allocates.
 * Each process updates its own counters once a second, so no profiler is attached.
 */
public final class AllocationBench extends Harness {
    private static final String ALLOCATED = "berth-allocated-bytes";
    private static final String COLLECTIONS = "berth-collections";
    private static final String COMPLETED = "berth-worker-completed";
    private static final String TENANT = "allocation";
    private static final String FUNCTION = "steady";
    private static final int CONCURRENCY = 100_000;
    private static final int SANDBOXES = 64;
    private static final long RUN_NS = 100_000;
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(10);

    private final AllocationSettings settings;

    public AllocationBench(final AllocationSettings settings, final Consumer<String> progress) {
        super(progress);
        this.settings = settings;
    }

    public AllocationResult run() {
        final LocalClusterContext context =
                new LocalClusterContext().nodes(3).workers(3).profile(settings.profile());
        settings.jvmOptions().forEach(context::nodeJvmOption);
        settings.jvmOptions().forEach(context::workerJvmOption);
        start(context.workerProperty(WarmUpSettings.CALLS, "0"));
        setTenant(TENANT, CONCURRENCY);
        createFunction(provisioned(TENANT, FUNCTION, SANDBOXES));
        try (SteadyCalls calls = new SteadyCalls(cluster().ingress(), LIMIT, RUN_NS)) {
            calls.function(TENANT, FUNCTION);
            return measure(calls);
        }
    }

    private AllocationResult measure(final SteadyCalls calls) {
        step("warming up for " + settings.warmUpS() + " s");
        calls.run(settings.ratePerSecond(), TimeUnit.SECONDS.toNanos(settings.warmUpS()));
        calls.drain();
        step("idle for 10 s");
        calls.run(0, BookingMark.idleLimitNs(Long.MAX_VALUE));
        final Moment idleFrom = look(calls);
        calls.run(0, IDLE_NS);
        final Moment idleTo = look(calls);
        step(settings.ratePerSecond() + " calls/s for " + settings.seconds() + " s");
        calls.run(settings.ratePerSecond(), TimeUnit.SECONDS.toNanos(1));
        final long sentBefore = calls.sent();
        final Moment from = look(calls);
        calls.run(settings.ratePerSecond(), TimeUnit.SECONDS.toNanos(settings.seconds()));
        final Moment to = look(calls);
        final long sent = calls.sent() - sentBefore;
        calls.drain();
        return new AllocationResult(
                compare(idleFrom, idleTo, from, to, sent),
                sent,
                calls.completed(),
                calls.sent() - calls.completed());
    }

    /** The allocation counters of all processes at one moment. */
    private record Moment(
            long atNs,
            Map<String, CounterFile> counters,
            long clientBytes,
            long clientDriverBytes) {
        double seconds(final Moment before) {
            return (atNs - before.atNs) / 1e9;
        }

        long counter(final String process, final String label) {
            return counters.get(process).labelled(label).orElse(0);
        }
    }

    private Moment look(final SteadyCalls calls) {
        final Map<String, CounterFile> counters = new LinkedHashMap<>();
        for (final List<LocalProcess> group : List.of(cluster().nodes(), cluster().workers())) {
            for (final LocalProcess process : group) {
                counters.put(
                        process.name(),
                        CounterFile.read(process)
                                .orElseThrow(() -> new Failure(process.name() + " has exited")));
            }
        }
        return new Moment(
                System.nanoTime(), counters, calls.allocatedBytes(), calls.driverAllocatedBytes());
    }

    private List<ProcessAllocation> compare(
            final Moment idleFrom,
            final Moment idleTo,
            final Moment from,
            final Moment to,
            final long sent) {
        final double seconds = to.seconds(from);
        final double idleSeconds = idleTo.seconds(idleFrom);
        final List<ProcessAllocation> all = new ArrayList<>();
        for (final String name : to.counters().keySet()) {
            final boolean node = name.startsWith("node-");
            all.add(
                    new ProcessAllocation(
                            name,
                            node ? role(to.counters().get(name)) : "worker",
                            (idleTo.counter(name, ALLOCATED) - idleFrom.counter(name, ALLOCATED))
                                    / idleSeconds,
                            (to.counter(name, ALLOCATED) - from.counter(name, ALLOCATED)) / seconds,
                            node
                                    ? sent / seconds
                                    : (to.counter(name, COMPLETED) - from.counter(name, COMPLETED))
                                            / seconds,
                            to.counter(name, COLLECTIONS) - from.counter(name, COLLECTIONS)));
        }
        all.add(
                new ProcessAllocation(
                        "client",
                        "calling thread",
                        (idleTo.clientBytes() - idleFrom.clientBytes()) / idleSeconds,
                        (to.clientBytes() - from.clientBytes()) / seconds,
                        sent / seconds,
                        -1));
        all.add(
                new ProcessAllocation(
                        "client",
                        "media driver",
                        (idleTo.clientDriverBytes() - idleFrom.clientDriverBytes()) / idleSeconds,
                        (to.clientDriverBytes() - from.clientDriverBytes()) / seconds,
                        sent / seconds,
                        -1));
        return all;
    }

    private static String role(final CounterFile counters) {
        return counters.ofType(AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID).orElse(-1)
                        == Cluster.Role.LEADER.code()
                ? "leader"
                : "follower";
    }
}
