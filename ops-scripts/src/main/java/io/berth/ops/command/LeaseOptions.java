package io.berth.ops.command;

import io.berth.client.PolicyInfo;
import io.berth.errors.Failure;
import io.berth.ops.cli.Checks;
import io.berth.text.PlainText;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The option of {@code berth policy set} for the workers' lease. */
final class LeaseOptions extends SettingOptions {
    private static final Duration LONGEST = Duration.ofSeconds(30);

    @Option(
            names = "--lease",
            paramLabel = "DURATION",
            description =
                    "How long booked calls continue without a leader. A lost worker is declared dead only after this time. "
                            + "From berth.cell.lease (2500ms) to 30s.")
    private Duration lease;

    /** Validates and returns the requested lease. {@code now} is null below feature level 2. */
    Duration wanted(final PolicyInfo.Lease now) {
        if (now == null) {
            throw new Failure("--lease needs feature level 2: see berth cluster status");
        }
        final Duration shortest = Duration.ofNanos(now.shortestNs());
        Checks.check(
                lease.equals(shortest)
                        || lease.compareTo(shortest) > 0 && lease.compareTo(LONGEST) <= 0,
                "--lease is " + PlainText.duration(shortest) + " (berth.cell.lease) to 30s");
        return lease;
    }
}
