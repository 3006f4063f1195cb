package io.berth.proof.harness;

import java.nio.file.Path;

/**
 * The settings that all drills share.
 *
 * @param failoverProfile the nodes' failover timeouts: default or fast.
 * @param ratePerSecond the call rate of the background load.
 * @param rounds the number of random rounds, for drills that draw a schedule from the seed.
 * @param keep where each drill keeps its logs and data, or null for a temporary directory.
 * @param judgesTimes whether a missed time limit fails the drill, or is only reported.
 * @param perSandbox the number of concurrent calls per sandbox.
 * @param transfers whether some calls have payloads and results large enough to be chunked.
 */
public record DrillSettings(
        String failoverProfile,
        int ratePerSecond,
        long seed,
        int nodes,
        int workers,
        int rounds,
        Path keep,
        boolean judgesTimes,
        int perSandbox,
        boolean transfers) {}
