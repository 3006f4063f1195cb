package io.berth.system;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.testing.Berth.BERTH;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.AdminClient;
import io.berth.concurrent.Await;
import io.berth.config.ProcessProperties;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalProcess;
import io.berth.port.PortServer;
import io.berth.proof.harness.FunctionJar;
import io.berth.proof.harness.Harness;
import io.berth.schemas.protocol.KeyRole;
import io.berth.testing.Berth;
import io.berth.testing.Http;
import io.berth.testing.Program;
import io.berth.tls.ClusterTls;
import io.berth.tls.TlsSettings;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import io.berth.wire.NodeProof;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One process of each kind, with keys, required TLS and certificates that last half a minute. */
@Tag("long")
@Tag("concurrent")
@Timeout(400)
class TlsClusterTest {
    private static final String SITE = "web.later.apps.example";
    private static final String PYTHON =
            """
    import os, ssl, urllib.request
    def handler(event: object, context: object) -> str:
        print("marked line")
        status = urllib.request.urlopen(os.environ["AWS_ENDPOINT_URL"] + "/live").status
        return f"status {status}, {len(ssl.create_default_context().get_ca_certs()) > 1}"
    """;
    private static final String NODE =
            "export const handler = async () => 'status ' + (await fetch(process.env.AWS_ENDPOINT_URL + '/live')).status;";

    @TempDir private Path directory;
    private TestCluster harness;
    private LocalCluster cluster;
    private Berth berth;
    private TlsSettings tls;
    private final MetricsPorts metrics = new MetricsPorts();

    @AfterEach
    void stop() {
        CloseHelper.close(harness);
        if (cluster != null) {
            ClusterTls.use(cluster.ingress(), TlsSettings.OFF);
        }
    }

    @Test
    void shouldIssueRenewAndKeepTheCertificatesOfAllProcesses() throws Exception {
        Program.requireAll("python3", "node", "prometheus");
        assertNoTlsIsLoadedWhileItIsOff();
        restartWithTls();
        assertFrontEndWaitsForItsKey();
        assertFunctionsTrustTheFrontEnd();

        berth.ok("functions create later/page --code", directory.resolve("python.py"));
        berth.ok("routes add web GET / page --tenant later");
        assertTrue(get(SITE, "/").contains("status 200"));
        assertThrows(SSLException.class, () -> get("web.nobody.apps.example", "/"));

        final List<X509Certificate> first = certificates();
        assertCommandsFindTheCa();
        metrics.assertOnlyProbesPassInClearText();
        Http.get("http://127.0.0.1:" + frontPort() + "/metrics")
                .expect(PortServer.UPGRADE_REQUIRED);
        assertHas(get("127.0.0.1", "/metrics"), "berth_front_ready");
        metrics.assertPrometheusScrapes(directory, tls.authority());
        assertTrue(
                Await.until(
                        Harness.LIMIT,
                        Duration.ofSeconds(1),
                        () -> Collections.disjoint(first, certificates())),
                "a certificate was not renewed");
        assertHas(berth.ok("logs python"), "marked line");

        assertTrue(cluster.node(0).stop(Harness.LIMIT));
        assertTrue(harness.frontEnd(0).stop(Harness.LIMIT));
        cluster.frontEnds().start();
        assertTrue(get("127.0.0.1", "/live").startsWith("HTTP/1.1 200"));
        connect(frontPort(), SITE).close();
    }

    private void assertNoTlsIsLoadedWhileItIsOff() throws IOException {
        final Path lists = Files.createDirectory(directory.resolve("classes"));
        final String option = "-Xlog:class+load:file=" + lists.resolve("%p");
        harness =
                TestCluster.of(
                        oneNode()
                                .eventMembers(1)
                                .frontEnds(1)
                                .nodeJvmOption(option)
                                .eventJvmOption(option)
                                .workerJvmOption(option)
                                .frontEndJvmOption(option));
        cluster = harness.cluster();
        cluster.keyFile(operatorKey());
        berth = harness.berth().with("--key", operatorKey());
        berth.ok(
                "functions create python --timeout 30s --code",
                Files.writeString(directory.resolve("python.py"), PYTHON));
        berth.ok("logs python");
        final Pattern ofTls =
                Pattern.compile(
                        " (org.bouncycastle|io.netty.handler.ssl.(Ssl|Jdk)\\w+r |sun.security.ssl.SSL)");
        for (final LocalProcess process : cluster.processes().toList()) {
            assertEquals(
                    Optional.empty(),
                    Files.readAllLines(
                                    lists.resolve(
                                            Long.toString(process.handle().orElseThrow().pid())))
                            .stream()
                            .filter(ofTls.asPredicate())
                            .findFirst(),
                    process.name());
        }
    }

