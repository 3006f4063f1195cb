package io.berth.ops.local;

import io.berth.client.WorkerInfo;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.schemas.protocol.WorkerState;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Starts a local cluster and waits until it accepts invocations. */
public final class ClusterStarter {
    /** The wait for the warm-up of a new cluster that is meant to take load. */
    public static final Duration WARM_UP = Duration.ofSeconds(20);

    private static final Duration LEADER_LIMIT = Duration.ofSeconds(60);
    private static final Duration WORKER_LIMIT = Duration.ofSeconds(60);

    private final LocalCluster cluster;
    private final Consumer<String> progress;
    private Duration warmUp = Duration.ZERO;
    private boolean hasStartedStore;

    public ClusterStarter(final LocalCluster cluster, final Consumer<String> progress) {
        this.cluster = cluster;
        this.progress = progress;
    }

    /** Lets workers and front ends take this long to finish their warm-up before they are ready. */
    public ClusterStarter warmUpFor(final Duration limit) {
        warmUp = limit;
        return this;
    }

    /** Starts all processes, waits for all but the event store, and returns the leader's ID. */
    public int start() {
        return start(cell -> {});
    }

    /** Like {@link #start()}, but runs an action on the cluster before the workers start. */
    public int start(final Consumer<AdminSession> beforeWorkers) {
        final int leader = startForInvocations(beforeWorkers);
        // Last, so that it does not take CPU from the processes that a first call needs.
        startEventStore();
        return leader;
    }

    /**
     * Like {@link #start(Consumer)}, but leaves {@link #startEventStore} to the caller. A warm-up
     * leaves a core idle, so the store then starts beside it.
     */
    public int startForInvocations(final Consumer<AdminSession> beforeWorkers) {
        if (cluster.processes().noneMatch(LocalProcess::isRunning)) {
            ClassArchive.named()
                    .ifPresent(
                            archive ->
                                    archive.makeIfListed(
                                            JavaCommand.jarsOfDistribution(), progress));
        }
        progress.accept(missing(cluster.nodes(), "nodes") + " in " + cluster.directory());
        cluster.startNodes();
        final int leader = cluster.awaitLeader(LEADER_LIMIT);
        progress.accept("node " + leader + " leads");
        try (AdminSession cell = AdminSession.connect(cluster.handle())) {
            if (!Await.until(LEADER_LIMIT, () -> cell.status().initialised())) {
                throw new Failure("the nodes did not initialize the cluster");
            }
            beforeWorkers.accept(cell);
        }
        cluster.processes()
                .filter(process -> !process.isRunning())
                .forEach(process -> process.warmUpFor(warmUp));
        if (cluster.frontEnds().sharesAProcess()
                && Runtime.getRuntime().availableProcessors()
                        < cluster.nodes().size() + cluster.workers().size()) {
            // These workers get only the calls that worker-0 leaves, and would take its CPU.
            cluster.workers().stream().skip(1).forEach(LocalProcess::warmUpBriefly);
        }
        startWorkers(warmUp, warmUp.isZero() ? () -> {} : this::startEventStore);
        cluster.frontEnds().awaitReady();
        return leader;
    }

    /** Starts the event store's stopped members, without waiting. */
    public void startEventStore() {
        if (!cluster.eventMembers().isEmpty() && !hasStartedStore) {
            hasStartedStore = true;
            progress.accept(missing(cluster.eventMembers(), "event store members"));
            cluster.events().start();
        }
    }

    /**
     * Starts the stopped front ends and workers, and waits until all workers are registered.
     *
     * @param held how long the cluster admits no workers; added to the timeout.
     */
    public void startWorkers(final Duration held) {
        startWorkers(held, () -> {});
    }

    private void startWorkers(final Duration held, final Runnable meanwhile) {
        startFrontEnds();
        if (!cluster.workers().isEmpty()) {
            progress.accept(missing(cluster.workers(), "workers"));
            try (AdminSession cell = AdminSession.connect(cluster.handle())) {
                if (!cluster.frontEnds().processes().isEmpty()) {
                    cluster.frontEnds().tellWorkers();
                }
                cluster.startWorkers();
                meanwhile.run();
                awaitWorkers(cell, held.plus(WORKER_LIMIT));
            }
            progress.accept("all workers are registered");
        }
    }

    private void startFrontEnds() {
        final LocalFrontEnds frontEnds = cluster.frontEnds();
        if (frontEnds.processes().isEmpty()) {
            return;
        }
        final boolean startsWorker =
                frontEnds.sharesAProcess()
                        && !frontEnds.processes().get(0).isRunning()
                        && !cluster.worker(0).isRunning();
        progress.accept(
                missing(frontEnds.processes(), "front ends")
                        + (startsWorker ? ", with worker-0 in the same process" : ""));

        frontEnds.start(true);
    }

    /** Returns a message such as {@code starting 3 nodes} or {@code starting node-1}. */
    private static String missing(final List<LocalProcess> processes, final String kind) {
        final List<String> names =
                processes.stream().filter(p -> !p.isRunning()).map(LocalProcess::name).toList();
        if (names.isEmpty()) {
            return "all " + kind + " are running";
        }
        return "starting "
                + (names.size() == processes.size() && names.size() > 1
                        ? names.size() + " " + kind
                        : String.join(", ", names));
    }

    private void awaitWorkers(final AdminSession cell, final Duration limit) {
        final boolean all =
                Await.until(
                        limit,
                        Duration.ofMillis(200),
                        () ->
                                registered(cell)
                                        || cluster.workers().stream()
                                                .anyMatch(worker -> !worker.isRunning()));
        cluster.failIfEnded(cluster.workers());
        if (!all) {
            throw new Failure(
                    "workers are not registered after %s s; logs are in %s"
                            .formatted(limit.toSeconds(), cluster.directory()));
        }
    }

    private boolean registered(final AdminSession cell) {
        final List<String> there =
                cell.listWorkers().stream()
                        .filter(ClusterStarter::isThere)
                        .map(WorkerInfo::name)
                        .toList();
        return cluster.workers().stream().allMatch(worker -> there.contains(worker.name()));
    }

    /** Returns whether the worker is registered: active, or drained by an operator. */
    private static boolean isThere(final WorkerInfo worker) {
        return worker.state() == WorkerState.ACTIVE
                || worker.drained() && worker.state() == WorkerState.DRAINING;
    }
}
