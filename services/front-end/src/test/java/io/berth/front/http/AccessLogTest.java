package io.berth.front.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.json.Json;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AccessLogTest {
    private final List<String> complaints = new ArrayList<>();
    private Path file;
    private AccessLog accessLog;
    @AutoClose private Served served;

    @BeforeEach
    void serve(@TempDir final Path directory) throws IOException {
        file = Files.createDirectory(directory.resolve("logs")).resolve("access.log");
        accessLog = new AccessLog(file, 1, complaints::add);
        final Routes routes = new Routes();
        routes.add(
                "*",
                "/url/*",
                request ->
                        CompletableFuture.completedFuture(Response.of(200, null, request.body())));
        served =
                new Served(
                        routes,
                        server -> {
                            server.logTo(accessLog);
                            server.trust(TrustedProxies.parse("127.0.0.1"));
                        });
    }

    private static List<String> fields(final String line, final String... names)
            throws IOException {
        final JsonNode json = Json.MAPPER.readTree(line);
        return Stream.of(names).map(name -> json.path(name).asText()).toList();
    }

    @Test
    void shouldWriteAnEscapedLineForEachResponseAndNoSecret() throws IOException {
        served.ask("POST /url/shop/f/0123/rest?token=secret", "abc");
        served.ask("GET /\"\u009b", "", "User-Agent: \"\\\u00e4");
        served.send("no request\r\n\r\n").answer();
        accessLog.start();
        accessLog.close();

        final List<String> lines = Files.readAllLines(file);
        assertEquals(3, lines.size());
        assertTrue(lines.stream().allMatch(line -> line.matches("[ -~]+")), lines::toString);
        assertEquals(
                List.of("127.0.0.1", "default", "POST", "/url/shop/f/-/rest", "200", "3", "3"),
                fields(
                        lines.get(0),
                        "source",
                        "tenant",
                        "method",
                        "path",
                        "status",
                        "requestBytes",
                        "responseBytes"));
        assertEquals(
                List.of("/\"\u009b", "\"\\\u00e4", "UnknownOperationException", ""),
                fields(lines.get(1), "path", "userAgent", "error", "tenant"));
        assertEquals(List.of("400"), fields(lines.get(2), "status"));
    }

    @Test
    void shouldKeepOneOlderFile() throws IOException {
        for (int i = 0; i < 3; i++) {
            served.ask("GET /" + i, "");
            accessLog.flush();
        }

        assertEquals(List.of("/2"), fields(Files.readString(file), "path"));
        assertEquals(List.of("/1"), fields(Files.readString(Path.of(file + ".1")), "path"));
    }

    @Test
    void shouldDropAndCountWhatItCannotWrite() throws IOException {
        final Request request =
                new Request(
                        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/"),
                        new InetSocketAddress("127.0.0.1", 1),
                        false,
                        new LoopbackAuthenticator(),
                        TrustedProxies.NONE);
        request.routeBy(new Routes());
        for (int i = 0; i < AccessLog.MAX_WAITING + 5; i++) {
            accessLog.add(request, Response.empty(200), 0);
        }
        assertEquals(5, accessLog.dropped());

        Files.delete(file);
        Files.delete(file.getParent());
        accessLog.flush();
        assertEquals(404, served.ask("GET /lost", "").status());
        accessLog.flush();
        assertEquals(AccessLog.MAX_WAITING + 6, accessLog.dropped());
        assertEquals(1, complaints.size());

        Files.createDirectory(file.getParent());
        served.ask("GET /kept", "");
        accessLog.flush();
        assertEquals(List.of("/kept"), fields(Files.readString(file), "path"));
    }

    @Test
    void shouldLogTheCallerBehindATrustedProxy() throws IOException {
        served.ask("GET /url/a", "", "X-Forwarded-For: 192.0.2.7", "X-Forwarded-Proto: https");
        accessLog.flush();
        assertEquals(
                List.of("192.0.2.7", "https"), fields(Files.readString(file), "source", "scheme"));
    }
}
