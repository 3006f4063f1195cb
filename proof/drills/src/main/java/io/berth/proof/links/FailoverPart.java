package io.berth.proof.links;

import io.berth.errors.Failure;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.failover.FailoverBench;
import io.berth.proof.failover.FailoverReport;
import io.berth.proof.failover.FailoverRound;
import io.berth.proof.failover.FailoverSettings;
import io.berth.proof.load.ClientLoadTarget;
import java.util.EnumMap;
import java.util.Map;

/** Compares the longest time without a placement of logged calls after the leader is killed. */
public final class FailoverPart extends LinksBench {
    private final int kills;
    private final ProgressLine progress;

    public FailoverPart(final int kills, final ProgressLine progress) {
        super(progress::update);
        this.kills = kills;
        this.progress = progress;
    }

    @Override
    void measure() {
        final FailoverSettings settings =
                FailoverSettings.of(
                        s -> {
                            s.strikes = kills;
                            s.ratePerSecond = LOW_RATE;
                        });
        final Map<Transport, FailoverBench> benches = new EnumMap<>(Transport.class);
        for (final Transport transport : Transport.BOTH) {
            final FailoverBench bench =
                    own(transport.applyTo(new FailoverBench(settings, progress)));
            bench.begin(context -> {}, ClientLoadTarget::withoutBookings);
            benches.put(transport, bench);
        }
        compare(
                "killed leader: gap ms",
                rounds(0, kills)
                        .run(
                                "killed leader",
                                Transport.BOTH,
                                transport -> benches.get(transport).nextRound()),
                FailoverRound::gapMs,
                Bound.atMost(1.25));
        benches.forEach(
                (transport, bench) -> {
                    final FailoverReport report = bench.finish();
                    if (!report.holds()) {
                        throw new Failure(transport + ": " + report.complaint());
                    }
                    add(
                            "unexpected elections, " + transport,
                            Long.toString(report.spuriousElections()));
                });
    }
}
