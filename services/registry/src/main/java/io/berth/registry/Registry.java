package io.berth.registry;

import io.berth.control.CertificateRequest;
import io.berth.metrics.Samples;
import io.berth.node.NodeExtension;
import io.berth.node.control.ControlServer;
import io.berth.node.group.GroupContext;
import io.berth.node.member.NodeConfiguration;
import io.berth.registry.access.AccessRoutes;
import io.berth.registry.acme.AcmeRoutes;
import io.berth.registry.backup.BackupSchedule;
import io.berth.registry.join.JoinRoutes;
import io.berth.registry.join.LeaveRoutes;
import io.berth.registry.keys.KeyExpiries;
import io.berth.registry.network.WorkerPaths;
import io.berth.registry.node.LeaderDuties;
import io.berth.registry.node.OwnNode;
import io.berth.registry.restart.WorkerRestartRoute;
import io.berth.registry.restore.RevocationKeeper;
import io.berth.registry.rotation.RotationRoutes;
import io.berth.registry.tls.CertificateRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** Adds the registry's routes and threads to a node. */
public final class Registry implements NodeExtension {
    private final List<AutoCloseable> parts = new ArrayList<>();
    private OwnNode node;
    private RevocationKeeper revocations;
    private volatile BackupSchedule backups;

    @Override
    public void open(
            final NodeConfiguration configuration,
            final ControlServer control,
            final Consumer<String> log) {
        node = new OwnNode(configuration, log);
        revocations = new RevocationKeeper(node, control);
        parts.add(revocations);
        control.route(CertificateRequest.PATH, new CertificateRoute(node));
        new WorkerPaths(node).addTo(control);
        parts.add(new JoinRoutes(node, control));
    }

    @Override
    public void serve(final GroupContext context, final ControlServer control) {
        node.onStart(context);
        revocations.start();
        new AccessRoutes(node).addTo(control);
        new LeaveRoutes(node).addTo(control);
        control.route(WorkerRestartRoute.PATH, new WorkerRestartRoute(node));
        new RotationRoutes(node).addTo(control);
        final AcmeRoutes acme = new AcmeRoutes(node);
        acme.addTo(control);
        backups = new BackupSchedule(node, control);
        parts.add(
                new LeaderDuties(
                        node,
                        Map.of(
                                "cannot revoke an expired key",
                                leads -> KeyExpiries.enforce(node, leads),
                                "cannot schedule a backup",
                                backups,
                                "cannot continue an order of a certificate",
                                acme)));
        parts.add(backups);
    }

    @Override
    public void collect(final Samples samples) {
        if (backups != null) {
            backups.collect(samples);
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(parts);
    }
}
