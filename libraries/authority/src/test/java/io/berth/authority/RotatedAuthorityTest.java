package io.berth.authority;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.control.ControlChannel;
import io.berth.port.PortServer;
import io.berth.testing.Program;
import io.berth.tls.CertificateMarks;
import io.berth.tls.ClusterTls;
import io.berth.tls.ExtraAuthorities;
import io.berth.tls.IssuedCertificate;
import io.berth.tls.PemFile;
import io.berth.tls.ServerRole;
import io.berth.tls.TlsSettings;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients of a real server whose CA is replaced. */
@Timeout(60)
class RotatedAuthorityTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir private Path directory;

    @AutoClose private PortServer server;

    private volatile IssuedCertificate shown;
    private MasterKey former;
    private MasterKey switched;
    private MasterKey finished;
    private Path file;
    private String address;

    @BeforeEach
    void start() throws IOException {
        former = MasterKey.generate();
        switched = former.advance(RotationPhase.CA_ANNOUNCED).advance(RotationPhase.CA_SWITCHED);
        finished = switched.advance(RotationPhase.STEADY);
        server =
                new PortServer(
                        new InetSocketAddress("127.0.0.1", 0),
                        true,
                        () -> shown,
                        exchange -> exchange.sendResponseHeaders(200, -1));
        address = "127.0.0.1:" + server.port();
        file =
                Files.writeString(
                        directory.resolve("ca.crt"),
                        "# ours\n" + ClusterTls.textOf(former.authority(), true));
        ClusterTls.use(address, new TlsSettings(TlsSettings.Mode.REQUIRED, file));
    }

    @AfterEach
    void forgetTheAddress() {
        ClusterTls.use(address, TlsSettings.OFF);
    }

    /** The first request may still use the connection of the previous certificate. */
    private void connectTo(final IssuedCertificate certificate) throws IOException {
        shown = certificate;
        final ControlChannel channel = new ControlChannel(address, () -> null);
        channel.ask("/", null, 20_000);
        channel.ask("/", null, 20_000);
    }

    private static IssuedCertificate node(final MasterKey master) throws IOException {
        return Issuer.forNode(
                master, new CertificateMarks("", master.phase().isOfAuthority(), Set.of()), HOUR);
    }

    private void assertRefused(final IssuedCertificate certificate, final String reason) {
        assertHas(
                assertThrows(SSLException.class, () -> connectTo(certificate)).getMessage(),
                reason);
    }

    @Test
    void shouldTrustBothDuringTheRotationAndOnlyTheNewOneAfterIt() throws IOException {
        connectTo(node(switched));
        connectTo(node(former));
        assertHas(Files.readString(file), PemFile.format(former.authority()));

        connectTo(node(finished));

        assertEquals(
                "# ours\n" + ClusterTls.textOf(finished.authority(), true), Files.readString(file));
        assertRefused(node(former), "not from the CA");
        assertRefused(node(rotated(former)), "not from the CA");
        connectTo(node(switched));
    }

    private static MasterKey rotated(final MasterKey master) throws IOException {
        return master.advance(RotationPhase.CA_ANNOUNCED)
                .advance(RotationPhase.CA_SWITCHED)
                .advance(RotationPhase.STEADY);
    }

    @Test
    void shouldCatchUpWithFourRotationsAndNoMore() throws IOException {
        final MasterKey fourth = rotated(rotated(rotated(finished)));
        assertRefused(node(rotated(fourth)), "not from the CA");
        connectTo(node(MasterKey.parse(fourth.text())));
        assertHas(Files.readString(file), PemFile.format(fourth.authority()));
    }

    @Test
    void shouldNotTakeAWorkersCertificateForTheLinkToAnotherAuthority() throws IOException {
        final MasterKey forged = MasterKey.generate();
        final KeyPair pair = IssuedCertificate.newKeyPair();
        final List<X509Certificate> chain =
                List.of(
                        Issuer.issue(
                                forged,
                                ServerRole.NODE,
                                pair.getPublic(),
                                List.of(),
                                CertificateMarks.NONE,
                                HOUR),
                        Issuer.issue(
                                former,
                                ServerRole.WORKER,
                                forged.authority().getPublicKey(),
                                List.of(),
                                CertificateMarks.NONE,
                                HOUR),
                        forged.authority());
        assertRefused(
                new IssuedCertificate(pair.getPrivate(), chain, forged.authority()),
                "not from the CA");
    }

    @Test
    void shouldRefuseAHolderThatAnyNodeHasCalledRevoked() throws IOException {
        final CertificateMarks replaced =
                new CertificateMarks(CertificateMarks.idOf("old key"), false, Set.of());
        connectTo(Issuer.forNode(former, replaced, HOUR));
        final IssuedCertificate survivor =
                Issuer.forNode(
                        former,
                        new CertificateMarks("", false, Set.of("0", replaced.holder())),
                        HOUR);
        connectTo(survivor);
        connectTo(node(former));

        assertRefused(Issuer.forNode(former, replaced, HOUR), "was revoked");
        assertTrue(survivor.disowns(former.authority(), replaced.holder()));
    }

    @Test
    void shouldDisownTheLinksOfTheFormerAuthorityOnlyAtTheEnd() throws IOException {
        assertEquals(
                List.of(false, true, false),
                List.of(
                        node(switched).disowns(former.authority(), ""),
                        node(finished).disowns(former.authority(), ""),
                        node(finished).disowns(finished.authority(), "")));
    }

    @Test
    void shouldKeepAFrontEndValidForOtherProgramsWithAnyOfTheAuthorities() throws Exception {
        Program.require("curl");
        final MasterKey latest = rotated(finished);
        final KeyPair pair = IssuedCertificate.newKeyPair();
        shown =
                new IssuedCertificate(
                        pair.getPrivate(),
                        latest.chainOf(
                                Issuer.issue(
                                        latest,
                                        ServerRole.FRONT_END,
                                        pair.getPublic(),
                                        List.of(),
                                        CertificateMarks.NONE,
                                        HOUR)),
                        latest.authority());
        for (final MasterKey trusted : List.of(former, finished, latest)) {
            Files.writeString(file, PemFile.format(trusted.authority()));
            Program.of(
                            "curl -sS --noproxy * --cacert",
                            file,
                            "--connect-to",
                            "::" + address,
                            "https://berth.invalid/")
                    .ok();
            try (Socket socket =
                    ExtraAuthorities.trusting(List.of(trusted.authority()))
                            .getSocketFactory()
                            .createSocket("127.0.0.1", server.port())) {
                ((SSLSocket) socket).startHandshake();
            }
        }
    }
}
