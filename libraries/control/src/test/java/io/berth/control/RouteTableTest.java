package io.berth.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import io.berth.control.RouteTable.Login;
import io.berth.schemas.protocol.KeyRole;
import io.berth.testing.Http;
import io.berth.testing.HttpServers;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpHeaders;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteTableTest {
    private static final Identity OPERATOR = Identity.generate();
    private static final Identity OTHER = Identity.generate();
    private static final AccessList KEYS =
            AccessList.OPEN
                    .add(Grant.of("op", OPERATOR.publicKey(), KeyRole.OPERATOR))
                    .require(true);

    private volatile boolean hasCaughtUp;
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        final RouteTable routes =
                new RouteTable(() -> KEYS, () -> hasCaughtUp, Exception::toString);
        for (final Login login : Login.values()) {
            routes.add("/" + login, login, request -> request.answer(new Fields().with("ok", 1)));
        }
        routes.add("/failing", Login.NONE, request -> request.number("missing"));
        server = HttpServers.bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));
        HttpServers.serve(server, routes);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    @ParameterizedTest
    @CsvSource({
        "/NONE, false, false, 200",
        "/STORED_KEY, false, true, 403",
        "/STORED_KEY, true, false, 200",
        "/CURRENT_KEY, false, true, 403",
        "/CURRENT_KEY, true, false, 503",
        "/CURRENT_KEY, true, true, 200",
        "/unknown, false, true, 403",
        "/unknown, true, false, 503",
        "/unknown, true, true, 404",
        "/failing, false, false, 409"
    })
    void shouldRequireTheLoginOfEachRoute(
            final String path, final boolean hasKey, final boolean isCurrent, final int status)
            throws IOException {
        hasCaughtUp = isCurrent;
        assertEquals(status, statusOf(path, hasKey ? OPERATOR : null));
    }

    @Test
    void shouldReplaceSignaturesWithAMacThatOnlyTheKeysHolderCanMake() throws IOException {
        final List<String> proofs = new CopyOnWriteArrayList<>();
        final AtomicReference<RouteTable> service = new AtomicReference<>(openTable());
        server.createContext(
                "/watched",
                exchange -> {
                    if (exchange.getRequestHeaders().containsKey(ControlGate.CHALLENGE)) {
                        proofs.add(
                                exchange.getRequestHeaders().containsKey(ControlGate.MAC)
                                        ? "mac"
                                        : "signature");
                    }
                    service.get().handle(exchange);
                });
        final ControlChannel channel =
                new ControlChannel("127.0.0.1:" + server.getAddress().getPort(), () -> OPERATOR);
        for (int i = 0; i < 6; i++) {
            channel.ask("/watched", new byte[] {1}, 30_000);
        }
        assertEquals(List.of("signature", "mac"), proofs.subList(4, 6));
        service.set(openTable()); // a restart
        assertEquals(1, channel.ask("/watched", new byte[] {1}, 30_000).number("ok"));
        service.set(null); // an outage, which costs the client its challenge
        assertThrows(IOException.class, () -> channel.ask("/watched", new byte[] {1}, 30_000));
        service.set(openTable());
        assertEquals(1, channel.ask("/watched", new byte[] {1}, 30_000).number("ok"));
        assertEquals(200, statusOfMac(OPERATOR));
        assertEquals(ControlException.REFUSED, statusOfMac(OTHER));
    }

    /** Sends a request in the operator's name, with the MAC that {@code maker} can compute. */
    private int statusOfMac(final Identity maker) throws IOException {
        final HttpHeaders first = postAsOperator().send().headers();
        final String challenge = first.firstValue(ControlGate.CHALLENGE).orElseThrow();
        final PublicKey agreed = PublicKey.parse(first.firstValue(ControlGate.AGREE).orElseThrow());
        final byte[] mac =
                new RequestMac(maker, agreed).of(ControlGate.signed(challenge, "/watched", null));
        return postAsOperator()
                .header(ControlGate.CHALLENGE, challenge)
                .header(ControlGate.MAC, HexFormat.of().formatHex(mac))
                .send()
                .statusCode();
    }

    private Http postAsOperator() {
        return Http.post("http://127.0.0.1:" + server.getAddress().getPort() + "/watched", "")
                .header(ControlGate.KEY, OPERATOR.publicKey().toString())
                .header(ControlGate.AGREE, "yes");
    }

    private static RouteTable openTable() {
        final RouteTable routes =
                new RouteTable(
                        () -> KEYS.add(Grant.of("other", OTHER.publicKey(), KeyRole.OPERATOR)),
                        () -> true,
                        Exception::toString);
        routes.add(
                "/watched",
                Login.CURRENT_KEY,
                request -> request.answer(new Fields().with("ok", request.body().length)));
        return routes;
    }

    private int statusOf(final String path, final Identity key) throws IOException {
        try {
            new ControlChannel("127.0.0.1:" + server.getAddress().getPort(), () -> key)
                    .ask(path, null, 30_000);
            return 200;
        } catch (final ControlException refusal) {
            return refusal.status();
        }
    }
}
