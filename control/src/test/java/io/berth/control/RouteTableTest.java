package io.berth.control;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.berth.control.RouteTable.Login;
import io.berth.metrics.HttpServers;
import io.berth.schemas.protocol.KeyRole;
import io.berth.wire.AccessList;
import io.berth.wire.Grant;
import io.berth.wire.Identity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RouteTableTest {
    private static final Identity OPERATOR = Identity.generate();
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
