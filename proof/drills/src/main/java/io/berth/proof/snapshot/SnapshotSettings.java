package io.berth.proof.snapshot;

import java.nio.file.Path;

/**
 * The settings of the snapshot benchmark.
 *
 * @param sandboxes the number of idle sandboxes, divided equally among the functions.
 * @param profile the nodes' threading profile.
 * @param failoverProfile the nodes' failover timeouts: default or fast.
 * @param directory the cluster's directory, or null for a temporary directory.
 */
public record SnapshotSettings(
        int sandboxes,
        int functions,
        String profile,
        String failoverProfile,
        int ratePerSecond,
        int snapshots,
        Path directory) {
    /** Most sandboxes of one worker. */
    public static final int SANDBOXES_OF_A_WORKER = 65_000;

    /** Most sandboxes in all. */
    public static final int MAX_SANDBOXES = 450_000;

    private static final int MAX_FUNCTIONS = 10_000;
    private static final int MAX_RATE = 10_000;
    private static final int MAX_SNAPSHOTS = 20;

    public SnapshotSettings {
        check("sandboxes", sandboxes, 1, MAX_SANDBOXES);
        check("functions", functions, 1, Math.min(MAX_FUNCTIONS, sandboxes));
        check("rate", ratePerSecond, 1, MAX_RATE);
        check("snapshots", snapshots, 1, MAX_SNAPSHOTS);
    }

    private static void check(final String what, final int value, final int least, final int most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(what + " is " + least + " to " + most);
        }
    }

    /** Returns the number of workers needed for the idle sandboxes and the load's sandboxes. */
    int workers() {
        return sandboxes / SANDBOXES_OF_A_WORKER + 1;
    }

    int sandboxesOfFunction() {
        return sandboxes / functions;
    }
}
