package io.berth.ops.command;

import io.berth.client.PolicyInfo;
import io.berth.client.StorageSettings;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.Reports;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.DurationConverter;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.MegabytesConverter;
import io.berth.ops.cli.Subcommands;
import io.berth.ops.cluster.FeatureLevels;
import io.berth.placement.state.FeatureLevel;
import java.time.Duration;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth policy …}. */
@Command(
        name = "policy",
        description = "Shows and changes the cluster's policy: the settings that need no restart.",
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({PolicyCommand.ShowCommand.class, PolicyCommand.SetCommand.class, HelpCommand.class})
public final class PolicyCommand {
    @Command(name = "show", description = "Shows the current policy and the evacuated zones.")
    static final class ShowCommand extends AdminCommand {
        @Override
        Map<String, ?> ask(final AdminSession cell) {
            return show(Reports.of(cell.policy()));
        }
    }

    @Command(
            name = "set",
            description =
                    "Changes the given settings of the policy on all nodes, and keeps the others.")
    static final class SetCommand extends AdminCommand implements ChangesCluster {
        @Mixin private PolicyOptions policy;

        @Option(
                names = "--feature-level",
                paramLabel = "N",
                description = {
                    "Raise the feature level. It takes effect with the next leader and cannot be lowered. docs/operate/upgrading.md lists what each level adds.",
                    "'berth cluster status' shows when it can be raised."
                })
        private Integer featureLevel;

        @Mixin private StorageOptions storage;
        @Mixin private LeaseOptions lease;
        @Mixin private PayloadOptions payload;

        @Override
        void check() {
            Checks.check(
                    policy.isGiven()
                            || storage.isGiven()
                            || lease.isGiven()
                            || payload.isGiven()
                            || featureLevel != null,
                    "nothing to set: give an option");
            storage.check();
            payload.check();
            Checks.range("--feature-level", featureLevel, FeatureLevel.FIRST, FeatureLevel.NEWEST);
            policy.check();
            checkFeatureLevel();
        }

        /** Throws unless all nodes support the level, because a node that does not would exit. */
        private void checkFeatureLevel() {
            if (featureLevel != null) {
                final String obstacle = levels().obstacle(featureLevel);
                if (obstacle != null) {
                    throw new Failure(
                            "feature level " + featureLevel + " is not possible yet: " + obstacle);
                }
            }
        }

        private FeatureLevels levels() {
            return new FeatureLevels(connection.nodes().views());
        }

        @Override
        Map<String, ?> ask(final AdminSession cell) {
            final PolicyInfo known = cell.policy();
            if (lease.isGiven() || storage.isGiven()) {
                // Only these read settings that a cluster which is still being upgraded may lack.
                cell.requireLevel(FeatureLevel.OLDEST_SERVED, "this setting");
            }
            // Validate everything first, so that an invalid option changes nothing.
            final Duration wantedLease = lease.wanted(known.lease());
            final Duration wantedOutage = lease.wantedOutage();
            final StorageSettings wantedStorage =
                    storage.isGiven() ? storage.changed(known.storage()) : null;
            if (featureLevel != null) {
                cell.setFeatureLevel(featureLevel);
            }
            if (wantedLease != null) {
                cell.setLease(wantedLease);
            }
            if (wantedOutage != null) {
                cell.setOutage(wantedOutage);
            }
            if (payload.isGiven()) {
                cell.setMaxPayload(payload.bytes());
            }
            if (wantedStorage != null) {
                cell.setStorage(wantedStorage);
            }
            if (policy.isGiven()) {
                cell.setPolicy(policy.changed(known.settings()));
            }
            final Map<String, Object> report = show(Reports.of(cell.policy()));
            if (policy.isGiven() || storage.isGiven() || lease.isGiven() || payload.isGiven()) {
                SettingChanges.between(Reports.of(known), report, report.keySet())
                        .forEach(out::println);
            }
            if (featureLevel != null) {
                out.println(levels().describe());
            }
            return report;
        }
    }

    /** The options of {@code berth policy set} for snapshots and Raft log retention. */
    private static final class StorageOptions extends SettingOptions {
        private static final long MAX_MB = 1 << 20;

        @Option(
                names = "--snapshot-log",
                paramLabel = "MB",
                converter = MegabytesConverter.OfLong.class,
                description =
                        "Take a snapshot when the Raft log has grown by this much since the last one, 1 to 1048576 MB.")
        private Long snapshotLog;

        @Option(
                names = "--snapshot-interval",
                paramLabel = "DURATION",
                converter = DurationConverter.OfLength.class,
                description =
                        "Also take a snapshot after this time, however little the Raft log has grown, 1m to 168h.")
        private Duration snapshotInterval;

        @Option(
                names = "--keep-log",
                paramLabel = "MB",
                converter = MegabytesConverter.OfLong.class,
                description =
                        "How much of the Raft log to keep, disk space permitting, so that a node that was down can catch up; 0 to "
                                + "1048576 MB.")
        private Long keepLog;

        void check() {
            Checks.range("--snapshot-log", snapshotLog, 1, MAX_MB);
            Checks.range("--keep-log", keepLog, 0, MAX_MB);
            Checks.check(
                    snapshotInterval == null
                            || snapshotInterval.compareTo(Duration.ofMinutes(1)) >= 0,
                    "--snapshot-interval is 1m to 168h");
        }

        /** Applies the options to the current settings. */
        StorageSettings changed(final StorageSettings now) {

            return new StorageSettings(
                    snapshotLog == null ? now.snapshotLogBytes() : snapshotLog << 20,
                    ns(snapshotInterval, now.snapshotIntervalNs()),
                    keepLog == null ? now.keptLogBytes() : keepLog << 20);
        }
    }
}
