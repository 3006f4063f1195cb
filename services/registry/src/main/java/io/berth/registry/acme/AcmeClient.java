package io.berth.registry.acme;

import io.berth.errors.Errors;
import io.berth.registry.node.AcmeAccount;
import io.berth.tls.ExtraAuthorities;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.PemFile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Certificate;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.PollableResource;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.RevocationReason;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;
import org.shredzone.acme4j.toolbox.AcmeUtils;
import org.shredzone.acme4j.toolbox.JoseUtils;

/** Talks to one ACME server with acme4j, which a node loads only with this class. Methods block. */
final class AcmeClient {
    private static final Duration STEP_LIMIT = Duration.ofMinutes(1);

    private static final Duration POLL = Duration.ofSeconds(3);
    private static final Duration SHORTEST_POLL = Duration.ofSeconds(1);
    private static final String PUBLIC_KEY = "PUBLIC KEY";

    private final String server;
    private final String authorities;
    private final Session session;

    /** A new account with its key in PEM. */
    record Created(AcmeAccount account, String key) {}

    /** When to renew a certificate, which is {@link Instant#MAX} if the server does not say. */
    record Renewal(Instant time, Optional<Instant> retryAfter) {}

    /** The server is still working on the order. */
    static final class Unfinished extends IOException {
        private static final long serialVersionUID = 1;

        private final Instant retryAfter;

        Unfinished(final Instant retryAfter) {
            super("the ACME server is still working on the order");
            this.retryAfter = retryAfter;
        }
    }

    /** The order can never succeed. */
    static final class Refused extends IOException {
        private static final long serialVersionUID = 1;

        Refused(final String message) {
            super(message);
        }
    }

    private interface Exchange<T> {
        T run() throws IOException, AcmeException, GeneralSecurityException;
    }

    AcmeClient(final String server, final String authorities) throws IOException {
        this.server = server;
        this.authorities = authorities;
        try {
            final SSLContext trust =
                    ExtraAuthorities.trusting(new PemFile(authorities).certificates());
            session =
                    new Session(
                            URI.create(server),
                            new GenericAcmeProvider() {
                                @Override
                                public HttpClient createHttpClient(final NetworkSettings settings) {
                                    return HttpClient.newBuilder()
                                            .sslContext(trust)
                                            .connectTimeout(settings.getTimeout())
                                            .followRedirects(HttpClient.Redirect.NORMAL)
                                            .build();
                                }
                            });
        } catch (final GeneralSecurityException | IllegalArgumentException ex) {
            throw new IOException(
                    "the ACME server's URL or CA is invalid: " + Errors.reason(ex), ex);
        }
    }

    Created register(final AcmeRoutes.Enrolment wanted) throws IOException {
        final KeyPair key = IssuedCertificate.newKeyPair();
        final AccountBuilder builder = new AccountBuilder().useKeyPair(key);
        try {
            final Optional<URI> terms = session.getMetadata().getTermsOfService();
            if (terms.isPresent() && !wanted.acceptsTerms()) {
                throw new IOException(
                        "the ACME server has terms of service at "
                                + terms.get()
                                + ": read them, and add --accept-terms");
            }
            if (terms.isPresent()) {
                builder.agreeToTermsOfService();
            }
            if (!wanted.email().isEmpty()) {
                builder.addEmail(wanted.email());
            }
            if (!wanted.keyId().isEmpty()) {
                // The library would choose by the key's length, but some servers accept no other.
                builder.withKeyIdentifier(wanted.keyId(), wanted.macKey())
                        .withMacAlgorithm("HS256");
            } else if (session.getMetadata().isExternalAccountRequired()) {
                throw new IOException(
                        "the ACME server needs an external account: give its --key-id and --mac-key-file");
            }
            final String url = builder.create(session).getLocation().toString();

            return new Created(
                    new AcmeAccount(
                            server,
                            authorities,
                            url,
                            AcmeUtils.base64UrlEncode(JoseUtils.thumbprint(key.getPublic()))),
                    textOf(key));
        } catch (final AcmeException | AcmeProtocolException | IllegalArgumentException ex) {
            throw explain(ex);
        }
    }

    Account login(final AcmeAccount account, final String key) throws IOException {
        return new Account(
                ask(
                        () ->
                                session.login(
                                        URI.create(account.url()).toURL(),
                                        pairIn(new PemFile(key)))));
    }

    /** The requests of one account. */
    final class Account {
        private final Login login;

        private Account(final Login login) {
            this.login = login;
        }

        /**
         * Creates an order. Returns its URL on the first line, and then the certificate's new key.
         *
         * @param current the certificate to renew, or null.
         */
        String begin(final String name, final X509Certificate current) throws IOException {
            return ask(() -> create(name, current)).getLocation()
                    + "\n"
                    + textOf(IssuedCertificate.newKeyPair());
        }

        private Order create(final String name, final X509Certificate current)
                throws AcmeException {
            if (current != null && hasRenewalInformation()) {
                try {
                    // Servers exempt such a renewal from their rate limits.
                    return login.newOrder().domain(name).replaces(current).create();
                } catch (final AcmeRateLimitedException limited) {
                    throw limited;
                } catch (final AcmeServerException ignored) {
                    // An order that was lost may count as the replacement already.
                }
            }
            return login.newOrder().domain(name).create();
        }

