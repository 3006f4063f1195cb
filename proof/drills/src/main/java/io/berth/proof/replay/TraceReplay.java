package io.berth.proof.replay;

import io.berth.client.ClusterHandle;
import io.berth.client.FunctionSettings;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.LoadGenerator;
import io.berth.proof.trace.ReplayPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/**
 * Replays a plan on a running cluster through the real client, open loop: makes the trace's tenants
 * and functions, invokes, deletes the functions. {@link #close()} may come from another thread at
 * any time, and waits until the functions are deleted.
 */
public final class TraceReplay implements AutoCloseable {
    private static final Duration AFTER_DEADLINE = Duration.ofSeconds(10);

    private final ReplayPlan plan;
    private final PlanSchedule schedule;
    private final ReplayOptions options;
    private final ProgressLine progress;
    private volatile boolean closed;

    public TraceReplay(
            final ReplayPlan plan, final ReplayOptions options, final ProgressLine progress) {
        this.plan = plan;
        schedule = new PlanSchedule(plan);
        this.options = options;
        this.progress = progress;
    }

    /** Runs the replay. Throws {@link Failure} if closed or if the cluster does not respond. */
    public synchronized ReplayReport run(
            final ClusterHandle cluster, final Duration connectTimeout) {
        final List<FunctionSettings> made = new ArrayList<>();
        try (AdminSession cell = AdminSession.connect(cluster, connectTimeout)) {
            try {
                create(cell, made);
                return send(cluster, connectTimeout);
            } finally {
                made.forEach(function -> cell.deleteFunction(function.tenant(), function.name()));
            }
        }
    }

    private void create(final AdminSession cell, final List<FunctionSettings> made) {
        final Set<String> tenants = new TreeSet<>();
        for (final FunctionSettings function : schedule.functions()) {
            failIfClosed();
            if (tenants.add(function.tenant())) {
                cell.setTenant(function.tenant(), options.tenantConcurrency());
            }
            cell.createFunction(function);
            made.add(function);
        }
        progress.event("created " + made.size() + " functions of " + tenants.size() + " tenants");
    }

    private ReplayReport send(final ClusterHandle cluster, final Duration connectTimeout) {
        final Duration deadline = options.patience().plusNanos(plan.longestRunNs());
        final ReplayMinutes minutes =
                new ReplayMinutes(plan.settings().compressNs(TimeUnit.MINUTES.toNanos(1)));
        final ReplayTally tally = new ReplayTally(schedule, minutes);
        final List<ClientLoadTarget> clients = connect(cluster, connectTimeout, deadline);
        try (PunctualTarget target =
                new PunctualTarget(new SpreadTarget(clients), System::nanoTime, minutes::sent)) {
            final LoadGenerator generator = new LoadGenerator(schedule, target);
            final long termBefore = newestTerm(clients);
            generator.run(
                    tally,
                    deadline.plus(AFTER_DEADLINE).toNanos(),
                    () -> !closed,
                    nowNs -> {
                        minutes.at(nowNs - generator.startNs());
                        show(generator, tally, target, nowNs);
                    });
            minutes.close();
            failIfClosed();
            return new ReplayReport(
                    plan,
                    options,
                    tally,
                    target.lateness(),
                    System.nanoTime() - generator.startNs(),
                    newestTerm(clients) - termBefore);
        } finally {
            progress.clear();
        }
    }

    private List<ClientLoadTarget> connect(
            final ClusterHandle cluster, final Duration connectTimeout, final Duration deadline) {
        final List<ClientLoadTarget> clients = new ArrayList<>();
        try {
            while (clients.size() < options.clients()) {
                failIfClosed();
                final ClientLoadTarget client =
                        new ClientLoadTarget(cluster, connectTimeout, deadline);
                clients.add(client);
                plan.functions()
                        .forEach(function -> client.function(function.tenant(), function.name()));
                clients.forEach(ClientLoadTarget::poll);
            }
            return clients;
        } catch (final RuntimeException ex) {
            CloseHelper.quietCloseAll(clients);
            throw ex;
        }
    }

    private static long newestTerm(final List<ClientLoadTarget> clients) {
        return clients.stream()
                .mapToLong(client -> client.client().leadershipTerm())
                .max()
                .orElse(0);
    }

    private void show(
            final LoadGenerator generator,
            final ReplayTally tally,
            final PunctualTarget target,
            final long nowNs) {
        if (progress.isDue(nowNs)) {
            final long sinceStartNs = nowNs - generator.startNs();
            progress.update(
                    nowNs,
                    String.format(
                            Locale.ROOT,
                            "%d s, trace minute %d  sent %d of %d  in flight %d  not run %d"
                                    + "  placement p99 %.1f ms  send delay p99.9 %.1f ms",
                            TimeUnit.NANOSECONDS.toSeconds(sinceStartNs),
                            plan.settings().fromMinute()
                                    + sinceStartNs
                                            * plan.settings().factor()
                                            / TimeUnit.MINUTES.toNanos(1),
                            generator.sent(),
                            plan.size(),
                            generator.sent() - generator.ended(),
                            tally.ends().rejected(),
                            tally.ends().placement().percentileUs(99) / 1e3,
                            target.lateness().percentileUs(99.9) / 1e3));
        }
    }

    private void failIfClosed() {
        if (closed) {
            throw new Failure("stopped");
        }
    }

    @Override
    public void close() {
        closed = true;
        synchronized (this) {
            progress.clear();
        }
    }
}
