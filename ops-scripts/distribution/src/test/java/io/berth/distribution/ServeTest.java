package io.berth.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.berth.testing.Eventually;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code berth serve} from the balancer's archive, before two servers in this JVM. */
@Tag("long")
@Timeout(300)
class ServeTest {
    private static final Path ARCHIVE = Path.of(System.getProperty("archive"));
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir private static Path installation;
    @TempDir private Path directory;
    private final int port = new FreePorts().next();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<HttpServer> servers = new ArrayList<>();
    private final CompletableFuture<Void> slowBegan = new CompletableFuture<>();
    private final CompletableFuture<Void> slowEnds = new CompletableFuture<>();
    private Process process;

    @BeforeAll
    static void unpack() throws IOException {
        Program.of("tar --strip-components=1 -xzf", ARCHIVE).in(installation).ok();
        // An empty archive records a failure, so no process makes one in the background.
        final String java = System.getProperty("java.home").replaceAll("[^\\p{Alnum}]", "-");
        Files.createFile(installation.resolve("lib/serve" + java + ".jsa"));
    }

    @AfterEach
    void stop() throws InterruptedException {
        slowEnds.complete(null);
        if (process != null) {
            process.destroy();
            if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                Program.kill(process);
            }
        }
        servers.forEach(server -> server.stop(0));
    }

    @Test
    void shouldReloadOnHangupAndKeepThePoolIfTheFileIsWrong() throws Exception {
        write("web", server("one"));
        start("nohup");
        assertEquals("one", get("/").join().body());

        write("web", server("two"));
        hangUp("reloaded");
        assertEquals("two", get("/").join().body());

        Files.writeString(directory.resolve("pool.yaml"), "pool: web\nsevers: []\n");
        hangUp("severs");
        write("other", server("three"));
        hangUp("serves the pool default/web, not default/other");
        assertEquals("two", get("/").join().body());
        berth("servers list").run().exits(0).has("healthy");
    }

    @Test
    void shouldFinishOpenRequestsOnTermAndSurviveAKill() throws Exception {
        write("web", server("one"));
        start("env");
        berth("serve pool.yaml").run().failsInOneLine(2, "another 'berth serve' uses");
        berth("tenants set kept --concurrency 7").ok();
        final CompletableFuture<HttpResponse<String>> slow = get("/slow");
        slowBegan.join();

        process.destroy();
        Eventually.await(LIMIT, () -> "the port to close", () -> {}, () -> FreePorts.isFree(port));
        slowEnds.complete(null);
        assertEquals("one", slow.join().body());
        assertEquals(0, process.waitFor());

        start("env");
        process.destroyForcibly().waitFor();
        write("web", server("two"));
        start("env");
        assertEquals("two", get("/").join().body());
        berth("tenants list").run().exits(0).has("kept");
    }

    @Test
    void shouldStopDuringItsStartAndKeepItsSettingsThroughAMove() throws Exception {
        write("web", server("one"));
        process =
                program("env", "serve pool.yaml --listen " + port).start(directory.resolve("log"));
        awaitInLog("leads in term");
        process.destroy();
        assertEquals(0, process.waitFor());
        berth("servers list").run().exits(2).has("'berth serve' is not running");
        final Path settings = directory.resolve(".berth/front-end.properties");
        Files.writeString(settings, "berth.front.allowed.users=1234\n", StandardOpenOption.APPEND);
        berth("front-end add-key").run().exits(0).has("http://berth.localhost:" + port);

        Files.move(directory.resolve(".berth"), directory.resolve("moved"));
        Files.delete(directory.resolve("log"));
        process =
                program("env", "serve pool.yaml --dir moved --listen " + port)
                        .start(directory.resolve("log"));
        awaitInLog("reloads it on SIGHUP");

        assertEquals("one", get("/").join().body());
        assertTrue(
                Files.readString(directory.resolve("moved/front-end.properties"))
                        .contains("=1234"));
    }

    @Test
    void shouldRefuseWrongArgumentsInOneLineAndCreateNothing() throws IOException {
        berth("--version").ok();
        berth("serve pool.yaml").run().failsInOneLine(2, "pool.yaml");
        write("web", server("one"));
        berth("serve pool.yaml --listen :http").run().failsInOneLine(2, "--listen");
        berth("serve pool.yaml --address 192.0.2.1")
                .run()
                .failsInOneLine(2, "does not have the address");
        berth("serve pool.yaml --dir .").run().failsInOneLine(2, "has other files");
        assertFalse(Files.exists(directory.resolve(".berth")));
    }

    private int server(final String name) throws IOException {
        final HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        servers.add(server);
        server.createContext(
                "/",
                exchange -> {
                    if (exchange.getRequestURI().getPath().equals("/slow")) {
                        slowBegan.complete(null);
                        slowEnds.join();
                    }
                    exchange.sendResponseHeaders(200, name.length());
                    exchange.getResponseBody().write(name.getBytes(StandardCharsets.UTF_8));
                    exchange.close();
                });
        server.start();
        return server.getAddress().getPort();
    }

    private void write(final String pool, final int server) throws IOException {
        Files.writeString(
                directory.resolve("pool.yaml"),
                "pool: %s\nservers: [\"http://127.0.0.1:%s\"]\n".formatted(pool, server));
    }

    private void start(final String launcher) throws IOException {
        Files.deleteIfExists(directory.resolve("log"));
        process =
                program(launcher, "serve pool.yaml --listen " + port)
                        .start(directory.resolve("log"));
        awaitInLog("reloads it on SIGHUP");
    }

    private void hangUp(final String response) {
        Program.of("kill -HUP", process.pid()).ok();
        awaitInLog(response);
    }

    private void awaitInLog(final String text) {
        final Program log = Program.of("cat log").in(directory);
        Eventually.await(
                LIMIT,
                () -> text + " in " + log.ok(),
                () -> LockSupport.parkNanos(100_000_000),
                () -> log.ok().contains(text));
    }

    private CompletableFuture<HttpResponse<String>> get(final String path) {
        return client.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                        .timeout(LIMIT)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private Program berth(final String arguments) {
        return program("env", arguments);
    }

    private Program program(final String launcher, final String arguments) {
        return Program.of(
                        launcher, installation.resolve("bin/berth"), List.of(arguments.split(" ")))
                .in(directory)
                .variable("HOME", directory)
                .variable("BERTH_JAVA_HOME", System.getProperty("java.home"))
                .within(LIMIT);
    }
}
