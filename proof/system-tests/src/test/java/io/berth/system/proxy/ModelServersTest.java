package io.berth.system.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.storage.Sha256;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Servers of llama.cpp with a tiny random model, and the OpenAI SDK, with a pool between them. */
@Tag("long")
@Timeout(600)
class ModelServersTest {
    private static final Path PROGRAMS = Path.of("src/test/resources/proxy").toAbsolutePath();

    private final FreePorts ports = new FreePorts();

    @TempDir private Path directory;

    private TestCluster cluster;
    private Path python;
    private String url;

    @AfterEach
    void stop() {
        CloseHelper.close(cluster);
    }

    private Program isolated(final String words, final Object... arguments) {
        return Program.of(words, arguments)
                .in(directory)
                .environment(variables -> variables.keySet().retainAll(List.of("PATH")))
                .variable("HOME", directory);
    }

    /** Starts a server, and returns its line of the pool's file. */
    private String serve(final String model) {
        final int port = ports.next();
        final Process server =
                isolated(
                                "llama-server --offline --model model.gguf --threads 1 --parallel 1 --host 127.0.0.1 --port",
                                port,
                                "--alias",
                                model)
                        .start(directory.resolve(port + ".log"));
        cluster.own((AutoCloseable) () -> Program.kill(server));
        return "  - {url: '127.0.0.1:%d', models: ['%s']}\n".formatted(port, model);
    }

    private void apply(final String servers) throws IOException {
        final String file =
                """
            pool: llm
            protocol: openai
            health: /health
            queue: {timeout: 5s}
            teams:
              chat: {keys: 'sha256:%s', priority: high}
              batch: {keys: 'sha256:%s', priority: low, limit: 1}
            servers:
            """
                        .formatted(
                                Sha256.of("chat-key".getBytes(UTF_8)),
                                Sha256.of("batch-key".getBytes(UTF_8)));
        cluster.berthByAddress()
                .ok(
                        "apply --wait 2m",
                        Files.writeString(directory.resolve("llm.yaml"), file + servers));
    }

    private void run(final String job) {
        isolated(python.toString(), PROGRAMS.resolve("openai_jobs.py"), url, job).ok();
    }

    @Test
    void shouldDoTheJobsOfTwoTeamsWithTwoModels() throws Exception {
        // The SDK and the library for the model are installed beside the server.
        python = Path.of(Program.require("llama-server")).toRealPath().resolveSibling("python");
        assumeTrue(
                Files.exists(python)
                        && isolated(python + " -c", "import gguf, openai").run().code() == 0,
                "Python's gguf and openai are missing");
        isolated(python.toString(), PROGRAMS.resolve("tiny_model.py"), "model.gguf", 1).ok();
        final Path log = directory.resolve("access.log");
        cluster =
                TestCluster.of(
                        TestCluster.productionNodes()
                                .workers(1)
                                .frontEnds(1)
                                .separate(true)
                                .frontEndProperty("berth.front.access.log", log.toString()));
        cluster.local().frontEnds().awaitReady();
        final String kept = serve("alpha") + serve("org/beta:q4");
        final String replaced = serve("alpha");
        apply(kept + replaced);
        url =
                cluster.url(0)
                        + TestCluster.parse(
                                        cluster.berthByAddress()
                                                .ok("functions url llm --auth none --json"))
                                .path("path")
                                .asText()
                        + "v1";

        Stream.of("models", "conversations", "streams").forEach(this::run);
        final CompletableFuture<Void> changed =
                CompletableFuture.runAsync(
                        () -> {
                            try {
                                final String added = serve("alpha");
                                apply(kept + replaced + added);
                                cluster.berthByAddress().ok("cluster step-down");
                                apply(kept + added);
                            } catch (final IOException ex) {
                                throw new UncheckedIOException(ex);
                            }
                        });
        do {
            run("load");
        } while (!changed.isDone());
        changed.join();

        final List<JsonNode> served =
                Files.readAllLines(log).stream()
                        .filter(line -> line.endsWith("}"))
                        .map(TestCluster::parse)
                        .filter(line -> line.has("server") && !line.has("reason"))
                        .toList();
        assertTrue(
                served.size() > 20
                        && served.stream()
                                .allMatch(
                                        line ->
                                                line.path("completionTokens").asInt() == 8
                                                        && line.has("team")
                                                        && line.has("model")),
                served::toString);
        final String soak =
                Berth.BERTH.ok(
                        "soak --rate 0.5 --warm-up 2s --duration 6s --url",
                        url + "/chat/completions",
                        "--header",
                        "Authorization: Bearer chat-key",
                        "--payload",
                        "{\"model\":\"alpha\",\"stream\":true,\"max_tokens\":8,\"grammar\":\"root ::= [a-z]+\",\"messages\":[{\"role\":\"user\",\"content\":\"Hi\"}]}");
        assertTrue(soak.contains("3 completed") && soak.contains("time to the first byte"), soak);
    }
}
