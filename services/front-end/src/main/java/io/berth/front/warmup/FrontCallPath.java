package io.berth.front.warmup;

import io.berth.catalog.StoredFunction.Recursion;
import io.berth.client.BerthClient;
import io.berth.client.InvokeClientContext;
import io.berth.client.InvokeOptions;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.transport.LinkChoice;
import io.berth.client.transport.LocalWorker;
import io.berth.client.warmup.BlockingHttp;
import io.berth.client.warmup.CallWarmUp;
import io.berth.client.warmup.StandInLink;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.access.ServedCertificate;
import io.berth.front.access.WarmUpKey;
import io.berth.front.figures.HttpFigures;
import io.berth.front.gateway.Gateway;
import io.berth.front.gateway.ServedSite;
import io.berth.front.http.HttpLimits;
import io.berth.front.http.HttpServer;
import io.berth.front.http.Routes;
import io.berth.front.invoke.CallSlots;
import io.berth.front.invoke.CapacityCheck;
import io.berth.front.invoke.InvokeRoutes;
import io.berth.front.invoke.RecursionGuard;
import io.berth.front.invoke.RecursionPolicies;
import io.berth.front.invoke.Streams;
import io.berth.front.invoke.WorkerSizes;
import io.berth.front.jwt.TokenVerifier;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.trace.Tracer;
import io.berth.front.url.HttpCalls;
import io.berth.invoker.AttemptLookup;
import io.berth.invoker.Invoker;
import io.berth.invoker.OnceInvoker;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.transport.EpollLoop;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.agrona.CloseHelper;

/**
 * Sends Invoke and routed requests through an HTTP server and a client of their own, on loopback.
 */
public final class FrontCallPath implements CallWarmUp.CallPath {
    private static final String PATH = "/2015-03-31/functions/warm-up/invocations";
    private static final String BODY = "{\"text\":\"a\",\"list\":[1,true]}";
    private static final int TIMEOUT_MS = 10_000;
    private static final HttpLimits LIMITS = new HttpLimits(64, 1 << 20, TimeUnit.HOURS.toNanos(1));

    /** The number of concurrent calls in successive rounds. */
    private static final int[] CALLERS = {1, 2, 1, 8, 1, 1};

    /** Routed requests begin after the calls that delay the process's readiness. */
    private static final int FIRST_ROUTED_ROUND = 180;

    private static final int ROUTED_CALLER = 2;
    private static final String ROUTED_REQUEST =
            "GET /items/1?a=b HTTP/1.1\r\nHost: " + StandInLink.HOST + "\r\nAccept: */*\r\n\r\n";

    /**
     * A handshake costs as much as dozens of calls, so TLS connections last this many times longer.
     */
    private static final int TLS_REUSE = 5;

    private final BlockingHttp[] callers = new BlockingHttp[8];
    private final BerthClient client;
    private final HttpServer server;
    private final String request;
    private final OwnTls tls;
    private int port;
    private int rounds;

    /**
     * @param isSigned whether the front end's real requests are signed.
     * @param certificate null without TLS.
     * @param isShared whether the front end shares its process with a worker.
     */
    public FrontCallPath(
            final InvokeOptions options,
            final boolean isSigned,
            final ServedCertificate certificate,
            final boolean isShared)
            throws IOException {
        tls = certificate == null ? null : new OwnTls(certificate.own());
        final int workerPort = StandInLink.freePortPair();
        final LocalWorker local = LocalWorker.inOneCycle();
        client =
                BerthClient.connect(
                        new InvokeClientContext()
                                .localWorker(isShared ? local : null)
                                .ingressEndpoints(StandInLink.INGRESS)
                                .standIn(
                                        LinkChoice.forWarmUp(
                                                StandInLink.INGRESS, GrantingBalancer.WORKER),
                                        (link, handler) ->
                                                new GrantingBalancer(
                                                        link, handler, workerPort, local)));
        final Routes routes =
                routesTo(
                        chainTo(Invoker.of(client)),
                        options.withDeadline(Duration.ofMillis(TIMEOUT_MS))
                                .withBeginWithin(Duration.ofMillis(TIMEOUT_MS)));
        final WarmUpKey key = new WarmUpKey();
        server =
                new HttpServer(
                        routes,
                        isSigned ? key.authenticator() : new LoopbackAuthenticator(),
                        LIMITS,
                        line -> {});
        if (certificate != null) {
            final SslContext context = certificate.context();
            server.requireTls(host -> CompletableFuture.completedFuture(context));
        }
        server.countIn(new HttpFigures());
        server.forEachLoop(loop -> EpollLoop.offer(client.dutyCycle(), loop));
        request =
                "POST %s HTTP/1.1\r\nHost: %s\r\n%sContent-Length: %s\r\n\r\n%s"
                        .formatted(
                                PATH,
                                StandInLink.HOST,
                                isSigned ? key.sign(StandInLink.HOST, PATH, BODY) : "",
                                BODY.length(),
                                BODY);
    }

