package io.berth.registry.acme;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.control.ControlException;
import io.berth.control.front.PublicCertificate;
import io.berth.errors.Errors;
import io.berth.registry.node.AcmeAccount;
import io.berth.tls.IssuedCertificate;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The orders of the leader. It remembers failures, because servers limit how often a name may fail.
 * Thread-safe.
 */
final class AcmeOrders {
    /** The certificate that an entry has replaced, for as long as it is not revoked. */
    private static final String PREDECESSOR = "predecessor";

    /** When to revoke it, in seconds since 1970. By then, the front ends serve its successor. */
    private static final String REVOKES = "revokes";

    /** With about 250 bytes each, they take less than half of the cluster's document. */
    private static final int MAX_CERTIFICATES = 400;

    private static final int MAX_UNFINISHED = 100;

    /** Some servers take a day to issue a certificate. */
    private static final Duration ORDER_LIFE = Duration.ofDays(3);

    /** An unfinished order is given up after this many failures in a row. */
    private static final int MAX_ORDER_FAILURES = 5;

    /** Doubling this pause allows five attempts in the first hour. */
    private static final Duration FIRST_PAUSE = Duration.ofMinutes(2);

    private static final Duration LONGEST_PAUSE = Duration.ofDays(1);

    /** These bound what a server may ask for with Retry-After. */
    private static final Duration SHORTEST_WAIT = Duration.ofSeconds(5);

    private static final Duration LONGEST_WAIT = Duration.ofDays(7);

    /** How long renewal information counts at most. */
    private static final Duration ADVICE_LIFE = Duration.ofHours(6);

    private final AcmeStore store;
    private final Executor threads;
    private final InstantSource clock;
    private final Consumer<String> log;
    private final Set<String> open = new HashSet<>();
    private final Map<String, Setback> setbacks = new HashMap<>();
    private final Map<String, Advice> advice = new HashMap<>();
    private AcmeAccount account;
    private AcmeClient client;

    private record Setback(String reason, int failures, Instant until) {}

    /** When the server wants a host's certificate renewed, and when to ask it again. */
    private record Advice(Instant renewal, Instant until) {}

    AcmeOrders(
            final AcmeStore store,
            final Executor threads,
            final InstantSource clock,
            final Consumer<String> log) {
        this.store = store;
        this.threads = threads;
        this.clock = clock;
        this.log = log;
    }

    /** Returns the stored certificate of a host, and orders the next if that is due. */
    synchronized PublicCertificate get(final String name) throws IOException {
        final JsonNode section = store.read();
        final JsonNode entry = section.path(AcmeAccount.CERTIFICATES).path(name);
        if (entry.isMissingNode()
                && !open.contains(name)
                && validIn(section.path(AcmeAccount.CERTIFICATES)) + open.size()
                        >= MAX_CERTIFICATES) {
            return new PublicCertificate(
                    "",
                    "the cluster has "
                            + MAX_CERTIFICATES
                            + " certificates, which is its limit: give the front ends a wildcard certificate");
        }
        attend(section, name);
        final Setback setback = setbacks.get(name);
        return new PublicCertificate(
                isValid(entry) ? store.open(entry) : "",
                setback == null || open.contains(name) ? "" : setback.reason);
    }

    /** Continues the orders and revocations that must finish even if no front end asks. */
    synchronized void resume() throws IOException {
        final JsonNode section = store.read();
        for (final String kind : List.of(AcmeAccount.ORDERS, AcmeAccount.CERTIFICATES)) {
            for (final Map.Entry<String, JsonNode> one : section.path(kind).properties()) {
                final JsonNode entry = one.getValue();
                if (isValid(entry)
                        && (kind.equals(AcmeAccount.ORDERS)
                                || entry.has(AcmeAccount.EXPOSED)
                                || isValid(entry.path(PREDECESSOR)))) {
                    attend(section, one.getKey());
                }
            }
        }
    }

    /** Starts the host's next job, if one is due. */
    private void attend(final JsonNode section, final String name) throws IOException {
        use(
                AcmeAccount.in(section)
                        .orElseThrow(
                                () ->
                                        new ControlException(
                                                ControlException.NOT_FOUND,
                                                "the cluster has no ACME server")));
        if (open.contains(name)) {
            return;
        }
        final Instant now = clock.instant();
        final Setback setback = setbacks.get(name);
        final Advice known = advice.get(name);
        final Job job =
                new Job(client, account, section, name, setback == null ? 0 : setback.failures);
        final boolean mayTry = setback == null || !now.isBefore(setback.until);
        if (job.entry.path(AcmeAccount.RENEWS).asLong() <= now.getEpochSecond()
                || known != null && !now.isBefore(known.renewal)
                || isValid(job.unfinished)) {
            if (mayTry) {
                start(job, job::order);
            }
        } else if (mayTry
                && isValid(job.entry.path(PREDECESSOR))
                && job.entry.path(REVOKES).asLong() <= now.getEpochSecond()) {
            start(job, job::revokePredecessors);
        } else if (known == null || !now.isBefore(known.until)) {
            start(job, job::askForAdvice);
        }
    }

