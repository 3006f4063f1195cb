package io.berth.registry.acme;

import static io.berth.registry.acme.FakeAcmeServer.HOST;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.json.Json;
import io.berth.registry.node.AcmeAccount;
import io.berth.tls.IssuedCertificate;
import java.io.IOException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.shredzone.acme4j.toolbox.AcmeUtils;

class AcmeOrdersTest {
    @AutoClose private final FakeAcmeServer server = new FakeAcmeServer();
    private final MemoryStore store = new MemoryStore();
    private Duration elapsed = Duration.ZERO;
    private AcmeOrders orders;

    private static final class MemoryStore implements AcmeStore {
        private ObjectNode section = Json.object();

        @Override
        public JsonNode read() {
            return section;
        }

        @Override
        public String open(final JsonNode entry) {
            return entry.path("value").asText();
        }

        @Override
        public void change(final Edit edit) throws IOException {
            final ObjectNode next = section.deepCopy();
            if (edit.apply(next, (purpose, value) -> Json.object().put("value", value)) != null) {
                section = next;
            }
        }
    }

    AcmeOrdersTest() throws IOException {}

    @BeforeEach
    void enable() throws IOException {
        final AcmeClient.Created created = register("", "");
        store.section.set(AcmeAccount.ACCOUNT, Json.MAPPER.valueToTree(created.account()));
        store.section.putObject(AcmeAccount.KEY).put("value", created.key());
        electLeader();
    }

    private AcmeClient.Created register(final String keyId, final String macKey)
            throws IOException {
        final String url = server.url("directory");
        return new AcmeClient(url, "")
                .register(new AcmeRoutes.Enrolment(url, "", "", true, keyId, macKey));
    }

    private void electLeader() {
        orders =
                new AcmeOrders(store, Runnable::run, () -> Instant.now().plus(elapsed), line -> {});
    }

    /**
     * Asks as a front end does after this time, and returns the certificate in the end, or null.
     */
    private X509Certificate after(final Duration time) throws IOException {
        elapsed = elapsed.plus(time);
        orders.get(HOST);
        orders.get(HOST);
        final String text = orders.get(HOST).text();
        return text.isEmpty() ? null : IssuedCertificate.parse(text).own();
    }

    @ParameterizedTest
    @ValueSource(ints = {32, 48, 64})
    void shouldBindAnExternalAccountWithHs256(final int keyBytes) throws IOException {
        register("one", AcmeUtils.base64UrlEncode(new byte[keyBytes]));

        assertEquals("HS256", server.macAlgorithm);
    }

    @ParameterizedTest
    @CsvSource({"processing, valid, ''", "valid, processing, ''", "valid, valid, certificate"})
    void shouldCollectAnUnfinishedOrderEvenUnderAnotherLeader(
            final String validation, final String issuance, final String failingPath)
            throws IOException {
        server.validation = validation;
        server.issuance = issuance;
        server.failingPath = failingPath;
        assertNull(after(Duration.ZERO));
        assertNull(after(Duration.ofHours(20)));

        server.validation = "valid";
        server.issuance = "valid";
        server.failingPath = "";
        electLeader();
        orders.resume();

        assertEquals(
                List.of(1, 0),
                List.of(
                        store.section.path(AcmeAccount.CERTIFICATES).size(),
                        store.section.path(AcmeAccount.ORDERS).size()));
        assertEquals(after(Duration.ZERO), after(Duration.ofDays(1)));
        assertEquals(1, server.orders.size());
    }

    @ParameterizedTest
    @CsvSource({"invalid, '', 2", "processing, order, 6"})
    void shouldGiveUpAnOrderThatIsRefusedOrLost(
            final String issuance, final String failingPath, final int attempts)
            throws IOException {
        server.issuance = "processing";
        after(Duration.ZERO);
        assertHas(orders.problems().get(HOST), "still working on the order");

        server.issuance = issuance;
        server.failingPath = failingPath;
        for (int attempt = 0; attempt < attempts; attempt++) {
            assertEquals(1, server.orders.size());
            after(Duration.ofHours(2));
        }

        assertEquals(2, server.orders.size());
    }

    @Test
    void shouldTryAFailingNameFiveTimesInTheFirstHourAndFinallyOnceADay() throws IOException {
        server.validation = "invalid";
        for (int minute = 0; minute < 60; minute++) {
            after(Duration.ofMinutes(1));
        }
        assertEquals(5, server.orders.size());
        for (int day = 0; day < 6; day++) {
            after(Duration.ofDays(1));
        }
        server.orders.clear();

        after(Duration.ofHours(23));
        assertEquals(0, server.orders.size());
        after(Duration.ofHours(1));
        assertEquals(1, server.orders.size());
    }

    @Test
    void shouldWaitForAsLongAsARateLimitSays() throws IOException {
        server.failingPath = "new";
        server.problem = "rateLimited";
        server.retryAfter = Duration.ofHours(34);
        after(Duration.ZERO);
        server.failingPath = "";

        assertNull(after(Duration.ofHours(33)));
        assertHas(orders.problems().get(HOST), "rateLimited");
        after(Duration.ofHours(2));

        assertEquals(2, server.orders.size());
        assertEquals(Map.of(), orders.problems());
    }

    @Test
    void shouldRenewEarlyOnceTheServerAsksForIt() throws IOException {
        server.window = Instant.now().plus(Duration.ofDays(59));
        final X509Certificate first = after(Duration.ZERO);
        assertEquals(first, after(Duration.ofDays(1)));

        server.window = Instant.now().minus(Duration.ofDays(1));

        assertNotEquals(first, after(Duration.ofHours(6)));
        assertEquals(2, server.orders.size());
        assertEquals(
                AcmeUtils.getRenewalUniqueIdentifier(first),
                server.orders.get(1).path("replaces").asText());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRenewAfterTwoThirdsWithoutRenewalInformation(final boolean isAnnounced)
            throws IOException {
        server.window = isAnnounced ? Instant.now() : null;
        server.failingPath = "renewal";
        final X509Certificate first = after(Duration.ZERO);

        assertEquals(first, after(Duration.ofDays(59)));
        assertEquals(Map.of(), orders.problems());
        assertNotEquals(first, after(Duration.ofDays(1)));
        assertEquals(isAnnounced, server.orders.get(1).has("replaces"));
    }

    @Test
    void shouldRevokeAnExposedCertificateOnlyAfterTheFrontEndsHaveTheNext()
            throws IOException, CertificateEncodingException {
        final X509Certificate exposed = after(Duration.ZERO);
        AcmeAccount.markExposed(store.section);
        orders.resume();
        assertEquals(2, server.orders.size());
        assertNotEquals(exposed.getPublicKey(), after(Duration.ofMinutes(5)).getPublicKey());
        assertEquals(List.of(), server.revoked);

        server.failingPath = "revoke";
        after(Duration.ofMinutes(6));
        assertHas(orders.problems().get(HOST), "not revoked yet");
        server.failingPath = "";
        electLeader();
        orders.resume();
        orders.resume();

        assertEquals(List.of(AcmeUtils.base64UrlEncode(exposed.getEncoded())), server.revoked);
        assertFalse(store.section.toString().contains("predecessor"));
    }
}
