package io.berth.front;

import io.berth.catalog.Catalog;
import io.berth.client.ClusterHandle;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.protocol.LeaderContact;
import io.berth.client.warmup.CallWarmUp;
import io.berth.concurrent.Await;
import io.berth.concurrent.BackgroundThread;
import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.config.ProcessProperties;
import io.berth.control.AnyNode;
import io.berth.control.CertificateRequest;
import io.berth.control.RotationWatch;
import io.berth.control.SelfRestart;
import io.berth.front.access.AccessLease;
import io.berth.front.access.CertificateDirectory;
import io.berth.front.access.ClusterAccessKeys;
import io.berth.front.access.KeyAuthenticator;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.access.ServerCertificate;
import io.berth.front.directory.FunctionDirectory;
import io.berth.front.figures.HttpFigures;
import io.berth.front.figures.ServerMeter;
import io.berth.front.gateway.Gateway;
import io.berth.front.host.HostRoutes;
import io.berth.front.http.AccessLog;
import io.berth.front.http.Authenticator;
import io.berth.front.http.HttpServer;
import io.berth.front.http.Routes;
import io.berth.front.invoke.CallNotes;
import io.berth.front.invoke.CallSlots;
import io.berth.front.invoke.CapacityCheck;
import io.berth.front.invoke.InvokeRoutes;
import io.berth.front.invoke.LoggedNotes;
import io.berth.front.invoke.RecursionGuard;
import io.berth.front.invoke.Streams;
import io.berth.front.invoke.TracingInvoker;
import io.berth.front.invoke.WorkerSizes;
import io.berth.front.jwt.TokenVerifier;
import io.berth.front.lookup.OutageLog;
import io.berth.front.page.DetailsRoute;
import io.berth.front.page.HttpPage;
import io.berth.front.page.PageRoutes;
import io.berth.front.proxy.Proxy;
import io.berth.front.tls.ClusterCertificates;
import io.berth.front.tls.HttpsCertificates;
import io.berth.front.trace.SpanSender;
import io.berth.front.trace.Tracer;
import io.berth.front.url.HttpCalls;
import io.berth.front.url.UrlRoutes;
import io.berth.front.warmup.FrontCallPath;
import io.berth.invoker.Invoker;
import io.berth.invoker.NodeAttemptLookup;
import io.berth.invoker.OnDemandClient;
import io.berth.invoker.OnceInvoker;
import io.berth.metrics.MetricsServer;
import io.berth.metrics.Monitored;
import io.berth.metrics.Samples;
import io.berth.tls.ServerRole;
import io.berth.transport.EpollLoop;
import io.berth.transport.NetworkMetrics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** A running front end: its routes, its HTTP server and its cluster clients. */
public final class FrontEnd implements Monitored, AutoCloseable {
    private static final long CARE_PERIOD_MS = 1_000;
    private static final long REFRESH_PERIOD_MS = 250;
    private static final Duration TAKEOVER_LIMIT = Duration.ofSeconds(10);
    private static final Duration LAST_REQUESTS = Duration.ofSeconds(1);
    private static final long LAST_ANSWERS_NS = TimeUnit.SECONDS.toNanos(1);

    private final FrontEndSettings settings;
    private final Consumer<String> log;

    private final HttpsCertificates certificates;

    /** Null if no access log is configured. */
    private final AccessLog accessLog;

    /** Null if tracing is off. */
    private final SpanSender spans;

    /** Null unless the front end uses the cluster's access keys. */
    private final ClusterAccessKeys clusterKeys;

    private final HttpFigures figures = new HttpFigures();
    private final ServerMeter meter = new ServerMeter();
    private final TokenVerifier tokens;

    /** Null without public ports. */
    private final FrontDoor door;

    private final Routes routes;
    private final LeaderFeed feed;
    private final ClusterClients cell;
    private final OnDemandClient secondClient;
    private final Catalog catalog;
    private final FunctionDirectory directory;
    private final FrontExtension.Platform platform;
    private final RecursionGuard invoker;
    private final Proxy proxy;
    private final HttpServer server;
    private final CallWarmUp warmUp;
    private final HealthRoutes health;
    private final BackgroundThread care = new BackgroundThread("berth-front-care", 0, this::care);
    private final BackgroundThread refresher =
            new BackgroundThread("berth-front-refresh", 0, this::refresh);

