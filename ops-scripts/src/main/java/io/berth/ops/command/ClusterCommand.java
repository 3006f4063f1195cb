package io.berth.ops.command;

import io.berth.ops.CheckFailed;
import io.berth.ops.Subcommands;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.cluster.ClusterBackup;
import io.berth.ops.cluster.ClusterNodes;
import io.berth.ops.cluster.ClusterRestore;
import io.berth.ops.cluster.ClusterStarter;
import io.berth.ops.cluster.EpochTool;
import io.berth.ops.cluster.LocalCluster;
import io.berth.ops.cluster.LocalProcess;
import io.berth.ops.cluster.LogPurge;
import io.berth.ops.cluster.NodeHost;
import io.berth.ops.cluster.RollingRestart;
import io.berth.ops.cluster.SkipEntryTool;
import io.berth.ops.cluster.SnapshotTool;
import io.berth.ops.cluster.StatusTool;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth cluster …}. */
@Command(
        name = "cluster",
        description =
                "Runs a local cluster of real processes, and looks after the nodes of any cell.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    ClusterStartCommand.class,
    ClusterCommand.StatusCommand.class,
    ClusterCommand.SnapshotCommand.class,
    ClusterCommand.RollingRestartCommand.class,
    ClusterCommand.SkipEntryCommand.class,
    ClusterCommand.StopCommand.class,
    ClusterCommand.BackupCommand.class,
    ClusterCommand.RestoreCommand.class,
    ClusterCommand.RaiseEpochCommand.class,
    ResizeCommand.class,
    HelpCommand.class
})
public final class ClusterCommand {
    /** {@code berth cluster status}. */
    @Command(
            name = "status",
            description = {
                "Shows leader, term, log positions and digests of every node, workers, sandboxes and queues.",
                "Exits with 1 unless a node leads, every process runs, the digests are equal on all nodes and nothing speaks "
                        + "for a higher cell epoch; then it says to run 'berth cluster raise-epoch'."
            })
    static final class StatusCommand extends NodesCommand {
        @Override
        Map<String, ?> handle(final ClusterNodes cluster) {
            final Map<String, Object> report = new StatusTool(cluster).look();
            StatusTool.print(report, out);
            if (!(boolean) report.get("ok")) {
                writeJson(report);
                throw new CheckFailed("the cluster is not whole");
            }
            return report;
        }
    }

    /** {@code berth cluster snapshot}. */
    @Command(
            name = "snapshot",
            description = {
                "Makes every node write a snapshot of the state, so that a restart is quick.",
                "The cell takes snapshots and deletes old log by itself, as 'berth policy set' says. --purge deletes at once all "
                        + "that a restart does not need: on every node the log before the older of the two newest snapshots, and older "
                        + "snapshots; nothing unless every node runs and has two snapshots."
            })
    static final class SnapshotCommand extends NodesCommand implements ChangesCell {
        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                defaultValue = "30s",
                description = "Give up when it is not written by then (default: ${DEFAULT-VALUE}).")
        private Duration timeout;

        @Option(
                names = "--purge",
                description =
                        "Before and after it delete the log that no node needs, and old snapshots.")
        private boolean purge;

