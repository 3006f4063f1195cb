package io.berth.registry.acme;

import io.berth.errors.Errors;
import io.berth.registry.node.AcmeAccount;
import io.berth.tls.ExtraAuthorities;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.PemFile;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;
import org.shredzone.acme4j.toolbox.AcmeUtils;
import org.shredzone.acme4j.toolbox.JoseUtils;

/** Talks to one ACME server with acme4j, which a node loads only with this class. Methods block. */
final class AcmeClient {
    private static final Duration STEP_LIMIT = Duration.ofMinutes(1);

    private static final String PUBLIC_KEY = "PUBLIC KEY";

    private final String server;
    private final String authorities;
    private final Session session;

    /** A new account with its key in PEM. */
    record Created(AcmeAccount account, String key) {}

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
                builder.withKeyIdentifier(wanted.keyId(), wanted.macKey());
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
                    PemFile.format(PUBLIC_KEY, key.getPublic().getEncoded())
                            + PemFile.format("PRIVATE KEY", key.getPrivate().getEncoded()));
        } catch (final AcmeException | AcmeProtocolException | IllegalArgumentException ex) {
            throw explain(ex);
        }
    }

    /** Orders a certificate with a new key. The front ends respond to its challenge on port 80. */
    IssuedCertificate order(final AcmeAccount account, final String accountKey, final String name)
            throws IOException {
        final KeyPair key = IssuedCertificate.newKeyPair();
        try {
            final Order order =
                    session.login(
                                    URI.create(account.url()).toURL(),
                                    pairIn(new PemFile(accountKey)))
                            .newOrder()
                            .domain(name)
                            .create();
            for (final Authorization authorization : order.getAuthorizations()) {
                prove(authorization);
            }
            order.fetch();
            order.waitUntilReady(STEP_LIMIT);
            order.execute(key);
            if (order.waitForCompletion(STEP_LIMIT) != Status.VALID) {
                throw new IOException(
                        "the ACME server has refused the order: "
                                + order.getError()
                                        .map(Problem::toString)
                                        .orElse("it gave no reason"));
            }
            final List<X509Certificate> chain = order.getCertificate().getCertificateChain();
            return IssuedCertificate.parse(
                    PemFile.format(chain)
                            + PemFile.format("PRIVATE KEY", key.getPrivate().getEncoded()));
        } catch (final AcmeException | GeneralSecurityException | RuntimeException ex) {
            throw explain(ex);
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        }
    }

    private static KeyPair pairIn(final PemFile pem) throws GeneralSecurityException {
        final PublicKey key =
                KeyFactory.getInstance("EC")
                        .generatePublic(new X509EncodedKeySpec(pem.blocks(PUBLIC_KEY).get(0)));
        return new KeyPair(key, pem.keyLike(key));
    }

    private static void prove(final Authorization authorization)
            throws IOException, AcmeException, InterruptedException {
        if (authorization.getStatus() == Status.VALID) {
            return;
        }
        final Http01Challenge challenge =
                authorization
                        .findChallenge(Http01Challenge.class)
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "the ACME server offers no challenge over HTTP"));
        challenge.trigger();
        if (challenge.waitForCompletion(STEP_LIMIT) != Status.VALID) {
            throw new IOException(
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