    /** Null unless its address is configured. */
    private volatile MetricsServer metrics;

    /** Then it is ready during its warm-up, as its predecessor has stopped listening. */
    private volatile boolean hasTakenOver;

    private boolean hasHandedOver;

    /** Null without TLS in the cluster. */
    private RotationWatch rotation;

    FrontEnd(
            final FrontEndSettings settings,
            final Consumer<String> log,
            final SharedProcess process) {
        this.settings = settings;
        this.log = log;
        certificates = openCertificates();
        accessLog = settings.accessLog() == null ? null : openAccessLog();
        tokens = new TokenVerifier(settings.jwt(), System::nanoTime, Clock.systemUTC(), log);
        final ClusterHandle handle = new ClusterHandle(settings.ingress(), settings.keyFile());
        cell = new ClusterClients(handle, settings.pipelining(), log, process.worker());
        secondClient = new OnDemandClient(cell::connectForCalls);
        catalog = new Catalog(cell, handle, Duration.ofSeconds(10), true, log);
        directory = new FunctionDirectory(catalog, cell.leader());
        health = new HealthRoutes(this, this::hasLeader, System::nanoTime);
        clusterKeys =
                settings.usesClusterAccess()
                        ? new ClusterAccessKeys(
                                new AccessLease(System::nanoTime),
                                settings.accessKeys(),
                                settings.revokedKeys())
                        : null;
        door =
                settings.tls().open().isOn()
                        ? new FrontDoor(settings, cell.anyNode(), directory.hosts(), log)
                        : null;
        feed =
                new LeaderFeed(
                        settings,
                        cell,
                        clusterKeys,
                        query -> figures.query(query).with(meter.query(query)),
                        () -> whyNotReady() == null,
                        door == null ? account -> {} : door.certificates()::onAccount,
                        log);
        nameTenants();
        final AnyNode nodes = cell.anyNode();
        final CallNotes notes = new LoggedNotes(nodes, log);
        spans = settings.tracing().isOn() ? startSpanSender() : null;
        invoker = new RecursionGuard(toCluster(nodes), directory.recursion(), notes);
        platform =
                settings.extension()
                        .start(
                                new FrontExtension.Parts(
                                        catalog, directory, invoker, cell::anyNode, log));
        meter.start(platform.usage());
        proxy =
                new Proxy(
                        cell.calls().borrowing(), settings.calls(), isOnWorkersHost(process), log);
        routes = routes(notes);
        server = new HttpServer(routes, gate(), settings.limits(), log, process.loops());
        configureServer();
        warmUp =
                CallWarmUp.start(
                        settings.warmUp(),
                        () ->
                                new FrontCallPath(
                                        settings.calls(),
                                        settings.requiresAccessKeys(),
                                        certificates.forWarmUp(),
                                        process != SharedProcess.NONE),
                        cell.calls()::submittedCalls,
                        log);
        if (settings.tls().internal().isOn()) {
            rotation =
                    new RotationWatch(
                            nodes(), "", settings.keyFile(), certificates::hasOutdated, log);
        }
    }

    private boolean isOnWorkersHost(final SharedProcess process) {
        return process.worker() != null
                || IngressEndpoints.addresses(settings.ingress()).stream()
                        .allMatch(node -> Proxy.isLoopback(node.replaceAll("[\\[\\]]|:\\d+$", "")));
    }

    private void configureServer() {
        server.countIn(figures);
        server.serveOnly(settings.users());
        server.trust(settings.proxies());
        server.forEachLoop(loop -> EpollLoop.offer(cell.calls().dutyCycle(), loop));
        if (settings.isHttps()) {
            server.requireTls(certificates::select);
        }
        if (accessLog != null) {
            server.logTo(accessLog);
            accessLog.start();
        }
    }

    private AnyNode nodes() {
        return new AnyNode(
                settings.ingress(),
                new ClusterHandle(settings.ingress(), settings.keyFile())::identity);
    }

    private Authenticator gate() {
        if (clusterKeys != null) {
            return new KeyAuthenticator(clusterKeys, Clock.systemUTC());
        }
        return settings.accessKeys() == null
                ? new LoopbackAuthenticator()
                : new KeyAuthenticator(settings.accessKeys(), Clock.systemUTC());
    }

