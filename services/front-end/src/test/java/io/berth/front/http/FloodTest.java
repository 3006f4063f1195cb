package io.berth.front.http;

import static io.berth.front.http.Peer.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.access.LoopbackAuthenticator;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class FloodTest {
    private final Semaphore held = new Semaphore(0);
    private final CompletableFuture<Integer> connectionsAtFirstRequest = new CompletableFuture<>();
    @AutoClose private Served served;

    @BeforeEach
    void serve() throws Exception {
        final Routes routes = new Routes();
        routes.add(
                "POST",
                "/hold",
                request -> {
                    connectionsAtFirstRequest.complete(served.server.traffic.connections.get());
                    held.release();
                    return new CompletableFuture<>();
                });
        routes.add(
                "POST",
                "/busy",
                request -> CompletableFuture.failedFuture(LambdaError.busy("full")));
        served =
                new Served(
                        routes,
                        new LoopbackAuthenticator(),
                        new HttpLimits(1_000, 1 << 20, Served.ROOMY.idleNs()));
    }

    private void hold(final int calls) throws Exception {
        for (int i = 0; i < calls; i++) {
            served.send(request("POST /hold", ""));
        }
    }

    @Test
    void shouldAcceptWaitingConnectionsInOneTurn() throws Exception {
        final List<EventLoop> loops = new ArrayList<>();
        served.server.forEachLoop(loops::add);
        // Loops take turns: the first has the group of channels, and the next one listens.
        final EventLoop listening = loops.get(1 % loops.size());
        final Semaphore paused = new Semaphore(0);
        final CompletableFuture<Void> connected = new CompletableFuture<>();
        for (final EventLoop loop : loops) {
            loop.execute(
                    () -> {
                        paused.release();
                        (loop == listening ? connected : connectionsAtFirstRequest).join();
                    });
        }
        try {
            paused.acquire(loops.size());
            hold(48);
            connected.complete(null);

            assertEquals(48 / loops.size(), connectionsAtFirstRequest.get());
        } finally {
            connected.complete(null);
            connectionsAtFirstRequest.complete(0);
        }
    }

    @Test
    void shouldDelayTheRejectionsOfAFloodBehindABacklog() throws Exception {
        hold(RejectionPace.LONG_BACKLOG);
        held.acquire(RejectionPace.LONG_BACKLOG);
        final Peer peer = served.connect();
        assertEquals(429, peer.send(request("POST /busy", "")).answer().status());
        final long beganNs = System.nanoTime();
        final Account account = served.server.traffic.accountOf("default");
        for (int i = 0; i < 3 * RejectionPace.BURST; i++) {
            account.delaysRejection();
        }

        assertEquals(429, peer.send(request("POST /busy", "")).answer().status());

        assertTrue(System.nanoTime() - beganNs >= RejectionPace.DELAY_NS);
    }
}
