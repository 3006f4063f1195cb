package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.ops.local.LocalCluster;
import io.berth.proof.harness.Drill;
import io.berth.proof.harness.DrillReport;
import io.berth.proof.harness.DrillRunner;
import io.berth.proof.harness.DrillSettings;
import java.util.ArrayList;
import java.util.List;

/** Drills as tests. */
final class DrillAssert {
    private DrillAssert() {}

    /**
     * Times are only measured, for a build is beside it.
     *
     * @param cluster to run on; null: the drill starts its own.
     */
    static void assertPasses(
            final Drill drill, final int ratePerSecond, final LocalCluster cluster) {
        assertPasses(
                drill,
                new DrillSettings(
                        "default",
                        ratePerSecond,
                        1,
                        3,
                        cluster == null ? 1 : cluster.workers().size(),
                        5,
                        null,
                        false,
                        1,
                        false),
                cluster);
    }

    static void assertPasses(
            final Drill drill, final DrillSettings settings, final LocalCluster cluster) {
        final List<String> steps = new ArrayList<>();
        final DrillReport report;
        try (DrillRunner runner = new DrillRunner(settings, steps::add, cluster)) {
            report = runner.run(drill);
        }
        assertEquals(List.of(), report.violations(), () -> String.join("\n", steps));
        assertTrue(report.passed(), () -> String.join("\n", steps));
    }

    /** Returns the settings for three nodes and three workers, whose times are judged. */
    static DrillSettings atRate(final int perSecond) {
        return new DrillSettings("default", perSecond, 1, 3, 3, 5, null, true, 1, false);
    }
}
