package io.berth.front.tls;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.authority.Issuer;
import io.berth.authority.MasterKey;
import io.berth.concurrent.Await;
import io.berth.control.front.PublicCertificate;
import io.berth.front.access.ServedCertificate;
import io.berth.tls.CertificateMarks;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.ServerRole;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class AcmeCertificatesTest {
    private static final String SHOP = "shop.example";

    @TempDir private Path directory;
    private final List<String> log = new CopyOnWriteArrayList<>();
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private volatile PublicCertificate response;
    private Duration checkInterval = PublicCertificate.CHECK_INTERVAL;
    @AutoClose private AcmeCertificates certificates;

    @BeforeEach
    void start() {
        CloseHelper.close(certificates);
        certificates =
                new AcmeCertificates(
                        directory,
                        List.of(),
                        name -> CompletableFuture.completedFuture(name.equals(SHOP)),
                        name -> {
                            asked.add(name);
                            return response;
                        },
                        checkInterval,
                        log::add);
    }

    private static PublicCertificate issued() throws IOException {
        final MasterKey master = MasterKey.generate();
        final KeyPair pair = IssuedCertificate.newKeyPair();
        return new PublicCertificate(
                new IssuedCertificate(
                                pair.getPrivate(),
                                Issuer.issue(
                                        master,
                                        ServerRole.FRONT_END,
                                        pair.getPublic(),
                                        List.of(SHOP),
                                        CertificateMarks.NONE,
                                        Duration.ofDays(90)),
                                master.authority())
                        .text(),
                "");
    }

    private X509Certificate served() {
        final ServedCertificate found = certificates.find(SHOP).join();
        return found == null ? null : found.own();
    }

    private void await(final BooleanSupplier condition) {
        assertTrue(Await.until(Duration.ofSeconds(30), condition), log::toString);
    }

    @Test
    void shouldOrderOnlyWithAnAccountAndForAHostThatServesSomething() throws IOException {
        response = issued();
        assertNull(served());
        assertNull(certificates.keyAuthorization("token"));

        certificates.onAccount("first");

        assertNull(certificates.find("other.example").join());
        assertEquals(IssuedCertificate.parse(response.text()).own(), served());
        assertEquals(List.of(SHOP), asked);
        assertEquals("token.first", certificates.keyAuthorization("token"));
    }

    @Test
    void shouldServeItsCopyAfterARestartUntilTheClusterHasNoAccount() throws IOException {
        response = issued();
        certificates.onAccount("first");
        final X509Certificate before = served();

        start();
        assertEquals(before, served());

        certificates.onAccount("");
        await(() -> served() == null);
        start();
        assertNull(served());
    }

    @Test
    void shouldReplaceItsCopyWhenTheAccountChanges() throws IOException {
        response = issued();
        certificates.onAccount("staging");
        final X509Certificate before = served();

        response = issued();
        certificates.onAccount("production");

        await(() -> !before.equals(served()));
        assertEquals(IssuedCertificate.parse(response.text()).own(), served());
    }

    @Test
    void shouldTakeACertificateThatTheLeaderHasReplacedEarly() throws IOException {
        checkInterval = Duration.ofMillis(100);
        start();
        response = issued();
        certificates.onAccount("first");
        final X509Certificate before = served();

        response = issued();

        await(() -> !before.equals(served()));
        assertEquals(IssuedCertificate.parse(response.text()).own(), served());
    }

    @Test
    void shouldLogAFailedOrderAndNotAskAgainForEachHandshake() {
        response = new PublicCertificate("", "the name does not resolve");
        certificates.onAccount("first");

        assertNull(served());
        assertNull(served());

        assertEquals(List.of(SHOP), asked);
        assertHas(log.get(0), SHOP, "the name does not resolve");
    }
}
