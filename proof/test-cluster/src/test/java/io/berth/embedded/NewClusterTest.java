package io.berth.embedded;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.AdminClient;
import io.berth.client.AdminReply;
import io.berth.client.FunctionSettings;
import io.berth.client.InitialCellSettings;
import io.berth.cluster.InitialSettingsMessage;
import io.berth.node.PlacementContext;
import io.berth.node.group.GroupHost;
import io.berth.node.member.NodeConfiguration;
import io.berth.schemas.protocol.InitialiseCellDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.testing.Eventually;
import io.berth.wire.KeyFile;
import io.berth.wire.RecordFields;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class NewClusterTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Test
    void shouldApplyACommandThatArrivesBeforeTheClusterIsInitialised(
            @TempDir final Path directory) {
        final NodeConfiguration node =
                EmbeddedCluster.configuration(directory, KeyFile.Entry.random("worker-0", 1));
        try (GroupHost host =
                        GroupHost.launch(
                                new PlacementContext(node).initialiseCell(false).log(line -> {}));
                AdminClient early = AdminClient.connect(node.ingress(), LIMIT);
                AdminClient operator = AdminClient.connect(node.ingress(), LIMIT)) {
            early.status();

            final CompletableFuture<AdminReply> created =
                    CompletableFuture.supplyAsync(
                            () -> early.createFunction(FunctionSettings.defaults("shop", "f")));
            // Each refusal is a log entry. So is each status request, which the test subtracts.
            final long[] questions = {operator.status().entries()};
            Eventually.await(
                    LIMIT,
                    () -> "several refusals",
                    () -> created.isDone() || operator.status().entries() - ++questions[0] >= 10);
            assertTrue(operator.initialiseCell(settingsOf(node)).isDone());
            assertTrue(created.join().isDone(), created.join()::toString);
        }
    }

    private static InitialCellSettings settingsOf(final NodeConfiguration node) {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[512]);
        InitialSettingsMessage.encode(buffer, 0, 1, node.cell());
        return RecordFields.read(
                InitialCellSettings.class,
                new InitialiseCellDecoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
    }
}
