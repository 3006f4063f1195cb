package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;
import static io.berth.system.TestCluster.productionNodes;
import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalClusterContext;
import io.berth.proof.overload.NeighbourDrills;
import io.berth.proof.overload.OverloadDrill;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Too much of everything, for a short time and on one cluster; times are not judged beside a build.
 * The longer ones: {@code berth drill}. And a trace replayed on it.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class OverloadDrillsTest {
    private static final int RATE = 60;
    private static final Duration CALM = Duration.ofSeconds(2);
    private static final Duration STRIKE = Duration.ofSeconds(5);

    @AutoClose private static TestCluster cluster;

    @BeforeAll
    static void start() {
        cluster = startWith(threeNodes());
    }

    private static TestCluster startWith(final LocalClusterContext nodes) {
        return TestCluster.of(nodes.workers(2).workerMemoryMb(8_388_608).records(true));
    }

    @Test
    void shouldRefuseInTimeWhatIsTooMuchAndBeNormalAfterwards() {
        assertPasses(OverloadDrill.ofSlots(CALM, STRIKE), RATE, cluster.local());
    }

    @Test
    void shouldServeOthersBesideAClientThatDoesNotReadItsAnswers() {
        assertPasses(NeighbourDrills.deafClient(CALM, STRIKE), RATE, cluster.local());
    }

    @Test
    void shouldServeOthersBesideASlowWorker() {
        assertPasses(NeighbourDrills.slowWorker(CALM, STRIKE), RATE, cluster.local());
    }

    @Test
    void shouldServeOthersBesideATenantThatFloods() {
        assertPasses(NeighbourDrills.flood(CALM, STRIKE), RATE, cluster.local());
    }

    @Test
    void shouldBeNormalSoonAfterNodesGotTooLittleOfTheProcessors() {
        // Patient nodes would not notice the pauses.
        try (TestCluster paused = startWith(productionNodes())) {
            assertPasses(NeighbourDrills.disturbed(CALM, STRIKE), RATE, paused.local());
        }
    }

    /**
     * The last: its calls are not recorded, and the drills check the history of the whole cluster.
     */
    @Test
    @Order(Integer.MAX_VALUE)
    void shouldReplayASliceOfATraceAndLeaveNoFunction(@TempDir final Path directory)
            throws Exception {
        final Path json = directory.resolve("replay.json");
        BERTH.ok(
                "replay - --speed 120 --from 300 --to 308 --most-late 10s --json",
                json,
                "--ingress",
                cluster.ingress());
        final String report = Files.readString(json);
        assertHas(report, "\"unanswered\" : 0", "\"latenessUs\"");
        assertTrue(
                cluster.ask(AdminSession::listFunctions).stream()
                        .noneMatch(function -> function.settings().name().startsWith("fn-")));
    }
}
