package io.berth.ops.command;

import io.berth.client.StorageSettings;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.DurationConverter;
import io.berth.ops.cli.MegabytesConverter;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The options of {@code berth policy set} for snapshots and Raft log retention. */
final class StorageOptions extends SettingOptions {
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
                snapshotInterval == null || snapshotInterval.compareTo(Duration.ofMinutes(1)) >= 0,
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
