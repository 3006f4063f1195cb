package io.berth.bench.peers.replica;

import io.berth.placement.state.ClusterSettings;
import java.util.concurrent.TimeUnit;

/** Cluster settings as in {@code berth bench}, with timeouts that outlast a paused process. */
final class PatientCluster {
    private static final long CLIENT_GRACE_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long WORKER_GRACE_NS = TimeUnit.MINUTES.toNanos(20);
    private static final long WORKER_SILENCE_NS = TimeUnit.MINUTES.toNanos(15);
    private static final long LEASE_NS = TimeUnit.MINUTES.toNanos(10);

    private PatientCluster() {}

    static ClusterSettings settings() {
        final ClusterSettings usual = ClusterSettings.defaults(1, 2, 3);
        return usual.with(
                s -> {
                    s.clientGraceNs = CLIENT_GRACE_NS;
                    s.workerShortGraceNs = WORKER_GRACE_NS;
                    s.workerLongGraceNs = WORKER_GRACE_NS;
                    s.workerSilenceNs = WORKER_SILENCE_NS;
                    s.leaseNs = LEASE_NS;
                });
    }
}
