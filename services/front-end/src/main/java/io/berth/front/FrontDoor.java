package io.berth.front;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.control.front.PublicCertificate;
import io.berth.front.host.HostContent;
import io.berth.front.host.TenantHost;
import io.berth.front.http.HttpServer;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.lookup.Lookups;
import io.berth.front.tls.AcmeCertificates;
import io.berth.front.tls.HttpsCertificates;
import io.berth.front.tls.PublicPorts;
import io.berth.front.tls.PublishedHosts;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A front end's public ports, and their certificates from the ACME server. */
final class FrontDoor implements AutoCloseable {
    private static final int RESPONSE_MS = 5_000;
    private static final int HTTPS_PORT = 443;
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final Pattern HOST =
            Pattern.compile("([\\w.-]{1,253}|\\[[\\p{XDigit}:.]{2,45}])(:\\d*)?");
    private static final Pattern TOKEN = Pattern.compile("[\\w-]{1,512}");
    private static final Pattern TARGET = Pattern.compile("/[!-~]*");

    private final PublicPorts ports;
    private final AcmeCertificates acme;

    FrontDoor(
            final FrontEndSettings settings,
            final AnyNode nodes,
            final Lookups<TenantHost, HostContent> contents,
            final Consumer<String> log) {
        ports = settings.tls().open();
        acme =
                new AcmeCertificates(
                        settings.tls().issued().resolve("public"),
                        settings.hosts().apiNames(),
                        new PublishedHosts(settings.hosts(), contents::find, log),
                        name ->
                                ControlJson.read(
                                        nodes.askInPrivate(
                                                ControlChannel.request(
                                                        PublicCertificate.PATH, "name", name),
                                                null,
                                                RESPONSE_MS),
                                        PublicCertificate.class),
                        log);
    }

    AcmeCertificates certificates() {
        return acme;
    }

    /** Serves these routes over HTTPS, and the challenges and redirects over HTTP. */
    void listen(
            final HttpServer server,
            final Routes routes,
            final HttpsCertificates others,
            final boolean takesOver)
            throws IOException {
        listen(
                PublicPorts.HTTPS,
                ports.https(),
                () ->
                        server.listenAlso(
                                ports.https(),
                                takesOver,
                                routes,
                                host -> others.selectPublic(host, acme)));
        if (ports.http() != null) {
            final Routes plain = new Routes(Runnable::run);
            plain.add(
                            "GET",
                            "/.well-known/acme-challenge/{token}",
                            request -> CompletableFuture.completedFuture(prove(request)))
                    .open();
            plain.add("*", "/*", request -> CompletableFuture.completedFuture(redirect(request)))
                    .open();
            listen(
                    PublicPorts.HTTP,
                    ports.http(),
                    () -> server.listenAlso(ports.http(), takesOver, plain, null));
        }
    }

    private interface Binding {
        void run() throws IOException;
    }

    /** A public port cannot be bound. */
    static final class PortFailure extends IOException {
        private static final long serialVersionUID = 1;

        private PortFailure(final String message) {
            super(message);
        }
    }

    private void listen(final String key, final InetSocketAddress address, final Binding binding)
            throws PortFailure {
        try {
            binding.run();
        } catch (final IOException problem) {
            throw new PortFailure(
                    "%s=%s can't be used (%s): %s"
                            .formatted(
                                    key,
                                    NetUtil.toSocketAddressString(address),
                                    problem.getMessage(),
                                    ports.areAllowed()
                                            ? "stop the program that has the port, or give another address"
                                            : "give the service CAP_NET_BIND_SERVICE, as 'berth init --public' does"));
        }
    }

    /**
     * The response depends only on the account, so it does not matter which front end the server
     * reaches.
     */
    private Response prove(final Request request) {
        final String token = request.parameter("token");
        final String proof = TOKEN.matcher(token).matches() ? acme.keyAuthorization(token) : null;
        return proof == null
                ? Response.empty(404)
                : Response.of(200, TEXT, proof.getBytes(US_ASCII));
    }

    private Response redirect(final Request request) {
        final Matcher host = HOST.matcher(request.headers().get(HttpHeaderNames.HOST, ""));
        final String target =
                request.rawPath() + (request.rawQuery().isEmpty() ? "" : '?' + request.rawQuery());
        if (!host.matches() || !TARGET.matcher(target).matches()) {
            return Response.empty(400);
        }
        final int port = ports.https().getPort();
        return Response.empty(308)
                .header(
                        HttpHeaderNames.LOCATION,
                        "https://"
                                + host.group(1)
                                + (port == HTTPS_PORT ? "" : ":" + port)
                                + target);
    }

    @Override
    public void close() {
        acme.close();
    }
}