    private interface Step {
        void run() throws IOException;
    }

    private void start(final Job job, final Step step) {
        open.add(job.name);
        threads.execute(
                () -> {
                    try {
                        step.run();
                    } catch (final IOException | RuntimeException failure) {
                        job.onFailure(failure);
                    } finally {
                        onEnd(job.name);
                    }
                });
    }

    private void use(final AcmeAccount current) throws IOException {
        if (!current.equals(account)) {
            client = new AcmeClient(current.server(), current.authorities());
            account = current;
            forgetSetbacks();
        }
    }

    private boolean isValid(final JsonNode entry) {
        return entry.path(AcmeAccount.EXPIRES).asLong() > clock.instant().getEpochSecond();
    }

    private long validIn(final JsonNode entries) {
        return entries.valueStream().filter(this::isValid).count();
    }

    /** Work for one host, which blocks. It sees the section as it was when the job was due. */
    private final class Job {
        private final AcmeClient server;
        private final AcmeAccount ordering;
        private final JsonNode section;
        private final String name;
        private final int failures;
        private final JsonNode entry;
        private final JsonNode unfinished;

        Job(
                final AcmeClient server,
                final AcmeAccount ordering,
                final JsonNode section,
                final String name,
                final int failures) {
            this.server = server;
            this.ordering = ordering;
            this.section = section;
            this.name = name;
            this.failures = failures;
            entry = section.path(AcmeAccount.CERTIFICATES).path(name);
            unfinished = section.path(AcmeAccount.ORDERS).path(name);
        }

        private AcmeClient.Account login() throws IOException {
            return server.login(ordering, store.open(section.path(AcmeAccount.KEY)));
        }

        private X509Certificate certificateIn(final JsonNode stored) throws IOException {
            return IssuedCertificate.parse(store.open(stored)).own();
        }

        void order() throws IOException {
            final AcmeClient.Account login = login();
            final boolean isStored = isValid(unfinished);
            if (!isStored && validIn(store.read().path(AcmeAccount.ORDERS)) >= MAX_UNFINISHED) {
                throw new IOException(
                        "the ACME server has not finished "
                                + MAX_UNFINISHED
                                + " other orders yet: wait, since the leader tries again");
            }
            final String order =
                    isStored
                            ? store.open(unfinished)
                            : login.begin(name, isValid(entry) ? certificateIn(entry) : null);
            final IssuedCertificate issued;
            try {
                issued = login.complete(order);
            } catch (final IOException failure) {
                final boolean isKept =
                        failure instanceof AcmeClient.Unfinished
                                || !(failure instanceof AcmeClient.Refused)
                                        && (!isStored || failures + 1 < MAX_ORDER_FAILURES);
                if (isKept != isStored) {
                    change((all, sealer) -> isKept ? keep(all, sealer, order) : drop(all));
                }
                throw failure;
            }
            change((all, sealer) -> put(all, sealer, issued));
            log.accept("has a public certificate for " + name + " until " + issued.expires());
            final Instant now = clock.instant();
            // Without these pauses, every request could order another.
            onAdvice(name, new Advice(Instant.MAX, now.plus(ADVICE_LIFE)));
            if (!PublicCertificate.renewalOf(issued.own()).isAfter(now)) {
                throw new IOException(
                        "its new certificate is due already: check the leader's clock");
            }
            onSetback(name, null);
        }

        /** Changes the section, unless the account has been replaced meanwhile. */
        private void change(final AcmeStore.Edit edit) throws IOException {
            store.change(
                    (all, sealer) ->
                            AcmeAccount.thumbprintIn(all).equals(ordering.thumbprint())
                                    ? edit.apply(all, sealer)
                                    : null);
        }

        private ObjectNode validOf(final ObjectNode all, final String kind) {
            return all.withObjectProperty(kind).removeIf(other -> !isValid(other));
        }

        private String keep(final ObjectNode all, final AcmeStore.Sealer sealer, final String order)
                throws IOException {
            validOf(all, AcmeAccount.ORDERS)
                    .set(
                            name,
                            sealer.seal("order of " + name, order)
                                    .put(
                                            AcmeAccount.EXPIRES,
                                            clock.instant().plus(ORDER_LIFE).getEpochSecond()));
            return "store-certificate-order";
        }

