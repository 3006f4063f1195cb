package io.berth.events;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.berth.control.AnyNode;
import io.berth.control.ControlException;
import io.berth.events.wire.Operation;
import io.berth.testing.HttpServers;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class StoreRequestTest {
    private static final int OK = 200;
    private static final int BUSY = ControlException.BUSY;

    private final List<HttpServer> servers = new ArrayList<>();
    private final CompletableFuture<Integer> lateStatus = new CompletableFuture<>();
    private final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    private AnyNode members;

    @AfterEach
    void stop() {
        lateStatus.complete(BUSY);
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void shouldFindANewLeaderBeforeTheOldOneTimesOut() throws IOException {
        final AtomicInteger asked = new AtomicInteger();
        final StoreRequest request =
                requestTo(lateStatus::join, () -> asked.incrementAndGet() < 2 ? BUSY : OK);
        final String newLeader = members.known().get(1).address();

        assertArrayEquals(new byte[] {1}, request.send(deadlineNs));

        assertEquals(newLeader, members.known().get(0).address());
        lateStatus.complete(BUSY);
        assertFalse(request.isInDoubt(), "a timeout would have left the first attempt in doubt");
    }

    @Test
    void shouldBeInDoubtIfTheSilentMemberAlsoServedTheRequest() throws IOException {
        final StoreRequest request = requestTo(lateStatus::join, () -> OK);

        assertArrayEquals(new byte[] {1}, request.send(deadlineNs));

        lateStatus.complete(OK);
        assertTrue(request.isInDoubt());
    }

    @Test
    void shouldWaitForASlowLeaderDespiteTheDeadlineAndAnInterrupt() throws IOException {
        final StoreRequest request =
                requestTo(
                        lateStatus::join,
                        () -> {
                            lateStatus.complete(OK);
                            return BUSY;
                        });
        Thread.currentThread().interrupt();

        assertArrayEquals(new byte[] {0}, request.send(System.nanoTime()));

        assertFalse(request.isInDoubt());
        assertTrue(Thread.interrupted());
    }

    @Test
    void shouldNotRepeatARefusedRequest() throws IOException {
        final StoreRequest request = requestTo(() -> BUSY, () -> ControlException.REFUSED);

        assertEquals(
                Outcome.NOT_ALLOWED,
                assertThrows(EventStoreException.class, () -> request.send(deadlineNs)).outcome());
    }

    @Test
    void shouldNotSendALoginInClearText() throws IOException {
        final AtomicInteger received = new AtomicInteger();
        requestTo(
                () -> {
                    received.incrementAndGet();
                    return OK;
                });
        // The wildcard address leads to the test's server, but does not count as loopback.
        final String member = "0=0.0.0.0:" + servers.get(0).getAddress().getPort();
        final StoreRequest request =
                new StoreRequest(
                                new AnyNode(member, () -> null),
                                Operation.PUT_BROKER.path(),
                                new byte[1])
                        .secret(true);

        final EventStoreException refusal =
                assertThrows(EventStoreException.class, () -> request.send(deadlineNs));

        assertEquals(Outcome.NOT_ALLOWED, refusal.outcome());
        assertTrue(refusal.getMessage().startsWith("secrets need TLS"), refusal.getMessage());
        assertEquals(0, received.get());
    }

    /** Each member responds with the given status, and with its ID as the body. */
    private StoreRequest requestTo(final IntSupplier... statuses) throws IOException {
        final StringJoiner ingress = new StringJoiner(",");
        for (final IntSupplier status : statuses) {
            final int id = servers.size();
            final HttpServer server = HttpServers.bind(new InetSocketAddress("127.0.0.1", 0));
            server.createContext(
                    "/",
                    exchange -> {
                        try (exchange) {
                            exchange.sendResponseHeaders(status.getAsInt(), 1);
                            exchange.getResponseBody().write(id);
                        }
                    });
            server.start();
            servers.add(server);
            ingress.add(id + "=127.0.0.1:" + server.getAddress().getPort());
        }
        members = new AnyNode(ingress.toString(), () -> null);
        return new StoreRequest(members, "/events/accept", null);
    }
}
