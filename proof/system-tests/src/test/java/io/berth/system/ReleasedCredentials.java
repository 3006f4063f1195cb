package io.berth.system;

import static io.berth.testing.Berth.BERTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.berth.front.access.AccessKey;
import io.berth.front.tls.FrontTlsSettings;
import io.berth.ops.local.LocalCluster;
import io.berth.proof.harness.Harness;
import io.berth.registry.join.JoinToken;
import io.berth.tls.ClusterTls;
import io.berth.tls.ExtraAuthorities;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import javax.net.ssl.HttpsURLConnection;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.LambdaException;

/**
 * Uses the secrets, access keys, tokens and certificates in the running cluster of a release.
 *
 * <p>No outcome depends on the date. The token and the front end's certificate expired when they
 * were recorded, the other processes get certificates at their start, and neither Berth nor Java
 * checks the dates of a CA that it was told to trust.
 */
final class ReleasedCredentials {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final LocalCluster cluster;

    ReleasedCredentials(final LocalCluster cluster) {
        this.cluster = cluster;
    }

    /** Returns the settings with which a client requires TLS under the stored CA. */
    static TlsSettings tlsOf(final LocalCluster cluster) {
        return new TlsSettings(
                TlsSettings.Mode.REQUIRED,
                cluster.node(0).directory().resolve(TlsSettings.CA_FILE));
    }

    /** Leaves the front end serving HTTPS. */
    void assertAllWork() throws IOException {
        assertAccessKeysCallTheFunctionWithTheSecret();
        assertBrokerLoginIsDecrypted();
        assertTokenIsKnown();
        assertFrontEndRenewsItsCertificate();
    }

    private void assertAccessKeysCallTheFunctionWithTheSecret() throws IOException {
        final AccessKey full = accessKey("full.json");
        try (LambdaClient owner = client(full);
                LambdaClient caller = client(accessKey("invoke-only.json"));
                LambdaClient stranger = client(new AccessKey(full.id(), "web", "x".repeat(40)))) {
            // The function compares its variable with the value that the recorder has set.
            for (final LambdaClient client : List.of(owner, caller)) {
                assertEquals(
                        "true",
                        client.invoke(call -> call.functionName("login")).payload().asUtf8String());
            }
            assertEquals(
                    Map.of("LOGIN", "shop:{{berth-secret:/shop/db:password}}"),
                    owner.getFunctionConfiguration(request -> request.functionName("login"))
                            .environment()
                            .variables());
            for (final LambdaClient client : List.of(caller, stranger)) {
                assertEquals(
                        403,
                        assertThrows(LambdaException.class, client::listFunctions).statusCode());
            }
        }
    }

    /**
     * The leader opens every login when it takes over, and warns of one that is sealed or plain.
     */
    private void assertBrokerLoginIsDecrypted() throws IOException {
        final String log = Files.readString(cluster.eventMembers().get(0).logFile());
        assertFalse(log.contains("the login of broker"), log);
    }

    private void assertTokenIsKnown() throws IOException {
        final JoinToken token = JoinToken.parse(Files.readString(issued("token")));
        assertEquals(
                HexFormat.of().formatHex(ClusterTls.fingerprint(authority())), token.fingerprint());

        final String list = BERTH.ok("token list --json - --dir", cluster.directory());
        final JsonNode stored = JSON.readTree(list).path("tokens").path(0);
        assertEquals(token.stored(Instant.EPOCH, 0).id(), stored.path("id").asText());
        assertEquals("worker", stored.path("role").asText());
        assertEquals(3, stored.path("uses").asInt());
    }

    private void assertFrontEndRenewsItsCertificate() throws IOException {
        final Path file =
                cluster.directory()
                        .resolve("keys")
                        .resolve(FrontTlsSettings.DIRECTORY)
                        .resolve("API.pem");
        // Parsing checks the certificate's signature.
        final IssuedCertificate stored = IssuedCertificate.parse(Files.readString(file));
        assertEquals(authority(), stored.authority());
        assertTrue(stored.needsRenewal(Instant.now()));

        cluster.frontEnds().restart(0, Map.of(FrontTlsSettings.KEY, "cluster"));

        TestCluster.eventually("HTTPS under the stored CA", this::servesHttps);
    }

    private boolean servesHttps() {
        try {
            final HttpsURLConnection connection =
                    (HttpsURLConnection)
                            URI.create(cluster.frontEnds().url(0) + "/live")
                                    .toURL()
                                    .openConnection(Proxy.NO_PROXY);
            connection.setSSLSocketFactory(
                    ExtraAuthorities.trusting(List.of(authority())).getSocketFactory());
            connection.setReadTimeout((int) Harness.LIMIT.toMillis());
            return connection.getResponseCode() == 200;
        } catch (final IOException notRenewedYet) {
            return false;
        }
    }

    private X509Certificate authority() {
        return tlsOf(cluster).readAuthority();
    }

    private AccessKey accessKey(final String file) throws IOException {
        final JsonNode key = JSON.readTree(issued(file).toFile());
        return new AccessKey(key.path("id").asText(), "web", key.path("secret").asText());
    }

    private LambdaClient client(final AccessKey key) {
        return TestCluster.pointed(LambdaClient.builder(), cluster.frontEnds().url(0), key).build();
    }

    private Path issued(final String file) {
        return cluster.directory().resolve("issued").resolve(file);
    }
}
