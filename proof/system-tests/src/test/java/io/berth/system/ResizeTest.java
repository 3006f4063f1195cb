package io.berth.system;

import static io.berth.system.TestCluster.awaitOutput;
import static io.berth.system.TestCluster.threeNodes;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.concurrent.Await;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalKeys;
import io.berth.ops.local.LocalProcess;
import io.berth.testing.Berth;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Resizes a local cluster of real processes. */
@Tag("long")
@Tag("concurrent")
class ResizeTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir private Path directory;

    @Test
    @Timeout(300)
    void shouldKeepEveryChangeAndShutRemovedNodesOut() {
        final Berth berth = BERTH.with("--dir", directory);
        try {
            final LocalCluster first =
                    LocalCluster.create(
                            threeNodes().stays().directory(directory).nodes(1).workers(0));
            new ClusterStarter(first, line -> {})
                    .start(operator -> new LocalKeys(first).setUp(operator, true));
            berth.ok("functions create before");
            berth.ok("cluster snapshot");

            berth.ok("cluster resize --nodes 3");
            berth.ok("functions create between");
            awaitOutput(berth, "keys list", "node#2");
            final LocalProcess removed = LocalCluster.open(directory).node(2);

            berth.ok("cluster resize --nodes 1");
            assertHas(berth.ok("functions list"), "before", "between");
            assertTrue(
                    Await.until(LIMIT, () -> !berth.ok("keys list").matches("(?s).*node#[12].*")));

            final String audit = berth.ok("audit --tenant default --since 1h");
            assertTrue(
                    audit.matches("(?s).*operator +- +default +deploy-function +before.*between.*"),
                    audit);
            assertLacks(audit, "add-key");

            removed.start();
            final boolean hasEnded = removed.awaitExit(LIMIT);
            removed.stop(Duration.ZERO);
            assertTrue(hasEnded);
            assertHas(removed.lastLogLine(), "is locked");
        } finally {
            berth.ok("cluster stop --delete");
        }
        assertFalse(directory.toFile().exists());
    }
}
