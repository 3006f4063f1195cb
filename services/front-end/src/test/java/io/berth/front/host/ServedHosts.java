package io.berth.front.host;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.gateway.Gateway;
import io.berth.front.gateway.ServedSite;
import io.berth.front.http.Authenticator;
import io.berth.front.http.HttpServer;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Peer;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.front.invoke.ResultDraft;
import io.berth.front.invoke.Streams;
import io.berth.front.jwt.TokenVerifier;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.lookup.Lookups;
import io.berth.front.trace.Tracer;
import io.berth.front.url.HttpCalls;
import io.berth.front.url.UrlDirectory;
import io.berth.front.url.UrlRoutes;
import io.berth.front.url.UrlSettings;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.json.Json;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A front end with tenants' hosts, whose functions return what a test tells them to. */
public final class ServedHosts implements Invoker, AutoCloseable {
    static final UrlSettings PUBLIC_URL = new UrlSettings(true, false, null);

    final List<Invocation> calls = new CopyOnWriteArrayList<>();
    final List<String> notes = new CopyOnWriteArrayList<>();

    /** Results by function, with ' for ". One that starts with ! is an error. */
    final Map<String, String> results = new ConcurrentHashMap<>();

    final Map<String, EndReason> refusals = new ConcurrentHashMap<>();
    final AtomicLong nowNs = new AtomicLong();
    final AtomicInteger tenantLists = new AtomicInteger();
    final Tenants tenants = new Tenants(this::listTenants, LeaderWatch.OFF);
    volatile boolean isClusterDown;
    public final Routes routes = new Routes();
    public final Served served;
    private final Map<String, HostContent> contents = new ConcurrentHashMap<>();
    private final Lookups<TenantHost, HostContent> lookups =
            new Lookups<>(
                    "hosts",
                    TenantHost::tenant,
                    host ->
                            contents.get(
                                    host.tenant()
                                            + '/'
                                            + (host.label() == null ? host.name() : host.label())),
                    LeaderWatch.OFF);

    public ServedHosts(final Hosts hosts, final Authenticator gate) throws IOException {
        this(hosts, gate, server -> {});
    }

    ServedHosts(final Hosts hosts, final Authenticator gate, final Consumer<HttpServer> setUp)
            throws IOException {
        this(hosts, gate, setUp, TokenVerifier.withoutIssuers());
    }

    ServedHosts(
            final Hosts hosts,
            final Authenticator gate,
            final Consumer<HttpServer> setUp,
            final TokenVerifier tokens)
            throws IOException {

        routes.add(
                        "GET",
                        "/api",
                        request -> CompletableFuture.completedFuture(Response.json(200, "api")))
                .open();
        routes.add(
                "POST",
                "/echo",
                request ->
                        CompletableFuture.completedFuture(
                                Response.json(200, new String(request.body(), UTF_8))));
        final HttpCalls http =
                new HttpCalls(
                        this,
                        new Streams(this, 64 << 20),
                        InvokeOptions.defaults(),
                        (call, result, text) -> notes.add(text),
                        Tracer.OFF);
        final UrlRoutes urls =
                new UrlRoutes(
                        new UrlDirectory(
                                function -> new UrlDirectory.Entry("0".repeat(32), PUBLIC_URL),
                                LeaderWatch.OFF),
                        http);
        urls.addTo(routes);
        new HostRoutes(
                        hosts,
                        tenants,
                        lookups,
                        new Gateway(http, tokens, nowNs::get),
                        urls,
                        gate instanceof LoopbackAuthenticator)
                .addTo(routes);
        served = new Served(routes, gate, Served.ROOMY, setUp);
    }

    /** Returns a route to the function {@code f}, without CORS or streaming. */
    static HttpRoute protectedRoute(
            final String method,
            final String path,
            final PayloadFormat format,
            final Authorizer authorizer) {
        return new HttpRoute(method, path, "f", format, authorizer, null, false);
    }

    private Set<String> listTenants() {
        tenantLists.incrementAndGet();
        if (isClusterDown) {
            throw LambdaError.service("The cluster does not respond.");
        }
        return Set.of("shop", "blog");
    }

    void put(final String tenant, final String labelOrHost, final HostContent content) {
        contents.put(tenant + '/' + labelOrHost, content);
        lookups.forget(any -> true);
    }

    void put(final String tenant, final Site site) {
        final HostContent content = new HostContent.OfSite(new ServedSite(tenant, site));
        put(tenant, site.name(), content);
        site.hosts().forEach(host -> put(tenant, host, content));
    }

    /** Sends a request to the site {@code web} of the tenant {@code shop}. */
    Peer.Answer ask(final String line, final String body, final String... headers)
            throws IOException {
        return served.ask(
                line,
                body,
                Stream.concat(Stream.of("Host: web.shop.localhost:9000"), Stream.of(headers))
                        .toArray(String[]::new));
    }

    /** Returns the values of all response headers with this name. */
    List<String> headers(final String line, final String host, final String name)
            throws IOException {
        try (Peer peer = served.connect()) {
            return peer.send(Peer.request(line, "", "Host: " + host, "Connection: close"))
                    .rest()
                    .lines()
                    .filter(one -> one.regionMatches(true, 0, name + ": ", 0, name.length() + 2))
                    .map(one -> one.substring(name.length() + 2))
                    .toList();
        }
    }

    JsonNode event(final int fromEnd) throws IOException {
        return Json.MAPPER.readTree(calls.get(calls.size() - 1 - fromEnd).payload());
    }

    List<String> fields(final int fromEnd, final String... pointers) throws IOException {
        final JsonNode event = event(fromEnd);
        return Stream.of(pointers)
                .map(event::at)
                .map(
                        one ->
                                one.isContainerNode()
                                        ? one.toString().replace('"', '\'')
                                        : one.asText())
                .toList();
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        calls.add(call);
        final String result =
                results.getOrDefault(
                        call.function().inCluster(),
                        "{'statusCode':200,'body':'" + call.target() + "'}");
        final EndReason refusal =
                call.function().name().equals("missing")
                        ? EndReason.UNKNOWN_FUNCTION
                        : refusals.get(call.function().name());
        final EndReason reason = result.startsWith("!") ? EndReason.FUNCTION_ERROR : EndReason.NONE;
        return CompletableFuture.completedFuture(
                new ResultDraft()
                        .build(
                                refusal != null ? ClientEnd.NOT_RUN : ClientEnd.RAN,
                                refusal != null ? refusal : reason,
                                result.replaceFirst("^!", "").replace('\'', '"')));
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        return invoke(call).thenApply(end -> ResultStream.of("begun".getBytes(UTF_8), end));
    }

    @Override
    public void close() {
        served.close();
    }
}
