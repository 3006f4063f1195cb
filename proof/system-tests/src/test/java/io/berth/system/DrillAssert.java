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
                DrillSettings.defaults()
                        .withRate(ratePerSecond)
                        .withWorkers(cluster == null ? 1 : cluster.workers().size())
                        .withTimesMeasuredOnly(),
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
}
