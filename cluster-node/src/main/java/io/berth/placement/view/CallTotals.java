package io.berth.placement.view;

import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.RejectReason;

/** Call totals counted while this node was leader, so the sum over nodes counts each call once. */
final class CallTotals {
    /** A histogram with the buckets of {@link ClusterOverview.Latency}. */
    static final class Durations {
        private final long[] counts = new long[ClusterOverview.Latency.BUCKETS];
        private long sumUs;

        /** Adds {@code count} durations, all in the bucket of their mean. */
        void add(final long count, final long sumNs) {
            counts[bucketOf(sumNs / count)] += count;
            sumUs += sumNs / 1_000;
        }

        static int bucketOf(final long ns) {
            int bucket = 0;
            while (ns > ClusterOverview.Latency.boundNs(bucket)) {
                bucket++;
            }
            return bucket;
        }

        ClusterOverview.Latency copy() {
            return new ClusterOverview.Latency(counts.clone(), sumUs);
        }
    }

    // Indexed by enum ordinal.
    final long[] placements = new long[PlacementKind.values().length];
    final long[] ends = new long[InvocationState.values().length];
    final long[] refusals = new long[RejectReason.values().length];
    long booked;
    final Durations waits = new Durations();
    final Durations runs = new Durations();
    final Durations starts = new Durations();
}