        /**
         * Continues an order of {@link #begin} from any state. The front ends respond to its
         * challenge on port 80.
         */
        IssuedCertificate complete(final String begun) throws IOException {
            final String[] parts = begun.split("\n", 2);
            return ask(
                    () -> {
                        final Order order = login.bindOrder(URI.create(parts[0]).toURL());
                        final KeyPair key = pairIn(new PemFile(parts[1]));
                        finish(order, key);
                        return IssuedCertificate.parse(
                                PemFile.format(order.getCertificate().getCertificateChain())
                                        + PemFile.format(
                                                "PRIVATE KEY", key.getPrivate().getEncoded()));
                    });
        }

        /**
         * Asks for renewal information (RFC 9773), by which a server also announces a revocation.
         */
        Renewal renewalOf(final X509Certificate certificate) throws IOException {
            return ask(
                    () -> {
                        if (!hasRenewalInformation()) {
                            return new Renewal(Instant.MAX, Optional.empty());
                        }
                        final RenewalInfo information = login.bindRenewalInfo(certificate);
                        final Optional<Instant> retryAfter = information.fetch();
                        return new Renewal(
                                information.getRandomProposal(null).orElse(Instant.MIN),
                                retryAfter);
                    });
        }

        void revoke(final X509Certificate certificate) throws IOException {
            try {
                Certificate.revoke(login, certificate, RevocationReason.KEY_COMPROMISE);
            } catch (final AcmeException | RuntimeException ex) {
                if (!(ex instanceof AcmeServerException refusal
                        && refusal.getType().toString().endsWith(":alreadyRevoked"))) {
                    throw new IOException(
                            "the previous certificate is not revoked yet, because "
                                    + explain(ex).getMessage(),
                            ex);
                }
            }
        }
    }

    private boolean hasRenewalInformation() throws AcmeException {
        return session.resourceUrlOptional(Resource.RENEWAL_INFO).isPresent();
    }

    private <T> T ask(final Exchange<T> exchange) throws IOException {
        try {
            return exchange.run();
        } catch (final AcmeException | GeneralSecurityException | RuntimeException ex) {
            throw explain(ex);
        }
    }

    /** Returns the time before which the server wants no further attempt, if it has named one. */
    static Optional<Instant> retryAfter(final Throwable failure) {
        if (failure instanceof Unfinished unfinished) {
            return Optional.of(unfinished.retryAfter);
        }
        return failure instanceof AcmeRateLimitedException limited
                ? limited.getRetryAfter()
                : Optional.ofNullable(failure.getCause()).flatMap(AcmeClient::retryAfter);
    }

    private static void finish(final Order order, final KeyPair key)
            throws IOException, AcmeException {
        if (order.getStatus() == Status.PENDING) {
            for (final Authorization authorization : order.getAuthorizations()) {
                prove(authorization);
            }
            awaitChange(order, Status.PENDING);
        }
        if (order.getStatus() == Status.READY) {
            order.execute(key);
            awaitChange(order, Status.READY, Status.PROCESSING);
        } else if (order.getStatus() == Status.PROCESSING) {
            awaitChange(order, Status.PROCESSING);
        }
        if (order.getStatus() != Status.VALID) {
            throw new Refused(
                    "the ACME server has refused the order: "
                            + order.getError().map(Problem::toString).orElse("it gave no reason"));
        }
    }

    /** The library's own wait would report a slow server like a failure. */
    private static void awaitChange(final PollableResource resource, final Status... waiting)
            throws AcmeException, Unfinished {
        final Instant limit = Instant.now().plus(STEP_LIMIT);
        while (true) {
            final Instant next = resource.fetch().orElse(Instant.now().plus(POLL));
            if (!List.of(waiting).contains(resource.getStatus())) {
                return;
            }
            if (next.isAfter(limit) || Instant.now().isAfter(limit)) {
                throw new Unfinished(next);
            }
            LockSupport.parkNanos(
                    Math.max(
                            SHORTEST_POLL.toNanos(),
                            TimeUnit.NANOSECONDS.convert(Duration.between(Instant.now(), next))));
        }
    }

    private static String textOf(final KeyPair key) {
        return PemFile.format(PUBLIC_KEY, key.getPublic().getEncoded())
                + PemFile.format("PRIVATE KEY", key.getPrivate().getEncoded());
    }

    private static KeyPair pairIn(final PemFile pem) throws GeneralSecurityException {
        final PublicKey key =
                KeyFactory.getInstance("EC")
                        .generatePublic(new X509EncodedKeySpec(pem.blocks(PUBLIC_KEY).get(0)));
        return new KeyPair(key, pem.keyLike(key));
    }

    private static void prove(final Authorization authorization) throws IOException, AcmeException {
        if (authorization.getStatus() == Status.VALID) {
            return;
        }
        final Http01Challenge challenge =
                authorization
                        .findChallenge(Http01Challenge.class)
                        .orElseThrow(
                                () ->
                                        new Refused(
                                                "the ACME server offers no challenge over HTTP: give 'berth certificates enable' another --server"));
        if (challenge.getStatus() == Status.PENDING) {
            challenge.trigger();
        }
        awaitChange(challenge, Status.PENDING, Status.PROCESSING);
        if (challenge.getStatus() != Status.VALID) {
            throw new Refused(
                    "the ACME server reached no front end (%s): check the host's DNS record, and that port 80 is open"
                            .formatted(
                                    challenge
                                            .getError()
                                            .map(Problem::toString)
                                            .orElse("it gave no reason")));
        }
    }

    private IOException explain(final Exception failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return new IOException(
                "the ACME server at %s fails: %s%s"
                        .formatted(
                                server,
                                Errors.reason(cause),
                                cause instanceof GeneralSecurityException
                                        ? "; name a private CA with --ca"
                                        : ""),
                failure);
    }
}
