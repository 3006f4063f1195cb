package io.berth.front.tls;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlException;
import io.berth.front.access.ServedCertificate;
import io.berth.front.host.Hosts;
import io.berth.front.host.TenantHost;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.RenewalLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A front end's certificates from the cluster: one for the API, and one for each name of {@link
 * Hosts#certified}, which is issued during the first handshake that needs it. So no certificate
 * reveals other tenants. Thread-safe.
 */
public final class ClusterCertificates implements AutoCloseable {
    /** Host names are in lower case, so none is equal to this. */
    private static final String API = "API";

    private static final long PERIOD_MS = 1_000;
    private static final long HANDSHAKE_WAIT_S = 8;
    private static final int MAX_WAITING = 256;

    /** The host's loopback, as the host and as a sandbox see it. */
    private static final List<String> LOOPBACK =
            List.of("127.0.0.1", "::1", "host.berth.internal", "169.254.100.2", "fd00::2");

    private final InetSocketAddress address;
    private final Hosts hosts;
    private final Nodes nodes;
    private final Predicate<IssuedCertificate> isOfFormerCa;
    private final Consumer<String> log;
    private final StoredCertificates stored;
    private final RenewalLog apiLog;
    private final RenewalLog hostsLog;
    private final Map<String, HeldCertificate> held = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<HeldCertificate>> waiting =
            new ConcurrentHashMap<>();

    /** One thread, so that invented names cannot flood the nodes. */
    private final Executor firstRequests = BackgroundThread.onDemand("berth-front-issue");

    private final BackgroundThread renewer =
            new BackgroundThread("berth-front-renew", PERIOD_MS, this::keep);

    /** A stored certificate may lack a name that the settings now have. */
    private boolean isApiCurrent;

    /** Sends a {@link io.berth.control.CertificateRequest}. */
    public interface Nodes {
        IssuedCertificate issue(List<String> names, String tenant) throws IOException;
    }

    /** Loads the stored certificates, and asks the nodes in the background. */
    public ClusterCertificates(
            final FrontTlsSettings settings,
            final InetSocketAddress address,
            final Hosts hosts,
            final Nodes nodes,
            final Predicate<IssuedCertificate> isOfFormerCa,
            final Consumer<String> log) {
        this.isOfFormerCa = isOfFormerCa;
        this.address = address;
        this.hosts = hosts;
        this.nodes = nodes;
        this.log = log;
        apiLog = new RenewalLog("the API", log);
        hostsLog = new RenewalLog("a tenant's hosts", log);
        stored = new StoredCertificates(settings.issued(), log);
        final X509Certificate authority = settings.internal().readAuthority();
        stored.load(issued -> issued.isTrustedUnder(authority))
                .forEach((name, issued) -> held.put(name, new HeldCertificate(issued)));
        renewer.start();
    }

    /** Returns null until a node has issued it for the first time. */
    ServedCertificate ofApi() {
        return held.get(API);
    }

    /**
     * Completes with the certificate that covers a host, or with null. A null host stands for an
     * address.
     */
    CompletableFuture<? extends ServedCertificate> find(final String name) {
        final TenantHost host = name == null ? null : hosts.certified(name);
        if (host == null) {
            return CompletableFuture.completedFuture(
                    name == null
                                    || hosts.apiNames().contains(name)
                                    || name.equalsIgnoreCase(address.getHostString())
                            ? ofApi()
                            : null);
        }
        final HeldCertificate known = held.get(host.name());
        if (known != null || waiting.size() >= MAX_WAITING) {
            return CompletableFuture.completedFuture(known);
        }
        final CompletableFuture<HeldCertificate> result = new CompletableFuture<>();
        final CompletableFuture<HeldCertificate> earlier = waiting.putIfAbsent(host.name(), result);
        if (earlier != null) {
            return earlier;
        }
        firstRequests.execute(
                () -> {
                    if (!result.isDone() && !held.containsKey(host.name())) {
                        request(host);
                    }
                    waiting.remove(host.name());
                    result.complete(held.get(host.name()));
                });
        return result.completeOnTimeout(null, HANDSHAKE_WAIT_S, TimeUnit.SECONDS);
    }

