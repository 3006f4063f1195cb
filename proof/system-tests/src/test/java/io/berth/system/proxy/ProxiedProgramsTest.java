package io.berth.system.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.system.TestCluster;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Real servers and their real clients, with a front end between them. */
@Tag("long")
@Timeout(600)
class ProxiedProgramsTest {
    private static final Path PROGRAMS = Path.of("src/test/resources/proxy").toAbsolutePath();
    private static final String GUNICORN = "gunicorn --timeout 300 --bind 127.0.0.1:%d ";

    /** The size of uploads and of the repository. It is far above the limit of a call. */
    private static final int MEGABYTES = Integer.getInteger("berth.test.megabytes", 30);

    private static final FreePorts PORTS = new FreePorts();

    private static TestCluster cluster;

    @TempDir private Path directory;

    @BeforeAll
    static void start() {
        cluster = TestCluster.of(TestCluster.oneNode().workers(1).frontEnds(1).separate(true));
        cluster.local().frontEnds().awaitReady();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Starts a server, whose command has %d for the port, and returns the port. */
    private int serve(final String command) {
        Program.require(command.split(" ")[0]);
        final int port = PORTS.next();
        final Process server =
                isolated(command.formatted(port)).start(directory.resolve("server.log"));
        cluster.own((AutoCloseable) () -> Program.kill(server));
        cluster.await("a server on port " + port, () -> Wire.isListening(port));
        return port;
    }

    private Program isolated(final String words, final Object... arguments) {
        return Program.of(words, arguments)
                .in(directory)
                .environment(variables -> variables.keySet().retainAll(List.of("PATH")))
                .variable("HOME", directory)
                .variable("PYTHONPATH", PROGRAMS)
                .variable("PYTHONDONTWRITEBYTECODE", 1);
    }

    /** Returns the host and port of the new site. */
    private static String attach(final String site, final String options, final int... ports) {
        for (final int port : ports) {
            cluster.berthByAddress()
                    .ok("servers attach %s 127.0.0.1:%d %s".formatted(site, port, options).strip());
        }
        cluster.berthByAddress().ok("routes add %s ANY $default %1$s".formatted(site));
        return site + ".default.localhost:" + cluster.port(0);
    }

    /** Writes random bytes, and returns their digest. */
    private static String fill(final Path file) throws Exception {
        final MessageDigest digest = MessageDigest.getInstance("SHA-256");
        final Random random = new Random(93);
        final byte[] part = new byte[1_000_000];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < MEGABYTES; i++) {
                random.nextBytes(part);
                out.write(part);
                digest.update(part);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    private static void assumeModule(final String module) {
        assumeTrue(
                Files.exists(Path.of("/usr/lib/python3/dist-packages", module)),
                "Python's " + module + " is missing");
    }

    private void assertUploadsArrive(final String host) throws Exception {
        final String digest = fill(directory.resolve("upload"));
        final String curl = "curl --silent --show-error --upload-file upload http://" + host;
        assertEquals(digest, isolated(curl).ok());
        assertEquals(digest, isolated(curl, "-H", "Transfer-Encoding: chunked").ok());
        assertEquals(digest, isolated(curl, "--http2-prior-knowledge").ok());
    }

    @Test
    void shouldUploadToGunicorn() throws Exception {
        assertUploadsArrive(attach("wsgi", "", serve(GUNICORN + "app:wsgi")));
    }

    @Test
    void shouldUploadToUvicornAndConnectABrowsersWebSocket() throws Exception {
        assumeModule("websockets");
        final String chromium = Program.require("chromium");
        final String host = attach("asgi", "--slots 4", serve("uvicorn --port %d app:asgi"));

        assertUploadsArrive(host);
        assertEquals(
                "shout GRÜSSE 1000000 1000",
                isolated("node", PROGRAMS.resolve("socket.mjs"), chromium, host).ok().strip());
    }

    @Test
    void shouldPushAndCloneARepository() throws Exception {
        final String url =
                "http://" + attach("git", "", serve(GUNICORN + "repositories:wsgi")) + "/big.git";
        isolated("git init --bare --initial-branch main big.git").ok();
        isolated("git init --initial-branch main mine").ok();
        fill(directory.resolve("mine/data"));
        isolated("git -C mine -c core.compression=0 add data").ok();
        isolated("git -C mine -c user.name=Test -c user.email=test@example.test commit -m Add")
                .ok();

        isolated("git -C mine push", url, "main").ok();
        isolated("git clone", url, "theirs").ok();

        assertEquals(
                -1,
                Files.mismatch(directory.resolve("mine/data"), directory.resolve("theirs/data")));
    }

    private Program grpcurl(
            final String host,
            final String method,
            final String messages,
            final Object... options) {
        return isolated(
                "grpcurl -plaintext -format text -proto echo.proto -import-path",
                PROGRAMS,
                "-authority",
                host,
                options,
                "-d",
                messages,
                "127.0.0.1:" + cluster.port(0),
                "Echo/" + method);
    }

    private static String texts(final Program call) {
        return call.ok().replaceAll("text:|[^a-z0-9]", "");
    }

    @Test
    void shouldBalanceEveryKindOfGrpcCall() {
        assumeModule("grpc");
        Program.require("grpcurl");
        final String server = "/usr/bin/python3 -m echo %d";
        final int[] ports = {serve(server), serve(server)};
        final String host = attach("grpc", "--http2", ports);
        final String two = "text: 'a'\u001etext: 'b'";

        grpcurl(host, "Once", "text: 'a'", "-v").run().exits(0).has("\"a\"", "checksum: 7");
        assertEquals("aa", texts(grpcurl(host, "Twice", "text: 'a'")));
        assertEquals("b", texts(grpcurl(host, "Last", two)));
        assertEquals("ab", texts(grpcurl(host, "Each", two)));
        grpcurl(host, "Fail", "").run().has("NotFound", "no such text");
        // There are two slots, so the third call shows that a deadline frees a slot.
        for (int i = 0; i < 3; i++) {
            grpcurl(host, "Hang", "", "-max-time", "1").run().has("DeadlineExceeded");
        }
        grpcurl("none.default.localhost", "Once", "").run().has("Unimplemented");

        final Set<String> reached = new HashSet<>();
        cluster.await(
                "calls on both servers",
                () -> {
                    reached.add(texts(grpcurl(host, "Port", "")));
                    return reached.equals(Set.of("" + ports[0], "" + ports[1]));
                });
    }
}
