package io.berth.ops.serve;

import io.berth.catalog.SiteCatalog;
import io.berth.client.ClusterHandle;
import io.berth.concurrent.Await;
import io.berth.config.ProcessLog;
import io.berth.errors.Errors;
import io.berth.node.member.NodeConfiguration;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.ops.command.PoolChange;
import io.berth.ops.local.ServedDirectory;
import io.berth.ops.pools.PoolFile;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Keeps the pool of {@code berth serve} in line with its file. Thread-safe. */
final class ServedFile {
    /** In a cluster that has grown, the other nodes may start later. */
    private static final Duration LEADER_LIMIT = Duration.ofSeconds(30);

    private static final Duration WORKER_LIMIT = Duration.ofSeconds(2);

    private final ServedDirectory home;
    private final PoolFile first;
    private final Output output;
    private final Consumer<String> log;

    ServedFile(final ServedDirectory home, final PoolFile first, final Output output) {
        this.home = home;
        this.first = first;
        this.output = output;
        log = new ProcessLog(output.err(), "berth serve");
    }

    String title() {
        return first.spec().title();
    }

    /**
     * Authorises the keys of the worker and the front end, lets them connect, and applies the file
     * as it was read.
     */
    synchronized void applyFirst(final Runnable onAuthorised) throws IOException {
        try (AdminSession cell = connect()) {
            Await.until(LEADER_LIMIT, () -> cell.status().initialised());
            final AccessList known = cell.listKeys().list();
            for (final Grant grant : home.grants()) {
                if (known.find(grant.key()) == null) {
                    cell.changeKeys(
                            known.current(grant.name()) == null
                                    ? KeyOrder.add(grant)
                                    : KeyOrder.rotate(grant.name(), grant.key()));
                }
            }
            // The cluster would wait 30 s for that process, but this one holds the directory's
            // lock.
            cell.listWorkers().stream()
                    .filter(
                            worker ->
                                    home.isFormerWorker(worker)
                                            && worker.state() == WorkerState.DISCONNECTED)
                    .forEach(worker -> cell.ask(admin -> admin.forgetWorker(worker.name())));

            onAuthorised.run();
            // A server that no worker can check at once waits a second for the next attempt.
            Await.until(
                    WORKER_LIMIT,
                    () ->
                            cell.listWorkers().stream()
                                    .anyMatch(worker -> worker.state() == WorkerState.ACTIVE));
            apply(cell, first);
        }
    }

    /** Reads the file again. If that fails, the pool stays as it is. */
    synchronized void reload() {
        try {
            final PoolFile file = PoolChange.read(first.path());
            home.requirePool(file.spec().title());
            Checks.check(
                    file.spec().site().equals(first.spec().site()), "a new site needs a restart");
            try (AdminSession cell = connect()) {
                final boolean hasChanged = apply(cell, file);
                home.assignHosts(file.spec().tenant(), file.spec().hosts());
                if (hasChanged) {
                    // A revoked key must be refused once the log says so.
                    Await.until(SiteCatalog.PROPAGATION, () -> false);
                }
            }
            log.accept("reloaded " + first.path());
        } catch (final IOException | RuntimeException ex) {
            log.accept(
                    "warning: %s was not reloaded: %s".formatted(first.path(), Errors.reason(ex)));
        }
    }

    private AdminSession connect() {
        final String ingress = NodeConfiguration.load(home.nodeFile()).ingress();
        return AdminSession.connect(new ClusterHandle(ingress, home.operatorKey()), LEADER_LIMIT);
    }

    private boolean apply(final AdminSession cell, final PoolFile file) throws IOException {
        final List<String> changes = new PoolChange(cell, file, output).apply(false).changes();
        home.recordPool(file.spec().title());
        changes.forEach(log);
        return !changes.isEmpty();
    }
}
