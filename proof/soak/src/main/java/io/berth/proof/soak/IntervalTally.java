package io.berth.proof.soak;

import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadInterval;
import io.berth.schemas.protocol.PlacementKind;
import java.util.List;
import org.HdrHistogram.Histogram;

/** The calls that finished in one interval of a soak test. Not thread-safe. */
final class IntervalTally {
    private static final long LOWEST_NS = 1_000;
    private static final long HIGHEST_NS = 3_600_000_000_000L;
    private static final int DIGITS = 3;

    private final Histogram total = histogram("total");
    private final Histogram placement = histogram("placement");
    private final Histogram booked = histogram(LoadCall.Route.BOOKED.label());
    private final Histogram logged = histogram(LoadCall.Route.LOGGED.label());
    private int cold;
    private int rejected;
    private int lost;

    private static Histogram histogram(final String tag) {
        final Histogram histogram = new Histogram(LOWEST_NS, HIGHEST_NS, DIGITS);
        histogram.setTag(tag);
        return histogram;
    }

    void record(final LoadCall call) {
        if (call.isPlaced()) {
            placement.recordValue(bounded(call.placedNs() - call.startNs()));
            cold += call.kind() == PlacementKind.COLD ? 1 : 0;
        }
        if (call.isOk()) {
            total.recordValue(bounded(call.lengthNs()));
            if (call.route() != LoadCall.Route.UNKNOWN) {
                (call.route() == LoadCall.Route.BOOKED ? booked : logged)
                        .recordValue(bounded(call.lengthNs()));
            }
        } else if (call.end() == ClientEnd.UNKNOWN || call.reason() == EndReason.WORKER_LOST) {
            lost++;
        } else if (call.end() == ClientEnd.NOT_RUN) {
            rejected++;
        }
    }

    private static long bounded(final long latencyNs) {
        return Math.min(HIGHEST_NS, Math.max(0, latencyNs));
    }

    /** Adds the calls of another interval. */
    void add(final IntervalTally other) {
        for (int i = 0; i < histograms().size(); i++) {
            histograms().get(i).add(other.histograms().get(i));
        }
        cold += other.cold;
        rejected += other.rejected;
        lost += other.lost;
    }

    void reset() {
        for (final Histogram histogram : histograms()) {
            final String tag = histogram.getTag();
            histogram.reset();
            histogram.setTag(tag);
        }
        cold = 0;
        rejected = 0;
        lost = 0;
    }

    /** Returns the tagged latencies, in nanoseconds. */
    List<Histogram> histograms() {
        return List.of(total, placement, booked, logged);
    }

    /** Sums the interval up. Its times count from the start of the measurement. */
    LoadInterval summary(final long fromNs, final long toNs, final int sent, final long elections) {
        return new LoadInterval(
                fromNs / 1e9,
                (toNs - fromNs) / 1e9,
                sent,
                (int) total.getTotalCount(),
                cold,
                (int) placement.getTotalCount(),
                rejected,
                lost,
                us(total, 50),
                us(total, 99),
                us(total, 100),
                us(placement, 99),
                elections);
    }

    private static long us(final Histogram histogram, final double percent) {
        return histogram.getTotalCount() == 0
                ? 0
                : Math.round(histogram.getValueAtPercentile(percent) / 1e3);
    }
}
