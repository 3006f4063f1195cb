package io.berth.registry.acme;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.catalog.TenantDocuments;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlException;
import io.berth.control.front.PublicCertificate;
import io.berth.errors.Errors;
import io.berth.registry.node.AcmeAccount;
import io.berth.registry.node.OwnNode;
import io.berth.registry.node.SealedFiles;
import io.berth.tls.IssuedCertificate;
import io.berth.wire.NameText;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The orders of the leader. It remembers failures, because servers limit how often a name may fail.
 * Thread-safe.
 */
final class AcmeOrders {
    static final String EXPIRES = "expires";
    static final String RENEWS = "renews";

    /** With about 250 bytes each, they take less than half of the cluster's document. */
    private static final int MAX_CERTIFICATES = 400;

    private static final int THREADS = 4;

    /** Doubling this pause allows five attempts in the first hour. */
    private static final Duration FIRST_PAUSE = Duration.ofMinutes(2);

    private static final int MAX_DOUBLINGS = 6;

    private final OwnNode node;
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    1,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    BackgroundThread.daemons("berth-acme"));
    private final Set<String> open = new HashSet<>();
    private final Map<String, Setback> setbacks = new HashMap<>();
    private AcmeAccount account;
    private AcmeClient client;

    private record Setback(String reason, int count, long atNs) {
        boolean isOver() {
            return System.nanoTime() - atNs
                    >= FIRST_PAUSE.toNanos() << Math.min(count - 1, MAX_DOUBLINGS);
        }
    }

    AcmeOrders(final OwnNode node) {
        this.node = node;
        threads.allowCoreThreadTimeOut(true);
    }

    /** Returns the stored certificate of a host, and orders the next if that is due. */
    synchronized PublicCertificate get(final String name) throws IOException {
        final JsonNode section = node.section(AcmeAccount.SECTION);
        use(
                AcmeAccount.in(section)
                        .orElseThrow(
                                () ->
                                        new ControlException(
                                                ControlException.NOT_FOUND,
                                                "the cluster has no ACME server")));
        final JsonNode entry = section.path(AcmeAccount.CERTIFICATES).path(name);
        final Setback setback = setbacks.get(name);
        if (entry.path(RENEWS).asLong() <= Instant.now().getEpochSecond()
                && (setback == null || setback.isOver())
                && !open.contains(name)) {
            if (entry.isMissingNode() && validIn(section) + open.size() >= MAX_CERTIFICATES) {
                return new PublicCertificate(
                        "",
                        "the cluster has "
                                + MAX_CERTIFICATES
                                + " certificates, which is its limit: give the front ends a wildcard certificate");
            }
            final AcmeClient server = client;
            final AcmeAccount ordering = account;
            open.add(name);
            threads.execute(() -> order(server, ordering, section.path(AcmeAccount.KEY), name));
        }
        return new PublicCertificate(
                isValid(entry) ? SealedFiles.open(node, entry) : "",
                setback == null || open.contains(name) ? "" : setback.reason);
    }

    private void use(final AcmeAccount current) throws IOException {
        if (!current.equals(account)) {
            client = new AcmeClient(current.server(), current.authorities());
            account = current;
            setbacks.clear();
        }
    }

    private static boolean isValid(final JsonNode entry) {
        return entry.path(EXPIRES).asLong() > Instant.now().getEpochSecond();
    }

    private static long validIn(final JsonNode section) {
        return section.path(AcmeAccount.CERTIFICATES)
                .valueStream()
                .filter(AcmeOrders::isValid)
                .count();
    }

    private void order(
            final AcmeClient server,
            final AcmeAccount ordering,
            final JsonNode key,
            final String name) {
        try {
            final IssuedCertificate issued =
                    server.order(ordering, SealedFiles.open(node, key), name);
            node.withLeader((leader, documents) -> store(documents, ordering, name, issued));
            node.log()
                    .accept("has a public certificate for " + name + " until " + issued.expires());
            // Without a pause, every request would order another.
            onEnd(
                    name,
                    PublicCertificate.renewalOf(issued.own()).isAfter(Instant.now())
                            ? null
                            : "its new certificate is due already: check the leader's clock");
        } catch (final IOException | RuntimeException failure) {
            node.log()
                    .accept(
                            "warning: no public certificate for "
                                    + name
                                    + ": "
                                    + Errors.reason(failure));
            onEnd(name, Errors.reason(failure));
        }
    }

    private JsonNode store(
            final TenantDocuments documents,
            final AcmeAccount ordering,
            final String name,
            final IssuedCertificate issued)
            throws IOException {
        final JsonNode entry =
                SealedFiles.put(node, documents, "certificate of " + name, issued.text())
                        .put(EXPIRES, issued.expires().getEpochSecond())
                        .put(RENEWS, PublicCertificate.renewalOf(issued.own()).getEpochSecond());
        documents.change(
                NameText.CLUSTER_TENANT,
                AcmeAccount.SECTION,
                section -> {
                    if (!AcmeAccount.thumbprintIn(section).equals(ordering.thumbprint())) {
                        return null;
                    }
                    section.withObjectProperty(AcmeAccount.CERTIFICATES)
                            .removeIf(other -> !isValid(other))
                            .set(name, entry);
                    return "store-certificate";
                });
        return entry;
    }

    private synchronized void onEnd(final String name, final String reason) {
        open.remove(name);
        final Setback before = setbacks.remove(name);
        if (setbacks.size() >= MAX_CERTIFICATES) {
            setbacks.values().removeIf(Setback::isOver);
        }
        if (reason != null) {
            setbacks.put(
                    name,
                    new Setback(reason, before == null ? 1 : before.count + 1, System.nanoTime()));
        }
    }

    /** Returns why the last order of each host has failed. */
    synchronized Map<String, String> problems() {
        return setbacks.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().reason));
    }

    /** Lets the hosts that have failed try again at once. */
    synchronized void forgetSetbacks() {
        setbacks.clear();
    }
}
