package io.berth.system.lambda;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.concurrent.Await;
import io.berth.proof.harness.Harness;
import io.berth.testing.Program;
import io.berth.transport.FreePorts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * otel-tui, a trace viewer that embeds the OpenTelemetry Collector and its OTLP receiver. It shows
 * what it has received only on a terminal, so it runs in tmux, where a test reads its screen.
 */
final class TraceViewer implements AutoCloseable {
    /** A row of the timeline: the indentation, which gives the depth, and the span's name. */
    private static final Pattern SPAN =
            Pattern.compile("(?m)^[│║]{2}( *└)?[▼ ]([a-z][a-z -]*) [\\d.]+[nµm]?s +│");

    private final Path home;
    private final int port;
    private final ProcessHandle process;

    TraceViewer(final Path home) {
        Program.require("tmux");
        this.home = home;
        final FreePorts ports = new FreePorts();
        port = ports.next();
        final String pid =
                tmux(
                        "new-session",
                        "-d",
                        "-P",
                        "-F",
                        "#{pane_pid}",
                        "-x",
                        "400",
                        "-y",
                        "70",
                        Program.require("otel-tui"),
                        "--host=127.0.0.1",
                        "--http=" + port,
                        "--grpc=" + ports.next(),
                        "--disable-internal-metrics");
        process = ProcessHandle.of(Long.parseLong(pid.strip())).orElseThrow();
    }

    String url() {
        return "http://127.0.0.1:" + port;
    }

    void press(final String key) {
        tmux("send-keys", key);
    }

    /** Waits until the screen shows all these texts, and returns it. */
    String await(final String... texts) {
        assertTrue(
                Await.until(
                        Harness.LIMIT,
                        Duration.ofMillis(100),
                        () -> Stream.of(texts).allMatch(screen()::contains)),
                () -> List.of(texts) + " not in:\n" + screen());
        return screen();
    }

    /** Returns the names in the timeline, indented by one space for each ancestor. */
    List<String> spanTree() {
        return SPAN.matcher(screen())
                .results()
                .map(
                        row ->
                                " ".repeat(row.group(1) == null ? 0 : row.group(1).length())
                                        + row.group(2))
                .toList();
    }

    private String screen() {
        return tmux("capture-pane", "-p");
    }

    private String tmux(final String... arguments) {
        return ClientScripts.isolated(
                        home,
                        "tmux",
                        "-u",
                        "-f",
                        "/dev/null",
                        "-S",
                        home.resolve("tmux"),
                        arguments)
                .variable("LANG", "C.UTF-8")
                .run()
                .text();
    }

    /** Kills the viewer itself, because the collector survives the SIGHUP that tmux would send. */
    @Override
    public void close() {
        process.destroyForcibly();
        tmux("kill-server");
    }
}
