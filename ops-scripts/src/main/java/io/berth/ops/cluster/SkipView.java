package io.berth.ops.cluster;

import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalProcess;

/**
 * The last log entry that a node skipped (rule 32), with the rolling digests around it.
 *
 * @param position the entry's end position, or 0 if the node has skipped none since it started.
 */
record SkipView(int node, long position, long digestBefore, long digestAfter) {
    static SkipView read(final int node, final LocalProcess process) {
        final CounterFile counters = CounterFile.of(process);
        return new SkipView(
                node,
                counters.labelled("berth-skipped-position").orElse(0),
                counters.labelled("berth-skipped-digest-before").orElse(0),
                counters.labelled("berth-skipped-digest-after").orElse(0));
    }

    boolean isSameAs(final SkipView other) {
        return position == other.position
                && digestBefore == other.digestBefore
                && digestAfter == other.digestAfter;
    }
}
