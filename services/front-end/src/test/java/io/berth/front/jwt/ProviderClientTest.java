package io.berth.front.jwt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.routes.Issuers;
import io.berth.tls.PemFile;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProviderClientTest {
    private static final Duration PATIENT = Duration.ofSeconds(30);

    @TempDir private Path directory;
    @AutoClose private FaultyProvider provider;
    @AutoClose private FaultyProvider other;

    @BeforeEach
    void start() throws IOException {
        provider = new FaultyProvider(null);
        other = new FaultyProvider(null);
    }

    private static JwtSettings read(final String key, final String value) {
        final Properties file = new Properties();
        file.setProperty(key, value);
        return JwtSettings.read(new ProcessProperties(file, Map.of(), new Properties()));
    }

    private void assertFails(final String part) {
        assertFails(part, new ProviderClient(JwtSettings.NONE, PATIENT));
    }

    private void assertFails(final String part, final ProviderClient client) {
        final String reason =
                assertThrows(
                                IOException.class,
                                () -> client.keysOf(provider.issuer, unreadable -> {}))
                        .getMessage();
        assertTrue(reason.contains(part), reason);
    }

    @Test
    void shouldFetchKeysFromAnotherHostOnlyIfTheOperatorNamesIt() throws IOException {
        provider.describe(provider.issuer + '/', other.issuer + FaultyProvider.KEYS);
        assertFails("add it to berth.front.jwt.key.origins");
        assertEquals(List.of(), other.requests);

        new ProviderClient(read(JwtSettings.KEY_ORIGINS, other.issuer + "/certs"), PATIENT)
                .keysOf(provider.issuer, unreadable -> {});
        assertEquals(List.of(FaultyProvider.KEYS), other.requests);
    }

    @Test
    void shouldFollowNoRedirect() {
        provider.handlers.put(
                FaultyProvider.KEYS,
                exchange -> {
                    exchange.getResponseHeaders()
                            .add("Location", other.issuer + FaultyProvider.KEYS);
                    FaultyProvider.send(exchange, 302, "");
                });
        assertFails("status 302, and redirects are not followed");
        assertEquals(List.of(), other.requests);
    }

    @Test
    void shouldRefuseDocumentsThatAreNotWhatTheyShouldBe() {
        provider.serve(FaultyProvider.KEYS, 200, "[".repeat(100_000));
        assertFails("did not return a set of keys");
        provider.describe(provider.issuer, "");
        assertFails("no jwks_uri that uses https");
        provider.describe(other.issuer, provider.issuer + FaultyProvider.KEYS);
        assertFails("names another issuer, " + other.issuer);
        provider.serve(Issuers.DISCOVERY_PATH, 200, "<html>");
        assertFails("did not return a discovery document");
    }

    @Test
    void shouldStopReadingAnEndlessResponse() {
        provider.handlers.put(
                FaultyProvider.KEYS,
                exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    while (true) {
                        exchange.getResponseBody().write(new byte[4_096]);
                    }
                });
        assertFails("more than 512 KiB");
    }

    @Test
    void shouldGiveUpOnAResponseThatNeverEnds() {
        provider.handlers.put(
                Issuers.DISCOVERY_PATH,
                exchange -> {
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody().flush();
                });
        assertFails(
                "did not respond in time",
                new ProviderClient(JwtSettings.NONE, Duration.ofMillis(300)));
    }

    @Test
    void shouldSkipKeysThatItCannotRead() throws Exception {
        final JWK key = new ECKeyGenerator(Curve.P_256).keyID("a").generate().toPublicJWK();
        provider.serve(
                FaultyProvider.KEYS,
                200,
                "{\"keys\":[null,7,{\"kty\":\"later\"},{\"kty\":\"RSA\"}," + key + "]}");
        assertEquals(
                List.of(key),
                new ProviderClient(JwtSettings.NONE, PATIENT)
                        .keysOf(provider.issuer, unreadable -> {}));
    }

    @Test
    void shouldTrustAPrivateAuthorityOnlyIfTheOperatorNamesIt() throws Exception {
        final KeyPair pair = new ECKeyGenerator(Curve.P_256).generate().toKeyPair();
        final X509Certificate certificate = selfSigned(pair);
        final KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("", pair.getPrivate(), new char[0], new X509Certificate[] {certificate});
        final KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        final SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), null, null);
        provider.close();
        provider = new FaultyProvider(tls);
        assertFails("a private CA must be in berth.front.jwt.ca");

        final Path file =
                Files.writeString(
                        directory.resolve("ca.pem"),
                        '\uFEFF' + PemFile.format(certificate).replace("\n", "\r\n"));
        assertEquals(
                List.of(),
                new ProviderClient(read(JwtSettings.CA, file.toString()), PATIENT)
                        .keysOf(provider.issuer, unreadable -> {}));
    }

    private static X509Certificate selfSigned(final KeyPair pair) throws Exception {
        final X500Name name = new X500Name("CN=provider");
        return new JcaX509CertificateConverter()
                .getCertificate(
                        new JcaX509v3CertificateBuilder(
                                        name,
                                        BigInteger.ONE,
                                        new Date(0),
                                        Date.from(Instant.now().plusSeconds(3_600)),
                                        name,
                                        pair.getPublic())
                                .addExtension(
                                        Extension.subjectAlternativeName,
                                        false,
                                        new GeneralNames(
                                                new GeneralName(
                                                        GeneralName.iPAddress, "127.0.0.1")))
                                .build(
                                        new JcaContentSignerBuilder("SHA256withECDSA")
                                                .build(pair.getPrivate())));
    }

    @Test
    void shouldReadIssuersAsPeopleWriteThem() {
        assertEquals(
                List.of("https://a.example", "https://b.example/Realm"),
                read(JwtSettings.ISSUERS, "HTTPS://A.example:443/ ,\u00a0https://b.example/Realm/,")
                        .issuers());
        assertEquals(JwtSettings.NONE, read(JwtSettings.ISSUERS, "None"));
    }

    @ParameterizedTest
    @CsvSource({
        "berth.front.jwt.issuers, *, without wildcards",
        "berth.front.jwt.issuers, http://login.example, http only on loopback",
        "berth.front.jwt.key.origins, keys.example, URLs such as",
        "berth.front.jwt.ca, pom.xml, a readable PEM file",
        "berth.front.jwt.ca, missing.pem, a readable PEM file"
    })
    void shouldRefuseAnInvalidSetting(final String key, final String value, final String remedy) {
        final String message =
                assertThrows(ConfigurationException.class, () -> read(key, value)).getMessage();
        assertTrue(message.contains(key) && message.contains(remedy), message);
    }
}
