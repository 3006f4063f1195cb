package io.berth.system.proxy;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.front.FrontEndSettings;
import io.berth.metrics.HttpAddress;
import io.berth.system.TestCluster;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** A front end with an access log, before servers that each test scripts. */
abstract class ProxyFixture {
    static final String OK = "HTTP/1.1 200 OK|Content-Length: 2||ok";
    static final String STREAM = "HTTP/1.1 200 OK|Transfer-Encoding: chunked||";
    static final int MIB = 1 << 20;

    @TempDir static Path directory;
    static TestCluster cluster;
    private static int sites;

    String site;

    @BeforeAll
    static void start() {
        cluster =
                TestCluster.of(
                        TestCluster.oneNode()
                                .workers(1)
                                .workerLabel(0, "inside")
                                .frontEnds(1)
                                .separate(true)
                                .frontEndProperty("berth.front.idle.timeout", "8s")
                                .frontEndProperty(
                                        "berth.front.access.log",
                                        directory.resolve("access.log").toString())
                                .frontEndProperty(
                                        FrontEndSettings.METRICS_ADDRESS,
                                        "127.0.0.1:" + new FreePorts().next())
                                .nodeProperty(
                                        HttpAddress.KEY, "127.0.0.1:" + new FreePorts().next()));
        cluster.local().frontEnds().awaitReady();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    Wire.Server attach(final String options, final Wire.Script script) throws IOException {
        final Wire.Server server = cluster.own(new Wire.Server(script));
        site = "s" + ++sites;
        cluster.berthByAddress()
                .ok(("servers attach " + site + " " + server.address() + " " + options).strip());
        cluster.berthByAddress().ok("routes add %s ANY $default %1$s".formatted(site));
        return server;
    }

    Wire request(final String line, final String headers) throws IOException {
        return cluster.own(Wire.request(cluster.port(0), site, line, headers));
    }

    static void assertStatus(final int status, final String head) {
        assertTrue(head.startsWith("HTTP/1.1 " + status), head);
    }

    JsonNode logged(final String path) {
        final AtomicReference<JsonNode> found = new AtomicReference<>();
        cluster.await(
                "a line for " + path,
                () -> {
                    TestCluster.read(directory.resolve("access.log"))
                            .lines()
                            .filter(
                                    line ->
                                            line.contains('"' + site + '.')
                                                    && line.contains('"' + path + '"')
                                                    && line.endsWith("}"))
                            .forEach(line -> found.set(TestCluster.parse(line)));
                    return found.get() != null;
                });
        return found.get();
    }

    Program curl(final String path, final Object... more) {
        Program.require("curl");
        final List<Object> words = new ArrayList<>(List.of(more));
        words.addAll(List.of("-H", "Host: " + site + ".default.localhost", cluster.url(0) + path));
        return Program.of("curl --silent --noproxy * --http2-prior-knowledge", words.toArray());
    }
}
