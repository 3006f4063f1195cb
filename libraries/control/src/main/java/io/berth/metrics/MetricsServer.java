package io.berth.metrics;

import com.sun.net.httpserver.HttpExchange;
import io.berth.port.PortServer;
import io.berth.tls.CertificateKeeper;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.CloseHelper;

/**
 * Serves {@code /metrics}, {@code /live} and {@code /ready} on dedicated threads. The Prometheus
 * library is loaded at the first scrape.
 */
public final class MetricsServer implements AutoCloseable {
    private static final String TEXT = "text/plain; charset=utf-8";

    private final Monitored process;
    private final boolean requiresTls;
    private final boolean hasTls;
    private final MetricsToken token;
    private final boolean isOnLoopback;
    private final PortServer server;

    /** Null without TLS, and until the port is bound. */
    private volatile CertificateKeeper keeper;

    private MetricsServer(
            final MetricsSettings settings,
            final Monitored process,
            final CertificateKeeper.Source certificates,
            final Consumer<String> log)
            throws IOException {
        this.process = process;
        requiresTls = settings.requiresTls();
        final InetSocketAddress address =
                new InetSocketAddress(
                        settings.address().getHostString(), settings.address().getPort());
        token = settings.token();
        isOnLoopback = !address.isUnresolved() && address.getAddress().isLoopbackAddress();
        hasTls = settings.tls() != TlsSettings.Mode.OFF;
        server = new PortServer(address, false, this::certificate, this::answer);
        keeper = hasTls ? new CertificateKeeper("its metrics", null, certificates, log) : null;
    }

    /**
     * Starts a server, or returns null if the settings have no address. It does not wait for its
     * first certificate, because probes must work while the nodes are down.
     *
     * @param certificates is used only with TLS, and on another thread.
     * @param failure creates the exception to throw, from a message, if binding fails.
     */
    public static MetricsServer start(
            final MetricsSettings settings,
            final Monitored process,
            final CertificateKeeper.Source certificates,
            final Consumer<String> log,
            final Function<String, RuntimeException> failure) {
        final InetSocketAddress address = settings.address();
        if (address == null) {
            return null;
        }
        try {
            return new MetricsServer(settings, process, certificates, log);
        } catch (final IOException problem) {
            throw failure.apply(
                    "%s=%s:%s can't be used (%s): give an address of this host and a free TCP port"
                            .formatted(
                                    settings.key(),
                                    address.getHostString(),
                                    address.getPort(),
                                    problem.getMessage()));
        }
    }

    public int port() {
        return server.port();
    }

    private IssuedCertificate certificate() {
        return keeper == null ? null : keeper.current();
    }

    private void answer(final HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!List.of("GET", "HEAD").contains(exchange.getRequestMethod())) {
                exchange.getResponseHeaders().set("Allow", "GET, HEAD");
                say(exchange, 405, "only GET and HEAD");
                return;
            }
            switch (exchange.getRequestURI().getPath()) {
                case "/metrics" -> sendMetrics(exchange);
                case "/live" -> judge(exchange, "live", process.whyNotLive());
                case "/ready" -> judge(exchange, "ready", process.whyNotReady());
                default ->
                        say(
                                exchange,
                                404,
                                "not found; the paths here are /metrics, /live and /ready");
            }
        }
    }

    private void sendMetrics(final HttpExchange exchange) throws IOException {
        final String authorization = exchange.getRequestHeaders().getFirst("Authorization");
        // A scraper that sends its token in clear text must fail, so that somebody corrects it.
        final boolean needsTls = requiresTls || hasTls && !isOnLoopback && authorization != null;
        final String subject = requiresTls ? "/metrics" : "a scrape with a token";
        if (!needsTls || PortServer.isEncrypted(exchange)) {
            final boolean namesTenants = isOnLoopback || token.isIn(authorization);
            final Samples samples = new Samples(namesTenants);
            samples.add(
                    "berth_metrics_withheld",
                    "1 if the series that name tenants are omitted, because the scrape lacks the bearer token in this host's metrics.token",
                    namesTenants ? 0 : 1);
            send(exchange, 200, Samples.CONTENT_TYPE, scrape(process, samples));
        } else if (certificate() == null) {
            say(
                    exchange,
                    PortServer.UPGRADE_REQUIRED,
                    subject
                            + " requires TLS, but this process has no certificate yet: its log says why");
        } else {
            say(
                    exchange,
                    PortServer.UPGRADE_REQUIRED,
                    subject
                            + " requires TLS: use https with the cluster's ca.crt and the server name berth.invalid");
        }
    }

    /**
     * Returns the metrics of a process and its JVM that name no tenant, in Prometheus text format.
     */
    public static byte[] scrape(final Monitored process) throws IOException {
        return scrape(process, new Samples(false));
    }

    private static byte[] scrape(final Monitored process, final Samples samples)
            throws IOException {
        process.collect(samples);
        final ProcessHandle.Info info = ProcessHandle.current().info();
        info.totalCpuDuration()
                .ifPresent(
                        time ->
                                samples.add(
                                        "process_cpu_seconds_total",
                                        "CPU time of the process",
                                        time.toMillis() / 1e3));
        info.startInstant()
                .ifPresent(
                        start ->
                                samples.add(
                                        "process_start_time_seconds",
                                        "Start time of the process",
                                        start.getEpochSecond()));
        final Runtime jvm = Runtime.getRuntime();
        samples.add(
                "jvm_memory_used_bytes",
                "Heap in use",
                jvm.totalMemory() - jvm.freeMemory(),
                "area",
                "heap");
        samples.add("jvm_memory_max_bytes", "Maximum heap size", jvm.maxMemory(), "area", "heap");
        return samples.toText();
    }

    private static void judge(final HttpExchange exchange, final String what, final String whyNot)
            throws IOException {
        say(
                exchange,
                whyNot == null ? 200 : 503,
                whyNot == null ? what : "not " + what + ": " + whyNot);
    }

    private static void say(final HttpExchange exchange, final int status, final String line)
            throws IOException {
        send(exchange, status, TEXT, (line + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private static void send(
            final HttpExchange exchange, final int status, final String type, final byte[] body)
            throws IOException {
        final boolean hasBody = !exchange.getRequestMethod().equals("HEAD");
        exchange.getResponseHeaders().set("Content-Type", type);
        exchange.sendResponseHeaders(status, hasBody ? body.length : -1);
        if (hasBody) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(server, keeper);
    }
}
