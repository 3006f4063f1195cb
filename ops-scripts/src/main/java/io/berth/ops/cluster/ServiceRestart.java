package io.berth.ops.cluster;

import io.berth.concurrent.Await;
import io.berth.control.AnyNode;
import io.berth.errors.Failure;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The part of a rolling restart that follows the nodes: the event store's members, the workers and
 * the front ends. A process that cannot be restarted safely is left out. One that does not return
 * ends the restart with a {@link Failure}.
 */
public final class ServiceRestart {
    static final Duration INTERVAL = Duration.ofMillis(200);

    final ClusterNodes cluster;

    /** The same cluster if it is local, and otherwise null. */
    final LocalCluster local;

    final RollingRestart.Limits limits;
    final Duration drain;
    final AnyNode nodes;
    private final Consumer<String> progress;
    private final List<Map<String, Object>> restarted = new ArrayList<>();
    private final Map<String, String> leftOut = new LinkedHashMap<>();

    /** The restart of one process. */
    interface Step {
        /** Returns why the process was left running, or an empty string once it is back. */
        String run();
    }

    /** {@code drain} is how long the calls of a worker or front end may take to finish. */
    public ServiceRestart(
            final ClusterNodes cluster,
            final RollingRestart.Limits limits,
            final Duration drain,
            final Consumer<String> progress) {
        this.cluster = cluster;
        this.limits = limits;
        this.drain = drain;
        this.progress = progress;
        local = cluster instanceof LocalCluster own ? own : null;
        nodes = new AnyNode(cluster.ingress(), cluster.handle()::identity);
    }

    /** Restarts the processes, and returns the fields that they add to the report. */
    public Map<String, Object> run() {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put(
                "eventMembers",
                phase(
                        () ->
                                cluster.eventStore()
                                        .ifPresent(
                                                endpoints ->
                                                        new MemberRestart(this, endpoints).run())));
        report.put("workers", phase(new WorkerRestart(this)::run));
        report.put("frontEnds", phase(new FrontEndRestart(this)::run));
        report.put("leftOut", leftOut);
        return report;
    }

    /** Returns the reason for each process that has been left out. */
    public Map<String, String> leftOut() {
        return leftOut;
    }

    private List<Map<String, Object>> phase(final Runnable work) {
        restarted.clear();
        work.run();
        return List.copyOf(restarted);
    }

    void restart(final String name, final boolean isAlone, final Step step) {
        progress.accept("restarting " + name + (isAlone ? "; no other can serve meanwhile" : ""));
        final long startNs = System.nanoTime();
        final String refusal = step.run();
        final long ms = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        if (refusal.isEmpty()) {
            progress.accept(name + " is back after " + ms + " ms");
            restarted.add(new TreeMap<>(Map.of("name", name, "restartMs", ms)));
        } else {
            leaveOut(name, refusal);
        }
    }

    void leaveOut(final String name, final String reason) {
        leftOut.put(name, reason);
    }

    void tell(final String line) {
        progress.accept(line);
    }

    /** Stops and starts a local process, and waits for the condition. */
    void bounce(final LocalProcess process, final BooleanSupplier isBack) {
        if (!process.stop(limits.stop())) {
            tell(
                    "%s had not exited after %s ms and was killed"
                            .formatted(process.name(), limits.stop().toMillis()));
        }
        local.start(process);
        await(
                process.name(),
                () -> {
                    local.failIfEnded(List.of(process));
                    return isBack.getAsBoolean();
                });
    }

    void await(final String name, final BooleanSupplier isBack) {
        if (!Await.until(returnLimit(), INTERVAL, isBack)) {
            throw notBack(name);
        }
    }

    Duration returnLimit() {
        return limits.stop().plus(limits.catchUp());
    }

    static Failure notBack(final String name) {
        return new Failure(
                "stopped: "
                        + name
                        + " has not returned in time; see its log. No other process will be restarted");
    }
}