    private AccessLog openAccessLog() {
        try {
            return new AccessLog(settings.accessLog(), settings.accessLogBytes(), log);
        } catch (final IOException ex) {
            throw ProcessProperties.bad(
                    FrontEndSettings.ACCESS_LOG,
                    settings.accessLog().toString(),
                    "a file in a directory that exists and that the front end's user can write");
        }
    }

    private SpanSender startSpanSender() {
        final SpanSender sender =
                new SpanSender(
                        settings.tracing(),
                        settings.url(),
                        id -> cell.ask(admin -> admin.explain().ofCall(id)),
                        log);
        sender.start();
        log.accept("sends traces to " + settings.tracing().endpoint());
        return sender;
    }

    private Invoker toCluster(final AnyNode nodes) {
        final Invoker slots =
                new CallSlots(Invoker.of(cell.calls()), secondClient, ClientSettings.MAX_SLOTS);
        final Invoker once =
                new OnceInvoker(
                        spans == null ? slots : new TracingInvoker(slots),
                        new NodeAttemptLookup(nodes),
                        cell.leader()::isAway,
                        System::nanoTime);
        return new CapacityCheck(once, new WorkerSizes(nodes));
    }

    private Routes routes(final CallNotes notes) {
        final Routes routes = new Routes();
        final Streams streams = new Streams(invoker, settings.limits().bodyBytes());
        final Tracer tracer =
                spans == null ? Tracer.OFF : new Tracer(settings.tracing(), spans::add);
        new InvokeRoutes(invoker, streams, settings.calls(), catalog::has, tracer)
                .addTo(routes, platform.events());
        final HttpCalls calls =
                new HttpCalls(invoker, streams, settings.calls(), notes, tracer)
                        .through(proxy, meter);
        final UrlRoutes urls = new UrlRoutes(directory.urls(), calls);
        urls.addTo(routes);
        new HostRoutes(
                        settings.hosts(),
                        directory.tenants(),
                        directory.hosts(),
                        new Gateway(calls, tokens, System::nanoTime),
                        urls,
                        !settings.requiresAccessKeys())
                .addTo(routes);
        platform.addTo(routes);
        new DetailsRoute(catalog, settings.hosts(), platform.code()).addTo(routes);
        final AnyNode toLeader = cell.anyNode();
        new HttpPage(figures, query -> query.ask(toLeader)).addTo(routes);
        new PageRoutes(
                        cell.anyNode(),
                        directory.functions()::names,
                        platform.storeMembers(),
                        directory.sites(),
                        settings.hosts())
                .addTo(routes);
        health.addTo(routes, settings.metrics().requiresTls());
        return routes;
    }

    /**
     * Starts listening immediately. Calls wait until the cluster is connected.
     *
     * @throws IOException if the address cannot be bound.
     */
    public static FrontEnd start(final FrontEndSettings settings, final Consumer<String> log)
            throws IOException {
        final FrontEnd frontEnd = new FrontEnd(settings, log, SharedProcess.NONE);
        frontEnd.listen();
        return frontEnd;
    }

    /** Listens, and takes access keys, hosts and restart orders from the leader. */
    void start(final SelfRestart restart) throws IOException {
        listen();
        feed.start(restart);
    }

    private void listen() throws IOException {
        try {
            serveMetrics();
            bind(false);
        } catch (final IOException | ConfigurationException ex) {
            close();
            throw ex;
        }
        care.start();
        refresher.start();
    }

    /** Shares the port of the front end that this one replaces, as soon as it can serve calls. */
    void takeOver(final SelfRestart restart) throws IOException {
        hasTakenOver = true;
        care.start();
        refresher.start();
        feed.start(restart);
        Await.until(TAKEOVER_LIMIT, () -> hasLeader() && whyNotServing() == null);
        try {
            bind(true);
        } catch (final IOException ex) {
            close();
            throw ex;
        }
    }

    private void bind(final boolean takesOver) throws IOException {
        server.listen(settings.address(), takesOver);
        if (door != null) {
            door.listen(server, routes.without("/metrics"), certificates, takesOver);
        }
    }

    private void serveMetrics() {

        metrics =
                MetricsServer.start(
                        settings.metrics(),
                        new OperatorMetrics(this, figures, meter),
                        CertificateRequest.source(nodes(), ServerRole.FRONT_END, List.of()),
                        log,
                        ConfigurationException::new);
    }

