package io.berth.proof.load;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.berth.concurrent.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sends calls over one connection to a server that does what the function's name says. */
class HttpLoadTargetTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    private final List<LoadCall> ended = new ArrayList<>();
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/2015-03-31/functions/", HttpLoadTargetTest::answer);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private static void answer(final HttpExchange exchange) throws IOException {
        final String payload = new String(exchange.getRequestBody().readAllBytes(), US_ASCII);
        final String function = exchange.getRequestURI().getPath().split("/")[3];
        switch (function) {
            case "C", "W" -> send(exchange, 200, '"' + function + payload.substring(1));
            case "damages" -> send(exchange, 200, "\"W" + payload.substring(1).replace('x', 'y'));
            case "throws" -> {
                exchange.getResponseHeaders().add("X-Amz-Function-Error", "Unhandled");
                send(exchange, 200, "{}");
            }
            case "closes" -> throw new IOException("The server closes the connection.");
            case "hangs" -> {}
            default -> send(exchange, Integer.parseInt(function), "{}");
        }
    }

    private static void send(final HttpExchange exchange, final int status, final String body)
            throws IOException {
        exchange.sendResponseHeaders(status, body.length());
        exchange.getResponseBody().write(body.getBytes(US_ASCII));
        exchange.close();
    }

    /** Calls each function once, and returns the number of damaged results. */
    private int call(final long dueNs, final Duration deadline, final String... functions) {
        try (HttpLoadTarget target =
                new HttpLoadTarget(
                        server.getAddress(),
                        null,
                        1,
                        new EchoCalls(List.of(functions), 30),
                        deadline)) {
            target.listener(ended::add);
            for (int i = 0; i < functions.length; i++) {
                target.invoke(i, i, 0, dueNs);
            }
            assertTrue(
                    Await.until(
                            LIMIT, () -> target.poll() >= 0 && ended.size() == functions.length),
                    ended::toString);
            return target.damagedResults();
        }
    }

    private List<String> outcomes() {
        return ended.stream()
                .map(call -> call.index() + " " + call.endText() + " " + call.kind())
                .toList();
    }

    @Test
    void shouldGiveEveryCallOneOutcomeAndCountFromWhenItWasDue() {
        final long dueNs = System.nanoTime() - 5_000_000_000L;
        assertEquals(1, call(dueNs, LIMIT, "C", "throws", "429", "409", "closes", "damages", "W"));
        assertEquals(
                List.of(
                        "0 RAN COLD",
                        "1 RAN(FUNCTION_ERROR) NONE",
                        "2 NOT_RUN(NO_CAPACITY) NONE",
                        "3 UNKNOWN(OTHER) NONE",
                        "4 UNKNOWN(OTHER) NONE",
                        "5 RAN NONE",
                        "6 RAN WARM"),
                outcomes());
        assertTrue(ended.stream().allMatch(call -> call.startNs() == dueNs));
    }

    @Test
    void shouldEndACallThatGetsNoResponseAtItsDeadline() {
        call(System.nanoTime(), Duration.ofMillis(1), "hangs");
        assertEquals(List.of("0 UNKNOWN(DEADLINE) NONE"), outcomes());
    }
}
