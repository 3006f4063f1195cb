package io.berth.config;

/** The counter in a node's counters file through which any process requests a snapshot. */
public final class SnapshotToggle {
    public static final int TYPE_ID = 5_098;
    public static final String LABEL = "berth-snapshot-toggle";

    /** The node is not the leader. */
    public static final long INACTIVE = 0;

    public static final long READY = 1;
    public static final long REQUESTED = 2;

    /** A snapshot is under way on this node. */
    public static final long BUSY = 3;

    private SnapshotToggle() {}
}
