package io.berth.front.tls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.authority.Issuer;
import io.berth.authority.MasterKey;
import io.berth.concurrent.Await;
import io.berth.control.ControlException;
import io.berth.front.access.CertificateDirectory;
import io.berth.front.access.ServerCertificate;
import io.berth.front.host.HostAssignments;
import io.berth.front.host.Hosts;
import io.berth.tls.CertificateMarks;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.PemFile;
import io.berth.tls.ServerRole;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class HttpsCertificatesTest {
    @TempDir Path directory;
    private final List<String> log = new CopyOnWriteArrayList<>();
    private volatile MasterKey master;
    private volatile boolean hasNodes = true;
    @AutoClose private ClusterCertificates cluster;

    @BeforeEach
    void start() throws IOException {
        master = MasterKey.generate();
        restart();
        assertTrue(
                Await.until(Duration.ofSeconds(30), () -> cluster.ofApi() != null), log::toString);
    }

    @Test
    void shouldCertifyOnlyTheApiAndTheHostsOfTenants() throws Exception {
        assertEquals(
                List.of("api.example", "apps.example", "localhost", "192.0.2.1"), namesFor(null));
        assertEquals(List.of("*.shop.apps.example"), namesFor("web.shop.apps.example"));
        assertEquals(List.of("shop.example"), namesFor("shop.example"));
        assertEquals(List.of("*.shop.example"), namesFor("eu.shop.example"));
        for (final String host :
                List.of(
                        "web.nobody.apps.example",
                        "a.b.shop.example",
                        "other.example",
                        "../x.shop.apps.example")) {
            assertNull(cluster.find(host).get(), host);
        }
    }

    @Test
    void shouldKeepCertificatesAcrossARestartUnlessTheCaHasChanged() throws Exception {
        final X509Certificate before = cluster.find("web.shop.apps.example").get().own();
        hasNodes = false;
        restart();
        assertEquals(before, cluster.find("other.shop.apps.example").get().own());
        assertEquals(2, cluster.expiries().count());
        assertEquals(
                PosixFilePermissions.fromString("rw-------"),
                Files.getPosixFilePermissions(directory.resolve("issued/API.pem")));

        master = MasterKey.generate();
        restart();
        final HttpsCertificates all = new HttpsCertificates(null, null, cluster);
        assertTrue(all.isWaiting() && all.select(null).isCompletedExceptionally());
    }

    @Test
    void shouldPreferOwnCertificatesForTheHostsThatTheyCover() throws Exception {
        final Path file =
                Files.writeString(
                        directory.resolve("own.pem"), issue(List.of("api.example"), "").text());
        final Path hosts = Files.createDirectory(directory.resolve("own"));
        Files.writeString(hosts.resolve("shop.pem"), issue(List.of("shop.example"), "").text());
        final ServerCertificate own = new ServerCertificate(file, file, Clock.systemUTC());
        final CertificateDirectory listed =
                new CertificateDirectory(hosts, Clock.systemUTC(), log::add);
        final HttpsCertificates all = new HttpsCertificates(own, listed, cluster);

        assertSame(own.context(), all.select("api.example").get());
        assertSame(own.context(), all.select("other.example").get());
        assertSame(listed.find("shop.example").context(), all.select("shop.example").get());
        assertSame(cluster.ofApi().context(), all.select(null).get());
        assertSame(
                cluster.find("eu.shop.example").get().context(),
                all.select("eu.shop.example").get());
    }

    private List<String> namesFor(final String host) throws Exception {
        return cluster.find(host).get().own().getSubjectAlternativeNames().stream()
                .map(name -> name.get(1).toString())
                .toList();
    }

    private void restart() throws IOException {
        CloseHelper.close(cluster);
        final Path ca =
                Files.writeString(directory.resolve("ca.crt"), PemFile.format(master.authority()));
        final Path custom =
                Files.writeString(
                        directory.resolve("hosts"), "shop.example = shop\n*.shop.example = shop\n");
        cluster =
                new ClusterCertificates(
                        new FrontTlsSettings(
                                new TlsSettings(TlsSettings.Mode.REQUIRED, ca),
                                directory.resolve("issued"),
                                PublicPorts.NONE),
                        new InetSocketAddress("192.0.2.1", 9000),
                        new Hosts(
                                List.of("apps.example"),
                                List.of("api.example"),
                                new HostAssignments(custom)),
                        this::issue,
                        issued -> !issued.authority().equals(master.authority()),
                        log::add);
    }

    private IssuedCertificate issue(final List<String> names, final String tenant)
            throws IOException {
        if (!hasNodes) {
            throw new IOException("no node runs");
        }
        if (tenant.equals("nobody")) {
            throw new ControlException(ControlException.NOT_FOUND, "there is no such tenant");
        }
        final KeyPair pair = IssuedCertificate.newKeyPair();
        return new IssuedCertificate(
                pair.getPrivate(),
                Issuer.issue(
                        master,
                        ServerRole.FRONT_END,
                        pair.getPublic(),
                        names,
                        CertificateMarks.NONE,
                        Duration.ofDays(1)),
                master.authority());
    }
}
