package io.berth.node.group;

import io.aeron.cluster.service.ClusteredService;
import io.berth.cluster.ServiceProgress;

/**
 * The state machine of a Raft group other than the placement cluster. Such a group has no clients:
 * its leader writes to its own log over IPC. It runs in profile {@code dev}.
 */
public interface HostedService extends ClusteredService, ServiceProgress {
    /**
     * Works outside all of Aeron's callbacks, on the service's thread. Returns 0 if it was idle.
     */
    int betweenCycles();

    /** Returns how long the service's thread may sleep if nothing wakes it. */
    long untilDueNs();
}
