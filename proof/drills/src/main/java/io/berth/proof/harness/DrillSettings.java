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
        boolean transfers) {
    /** Three nodes and three workers with the default timings, 200 invocations a second. */
    public static DrillSettings defaults() {
        return new DrillSettings("default", 200, 1, 3, 3, 5, null, true, 1, false);
    }

    public DrillSettings withRate(final int perSecond) {
        return new DrillSettings(
                failoverProfile,
                perSecond,
                seed,
                nodes,
                workers,
                rounds,
                keep,
                judgesTimes,
                perSandbox,
                transfers);
    }

    public DrillSettings withWorkers(final int count) {
        return new DrillSettings(
                failoverProfile,
                ratePerSecond,
                seed,
                nodes,
                count,
                rounds,
                keep,
                judgesTimes,
                perSandbox,
                transfers);
    }

    /** Returns a copy with {@code count} rounds and the seed {@code from}. */
    public DrillSettings withRounds(final int count, final long from) {
        return new DrillSettings(
                failoverProfile,
                ratePerSecond,
                from,
                nodes,
                workers,
                count,
                keep,
                judgesTimes,
                perSandbox,
                transfers);
    }

    public DrillSettings withTimesMeasuredOnly() {
        return new DrillSettings(
                failoverProfile,
                ratePerSecond,
                seed,
                nodes,
                workers,
                rounds,
                keep,
                false,
                perSandbox,
                transfers);
    }

    public DrillSettings withTransfers() {
        return new DrillSettings(
                failoverProfile,
                ratePerSecond,
                seed,
                nodes,
                workers,
                rounds,
                keep,
                judgesTimes,
                perSandbox,
                true);
    }
}