    private static Routes routesTo(final Invoker invoker, final InvokeOptions options) {
        final Routes routes = new Routes();
        final Streams streams = new Streams(invoker, LIMITS.bodyBytes());
        new InvokeRoutes(invoker, streams, options, function -> true, Tracer.OFF).addTo(routes);
        final Gateway gateway =
                new Gateway(
                        new HttpCalls(
                                invoker, streams, options, (call, result, text) -> {}, Tracer.OFF),
                        TokenVerifier.withoutIssuers(),
                        System::nanoTime);
        final HttpRoute route = new HttpRoute("GET", "/items/{id}", "warm-up", PayloadFormat.V2);
        final ServedSite site =
                new ServedSite(
                        LoopbackAuthenticator.TENANT,
                        new Site("warm-up", "", List.of(), Site.Stage.DEFAULT, List.of(route)));
        routes.add("GET", route.path(), routed -> gateway.serve(routed, site))
                .open()
                .runsFunction();
        return routes;
    }

    /** Returns the invokers that a real call passes, without their links to the cluster. */
    private static Invoker chainTo(final Invoker client) {
        final Invoker once =
                new OnceInvoker(
                        new CallSlots(client, client, ClientSettings.MAX_SLOTS),
                        (question, afterMs) ->
                                CompletableFuture.completedFuture(AttemptLookup.Answer.NONE),
                        System::nanoTime);
        return new RecursionGuard(
                new CapacityCheck(once, WorkerSizes.unknown()),
                new RecursionPolicies(function -> Recursion.ALLOW, LeaderWatch.OFF),
                (call, result, text) -> {});
    }

    @Override
    public int callFor(final long durationNs) throws IOException {
        if (port == 0) {
            port = server.listen(new InetSocketAddress(StandInLink.HOST, 0));
        }
        final long startNs = System.nanoTime();
        int calls = 0;
        do {
            calls += round(CALLERS[rounds++ % CALLERS.length]);
        } while (System.nanoTime() - startNs < durationNs);
        return calls;
    }

    private int round(final int calls) throws IOException {
        for (int i = 0; i < calls; i++) {
            if (callers[i] == null) {
                callers[i] = connect();
            }
            callers[i].send(
                    i == ROUTED_CALLER && rounds > FIRST_ROUTED_ROUND ? ROUTED_REQUEST : request);
        }
        for (int i = 0; i < calls; i++) {
            callers[i].receive();
        }
        // Real callers open connections just when calls are slow, so that code must be fast too.
        if (calls > 2 && (tls == null || rounds % TLS_REUSE == 0)) {
            callers[calls - 1].close();
            callers[calls - 1] = null;
        }
        return calls;
    }

    private BlockingHttp connect() throws IOException {
        final Socket socket = new Socket(Proxy.NO_PROXY);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.connect(new InetSocketAddress(StandInLink.HOST, port), TIMEOUT_MS);
        return new BlockingHttp(tls == null ? socket : tls.secure(socket));
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(callers);
        CloseHelper.quietCloseAll(client, server);
    }

    /** A TLS client that trusts only the front end's own certificate. */
    private static final class OwnTls {
        private final TrustManagerFactory trust;

        OwnTls(final X509Certificate own) throws IOException {
            try {
                final KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
                store.load(null, null);
                store.setCertificateEntry("own", own);
                trust = TrustManagerFactory.getInstance("PKIX");
                trust.init(store);
            } catch (final GeneralSecurityException problem) {
                throw new IOException(problem);
            }
        }

        /** Uses a new context, because a resumed session would skip most of the handshake. */
        Socket secure(final Socket plain) throws IOException {
            try {
                final SSLContext context = SSLContext.getInstance("TLS");
                context.init(null, trust.getTrustManagers(), null);
                return context.getSocketFactory()
                        .createSocket(plain, StandInLink.HOST, plain.getPort(), true);
            } catch (final GeneralSecurityException problem) {
                throw new IOException(problem);
            }
        }
    }
}