    private void restartWithTls() throws IOException {
        berth.ok("keys require");
        cluster.stop();
        tls = new TlsSettings(TlsSettings.Mode.REQUIRED, TlsFiles.distribute(cluster));
        ClusterTls.use(cluster.ingress(), tls);
        for (final LocalProcess process : cluster.processes().toList()) {
            TlsFiles.set(process, TlsSettings.KEY, "required");
        }
        TlsFiles.set(cluster.node(0), "berth.tls.lifetime", "30s");
        TlsFiles.set(cluster.eventMembers().get(0), "berth.tls.lifetime", "30s");
        TlsFiles.set(harness.frontEnd(0), "berth.front.tls", "cluster");
        TlsFiles.set(harness.frontEnd(0), "berth.front.domain", "apps.example");
        TlsFiles.set(cluster.worker(0), "berth.worker.endpoint.url", harness.url(0));
        metrics.requireTls(cluster);
        cluster.frontEnds().start();
        cluster.startWorkers();
        harness.awaitLog(cluster.worker(0), "waits for a TLS certificate for the control port");
        assertTrue(cluster.worker(0).whyNotReady().isPresent(), "a command cannot read /ready");
        cluster.startNodes();
        cluster.start(cluster.eventMembers().get(0));
        harness.awaitLog(cluster.worker(0), "has a TLS certificate for the control port");
    }

    private void assertFrontEndWaitsForItsKey() {
        harness.awaitLog(harness.frontEnd(0), "--all-tenants");
        assertThrows(IOException.class, () -> get("127.0.0.1", "/live"));
        try (AdminClient admin = AdminClient.connect(cluster.handle(), Harness.LIMIT)) {
            admin.keys()
                    .change(
                            KeyOrder.add(
                                    Grant.of(
                                            "front-end",
                                            admin.keys().list().list().current("front-end").key(),
                                            KeyRole.OWNER,
                                            Grant.ALL_TENANTS)));
        }
        cluster.frontEnds().awaitReady();
        harness.awaitLog(harness.frontEnd(0), "has a TLS certificate for its metrics");
    }

    private void assertFunctionsTrustTheFrontEnd() throws IOException {
        berth.ok(
                "functions create node --timeout 30s --code",
                Files.writeString(directory.resolve("node.mjs"), NODE));
        FunctionJar.write(directory.resolve("java.jar"), TrustingFunction.class);
        berth.ok(
                "functions create java --timeout 30s --memory 512 --runtime java --handler",
                TrustingFunction.class.getName() + "::handle",
                "--code",
                directory.resolve("java.jar"));
        assertHas(berth.ok("invoke python"), "status 200, True");
        assertHas(berth.ok("invoke node"), "status 200");
        assertHas(berth.ok("invoke java {}"), "status 200");
    }

    private void assertCommandsFindTheCa() throws Exception {
        final String refusal = status("", 1);
        assertTrue(refusal.contains("it requires TLS") && refusal.lines().count() == 1, refusal);
        status(tls.authority().toString(), 0);
        final Path advised = Path.of(refusal.replaceFirst("(?s).* host to (.*?\\.crt).*", "$1"));
        Files.createDirectories(advised.getParent());
        Files.copy(tls.authority(), advised);
        status("", 0);
        run("", 0, "cluster check-network");

        Http.get("http://127.0.0.1:" + workerPort()).expect(PortServer.UPGRADE_REQUIRED);
    }

    /** Runs a command that learns the event store's address from the node. */
    private String status(final String variable, final int exitCode) {
        return run(variable, exitCode, "events list");
    }

    private String run(final String variable, final int exitCode, final String words) {
        return BERTH.inChild(
                        directory, words, "--ingress", cluster.ingress(), "--key", operatorKey())
                .variable("XDG_CONFIG_HOME", directory)
                .variable("BERTH_CA", variable)
                .run()
                .exits(exitCode)
                .text();
    }

    private List<X509Certificate> certificates() {
        return Stream.concat(
                        metrics.all().stream().map(port -> certificate(port, "berth.invalid")),
                        Stream.of(
                                certificate(portOf(cluster.ingress()), "berth.invalid"),
                                certificate(
                                        portOf(cluster.eventStore().orElseThrow()),
                                        "berth.invalid"),
                                certificate(workerPort(), "berth.invalid"),
                                certificate(frontPort(), "127.0.0.1"),
                                certificate(frontPort(), SITE)))
                .toList();
    }

    private X509Certificate certificate(final int port, final String host) {
        try (SSLSocket socket = connect(port, host)) {
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        } catch (final IOException | GeneralSecurityException ex) {
            throw new AssertionError(host + ':' + port, ex);
        }
    }

    private String get(final String host, final String path)
            throws IOException, GeneralSecurityException {
        try (SSLSocket socket = connect(frontPort(), host)) {
            socket.getOutputStream()
                    .write(
                            ("GET "
                                            + path
                                            + " HTTP/1.1\r\nHost: "
                                            + host
                                            + "\r\nConnection: close\r\n\r\n")
                                    .getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    /** Checks the chain and the host as any HTTPS client does. A new context resumes no session. */
    private SSLSocket connect(final int port, final String host)
            throws IOException, GeneralSecurityException {
        final KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setCertificateEntry("ca", tls.readAuthority());
        final TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        final SSLSocket socket =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(new Socket("127.0.0.1", port), host, port, true);
        final SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.setSoTimeout((int) Harness.LIMIT.toMillis());
        socket.startHandshake();
        return socket;
    }

    private int frontPort() {
        return portOf(harness.url(0));
    }

    private int workerPort() {
        return portOf(
                        ProcessProperties.load(
                                        cluster.worker(0).directory().resolve("worker.properties"))
                                .text("berth.worker.endpoint"))
                + NodeProof.PORT_OFFSET;
    }

    private static int portOf(final String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    private Path operatorKey() {
        return cluster.directory().resolve("keys/operator.key");
    }
}
