package io.berth.proof.snapshot;

import io.aeron.AeronCounters;
import io.berth.errors.Failure;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.harness.Harness;
import io.berth.proof.load.BackgroundLoad;
import io.berth.proof.load.CallLog;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.OpenEndedRate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Fills a local cluster with sandboxes and takes snapshots under a constant load. Measures how long
 * callers wait, and whether a snapshot causes an election.
 */
public final class SnapshotBench extends Harness {
    private static final String TENANT = "snapshot";
    private static final String LOAD = "load";
    private static final int CONCURRENCY = 1_000_000;
    private static final int STARTS_OF_A_WORKER = 256;
    private static final int LOAD_SANDBOXES = 16;
    private static final int MAX_ATTEMPTS = 3;
    private static final long RUN_NS = 1_000_000L;
    private static final Duration QUIET = Duration.ofSeconds(3);
    private static final Duration TO_SETTLE = Duration.ofSeconds(2);
    private static final Duration FILL_LIMIT = Duration.ofMinutes(20);
    private static final Duration DEADLINE = Duration.ofSeconds(60);

    private final SnapshotSettings settings;

    public SnapshotBench(final SnapshotSettings settings, final Consumer<String> progress) {
        super(progress);
        this.settings = settings;
    }

    public SnapshotResult run() {
        start(
                new LocalClusterContext()
                        .nodes(3)
                        .workers(settings.workers())
                        .directory(settings.directory())
                        .profile(settings.profile())
                        .failoverProfile(settings.failoverProfile())
                        .workersHaveRoom()
                        .workerMaxSandboxes(SnapshotSettings.SANDBOXES_OF_A_WORKER)
                        .nodeJvmOption("-Xmx1g")
                        .nodeProperty(
                                "berth.cell.max.starts.per.worker",
                                Integer.toString(STARTS_OF_A_WORKER)));
        final long startNs = System.nanoTime();
        fill();
        return measure(msSince(startNs));
    }

    // ---- a large state

    private void fill() {
        setTenant(TENANT, CONCURRENCY);
        operator()
                .setPolicy(
                        operator()
                                .policy()
                                .settings()
                                .withProvisionSize(CONCURRENCY)
                                .withProvisionPeriodNs(TimeUnit.SECONDS.toNanos(1)));
        createFunction(provisioned(TENANT, LOAD, LOAD_SANDBOXES));
        for (int i = 0; i < settings.functions(); i++) {
            createFunction(provisioned(TENANT, "f-" + i, settings.sandboxesOfFunction()));
        }
        final int wanted = LOAD_SANDBOXES + settings.functions() * settings.sandboxesOfFunction();
        await(
                FILL_LIMIT,
                () -> wanted + " idle sandboxes",
                () -> {
                    // Poll slowly, because each status query adds a log entry.
                    pass(Duration.ofMillis(500));
                    final int idle = operator().status().sandboxesIdle();
                    step("%d of %d sandboxes idle", idle, wanted);
                    return idle >= wanted;
                });
    }

    // ---- snapshots under load

    private SnapshotResult measure(final long fillMs) {
        final CallLog calls = new CallLog();
        final BackgroundLoad load =
                own(
                        new BackgroundLoad(
                                OpenEndedRate.steady(settings.ratePerSecond(), 1, RUN_NS),
                                connect(DEADLINE, TENANT, List.of(LOAD)).withoutBookings(),
                                DEADLINE,
                                calls));
        // For each snapshot: request time, completion time and number of elections.
        final List<long[]> taken = new ArrayList<>();
        for (int i = 0; i < settings.snapshots(); i++) {
            pass(QUIET);
            final long elections = elections();
            final long fromNs = System.nanoTime();
            takeOne();
            final long toNs = System.nanoTime();
            pass(TO_SETTLE);
            taken.add(new long[] {fromNs, toNs, elections() - elections});
        }
        load.stop();
        return new SnapshotResult(
                operator().status().sandboxesIdle(),
                fillMs,
                longestMs(AeronCounters.CLUSTERED_SERVICE_MAX_SNAPSHOT_DURATION_TYPE_ID),
                longestMs(AeronCounters.CLUSTER_TOTAL_MAX_SNAPSHOT_DURATION_TYPE_ID),
                taken.stream().map(one -> pause(calls, one)).toList(),
                load.sent(),
                calls.where(LoadCall::isOk).size());
    }

    private static SnapshotPause pause(final CallLog calls, final long[] one) {
        final long quietNs = TimeUnit.SECONDS.toNanos(2);
        final long aroundNs = TimeUnit.SECONDS.toNanos(1);
        // The snapshot may also delay calls that were due just before it was requested.
        final long caughtNs = one[0] - aroundNs / 10;
        final long[] before = waitsNs(calls, one[0] - quietNs, caughtNs);
        final long[] during = waitsNs(calls, caughtNs, one[1] + aroundNs);
        return new SnapshotPause(
                one[1] - one[0],
                before.length == 0 ? 0 : before[before.length / 2],
                before.length == 0 ? 0 : before[before.length - 1],
                during.length == 0 ? 0 : during[during.length - 1],
                one[2]);
    }

    /** Returns the sorted placement latencies of the calls that were due in a window. */
    private static long[] waitsNs(final CallLog calls, final long fromNs, final long toNs) {
        return calls.where(call -> call.isPlaced() && call.startedIn(fromNs, toNs)).stream()
                .mapToLong(call -> call.placedNs() - call.startNs())
                .sorted()
                .toArray();
    }

    /** Takes a snapshot, and retries in case the leader changed during the request. */
    private void takeOne() {
        for (int attempt = 1; ; attempt++) {
            try {
                takeSnapshot();
                return;
            } catch (final Failure failure) {
                if (attempt == MAX_ATTEMPTS) {
                    throw failure;
                }
            }
        }
    }

    // ---- what the nodes count

    private LongStream ofNodes(final int typeId) {
        return cluster().nodes().stream().mapToLong(node -> node.counter(typeId));
    }

    private long elections() {
        return ofNodes(AeronCounters.CLUSTER_ELECTION_COUNT_TYPE_ID).sum();
    }

    private long longestMs(final int typeId) {
        return TimeUnit.NANOSECONDS.toMillis(ofNodes(typeId).max().orElse(0));
    }
}
