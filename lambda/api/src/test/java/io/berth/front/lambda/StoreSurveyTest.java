package io.berth.front.lambda;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.control.ControlRoute;
import io.berth.control.EventStoreAddress;
import io.berth.control.Fields;
import io.berth.control.RouteTable;
import io.berth.events.wire.Operation;
import io.berth.front.lambda.StoreSurvey.Member;
import io.berth.front.lambda.StoreSurvey.Role;
import io.berth.testing.HttpServers;
import io.berth.wire.AccessList;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class StoreSurveyTest {
    private static final String QUERY = Operation.BROKERS.path();

    private final List<HttpServer> servers = new ArrayList<>();

    @AfterEach
    void stop() {
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void shouldTellTheLeaderFromAFollowerAndFromAMemberThatDropsTheConnection() throws IOException {
        final String leader = serve(QUERY, request -> request.answer(new byte[1]));
        final String follower =
                serve(
                        QUERY,
                        request -> {
                            throw new ControlException(
                                    ControlException.BUSY, "it is not the leader");
                        });
        final HttpServer broken = bind();
        HttpServers.serve(broken, exchange -> exchange.close());
        broken.start();
        final String ingress = "0=%s,2=%s,5=%s".formatted(follower, leader, addressOf(broken));
        final Fields store = new Fields().with("ingress", ingress).with("members", "0");

        assertEquals(
                List.of(
                        new Member("member 0", Role.FOLLOWER),
                        new Member("member 2", Role.LEADER),
                        new Member("member 5", Role.SILENT)),
                askNode(serve(EventStoreAddress.PATH, request -> request.answer(store))));
    }

    @Test
    void shouldListNothingIfTheNodeKnowsOfNoStore() throws IOException {
        assertEquals(List.of(), askNode(serve("/other", request -> {})));
    }

    private static List<Member> askNode(final String address) throws IOException {
        return new StoreSurvey(new AnyNode(address, () -> null)).ask("shop");
    }

    private String serve(final String path, final ControlRoute route) throws IOException {
        final RouteTable table =
                new RouteTable(() -> AccessList.OPEN, () -> true, Exception::toString);
        table.add(path, RouteTable.Login.NONE, route);
        final HttpServer server = bind();
        HttpServers.serve(server, table);
        server.start();
        return addressOf(server);
    }

    private HttpServer bind() throws IOException {
        final HttpServer server = HttpServers.bind(new InetSocketAddress("127.0.0.1", 0));
        servers.add(server);
        return server;
    }

    private static String addressOf(final HttpServer server) {
        return "127.0.0.1:" + server.getAddress().getPort();
    }
}
