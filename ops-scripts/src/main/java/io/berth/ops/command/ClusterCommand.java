package io.berth.ops.command;

import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.cluster.BackupKey;
import io.berth.ops.cluster.ClusterBackup;
import io.berth.ops.cluster.ClusterRestore;
import io.berth.ops.cluster.EpochTool;
import io.berth.ops.cluster.EventRestore;
import io.berth.ops.cluster.LogPurge;
import io.berth.ops.cluster.NodeHost;
import io.berth.ops.cluster.RevokeOption;
import io.berth.ops.cluster.RollingRestart;
import io.berth.ops.cluster.ServiceRestart;
import io.berth.ops.cluster.SkipEntryTool;
import io.berth.ops.cluster.SnapshotTool;
import io.berth.ops.cluster.StatusTool;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalEventStore;
import io.berth.ops.local.LocalKeys;
import io.berth.ops.local.LocalMasterKey;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeFiles;
import io.berth.ops.network.CheckNetworkCommand;
import io.berth.text.PlainText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth cluster …}. */
@Command(
        name = "cluster",
        description = "Runs a local cluster, and manages the nodes of any cluster.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    ClusterStartCommand.class,
    ClusterCommand.StatusCommand.class,
    CheckNetworkCommand.class,
    ClusterCommand.SnapshotCommand.class,
    NodeCommands.StepDownCommand.class,
    NodeCommands.RestartCommand.class,
    ClusterCommand.RollingRestartCommand.class,
    ClusterCommand.SkipEntryCommand.class,
    ClusterCommand.StopCommand.class,
    ClusterCommand.BackupCommand.class,
    ClusterCommand.RestoreCommand.class,
    ClusterCommand.RaiseEpochCommand.class,
    ResizeCommand.class,
    RotateCommand.OfAuthority.class,
    RotateCommand.OfDataKey.class,
    HelpCommand.class
})
public final class ClusterCommand {
    @Command(
            name = "status",
            description = {
                "Shows the leader, each node's log position and state digest, the workers, sandboxes and queues.",
                "Exits with 1 if there is no leader, a process is not running, or the nodes' digests differ. It also exits"
                        + " with 1 if the state has regressed, and then tells you to run 'berth cluster raise-epoch'."
            })
    static final class StatusCommand extends NodesCommand {
        @Override
        Map<String, ?> handle(final ClusterNodes cluster) {
            final Map<String, Object> report = new StatusTool(cluster).look();
            StatusTool.print(report, out);
            if (!(boolean) report.get("ok")) {
                writeJson(report);
                throw new Failure("the cluster is not healthy");
            }
            return report;
        }
    }

    @Command(
            name = "snapshot",
            description = {
                "Takes a snapshot of the state on every node, so that restarts are fast.",
                "The cluster also takes snapshots and trims the Raft log automatically; see 'berth policy set'. --purge "
                        + "immediately deletes everything before the second-newest snapshot on each node. It deletes nothing unless "
                        + "every node is running and has two snapshots."
            })
    static final class SnapshotCommand extends NodesCommand implements ChangesCluster {
        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                defaultValue = "30s",
                description = "How long to wait for the snapshot (default: ${DEFAULT-VALUE}).")
        private Duration timeout;

        @Option(
                names = "--purge",
                description =
                        "Delete old snapshots and the part of the Raft log that no node needs, before and after the snapshot.")
        private boolean purge;

