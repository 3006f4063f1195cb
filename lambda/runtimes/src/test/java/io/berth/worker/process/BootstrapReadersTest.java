package io.berth.worker.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.berth.worker.runtime.HostPrograms;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The bootstraps read HTTP by themselves. Here it is random, and cut at random places. */
@Tag("long")
class BootstrapReadersTest {
    /** The bootstraps know the worker's own form by its bytes, and parse any other. */
    private static final List<String> ACCEPTED =
            List.of(
                    new String(RuntimeAnswers.ACCEPTED.head(), UTF_8)
                            + new String(RuntimeAnswers.ACCEPTED.body(), UTF_8),
                    "HTTP/1.1 202 Accepted\r\nContent-Length: 2\r\n\r\n{}");

    private static final List<String> LOOKALIKES =
            List.of("x", "7", "HTTP/1.1 200 OK", "Content-Length: 1");
    private static final Path BOOTSTRAPS =
            Path.of("src/main/resources/io/berth/worker/process").toAbsolutePath();
    private static final int PATIENCE_MS = 60_000;

    private final Random random = new Random(1);

    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource({"python3, 1", "python3, 8", "node, 1", "node, 8", "java, 1"})
    void shouldReadEveryEventWhereverItIsCut(final String program, final int slots)
            throws IOException {
        try (ServerSocket api = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            api.setSoTimeout(PATIENCE_MS);
            final Process process = start(program, slots, api.getLocalPort());
            try (Socket runtime = api.accept()) {
                runtime.setSoTimeout(PATIENCE_MS);
                runtime.setTcpNoDelay(true);
                final BufferedReader in =
                        new BufferedReader(new InputStreamReader(runtime.getInputStream(), UTF_8));
                for (int round = 0; round < 300; round++) {
                    final Set<String> words = sendEvents(runtime.getOutputStream(), slots);
                    while (!words.isEmpty()) {
                        final String line = in.readLine();
                        assertFalse(line == null || line.contains("/error"), "round " + round);
                        assertTrue(
                                !line.startsWith("\"") || words.remove(line.split("\"")[1]), line);
                    }
                }
            } finally {
                process.destroyForcibly().onExit().join();
            }
        }
    }

    @Test
    void shouldSendWholeResultsInOrderWhenNodeFindsItsSocketFull() throws IOException {
        final int calls = 600; // Their results are more than the buffers of a socket hold.
        final IntFunction<String> body = i -> '"' + Integer.toString(i) + "€".repeat(6_000) + '"';
        try (ServerSocket api = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            api.setSoTimeout(PATIENCE_MS);
            final Process process = start("node", 1, api.getLocalPort());
            try (Socket runtime = api.accept()) {
                runtime.setSoTimeout(PATIENCE_MS);
                for (int i = 0; i < calls; i++) {
                    runtime.getOutputStream().write(event(i, body.apply(i)).getBytes(UTF_8));
                }

                final BufferedReader in =
                        new BufferedReader(new InputStreamReader(runtime.getInputStream(), UTF_8));
                for (int i = 0; i < calls; ) {
                    final String line = in.readLine();
                    if (line.startsWith("\"")) {
                        assertTrue(line.startsWith(body.apply(i++) + "GET "), "result " + i);
                    }
                }
            } finally {
                process.destroyForcibly().onExit().join();
            }
        }
    }

    /** Each exported value would stay in memory, so later ones only look like variables. */
    @Test
    void shouldStopExportingTraceIdsThatNodeStillSees() throws IOException {
        final int exported = 10_000;
        try (ServerSocket api = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            api.setSoTimeout(PATIENCE_MS);
            final Process process = start("node", 1, api.getLocalPort());
            try (Socket runtime = api.accept()) {
                runtime.setSoTimeout(PATIENCE_MS);
                final BufferedReader in =
                        new BufferedReader(new InputStreamReader(runtime.getInputStream(), UTF_8));
                for (int i = 1; i <= exported + 2; i++) {
                    final String asked = i < exported ? "\"trace\"" : "\"traces\"";
                    runtime.getOutputStream().write(event(i, asked).getBytes(UTF_8));
                    String line = in.readLine();
                    while (!line.startsWith("\"")) {
                        line = in.readLine();
                    }
                    final String more = i < exported ? "" : " Root=" + i + " " + (i == exported);
                    assertEquals("Root=" + i + more, line.split("\"")[1]);
                }
            } finally {
                process.destroyForcibly().onExit().join();
            }
        }
    }

    private static String event(final int id, final String body) {
        return String.join(
                "\r\n",
                "HTTP/1.1 200 OK",
                "Content-Length: " + body.getBytes(UTF_8).length,
                "Lambda-Runtime-Aws-Request-Id: " + id,
                "Lambda-Runtime-Deadline-Ms: 0",
                "Berth-Invocation-Id: 1",
                "Lambda-Runtime-Trace-Id: Root=" + id,
                "",
                body);
    }

    /** Each event is a JSON string between blank lines. Returns those strings. */
    private Set<String> sendEvents(final OutputStream out, final int count) throws IOException {
        final Set<String> words = new HashSet<>();
        final StringBuilder answers = new StringBuilder();
        for (int i = 0; i < count; i++) {
            final String word =
                    i + LOOKALIKES.get(random.nextInt(LOOKALIKES.size())).repeat(upToBits(8));
            final String body = "\r\n".repeat(upToBits(16)) + '"' + word + "\"\r\n\r\n";
            words.add(word);
            answers.append(event(i, body)).append(ACCEPTED.get(random.nextInt(2)));
        }
        final InputStream bytes = new ByteArrayInputStream(answers.toString().getBytes(UTF_8));
        final int bits = random.nextInt(6, 18);
        while (bytes.available() > 0) {
            out.write(bytes.readNBytes(1 + upToBits(bits)));
        }
        return words;
    }

    private int upToBits(final int bits) {
        return random.nextInt(1 << random.nextInt(bits + 1));
    }

    private Process start(final String program, final int slots, final int port)
            throws IOException {
        assumeTrue(
                program.equals("java") || !HostPrograms.onPath(program).isEmpty(),
                program + " is not installed");
        for (final String file : List.of("probe.py", "probe.cjs")) {
            Files.write(directory.resolve(file), RealProcesses.resource("functions/" + file));
        }
        final ProcessBuilder command =
                switch (program) {
                    case "python3" ->
                            new ProcessBuilder(program, "-Bs", BOOTSTRAPS + "/python/bootstrap.py");
                    case "node" -> new ProcessBuilder(program, BOOTSTRAPS + "/node/bootstrap.cjs");
                    default -> RealProcesses.isolatedProbe();
                };
        command.environment()
                .putAll(
                        Map.of(
                                "AWS_LAMBDA_RUNTIME_API",
                                "127.0.0.1:" + port,
                                "AWS_LAMBDA_MAX_CONCURRENCY",
                                Integer.toString(slots),
                                "LAMBDA_TASK_ROOT",
                                directory.toString(),
                                "_HANDLER",
                                "probe.handler"));
        return command.directory(directory.toFile()).start();
    }
}