        @Override
        Map<String, ?> handle(final ClusterNodes cluster) {
            final LogPurge log = new LogPurge(cluster);
            // First, as a snapshot needs room.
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

    /** {@code berth cluster rolling-restart}. */
    @Command(
            name = "rolling-restart",
            description = {
                "Restarts every node under load, one after the other: followers first, the leader last.",
                "Each is ended, started again, and has caught up, with the same digests as all others, before "
                        + "the next one. Refuses to begin while a member is missing, and stops when one does not come back in time."
            })
    static final class RollingRestartCommand extends NodesCommand implements ChangesCell {
        @Option(
                names = "--stop-timeout",
                paramLabel = "DURATION",
                defaultValue = "20s",
                description =
                        "A node that has not ended after so long is killed; by address, the command stops (default: ${DEFAULT-VALUE}).")
        private Duration stop;

        @Option(
                names = "--catch-up-timeout",
                paramLabel = "DURATION",
                defaultValue = "2m",
                description =
                        "Stop when a node has not caught up so long after its start (default: ${DEFAULT-VALUE}).")
        private Duration catchUp;

        @Option(
                names = "--digest-timeout",
                paramLabel = "DURATION",
                defaultValue = "30s",
                description =
                        "Stop when the digests are not equal so long after that (default: ${DEFAULT-VALUE}).")
        private Duration digests;

        @Override
        Map<String, ?> handle(final ClusterNodes cluster) {
            final Map<String, Object> report =
                    new RollingRestart(
                                    cluster,
                                    new RollingRestart.Limits(stop, catchUp, digests),
                                    out::println)
                            .run();
            out.printf(
                    "restarted %d nodes in %s ms%n", cluster.ids().size(), report.get("totalMs"));
            return report;
        }
    }

    /** {@code berth cluster skip-entry}. */
    @Command(
            name = "skip-entry",
            description = {
                "Leaves out one entry of the log, at which all nodes have stopped.",
                "A local cluster is started, and its states are compared before and after the entry.",
                "On hosts of your own: with --config on each of them; it names the next step."
            })
    static final class SkipEntryCommand extends RecoveryCommand {
        @Option(
                names = "--position",
                paramLabel = "P",
                required = true,
                description = "Log position of the entry, as the nodes named it.")
        private long position;

        @Option(
                names = "--seen",
                paramLabel = "TEXT",
                description =
                        "With --config: which nodes have stopped there, as the host before has named it.")
        private String seen;

        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                defaultValue = "60s",
                description = "Longest time for each step (default: ${DEFAULT-VALUE}).")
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
            Checks.check(seen == null, "--seen goes with --config");
            return new SkipEntryTool(localCluster()).skip(position, timeout, out::println);
        }
    }

    /** {@code berth cluster stop}. */
    @Command(
            name = "stop",
            description = {
                "Ends the local cluster: workers first, gracefully where possible. Its data stays, for the next start.",
                "Ends only processes that it started itself: a pid that now belongs to another process is left alone."
            })
    static final class StopCommand extends ReportingCommand {
        @Option(
                names = "--dir",
                paramLabel = "DIR",
                defaultValue = ".berth",
                description = "Directory of the cluster (default: ${DEFAULT-VALUE}).")
        private Path directory;

        @Option(names = "--delete", description = "Also remove its data, logs and settings.")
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

    /** {@code berth cluster backup}. */
    @Command(
            name = "backup",
            description = {
                "Copies the state of a cell into a directory of this machine.",
                "Of a running cell that is a new snapshot; no node is stopped. Of stopped nodes it is log and archive.",
                "Key and settings files are not in it."
            })
    static final class BackupCommand extends RecoveryCommand {
        @Option(
                names = "--to",
                paramLabel = "DIR",
                description = "Directory for the backup, empty or not there yet.")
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
                if (target == null) {
                    writeJson(report);
                }
            }
        }

        @Override
        Map<String, ?> onHost(final NodeHost host) {
            return host.backup(target);
        }

        @Override
        Map<String, ?> onCell() {
            nameCell(connection.name());
            final ClusterNodes cluster =
                    connection.isLocal() ? connection.localCluster() : connection.nodes();
            return new ClusterBackup(cluster, out::println).take(target);
        }
    }

    /** {@code berth cluster restore}. */
    @Command(
            name = "restore",
            description = {
                "Puts a backup in the place of the state of stopped nodes.",
                "On hosts of your own: with --config on each of them; it names the next step.",
                "Of a local cluster it starts the nodes and raises the cell epoch: ids and tokens issued since the backup are refused by all. Then "
                        + "starts the workers, and returns when calls run.",
                "The former state is kept beside the new one, in data/replaced of each node."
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
                    "Leave the nodes stopped. Started later they issue nothing until "
                            + "'berth cluster raise-epoch' is run."
                })
        private boolean noStart;

        @Override
        Map<String, ?> onHost(final NodeHost host) {
            Checks.check(
                    settle.time == null,
                    "with --config, give --settle to 'berth cluster raise-epoch', the last step");
            return host.restore(source);
        }

        @Override
        Map<String, ?> onCell() {
            final LocalCluster cluster = localCluster();
            final ClusterRestore restore = new ClusterRestore(cluster, out::println);
            final int epoch = restore.replace(source);
            if (noStart) {
                out.println("started, the nodes wait for cell epoch " + epoch);
                return Map.of("heldFor", epoch);
            }
            final Map<String, Object> report = restore.raise(epoch, settle.time);
            new ClusterStarter(cluster, out::println)
                    .startWorkers(Duration.ofMillis((long) report.get("workersHeldMs")));
            return report;
        }
    }

    /** {@code berth cluster raise-epoch}. */
    @Command(
            name = "raise-epoch",
            description = {
                "Ends every id and token of the cell epoch in force: clients and workers start anew under a higher one.",
                "For a state that went back, by a restore or a loss of power. What is open ends NOT_RUN or UNKNOWN, "
                        + "and every warm sandbox is lost."
            })
    static final class RaiseEpochCommand extends CellCommand implements ChangesCell {
        @Option(
                names = "--epoch",
                paramLabel = "N",
                defaultValue = "0",
                description = "1 to 127 (default: the next that was surely never used).")
        private int epoch;

        @Mixin private SettleOption settle;

        @Option(
                names = "--ignore-shown",
                description = {
                    "Take an epoch at or below those that peers have shown:",
                    "only where no cell ever had them."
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

    /** How long a new cell epoch waits for runs of the one before. */
    static final class SettleOption {
        @Option(
                names = "--settle",
                paramLabel = "DURATION",
                description = {
                    "Let no worker in for so long, so that runs that the state does not know of are over "
                            + "(default: the longest time limit of a function and 5.5s)."
                })
        Duration time;
    }
}