        private String drop(final ObjectNode all) {
            validOf(all, AcmeAccount.ORDERS).remove(name);
            return "delete-certificate-order";
        }

        private String put(
                final ObjectNode all, final AcmeStore.Sealer sealer, final IssuedCertificate issued)
                throws IOException {
            drop(all);
            final ObjectNode next =
                    sealer.seal("certificate of " + name, issued.text())
                            .put(AcmeAccount.EXPIRES, issued.expires().getEpochSecond())
                            .put(
                                    AcmeAccount.RENEWS,
                                    PublicCertificate.renewalOf(issued.own()).getEpochSecond());
            final JsonNode before = validOf(all, AcmeAccount.CERTIFICATES).replace(name, next);
            if (before != null && before.has(AcmeAccount.EXPOSED)) {
                next.put(
                                REVOKES,
                                clock.instant()
                                        .plus(PublicCertificate.CHECK_INTERVAL.multipliedBy(2))
                                        .getEpochSecond())
                        .set(PREDECESSOR, before);
            }
            return "store-certificate";
        }

        void revokePredecessors() throws IOException {
            for (JsonNode old = entry.path(PREDECESSOR);
                    isValid(old);
                    old = old.path(PREDECESSOR)) {
                login().revoke(certificateIn(old));
            }
            change(
                    (all, sealer) -> {
                        all.withObjectProperty(AcmeAccount.CERTIFICATES)
                                .withObjectProperty(name)
                                .remove(List.of(PREDECESSOR, REVOKES));
                        return "revoke-certificate";
                    });
            log.accept("has revoked the previous public certificate for " + name);
            onSetback(name, null);
        }

        /** A failure is no setback, because the renewal after two thirds of the life remains. */
        void askForAdvice() {
            try {
                final AcmeClient.Renewal renewal = login().renewalOf(certificateIn(entry));
                onAdvice(
                        name,
                        new Advice(
                                renewal.time(),
                                bounded(renewal.retryAfter(), ADVICE_LIFE, ADVICE_LIFE)));
            } catch (final IOException | RuntimeException failure) {
                log.accept(
                        "has no renewal information for " + name + ": " + Errors.reason(failure));
                onAdvice(name, new Advice(Instant.MAX, clock.instant().plus(ADVICE_LIFE)));
            }
        }

        void onFailure(final Exception failure) {
            final String reason = Errors.reason(failure);
            final Optional<Instant> asked = AcmeClient.retryAfter(failure);
            if (failure instanceof AcmeClient.Unfinished) {
                onSetback(name, new Setback(reason, 0, bounded(asked, FIRST_PAUSE, LONGEST_PAUSE)));
                return;
            }
            log.accept("warning: cannot update the public certificate for " + name + ": " + reason);
            final Duration pause =
                    Collections.min(
                            List.of(
                                    FIRST_PAUSE.multipliedBy(1L << Math.min(failures, 16)),
                                    LONGEST_PAUSE));
            onSetback(
                    name,
                    new Setback(
                            reason,
                            failures + 1,
                            Collections.max(
                                    List.of(
                                            clock.instant().plus(pause),
                                            bounded(asked, pause, LONGEST_WAIT)))));
        }
    }

    /** Returns the time that a server has asked for, within limits, or else the usual one. */
    private Instant bounded(
            final Optional<Instant> asked, final Duration usual, final Duration longest) {
        final Instant now = clock.instant();
        final Instant wanted =
                Collections.max(List.of(asked.orElse(now.plus(usual)), now.plus(SHORTEST_WAIT)));
        return Collections.min(List.of(wanted, now.plus(longest)));
    }

    private synchronized void onEnd(final String name) {
        open.remove(name);
    }

    /** {@code setback} is null after a success. */
    private synchronized void onSetback(final String name, final Setback setback) {
        if (setbacks.size() >= MAX_CERTIFICATES) {
            setbacks.values().removeIf(other -> other.until.isBefore(clock.instant()));
        }
        setbacks.compute(name, (same, before) -> setback);
    }

    private synchronized void onAdvice(final String name, final Advice next) {
        if (advice.size() >= MAX_CERTIFICATES) {
            advice.values().removeIf(other -> other.until.isBefore(clock.instant()));
        }
        advice.put(name, next);
    }

    /** Returns why the last job of each host has failed. */
    synchronized Map<String, String> problems() {
        return setbacks.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().reason));
    }

    /** Lets the hosts that have failed try again at once, and the others ask when to renew. */
    synchronized void forgetSetbacks() {
        setbacks.clear();
        advice.clear();
    }
}
