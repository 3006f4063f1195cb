package io.berth.ops.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeFiles;
import io.berth.registry.restore.KeyCheck;
import io.berth.storage.Sha256;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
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
            StoredBackup.in(dir)
                    .putInto(data, 2, new KeyCheck(dir, List.of(data), Set.of(), List.of()));

            assertEquals(3, CodeStore.filesOf(data).size());
            assertEquals(1, CodeStore.filesOf(data.resolve("replaced")).size());
            final Path manifest = dir.resolve("backup.properties");
            final String text = Files.readString(manifest);
            Files.writeString(manifest, text.replace("\n", " \r\n"), StandardCharsets.UTF_16);
            assertEquals(true, ClusterBackup.verify(dir, line -> {}).get("verified"));

            Files.delete(CodeStore.filesOf(dir).get(0));
            assertThrows(UserError.class, () -> StoredBackup.in(dir));
            assertFailsTheCheck(dir, "code are missing");
            Files.delete(dir.resolve("cluster/recording.log"));
            assertFailsTheCheck(dir, "recording.log is damaged: it is missing");
            Files.writeString(manifest, text.replace("bytes=", "bytes=x"));
            assertFailsTheCheck(dir, "backup.properties is damaged: it has no number for bytes");
        }
    }

    private static void assertFailsTheCheck(final Path backup, final String words) {
        final String message =
                assertThrows(Failure.class, () -> ClusterBackup.verify(backup, line -> {}))
                        .getMessage();
        assertTrue(message.contains(words), message);
    }
}
