package io.berth.front.http;

import static io.berth.front.http.Peer.request;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.concurrent.TenantPool;
import io.berth.errors.Failure;
import io.berth.testing.Eventually;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One tenant, or a peer without one, takes all that it can get, and another is still served. */
@Timeout(60)
class TenantIsolationTest implements HeaderAuthenticator {
    private static final int MIB = 1 << 20;
    private static final String A = "Tenant: a";
    private static final String B = "Tenant: b";
    private static final String BODY = "x".repeat(20_000);

    private final Routes routes = new Routes();
    private final BlockingQueue<CompletableFuture<Response>> held = new LinkedBlockingQueue<>();
    private final CompletableFuture<String> admission = new CompletableFuture<>();
    private final Semaphore blocked = new Semaphore(0);
    private Served served;
    private Traffic traffic;

    @Override
    public Caller identify(final Request request) {
        return new Caller(admit(request), "", "");
    }

    private void serve(final int connections, final int bodyBytes) throws IOException {
        final Routes.BlockingHandler echo = request -> Response.of(200, null, request.body());
        routes.addBlocking("POST", "/echo", echo);
        routes.addBlocking("POST", "/late", echo).admittedBy(head -> admission);
        routes.addWithOwnThread("POST", "/own", echo);
        routes.add(
                "POST",
                "/hold",
                request -> {
                    final CompletableFuture<Response> response = new CompletableFuture<>();
                    held.add(response);
                    return response;
                });
        served =
                new Served(
                        routes,
                        this,
                        new HttpLimits(connections, bodyBytes, Served.ROOMY.idleNs()));
        traffic = served.server.traffic;
    }

    @AfterEach
    void end() {
        blocked.release(2 * TenantPool.MAX_WAITING);
        served.close();
    }

    private void stall(final int length, final String... headers) throws IOException {
        final long before = traffic.bodyBytes.total();
        final String whole = request("POST /echo", "x".repeat(length), headers);
        served.send(whole.substring(0, whole.length() - 1));
        await(() -> traffic.bodyBytes.total() >= before + length - 1);
    }

    @Test
    void shouldServeATenantBesideStalledUploads() throws IOException {
        serve(100, 4 * MIB);
        stall(MIB / 4);
        assertEquals(429, served.ask("POST /echo", BODY).status());
        stall(MIB, A);
        served.send(request("POST /hold", "x".repeat(MIB), A));
        await(() -> traffic.bodyBytes.total() >= 2 * MIB);

        assertEquals(429, served.ask("POST /echo", BODY, A).status());
        assertEquals(BODY, served.ask("POST /echo", BODY, B).body());
    }

    @Test
    void shouldServeATenantBesideResponsesThatAreNotRead() throws Exception {
        serve(100, 32 * MIB);
        final Peer slow = served.send(request("POST /hold", "", A));
        held.take().complete(Response.of(200, null, new byte[32 * MIB]));
        assertEquals(200, slow.head().status());

        assertEquals(429, served.ask("POST /echo", BODY, A).status());
        assertEquals(BODY, served.ask("POST /echo", BODY, B).body());
    }

    @Test
    void shouldKeepConnectionsAndRequestsForEachFurtherTenant() throws Exception {
        serve(16, MIB);
        for (int i = 0; i < 18; i++) {
            served.send(request("POST /hold", "", i < 16 ? A : B));
            held.take();
        }

        assertEquals(429, served.ask("POST /echo", "", A).status());
        assertEquals(429, served.ask("POST /echo", "", B).status());
        assertEquals(200, served.ask("POST /own", "").status());
        assertEquals(200, served.ask("POST /echo", "", "Tenant: c").status());
    }

    @Test
    void shouldCloseTheOldestSilentConnectionForANewOne() throws Exception {
        serve(4, MIB);
        final Peer ofTenant = served.connect();
        assertEquals(200, ofTenant.send(request("POST /echo", "", A)).answer().status());
        final List<Peer> silent = new ArrayList<>();
        for (int i = 0; i < Traffic.MIN_UNCLAIMED + 3; i++) {
            silent.add(served.connect());
            await(() -> traffic.connections.get() == silent.size() + 1);
        }

        assertEquals(200, served.ask("POST /echo", "", B).status());
        assertEquals("", silent.get(0).rest());
        assertEquals(200, ofTenant.send(request("POST /echo", "", A)).answer().status());
    }

    @Test
    void shouldRunATenantsControlRequestWhileAnothersFillThreadsAndQueue() throws IOException {
        serve(100, MIB);
        for (int i = 0; i < 16 + TenantPool.MAX_WAITING; i++) {
            routes.blocking("a").execute(blocked::acquireUninterruptibly);
        }

        assertEquals(
                429,
                LambdaError.of(
                                assertThrows(
                                        Failure.class,
                                        () -> routes.blocking("a").execute(() -> {})))
                        .status());
        assertEquals(200, served.ask("POST /echo", "", B).status());
        assertEquals(200, served.ask("POST /own", "", A).status());
    }

    @Test
    void shouldHoldTheBodyBackUntilTheRouteHasNamedTheTenant() throws IOException {
        serve(100, MIB);
        final String tooLargeWithoutTenant = BODY.repeat(5);
        final Peer peer =
                served.send(
                        request("POST /late", tooLargeWithoutTenant)
                                + request("POST /echo", "next"));
        await(() -> admission.getNumberOfDependents() > 0);
        assertEquals(0, traffic.bodyBytes.total());
        admission.complete("a");

        assertEquals(tooLargeWithoutTenant, peer.answer().body());
        assertEquals("200 next", peer.answer().summary());
    }

    private static void await(final BooleanSupplier condition) {
        Eventually.await(Duration.ofSeconds(60), () -> "the server", condition);
    }
}
