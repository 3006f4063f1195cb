package io.berth.ops.command;

import io.berth.client.PolicyInfo;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.DurationConverter;
import io.berth.placement.OutagePolicy;
import io.berth.text.PlainText;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The options of {@code berth policy set} for the workers' leases. */
final class LeaseOptions extends SettingOptions {
    private static final Duration LONGEST = Duration.ofSeconds(30);

    @Option(
            names = "--lease",
            paramLabel = "DURATION",
            description =
                    "How long booked calls continue without a leader. A lost worker is declared dead only after this time. "
                            + "From berth.cell.lease (2500ms) to 30s.")
    private Duration lease;

    @Option(
            names = "--outage",
            converter = DurationConverter.OrOff.class,
            paramLabel = "DURATION",
            description =
                    "How long front ends keep serving warm functions without a leader: 0s (off) to 1h. New clusters have 5m.")
    private Duration outage;

    /** Validates and returns the requested outage policy, or null if none is given. */
    Duration wantedOutage() {
        if (outage == null) {
            return null;
        }
        Checks.check(
                !outage.isNegative()
                        && outage.compareTo(Duration.ofNanos(OutagePolicy.LONGEST_NS)) <= 0,
                "--outage is 0s (off) to 1h");

        return outage;
    }

    /** Validates and returns the requested lease, if any. */
    Duration wanted(final PolicyInfo.Lease now) {
        if (lease == null) {
            return null;
        }

        final Duration shortest = Duration.ofNanos(now.shortestNs());
        Checks.check(
                lease.equals(shortest)
                        || lease.compareTo(shortest) > 0 && lease.compareTo(LONGEST) <= 0,
                "--lease is " + PlainText.duration(shortest) + " (berth.cell.lease) to 30s");
        return lease;
    }
}