    /** Returns when each certificate in use expires. */
    Stream<Instant> expiries() {
        return inUse().map(IssuedCertificate::expires);
    }

    /** Returns whether a certificate in use is not from the cluster's newest CA yet. */
    boolean hasOutdated() {
        return inUse().anyMatch(isOfFormerCa);
    }

    private Stream<IssuedCertificate> inUse() {
        return held.entrySet().stream()
                .filter(one -> one.getKey().equals(API) || hostOf(one.getKey()) != null)
                .map(one -> one.getValue().issued());
    }

    private boolean isDue(final IssuedCertificate issued) {
        return issued.needsRenewal(Instant.now()) || isOfFormerCa.test(issued);
    }

    /** Returns null if no host needs the certificate of this name any more. */
    private TenantHost hostOf(final String name) {
        final TenantHost host =
                Optional.ofNullable(hosts.certified(name))
                        .orElseGet(() -> hosts.certified(name.replace("*", "any")));
        return host != null && host.name().equals(name) ? host : null;
    }

    private void keep() {
        do {
            renewApi();
            renewHosts();
        } while (!renewer.pause(PERIOD_MS));
    }

    private void renewApi() {
        final HeldCertificate api = held.get(API);
        try {
            if (!isApiCurrent || isDue(api.issued())) {
                apiLog.onIssued(hold(API, nodes.issue(apiNames(), "")));
                isApiCurrent = true;
            }
        } catch (final IOException | RuntimeException failure) {
            apiLog.onFailure(api == null ? null : api.issued(), failure);
        }
    }

    private void renewHosts() {
        for (final Map.Entry<String, HeldCertificate> one : held.entrySet()) {
            final IssuedCertificate issued = one.getValue().issued();
            if (one.getKey().equals(API) || !isDue(issued)) {
                continue;
            }
            final TenantHost host = hostOf(one.getKey());
            if (host == null
                    && (issued.expires().isBefore(Instant.now()) || isOfFormerCa.test(issued))) {
                drop(one.getKey());
            } else if (host != null && !request(host)) {
                return;
            }
        }
    }

    /** Returns false if the nodes cannot issue certificates now. */
    private boolean request(final TenantHost host) {
        final HeldCertificate previous = held.get(host.name());
        try {
            hostsLog.onIssued(
                    hold(
                            host.name(),
                            nodes.issue(
                                    List.of(host.name()),
                                    host.label() == null ? "" : host.tenant())));
        } catch (final IOException | RuntimeException failure) {
            if (!ControlException.is(failure, ControlException.NOT_FOUND)) {
                hostsLog.onFailure(previous == null ? null : previous.issued(), failure);
                return false;
            }
            if (previous != null) {
                drop(host.name());
            }
        }
        return true;
    }

    private IssuedCertificate hold(final String name, final IssuedCertificate issued) {
        stored.save(name, issued);
        held.put(name, new HeldCertificate(issued));
        return issued;
    }

    private void drop(final String name) {
        stored.delete(name);
        held.remove(name);
        log.accept("no longer needs the TLS certificate for " + name);
    }

    @Override
    public void close() {
        renewer.close();
    }

    /** Lists the host names and addresses at which clients and functions reach the API. */
    private List<String> apiNames() throws IOException {
        final InetAddress bound = address.getAddress();
        final List<String> names = new ArrayList<>(hosts.apiNames());
        if (bound.isAnyLocalAddress()) {
            NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(one -> !one.isLinkLocalAddress())
                    .forEach(one -> names.add(one.getHostAddress()));
        } else {
            names.add(address.getHostString());
            names.add(bound.getHostAddress());
        }
        if (bound.isAnyLocalAddress() || bound.isLoopbackAddress()) {
            names.addAll(LOOPBACK);
        }
        return names.stream().map(name -> name.replaceFirst("%.*", "")).distinct().toList();
    }
}
