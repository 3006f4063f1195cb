package io.berth.proof.command;

import io.berth.bench.Target;
import io.berth.bench.latency.PairedRatio;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Failure;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.bookings.SharingBench;
import io.berth.proof.failover.FailoverBench;
import io.berth.proof.failover.FailoverReport;
import io.berth.proof.failover.FailoverRound;
import io.berth.proof.failover.FailoverSettings;
import java.util.ArrayList;
import java.util.List;

/** The extra measurements of {@code berth bench --bookings}, each on a new cluster. */
final class BookingTargets {
    private BookingTargets() {}

    static List<Target> measure(final int rounds, final ProgressLine progress) {
        final SharingBench sharing = new SharingBench(rounds, progress::update);
        final List<Target> targets =
                new ArrayList<>(Benchmarks.run(progress, sharing, SharingBench::run));
        targets.add(gap(rounds, progress));
        return targets;
    }

    private static Target gap(final int kills, final ProgressLine progress) {
        final FailoverSettings settings =
                FailoverSettings.of(
                        s -> {
                            s.strikes = kills;
                            s.ratePerSecond = 1_000;
                            s.countsResults = true;
                        });
        final FailoverBench bench = new FailoverBench(settings, progress);
        try (Cleanup cleanup = new Cleanup("berth-end-failover", bench::close)) {
            final FailoverReport report = bench.run();
            if (!report.holds()) {
                throw new Failure("the failover test failed: " + report.complaint());
            }
            return PairedRatio.of(report.rounds().stream().mapToDouble(FailoverRound::gapMs))
                    .atMost(50, "longest ms without a result while the leader is killed");
        }
    }
}
