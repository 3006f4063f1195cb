package io.berth.ops.cluster;

import io.berth.client.WorkerInfo;
import io.berth.concurrent.Await;
import io.berth.control.SelfRestart;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalProcess;
import io.berth.registry.restart.WorkerRestartRoute;
import io.berth.schemas.protocol.WorkerState;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Drains and restarts one worker after another. */
final class WorkerRestart {
    /** How long the replacements of provisioned sandboxes may take to begin starting. */
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(2);

    /** How long workers get to find the new leader. */
    private static final Duration SETTLE = Duration.ofSeconds(10);

    private final ServiceRestart all;
    private AdminSession session;
    private long activeNs;

    WorkerRestart(final ServiceRestart all) {
        this.all = all;
    }

    void run() {
        try (AdminSession opened = AdminSession.connect(all.cluster.handle())) {
            session = opened;
            Await.until(
                    SETTLE,
                    ServiceRestart.INTERVAL,
                    () ->
                            session.listWorkers().stream()
                                    .allMatch(
                                            one ->
                                                    serves(one)
                                                            || one.drained()
                                                            || one.state() == WorkerState.DEAD));
            final Set<String> names = new TreeSet<>();
            session.listWorkers().stream()
                    .filter(WorkerRestart::isBerths)
                    .forEach(worker -> names.add(worker.name()));
            localWorkers().forEach(process -> names.add(process.name()));
            names.forEach(this::restart);
        }
    }

    private Stream<LocalProcess> localWorkers() {
        return all.local == null ? Stream.of() : all.local.workers().stream();
    }

    /**
     * A server with the worker library has no memory for sandboxes, and is its owner's to restart.
     */
    private static boolean isBerths(final WorkerInfo worker) {
        return worker.memoryMb() > 0;
    }

    private static boolean serves(final WorkerInfo worker) {
        return worker.state() == WorkerState.ACTIVE && !worker.drained();
    }

    private void restart(final String name) {
        final List<WorkerInfo> serving =
                session.listWorkers().stream().filter(one -> serves(one) && isBerths(one)).toList();
        final WorkerInfo worker =
                serving.stream().filter(one -> one.name().equals(name)).findFirst().orElse(null);
        final LocalProcess process =
                localWorkers().filter(one -> one.name().equals(name)).findFirst().orElse(null);
        if (worker == null) {
            // A restart would end an operator's drain.
            all.leaveOut(name, "it is down or drained; see 'berth workers list'");
            return;
        }
        final SelfRestart.Outlook outlook =
                process == null ? ask(worker) : new SelfRestart.Outlook(0, "");
        if (outlook.refusal().isEmpty()) {
            all.restart(name, serving.size() == 1, () -> restart(worker, process, outlook.run()));
            if (worker.cpu() != null && !worker.cpu().faulty()) {
                requireSound(name);
            }
        } else {
            all.leaveOut(name, outlook.refusal());
        }
    }

    /** A new release or setting that breaks one worker would break the others too. */
    private void requireSound(final String name) {
        final Predicate<Boolean> reports =
                isFaulty ->
                        session.listWorkers().stream()
                                .filter(one -> one.name().equals(name) && one.cpu() != null)
                                .anyMatch(one -> one.cpu().faulty() == isFaulty);
        if (!Await.until(SETTLE, ServiceRestart.INTERVAL, () -> reports.test(false))
                && reports.test(true)) {
            throw new Failure(
                    name
                            + " cannot start sandboxes since its restart, so no further process is restarted: its log and its /ready give the cause and the remedy");
        }
    }

    private SelfRestart.Outlook ask(final WorkerInfo worker) {
        try {
            return WorkerRestartRoute.ask(all.nodes, worker.workerId(), 0);
        } catch (final IOException ex) {
            return new SelfRestart.Outlook(0, Errors.reason(ex) + "; restart it on its host");
        }
    }

    private String restart(final WorkerInfo worker, final LocalProcess process, final long run) {
        session.drainWorker(worker.name(), Duration.ZERO);
        activeNs = System.nanoTime();
        if (!Await.until(all.drain, ServiceRestart.INTERVAL, () -> isDrained(worker))) {
            session.undrainWorker(worker.name());
            return "it was still in use after --drain-timeout";
        }
        final BooleanSupplier isBack =
                () ->
                        session.listWorkers().stream()
                                .anyMatch(
                                        one ->
                                                one.name().equals(worker.name())
                                                        && serves(one)
                                                        && one.incarnation()
                                                                != worker.incarnation());
        if (process != null) {
            all.bounce(process, isBack);
            return "";
        }
        try {
            final String refusal =
                    WorkerRestartRoute.ask(all.nodes, worker.workerId(), run).refusal();
            if (!refusal.isEmpty()) {
                session.undrainWorker(worker.name());
                return refusal;
            }
        } catch (final IOException ignored) {
            // An empty worker may exit before it has responded.
        }
        all.await(worker.name(), isBack);
        return "";
    }

    /**
     * Provisioned sandboxes stay if no other worker has room, so it is enough that they are idle.
     */
    private boolean isDrained(final WorkerInfo worker) {
        int sandboxes = 0;
        for (final WorkerInfo one : session.listWorkers()) {
            final boolean isIt = one.workerId() == worker.workerId();
            sandboxes += isIt ? one.sandboxes() : 0;
            if (isIt ? one.busy() > 0 : one.starting() > 0) {
                activeNs = System.nanoTime();
            }
        }
        return sandboxes == 0 || System.nanoTime() - activeNs > QUIET_NS;
    }
}
