package io.berth.ops.backups;

import io.berth.catalog.TenantDocuments;
import io.berth.client.ClusterHandle;
import io.berth.control.AnyNode;
import io.berth.control.ControlJson;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.DurationConverter;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.local.LocalMasterKey;
import io.berth.registry.backup.BackupLocation;
import io.berth.registry.backup.BackupPlan;
import io.berth.registry.backup.BackupSchedule;
import io.berth.text.Amounts;
import io.berth.text.PlainText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth backups …}. */
@Command(
        name = "backups",
        description =
                "Sends scheduled, encrypted backups to an S3-compatible store or a directory, and checks them.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    BackupsCommand.Enable.class,
    BackupsCommand.Status.class,
    BackupsCommand.Take.class,
    StoredBackupsCommand.ListAll.class,
    StoredBackupsCommand.Verify.class,
    BackupsCommand.Disable.class,
    HelpCommand.class
})
public final class BackupsCommand {
    private static final Duration POLL = Duration.ofMillis(500);

    static Failure noPlan() {
        return new Failure(
                "the cluster sends no backups: give it a location with 'berth backups enable'");
    }

    /** A command about the cluster's plan. */
    abstract static class PlanCommand extends ReportingCommand {
        @Mixin ConnectOptions connection;

        abstract Map<String, ?> use(TenantDocuments documents) throws IOException;

        /** Validates the arguments before the command connects. */
        void check() {}

        @Override
        protected final boolean jsonReplacesText() {
            return true;
        }

        @Override
        protected final void execute() {
            check();
            try (AdminSession cluster = connection.connect()) {
                writeJson(use(new TenantDocuments(cluster.catalog(output::warn).storage)));
            } catch (final IOException ex) {
                throw new Failure(Errors.reason(ex), ex);
            }
        }

        final Map<String, Object> show(final BackupPlan plan) {
            final String interval = Amounts.duration(TimeUnit.SECONDS.toNanos(plan.intervalS()));
            out.printf(
                    "Backups go to %s every %s, and %s are kept.%n",
                    plan.location(), interval, plan.keep());

            if (plan.paused()) {
                out.println(
                        "They are PAUSED since a restore. If the old cluster is gone, resume them with 'berth backups take'.");
            } else {
                // A restored state does not know the backup that it came from.
                out.println(
                        plan.last().isEmpty()
                                ? "There is no backup yet."
                                : "The last good backup is " + plan.last() + '.');
            }
            if (!plan.problem().isEmpty()) {
                out.println(
                        "The last attempt had a problem: " + PlainText.printable(plan.problem()));
            }
            final Map<String, Object> report = new LinkedHashMap<>();
            report.put("location", plan.location().to());
            report.put("endpoint", plan.location().endpoint());
            report.put("intervalSeconds", plan.intervalS());
            report.put("keep", plan.keep());
            report.put("paused", plan.paused());
            report.put("last", plan.last().isEmpty() ? null : plan.last());
            report.put("problem", plan.problem().isEmpty() ? null : plan.problem());
            return report;
        }
    }

    /** A command that asks for a backup, and waits for it. */
    abstract static class WaitingCommand extends PlanCommand {
        @Option(
                names = "--wait",
                paramLabel = "DURATION",
                defaultValue = "30m",
                description =
                        "How long to wait for the backup, which goes on after that; 0 does not wait (default: ${DEFAULT-VALUE}).")
        private Duration wait;

        final Map<String, ?> await(final TenantDocuments documents, final BackupPlan asked)
                throws IOException {
            final long startNs = System.nanoTime();
            BackupPlan plan = asked;
            while (!wait.isZero() && plan.served() < asked.requested()) {
                if (System.nanoTime() - startNs > wait.toNanos()) {
                    throw new Failure(
                            "the backup is not finished yet, and goes on: see 'berth backups status'");
                }
                LockSupport.parkNanos(POLL.toNanos());
                plan = BackupPlan.read(documents).orElseThrow(BackupsCommand::noPlan);
            }
            if (!wait.isZero() && !plan.problem().isEmpty() && plan.last().equals(asked.last())) {
                throw new Failure(
                        "the backup has failed, and the leader will try again: " + plan.problem());
            }
            return show(plan);
        }
    }

    @Command(
            name = "enable",
            description = {
                "Sets where and how often the leader sends backups of everything, events included, and takes the first.",
                "They are encrypted under the master key, and hold neither that key nor any settings file."
            })
    static final class Enable extends WaitingCommand {
        private static final int RESPONSE_MS = 120_000;
        private static final Duration USUAL_INTERVAL = Duration.ofHours(6);
        private static final int USUAL_KEEP = 28;

