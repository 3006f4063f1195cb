package io.berth.proof.harness;

import io.berth.errors.Failure;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.ProcessIdentity;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts the sandboxes that stopped or died since a starting point, using the workers' counters.
 * All sandboxes of a worker that has restarted count as gone.
 */
public final class SandboxCount {
    private static final String GONE = "berth-worker-sandboxes-gone";
    private static final String LIVE = "berth-worker-sandboxes";

    private final LocalCluster cluster;
    private final Map<LocalProcess, Worker> before = new LinkedHashMap<>();

    private record Worker(ProcessIdentity identity, long gone, long live) {}

    private SandboxCount(final LocalCluster cluster) {
        this.cluster = cluster;
        cluster.workers().forEach(worker -> before.put(worker, read(worker)));
    }

    /** Starts counting. Throws {@link Failure} if a worker's counters cannot be read. */
    public static SandboxCount of(final LocalCluster cluster) {
        return new SandboxCount(cluster);
    }

    /** Returns the number of sandboxes that stopped or died since {@link #of}. */
    public long gone() {
        return cluster.workers().stream().mapToLong(this::goneOf).sum();
    }

    private long goneOf(final LocalProcess worker) {
        final Worker then = before.get(worker);
        final Worker now = read(worker);
        return now.identity.equals(then.identity)
                ? now.gone - then.gone
                : Math.max(1, then.live + now.gone);
    }

    private static Worker read(final LocalProcess worker) {
        final ProcessIdentity identity = worker.identity().orElse(null);
        final CounterFile counters = CounterFile.read(worker).orElse(null);
        if (identity == null || counters == null || counters.labelled(GONE).isEmpty()) {
            throw new Failure(
                    worker.name()
                            + " does not report how many sandboxes stopped or died: "
                            + identity);
        }
        return new Worker(
                identity, counters.labelled(GONE).getAsLong(), counters.labelled(LIVE).orElse(0));
    }
}
