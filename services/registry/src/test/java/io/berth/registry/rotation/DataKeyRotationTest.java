package io.berth.registry.rotation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.client.ClusterHandle;
import io.berth.control.EventStoreAddress;
import io.berth.control.RouteTable;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.port.PortServer;
import io.berth.wire.AccessList;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataKeyRotationTest {
    @Test
    void shouldNotBeginWithoutThePlatformIfTheClusterHasAnEventStore(@TempDir final Path nodeDir)
            throws IOException {
        new EventStoreAddress("0=127.0.0.1:1", "").writeTo(nodeDir);
        final RouteTable routes =
                new RouteTable(() -> AccessList.OPEN, () -> true, Exception::toString);
        routes.add(EventStoreAddress.PATH, RouteTable.Login.NONE, EventStoreAddress.route(nodeDir));
        final List<String> said = new ArrayList<>();
        try (PortServer node =
                new PortServer(new InetSocketAddress("127.0.0.1", 0), false, () -> null, routes)) {
            final DataKeyRotation rotation =
                    new DataKeyRotation(
                            new RotationContext(
                                    new ClusterHandle("0=127.0.0.1:" + node.port(), null),
                                    Duration.ofSeconds(5),
                                    true,
                                    said::add,
                                    said::add));

            assertEquals(
                    Errors.needsPlatform(
                            "the cluster has an event store, and encrypting its values again"),
                    assertThrows(Failure.class, rotation::run).getMessage());
            assertEquals(List.of(), said);
        }
    }
}