    /** The front end that this one replaces keeps the port of its metrics until it has drained. */
    private void takeOverMetrics() {
        try {
            if (metrics == null && settings.metrics().address() != null) {
                serveMetrics();
            }
        } catch (final ConfigurationException stillInUse) {
            // The next round tries again.
        }
    }

    /** Throws if a front end could not start with this settings file and its certificate. */
    static void check(final Path file) {
        final FrontEndSettings next = FrontEndSettings.load(file, warning -> {});
        next.tls().internal().checked();
        if (next.tlsCertificate() != null) {
            new ServerCertificate(next.tlsCertificate(), next.tlsKey(), Clock.systemUTC());
        }
    }

    private void refresh() {
        while (!refresher.pause(REFRESH_PERIOD_MS)) {
            directory.refresh();
        }
    }

    private void care() {
        final OutageLog outages = new OutageLog(cell.leader(), log);
        while (!care.pause(CARE_PERIOD_MS)) {
            takeOverMetrics();
            outages.poll();
            figures.advance();
            tokens.refresh();
            // Keep the admin session open, or calls of URLs and routes would wait for a new
            // session. After an outage, a new one is quicker than finding that the old one is gone.
            if (!cell.leader().isAway()
                    && (directory.urls().isInUse() || directory.hosts().isInUse())) {
                cell.keepAlive();
            } else {
                cell.rest();
            }
            secondClient.closeIfIdle();
            if (settings.accessKeys() != null) {
                settings.accessKeys().refresh(log);
            }
            if (clusterKeys != null) {
                settings.revokedKeys().refresh(log);
                clusterKeys.lease().onContact(cell.calls().leaderContact());
            }
            nameTenants();
            certificates.refresh(log);
            if (settings.hosts().assignments() != null) {
                settings.hosts().assignments().refresh(log);
            }
        }
    }

    private void nameTenants() {
        final Set<String> tenants = new HashSet<>();
        if (!settings.requiresAccessKeys()) {
            tenants.add(LoopbackAuthenticator.TENANT);
        }
        if (settings.accessKeys() != null) {
            settings.accessKeys().all().forEach(key -> tenants.add(key.tenant()));
        }
        if (clusterKeys != null) {
            tenants.addAll(clusterKeys.tenants());
        }
        directory.urls().addTenants(tenants);
        directory.hosts().addTenants(tenants);
        directory.tenants().add(tenants);
    }

    @Override
    public String whyNotLive() {
        return cell.calls().isClosed() ? "its cluster client is closed" : null;
    }

    private boolean hasLeader() {
        return cell.calls().isAnswered() && !cell.leader().isAway();
    }

    @Override
    public String whyNotReady() {
        final String obstacle = whyNotServing();
        return obstacle != null || hasTakenOver || warmUp.ready().isDone()
                ? obstacle
                : "it is warming up";
    }

    private String whyNotServing() {
        if (!hasLeader() && (!cell.leader().isWithinPolicy() || cell.calls().isCutOff())) {
            return HealthRoutes.NO_LEADER;
        }
        if (certificates.isWaiting()) {
            return "it has no TLS certificate yet, and its log says why";
        }
        if (clusterKeys != null && !clusterKeys.lease().isValid()) {
            return "it has no current copy of the cluster's access keys";
        }
        return null;
    }

