package io.berth.proof.allocation;

import java.util.List;

/**
 * The settings of the allocation benchmark.
 *
 * @param seconds length of the measured period.
 * @param warmUpS seconds of unmeasured load at the same rate before that period.
 * @param profile the nodes' threading profile.
 * @param jvmOptions options for nodes and workers, appended to the local cluster's defaults.
 */
public record AllocationSettings(
        int ratePerSecond, int seconds, int warmUpS, String profile, List<String> jvmOptions) {
    public AllocationSettings {
        check("rate", ratePerSecond, 1, 100_000);
        check("duration", seconds, 5, 86_400);
        check("warm-up", warmUpS, 0, 3_600);
        jvmOptions = List.copyOf(jvmOptions);
    }

    private static void check(final String what, final int value, final int least, final int most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(what + " is " + least + " to " + most);
        }
    }
}
