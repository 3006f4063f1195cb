package io.berth.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.aws.FunctionName;
import io.berth.control.AnyNode;
import io.berth.control.EventStoreAddress;
import io.berth.control.RouteTable;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.port.PortServer;
import io.berth.wire.AccessList;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BalancerCatalogTest {
    @Test
    void shouldDeleteAFunctionUnlessAnEventStoreWouldKeepItsSettings(@TempDir final Path nodeDir)
            throws IOException {
        final FunctionName name = new FunctionName("shop", "f");
        final RouteTable routes =
                new RouteTable(() -> AccessList.OPEN, () -> true, Exception::toString);
        routes.add(EventStoreAddress.PATH, RouteTable.Login.NONE, EventStoreAddress.route(nodeDir));
        final List<String> said = new ArrayList<>();
        try (PortServer node =
                new PortServer(new InetSocketAddress("127.0.0.1", 0), false, () -> null, routes)) {
            final BalancerCatalog catalog =
                    new BalancerCatalog(
                            new AnyNode("0=127.0.0.1:" + node.port(), () -> null), said::add);
            catalog.requireRemovable(name);
            catalog.onDeleted(name);

            new EventStoreAddress("0=127.0.0.1:1", "").writeTo(nodeDir);

            final String line =
                    Errors.needsPlatform(
                            "the cluster has an event store, and removing the settings of f from it");
            assertEquals(
                    line,
                    assertThrows(Failure.class, () -> catalog.requireRemovable(name)).getMessage());
            catalog.onDeleted(name);
            assertEquals(List.of(line), said);
        }
    }
}