        @Override
        Map<String, ?> handle(final ClusterNodes cluster) {
            final LogPurge log = new LogPurge(cluster);
            // Purge first, to free disk space for the snapshot.
            final LogPurge.Purged before = purge ? log.purge(Duration.ZERO) : null;
            if (purge && before.segments() + before.snapshots() > 0) {
                out.println(before.toText());
            }
            final Map<String, Object> report =
                    new LinkedHashMap<>(new SnapshotTool(cluster).take(timeout, out::println));
            if (purge) {
                final LogPurge.Purged purged = log.purge(timeout);
                out.println(purged.toText());
                report.putAll(purged.after(before).toMap());
            }
            return report;
        }
    }

    @Command(
            name = "rolling-restart",
            description = {
                "Restarts the nodes, event store members, workers and front ends, one at a time.",
                "Followers go first and the leader last. Each node must catch up and have the same digests as the others "
                        + "before the next one is stopped. The command does not start while a node is missing, and aborts if a node "
                        + "does not return in time.",
                "Each worker is drained first. A process that cannot be restarted safely keeps running, and is named in a warning."
            })
    static final class RollingRestartCommand extends NodesCommand implements ChangesCluster {
        @Mixin private RestartOptions restart;

        @Option(
                names = "--drain-timeout",
                paramLabel = "DURATION",
                defaultValue = "5m",
                description =
                        "How long a worker's calls may take to finish; it is then left out (default: ${DEFAULT-VALUE}).")
        private Duration drain;

        @Option(
                names = "--nodes-only",
                description = "Restart only the nodes, which keeps all sandboxes warm.")
        private boolean nodesOnly;

        @Override
        Map<String, ?> handle(final ClusterNodes cluster) {
            final long startNs = System.nanoTime();
            final RollingRestart.Limits limits = restart.limits();
            final Map<String, Object> report =
                    new RollingRestart(cluster, limits, out::println).run();
            out.printf(
                    "restarted %d nodes in %s ms%n", cluster.ids().size(), report.get("totalMs"));
            if (!nodesOnly) {
                final ServiceRestart services =
                        new ServiceRestart(
                                cluster,
                                limits,
                                drain,
                                line -> out.println(PlainText.printable(line)));
                try {
                    report.putAll(services.run());
                } finally {
                    services.leftOut()
                            .forEach((name, why) -> output.warn("left out " + name + ": " + why));
                }
                report.put("totalMs", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
            }
            return report;
        }
    }

    @Command(
            name = "skip-entry",
            description = {
                "Skips a Raft log entry at which all nodes have stopped.",
                "For a local cluster, the command starts the nodes and compares their states before and after the entry.",
                "For other clusters, run it with --config on each node's host; it prints the next step."
            })
    static final class SkipEntryCommand extends RecoveryCommand {
        @Option(
                names = "--position",
                paramLabel = "P",
                required = true,
                description = "Log position of the entry, as the nodes reported it.")
        private long position;

        @Option(
                names = "--seen",
                paramLabel = "TEXT",
                description =
                        "With --config: the nodes that have stopped at the entry, as printed on the previous host.")
        private String seen;

        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                defaultValue = "60s",
                description = "Timeout of each step (default: ${DEFAULT-VALUE}).")
        private Duration timeout;

        @Override
        void check() {
            Checks.range("--position", position, 1, Long.MAX_VALUE);
        }

        @Override
        Map<String, ?> onHost(final NodeHost host) {
            return host.skip(position, seen);
        }

        @Override
        Map<String, ?> onCell() {
            Checks.check(seen == null, "--seen requires --config");
            return new SkipEntryTool(localCluster()).skip(position, timeout, out::println);
        }
    }

    @Command(
            name = "stop",
            description = {
                "Stops the local cluster and keeps its data for the next start.",
                "Workers stop first, gracefully where possible. Only the cluster's own processes are stopped, even if "
                        + "another process has reused a pid."
            })
    static final class StopCommand extends ReportingCommand {
        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = ".berth",
                description = "Directory of the cluster (default: ${DEFAULT-VALUE}).")
        private Path directory;

        @Option(
                names = "--delete",
                description = "Also delete the cluster's data, logs and settings.")
        private boolean delete;

        @Override
        protected void execute() {
            final LocalCluster cluster = LocalCluster.open(directory);
            nameCell(cluster.directory().toString());
            final long running = cluster.processes().filter(LocalProcess::isRunning).count();
            cluster.stop();
            out.println(
                    running == 0
                            ? "nothing was running"
                            : "stopped " + running + (running == 1 ? " process" : " processes"));
            if (delete) {
                cluster.delete();
                out.println("removed " + cluster.directory());
            }
            final Map<String, Object> report = new LinkedHashMap<>();
            report.put("directory", cluster.directory().toString());
            report.put("stoppedProcesses", running);
            report.put("deleted", delete);
            writeJson(report);
        }
    }

    @Command(
            name = "backup",
            description = {
                "Copies the cluster's state into a directory on this machine.",
                "For a running cluster, the backup is a new snapshot, and no node is stopped. For stopped nodes, it is "
                        + "their Raft log and archive.",
                "The event store's backup goes into the subdirectory 'events'. If only that part fails, the command exits with 1.",
                "The backup does not include key files or settings files. Keep a copy of the master key, which decrypts its secrets, elsewhere."
            })
    static final class BackupCommand extends RecoveryCommand {
        @Option(
                names = "--to",
                paramLabel = "DIR",
                description = "Directory for the backup; it must be empty or not exist.")
        private Path target;

        @Option(
                names = "--verify",
                paramLabel = "DIR",
                arity = "0..1",
                description =
                        "Check every file of the backup in DIR, or of the one that --to writes. Exits with 1 if one is damaged.")
        private String verified;

        @Override
        protected void execute() {
            Checks.check(
                    target != null || verified != null && !verified.isEmpty(),
                    "name the directory of the backup: --to DIR writes one, and --verify DIR checks one");
            if (target != null) {
                super.execute();
            }
            if (verified != null) {
                final Map<String, Object> report =
                        ClusterBackup.verify(
                                verified.isEmpty() ? target : Path.of(verified), out::println);
                BackupKey.needed(verified.isEmpty() ? target : Path.of(verified))
                        .ifPresent(out::println);
                if (target == null) {
                    writeJson(report);
                }
            }
        }

        @Override
        Map<String, ?> onHost(final NodeHost host) {
            final Map<String, ?> report = host.backup(target);
            if (Files.exists(host.masterKey())) {
                out.println(BackupKey.advice(host.masterKey()));
            }
            return report;
        }

        @Override
        Map<String, ?> onCell() {
            nameCell(connection.name());
            final ClusterNodes cluster =
                    connection.isLocal() ? connection.localCluster() : connection.nodes();
            final Map<String, ?> report = new ClusterBackup(cluster, out::println).take(target);
            if (cluster instanceof LocalCluster local) {
                LocalMasterKey.find(local).map(BackupKey::advice).ifPresent(out::println);
            } else {
                out.println(
                        BackupKey.advice(
                                "master.key next to each node's settings, if the cluster has one"));
            }
            return report;
        }
    }

    @Command(
            name = "restore",
            description = {
                "Replaces the state of stopped nodes with a backup.",
                "For other clusters, run it with --config on each node's host; it prints the next step.",
                "For a local cluster, the command starts the nodes and raises the cluster epoch, which invalidates the ids"
                        + " and tokens issued since the backup. It then starts the workers and returns when calls run.",
                "Keys that were revoked after the backup stay revoked.",
                "An event store that has data is replaced only with --replace-events."
                        + " A restored store starts paused. A backup of only the store leaves the nodes alone.",
                "Each node and member keeps its previous state in data/replaced."
            })
    static final class RestoreCommand extends RecoveryCommand {
        @Option(
                names = "--from",
                paramLabel = "DIR",
                required = true,
                description = "Directory of the backup.")
        private Path source;

        @Mixin private SettleOption settle;

        @Option(
                names = "--no-start",
                description = {
                    "Leave the nodes stopped. Once started, they place no calls until you run 'berth cluster raise-epoch'."
                })
        private boolean noStart;

        @Option(
                names = "--without-events",
                description = "Leave the event store as it is, with the events that it has now.")
        private boolean withoutEvents;

        @Option(
                names = "--replace-events",
                description =
                        "Replace the event store, which loses the events that it has accepted since the backup.")
        private boolean replacesEvents;

        @Mixin private RevokeOption revoke;

        private EventRestore.Choice eventChoice() {
            Checks.check(
                    !(withoutEvents && replacesEvents),
                    "--without-events keeps the event store, and --replace-events replaces it: give only one");
            if (withoutEvents) {
                return EventRestore.Choice.KEEP;
            }
            return replacesEvents ? EventRestore.Choice.REPLACE : EventRestore.Choice.NONE;
        }

        @Override
        Map<String, ?> onHost(final NodeHost host) {
            Checks.check(
                    settle.time == null,
                    "with --config, give --settle to 'berth cluster raise-epoch', the last step");
            final Map<String, ?> report = host.restore(source, eventChoice(), revoke.names());
            BackupKey.problem(source, List.of(host.masterKey())).ifPresent(output::warn);
            return report;
        }

        @Override
        Map<String, ?> onCell() {
            final LocalCluster cluster = localCluster();
            final EventRestore events =
                    EventRestore.of(cluster, source, eventChoice(), out::println);
            events.requireStore(
                    !cluster.eventMembers().isEmpty(), "berth cluster start --event-members 1");
            final ClusterRestore restore = new ClusterRestore(cluster, out::println);
            if (!events.isAlone()) {
                // This comes first, because a stopped store may need no consent.
                restore.failIfANodeRuns();
            }
            events.requireConsent(cluster.eventMembers().stream().map(NodeFiles::data).toList());
            if (events.isAlone()) {
                events.replace(cluster);
                BackupKey.problem(source, LocalMasterKey.files(cluster)).ifPresent(output::warn);
                if (!noStart && cluster.leader().isPresent()) {
                    startEventStore(cluster);
                }
                return Map.of("eventMembers", cluster.eventMembers().size());
            }
            final int epoch = restore.replace(source, revoke.names().toArray(String[]::new));
            events.replace(cluster);
            BackupKey.problem(source, LocalMasterKey.files(cluster)).ifPresent(output::warn);
            if (noStart) {
                out.println("once started, the nodes wait for cluster epoch " + epoch);
                return Map.of("heldFor", epoch);
            }
            final Map<String, Object> report = restore.raise(epoch, settle.time);
            // The backup may be from another cluster, and then lacks the keys of these processes.
            try (AdminSession cell = AdminSession.connect(cluster.handle())) {
                new LocalKeys(cluster).setUp(cell, false);
            }
            new ClusterStarter(cluster, out::println)
                    .startWorkers(Duration.ofMillis((long) report.get("workersHeldMs")));
            startEventStore(cluster);
            return report;
        }

        private void startEventStore(final LocalCluster cluster) {
            new ClusterStarter(cluster, out::println).startEventStore();
            cluster.awaitEventStore(LocalEventStore.START_LIMIT);
        }
    }

    @Command(
            name = "raise-epoch",
            description = {
                "Raises the cluster epoch, which invalidates all ids and tokens issued so far.",
                "Use it after the state has regressed through a restore or a power loss. Clients and workers reconnect, "
                        + "open invocations finish as NOT_RUN or UNKNOWN, and all warm sandboxes are lost."
            })
    static final class RaiseEpochCommand extends AdminCommand implements ChangesCluster {
        @Option(
                names = "--epoch",
                paramLabel = "N",
                defaultValue = "0",
                description =
                        "The new epoch, 1 to 127 (default: the next one that is certain to be unused).")
        private int epoch;

        @Mixin private SettleOption settle;

        @Option(
                names = "--ignore-shown",
                description = {
                    "Accept an epoch at or below those that peers have reported.",
                    "Use this only if no cluster ever had those epochs."
                })
        private boolean ignoreShown;

        @Override
        void check() {
            Checks.check(epoch >= 0 && epoch <= 127, "--epoch must be 1 to 127: " + epoch);
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            return new EpochTool(cell, out::println).raise(epoch, settle.time, ignoreShown);
        }
    }

    /** The option for how long a new cluster epoch waits for the previous epoch's runs. */
    static final class SettleOption {
        @Option(
                names = "--settle",
                paramLabel = "DURATION",
                description = {
                    "Admit no worker for this long, so that invocations unknown to the restored state can finish (default: the"
                            + " longest function timeout plus 5.5s)."
                })
        Duration time;
    }
}
