package io.berth.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.berth.control.ControlChannel;
import io.berth.control.ControlException;
import io.berth.control.Fields;
import io.berth.control.RouteTable;
import io.berth.port.PortServer;
import io.berth.schemas.protocol.KeyRole;
import io.berth.tls.ClusterTls;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.Nonces;
import io.berth.tls.PemFile;
import io.berth.tls.TlsSettings;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One operator's key is known to two clusters, and one of them passes on the other's challenge. */
@Timeout(60)
class RelayedChallengeTest {
    private static final String CHALLENGE = "Berth-Challenge";
    private static final int LIMIT_MS = 20_000;

    @TempDir private Path directory;
    private final Identity key = Identity.generate();
    private final List<AutoCloseable> servers = new ArrayList<>();
    private final List<String> signatures = new CopyOnWriteArrayList<>();
    private volatile String lastChallenge;

    @AfterEach
    void stop() {
        CloseHelper.closeAll(servers);
    }

    @Test
    void shouldSignTheChallengeOfTheClusterThatItHasReached() throws IOException {
        assertEquals("yes", askProduction().text("served"));
    }

    @ParameterizedTest
    @EnumSource(names = {"REQUIRED", "OFF"})
    void shouldNotSignItForAnotherCluster(final TlsSettings.Mode staging) throws IOException {
        askProduction();
        final ControlChannel channel = connect(this::relay, staging);

        final ControlException refusal =
                assertThrows(ControlException.class, () -> channel.ask("/change", null, LIMIT_MS));

        assertEquals(Nonces.RELAYED, refusal.getMessage());
        assertEquals(List.of(), signatures);
    }

    private Fields askProduction() throws IOException {
        final AccessList keys =
                AccessList.OPEN
                        .add(Grant.of("ann", key.publicKey(), KeyRole.OPERATOR))
                        .require(true);
        final RouteTable routes = new RouteTable(() -> keys, () -> true, Exception::toString);
        routes.add(
                "/change",
                RouteTable.Login.CURRENT_KEY,
                request -> request.answer(new Fields().with("served", "yes")));
        final HttpHandler recorded =
                exchange -> {
                    routes.handle(exchange);
                    lastChallenge = exchange.getResponseHeaders().getFirst(CHALLENGE);
                };
        return connect(recorded, TlsSettings.Mode.REQUIRED).ask("/change", null, LIMIT_MS);
    }

    private void relay(final HttpExchange exchange) throws IOException {
        try (exchange) {
            signatures.addAll(
                    exchange.getRequestHeaders().getOrDefault("Berth-Signature", List.of()));
            exchange.getResponseHeaders().set(CHALLENGE, lastChallenge);
            exchange.sendResponseHeaders(ControlException.REFUSED, -1);
        }
    }

    /** Starts a node of a new cluster. */
    private ControlChannel connect(final HttpHandler node, final TlsSettings.Mode mode)
            throws IOException {
        final MasterKey master = MasterKey.generate();
        final IssuedCertificate certificate = Issuer.forNode(master, Duration.ofHours(1));
        final PortServer server =
                new PortServer(
                        new InetSocketAddress("127.0.0.1", 0), false, () -> certificate, node);
        servers.add(server);
        final String address = "127.0.0.1:" + server.port();
        final Path file = directory.resolve(server.port() + ".crt");
        Files.writeString(file, PemFile.format(master.authority()));
        ClusterTls.use(address, new TlsSettings(mode, file));
        return new ControlChannel(address, () -> key);
    }
}
