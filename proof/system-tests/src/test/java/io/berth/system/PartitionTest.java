package io.berth.system;

import static io.berth.system.DrillAssert.assertPasses;

import io.berth.proof.harness.DrillSettings;
import io.berth.proof.partition.NetworkNamespaces;
import io.berth.proof.partition.PartitionDrill;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A short version of the drill of partitioned networks; needs root and network namespaces. */
@Tag("long")
class PartitionTest {
    @Test
    @Timeout(240)
    void shouldKeepEveryPromiseWhileLinksAreCut() {
        final Optional<String> reason = NetworkNamespaces.unavailable();
        Assumptions.assumeTrue(reason.isEmpty(), () -> "skipped: " + reason.orElseThrow());
        assertPasses(
                PartitionDrill.of(List.of("leader-minority", "worker-within-grace")),
                new DrillSettings("default", 50, 1, 3, 3, 0, null, false, 1, false),
                null);
    }
}