        @Parameters(
                paramLabel = "LOCATION",
                description =
                        "s3://BUCKET/PREFIX, or a directory that is mounted on all nodes' hosts and that their user can write.")
        private String to;

        @Mixin private LocationOptions options;

        @Option(
                names = "--every",
                paramLabel = "DURATION",
                converter = DurationConverter.OfDelay.class,
                description = "Time between backups, from 1m to 7d (default: as before, or 6h).")
        private Duration interval;

        @Option(
                names = "--keep",
                paramLabel = "N",
                description = "How many backups to keep, up to 1000 (default: as before, or 28).")
        private Integer keep;

        @Option(
                names = "--allow-temporary",
                description = "Accept a directory below /tmp, /var/tmp, /run or /dev/shm.")
        private boolean allowsTemporary;

        private BackupLocation location;
        private BackupLocation.Login login;

        @Override
        void check() {
            Checks.range("--keep", keep, 1, 1_000);
            Checks.check(
                    interval == null
                            || interval.toMinutes() >= 1
                                    && interval.compareTo(Duration.ofDays(7)) <= 0,
                    "--every is 1m to 7d");
            location = options.locationOf(to);
            login = options.loginFor(location);
            Checks.check(
                    allowsTemporary
                            || connection.isLocal()
                            || !location.to().matches("/(tmp|var/tmp|run|dev/shm)(/.*)?"),
                    location.to()
                            + " is temporary, so its backups may vanish when a host or its node restarts: choose another location, or add --allow-temporary");
        }

        @Override
        Map<String, ?> use(final TenantDocuments documents) throws IOException {
            nameCell(connection.name());
            if (connection.isLocal()) {
                LocalMasterKey.ensure(connection.localCluster());
            }
            // A new login alone must not shorten the retention.
            final Optional<BackupPlan> old = BackupPlan.read(documents);
            final BackupSchedule.Order order =
                    new BackupSchedule.Order(
                            location,
                            login,
                            interval == null
                                    ? old.map(BackupPlan::intervalS)
                                            .orElse(USUAL_INTERVAL.toSeconds())
                                    : interval.toSeconds(),
                            keep == null ? old.map(BackupPlan::keep).orElse(USUAL_KEEP) : keep);
            final ClusterHandle cluster = connection.nodes().handle();
            new AnyNode(cluster.ingress(), cluster::identity)
                    .askInPrivate(BackupSchedule.ENABLE, ControlJson.write(order), RESPONSE_MS);
            final Map<String, ?> report =
                    await(
                            documents,
                            BackupPlan.read(documents).orElseThrow(BackupsCommand::noPlan));
            out.println(
                    "A restore needs the master key, so keep a copy of a node's master.key apart from the backups.");
            return report;
        }
    }

    @Command(
            name = "take",
            description = {"Sends a backup now.", "After a restore, it also resumes the schedule."})
    static final class Take extends WaitingCommand {
        @Override
        Map<String, ?> use(final TenantDocuments documents) throws IOException {
            nameCell(connection.name());
            return await(
                    documents, BackupPlan.request(documents).orElseThrow(BackupsCommand::noPlan));
        }
    }

    @Command(
            name = "status",
            description = {
                "Shows the schedule and the last good backup.",
                "Exits with 1 if there is no schedule, the last attempt had a problem, or that backup is older than two intervals."
            })
    static final class Status extends PlanCommand {
        @Override
        Map<String, ?> use(final TenantDocuments documents) throws IOException {
            final BackupPlan plan = BackupPlan.read(documents).orElseThrow(BackupsCommand::noPlan);
            final Map<String, Object> report = show(plan);
            if (plan.isOverdue(Instant.now()) || !plan.problem().isEmpty()) {
                writeJson(report);
                throw new Failure(
                        plan.problem().isEmpty()
                                ? "the next backup is overdue"
                                : "the last attempt had a problem");
            }
            return report;
        }
    }

    @Command(name = "disable", description = "Stops the backups, and deletes none.")
    static final class Disable extends PlanCommand {
        @Override
        Map<String, ?> use(final TenantDocuments documents) throws IOException {
            nameCell(connection.name());
            final boolean wereEnabled = BackupPlan.remove(documents);
            out.println("The cluster sends no " + (wereEnabled ? "more backups." : "backups."));
            return Map.of("wereEnabled", wereEnabled);
        }
    }
}