    @Override
    public void collect(final Samples samples) {
        NetworkMetrics.addTo(samples::add);
        server.collect(samples);
        invoker.collect(samples);
        tokens.collect(samples);
        samples.add(
                "berth_front_ready",
                "1 if the cluster responds to this front end",
                hasLeader() ? 1 : 0);
        final LeaderContact contact = cell.calls().leaderContact();
        if (contact.outageNs() > 0) {
            samples.add(
                    "berth_front_leader_silence_seconds",
                    "Time since this front end last heard from a leader",
                    TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - contact.heardNs()));
        }
        if (settings.accessKeys() != null) {
            addFault(samples, "access-keys", settings.accessKeys().isFaulty());
        }
        if (clusterKeys != null) {
            addFault(samples, "revoked-keys", settings.revokedKeys().isFaulty());
            addFault(
                    samples, "cluster-keys", feed.lacksSecrets() || !clusterKeys.lease().isValid());
        }
        final Optional<Instant> expiry =
                Stream.concat(
                                certificates.firstExpiry().stream(),
                                door == null ? Stream.empty() : door.certificates().expiries())
                        .min(Comparator.naturalOrder());
        if (expiry.isPresent()) {
            addFault(samples, "certificate", certificates.isFaulty());
            samples.add(
                    "berth_front_certificate_expiry_timestamp_seconds",
                    "When the first of the TLS certificates in use expires",
                    expiry.get().getEpochSecond());
        }
        if (settings.hosts().assignments() != null) {
            addFault(samples, "hosts", settings.hosts().assignments().isFaulty());
        }
        if (accessLog != null) {
            accessLog.collect(samples);
        }
        if (spans != null) {
            spans.collect(samples);
        }
    }

    private static void addFault(final Samples samples, final String file, final boolean isFaulty) {
        samples.add(
                "berth_front_file_faulty",
                "1 if a reloadable file has an error",
                isFaulty ? 1 : 0,
                "file",
                file);
    }

    /** Leaves the port to the front end that has taken over. {@link #close} must follow. */
    void handOver() {
        server.stopListening(LAST_REQUESTS);
        // The leader keeps only one run for each address.
        feed.close();
        hasHandedOver = true;
    }

    /**
     * Drains open calls. Calls that outlast the drain timeout still get a response, because an SDK
     * would retry after a dropped connection.
     */
    @Override
    public void close() {
        server.stopKeepingAlive();
        if (!hasHandedOver && health.announceStop() && settings.drainNoticeNs() > 0) {
            log.accept("fails /ready, and keeps serving for " + FrontEndSettings.DRAIN_NOTICE);
            care.pause(TimeUnit.NANOSECONDS.toMillis(settings.drainNoticeNs()));
        }
        final long endNs = System.nanoTime() + settings.drainNs();
        // A server may still work for a caller who has left, and its slot can be returned only
        // then.
        if (!server.drain(settings.drainNs())
                || !Await.until(
                        Duration.ofNanos(Math.max(0, endNs - System.nanoTime())), proxy::isIdle)) {
            log.accept("cancelling the calls that did not finish within " + FrontEndSettings.DRAIN);
        }
        platform.close();
        care.close();
        refresher.close();
        CloseHelper.closeAll(rotation, door);
        certificates.close();
        feed.close();
        warmUp.close();
        proxy.close();
        meter.close();
        secondClient.close();
        cell.close();
        server.drain(LAST_ANSWERS_NS);
        server.close();
        CloseHelper.close(metrics);
        CloseHelper.close(accessLog);
        CloseHelper.close(spans);
    }

    private HttpsCertificates openCertificates() {
        final ServerCertificate own =
                settings.tlsCertificate() == null
                        ? null
                        : new ServerCertificate(
                                settings.tlsCertificate(), settings.tlsKey(), Clock.systemUTC());
        if (own != null) {
            log.accept(own.toString());
        }
        return new HttpsCertificates(
                own,
                settings.tlsDirectory() == null
                        ? null
                        : new CertificateDirectory(settings.tlsDirectory(), Clock.systemUTC(), log),
                settings.tls().issued() == null ? null : clusterCertificates(nodes()));
    }

    private ClusterCertificates clusterCertificates(final AnyNode nodes) {
        try {
            return new ClusterCertificates(
                    settings.tls(),
                    settings.address(),
                    settings.hosts(),
                    (names, tenant) ->
                            CertificateRequest.send(nodes, ServerRole.FRONT_END, names, tenant),
                    nodes.trust()::isOutdated,
                    log);
        } catch (final IOException unreadable) {
            throw new ConfigurationException(unreadable.getMessage());
        }
    }

    /** A front end's metrics with those that name tenants, which its public port must not show. */
    private record OperatorMetrics(Monitored frontEnd, HttpFigures figures, ServerMeter meter)
            implements Monitored {
        @Override
        public String whyNotLive() {
            return frontEnd.whyNotLive();
        }

        @Override
        public String whyNotReady() {
            return frontEnd.whyNotReady();
        }

        @Override
        public void collect(final Samples samples) {
            frontEnd.collect(samples);
            figures.collect(samples);
            meter.collect(samples);
        }
    }
}
