package io.berth.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.control.Sha256;
import io.berth.ops.UserError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterBackupTest {
    @Test
    void shouldHoldTheCodeOfAllStoppedNodes(@TempDir final Path dir) throws IOException {
        try (LocalCluster cluster =
                LocalCluster.create(new LocalClusterContext().nodes(3).workers(0))) {
            for (final LocalProcess node : cluster.nodes()) {
                final Path data = NodeFiles.data(node);
                EmptyArchive.createIn(data);
                Files.createFile(
                        Files.createDirectory(data.resolve("cluster")).resolve("recording.log"));
                Files.write(
                        Files.createDirectory(data.resolve("code"))
                                .resolve(
                                        new CodeKey(node.name(), Sha256.of(new byte[1]))
                                                .fileName()),
                        new byte[1]);
            }
            final Path data = NodeFiles.data(cluster.node(1));

            new ClusterBackup(cluster, line -> {}).take(dir);
            StoredBackup.in(dir).putInto(data, 2);

            assertEquals(3, CodeStore.filesOf(data).size());
            assertEquals(1, CodeStore.filesOf(data.resolve("replaced")).size());
            Files.delete(CodeStore.filesOf(dir).get(0));
            assertThrows(UserError.class, () -> StoredBackup.in(dir));
        }
    }
}
