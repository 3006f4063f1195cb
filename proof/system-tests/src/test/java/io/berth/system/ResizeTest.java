package io.berth.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.concurrent.Await;
import io.berth.ops.local.ClusterStarter;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalKeys;
import io.berth.ops.local.LocalProcess;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Resizes a local cluster of real processes. */
@Tag("long")
@Tag("waiting")
class ResizeTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir private Path directory;

    @Test
    @Timeout(300)
    void shouldKeepEveryChangeAndShutRemovedNodesOut() {
        try {
            final LocalCluster first =
                    LocalCluster.create(
                            new LocalClusterContext()
                                    .stays()
                                    .directory(directory)
                                    .nodes(1)
                                    .workers(0));
            new ClusterStarter(first, line -> {})
                    .start(cell -> new LocalKeys(first).setUp(cell, true));
            berth("functions create before");
            berth("cluster snapshot");

            berth("cluster resize --nodes 3");
            berth("functions create between");
            assertTrue(Await.until(LIMIT, () -> berth("keys list").contains("node#2")));
            final LocalProcess removed = LocalCluster.open(directory).node(2);

            berth("cluster resize --nodes 1");
            final String functions = berth("functions list");
            assertTrue(functions.contains("before") && functions.contains("between"), functions);
            assertTrue(Await.until(LIMIT, () -> !berth("keys list").matches("(?s).*node#[12].*")));

            final String audit = berth("audit --tenant default --since 1h");
            assertTrue(
                    audit.matches("(?s).*operator +- +default +deploy-function +before.*between.*"),
                    audit);
            assertFalse(audit.contains("add-key"), audit);

            removed.start();
            final boolean hasEnded = removed.awaitExit(LIMIT);
            removed.stop(Duration.ZERO);
            assertTrue(hasEnded);
            assertTrue(removed.lastLogLine().contains("is locked"), removed::lastLogLine);
        } finally {
            berth("cluster stop --delete");
        }
        assertFalse(directory.toFile().exists());
    }

    private String berth(final String words) {
        final Said said = Said.run(words, "--dir", directory);
        assertEquals(0, said.code(), said::toString);
        return said.out();
    }
}
