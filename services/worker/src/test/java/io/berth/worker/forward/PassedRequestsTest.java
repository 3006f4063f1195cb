package io.berth.worker.forward;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.upstream.RequestWriter;
import io.berth.wire.PassThrough;
import io.berth.wire.ServerAddress;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpRequest;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** In the texts of these tests, | stands for CRLF. */
class PassedRequestsTest {
    private final RequestWriter writer =
            new RequestWriter(new ServerAddress("model:8000/v1/", "ready"));

    private FullHttpRequest pass(final String text) {
        return PassedRequests.read(
                ((char) PassThrough.MARK + text.replace("|", "\r\n")).getBytes(ISO_8859_1), writer);
    }

    private static String headOf(final HttpRequest request) {
        final StringBuilder head =
                new StringBuilder(request.method() + " " + request.uri() + " HTTP/1.1|");
        request.headers()
                .forEach(header -> head.append(header.getKey() + ": " + header.getValue() + "|"));
        return head + "|";
    }

    private static String textOf(final HttpRequest request) {
        return headOf(request)
                + ((FullHttpRequest) request).content().toString(ISO_8859_1).replace("\r\n", "|");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "A: 1|Host: shop|B: 2;A: 1|B: 2|Host: model:443|X-Forwarded-Host: shop",
                "Host: proxy|X-Forwarded-Host: shop;X-Forwarded-Host: shop|Host: model:443",
                "A: 1;A: 1|Host: model:443"
            })
    void shouldNameTheServerInsteadOfTheCallersHostIfAskedTo(
            final String headers, final String sent) {
        final byte[] payload =
                ((char) PassThrough.MARK + "GET /|" + headers + "||")
                        .replace("|", "\r\n")
                        .getBytes(ISO_8859_1);

        assertEquals(
                "GET / HTTP/1.1|" + sent + "||",
                textOf(
                        PassedRequests.read(
                                payload,
                                new RequestWriter(
                                        ServerAddress.ofCode("https://model:443  host")))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "GET /a?b=c||;GET /v1/a?b=c HTTP/1.1|Host: model:8000||",
                "POST /|host: shop||;POST /v1/ HTTP/1.1|host: shop|Content-Length: 0||",
                "GET /|Host: a|X: é||GET /||;GET /v1/ HTTP/1.1|Host: a|X: é|Content-Length: 9||GET /||",
            })
    void shouldPutThePathBelowTheServersAndStateTheLength(final String passed, final String sent) {
        assertEquals(sent, textOf(pass(passed)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "||",
                "GET /",
                "GET||",
                " /||",
                "GET ||",
                "GET http://other/||",
                "GET /a b||",
                "GET /a\nb||",
                "GET /|Content-Length: 0||body",
                "GET /|transfer-encoding: chunked||",
                "GET /|Content-Length : 0||",
                "GET /|Upgrade: h2c||",
                "GET /|A: b\nC: d||",
                "GET /|A: b| folded||",
                "GET /|: b||",
            })
    void shouldRefuseAPayloadThatIsNotExactlyOneRequest(final String passed) {
        assertNull(pass(passed));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/..",
                "/../admin",
                "/a/../../admin",
                "/%2e%2E/admin",
                "/.%2e?a",
                "/..%2fadmin",
                "/..\\admin",
                "/..;/admin"
            })
    void shouldKeepARequestBelowThePathOfTheServersUrl(final String target) {
        assertNull(pass("GET " + target + "||"));
    }

    @Test
    void shouldPassDotsThatCannotLeaveThePathOfTheServersUrl() {
        assertTrue(
                textOf(pass("GET /a..b/...?back=/../||"))
                        .startsWith("GET /v1/a..b/...?back=/../ "));
        final byte[] payload = "\0GET /a/../b\r\n\r\n".getBytes(ISO_8859_1);
        assertTrue(
                textOf(
                                PassedRequests.read(
                                        payload, new RequestWriter(new ServerAddress("model", ""))))
                        .startsWith("GET /a/../b "));
    }

    @Test
    void shouldWriteAHealthCheckAndAnInvoke() {
        assertEquals(
                "GET /ready HTTP/1.1|Host: model:8000|User-Agent: berth-health-check||",
                textOf(writer.healthCheck()));
        assertEquals(
                "POST /v1 HTTP/1.1|Host: model:8000|Content-Type: application/json|Content-Length: 2||{}",
                textOf(writer.invoke("", "{}".getBytes(ISO_8859_1), "id\r\nForged: 1", "")));
    }

    @Test
    void shouldMakeOneWellFormedRequestOrNoneOfAnyDamagedPayload() {
        final Random random = new Random(71);
        final List<String> pieces =
                List.of(
                        "",
                        "|",
                        "\r",
                        "\n",
                        " ",
                        ":",
                        "\0",
                        "\t",
                        "ÿ",
                        "|Content-Length: 1|",
                        "||");
        int accepted = 0;
        for (int i = 0; i < 20_000; i++) {
            final StringBuilder text = new StringBuilder("PUT /a?b|Host: c|X-D: e f||the body");
            for (int edits = 1 + random.nextInt(3); edits > 0; edits--) {
                final int at = random.nextInt(text.length());
                text.replace(at, at + random.nextInt(3), pieces.get(random.nextInt(pieces.size())));
            }
            final FullHttpRequest request = pass(text.toString());
            if (request != null) {
                accepted++;
                final String head = headOf(request);
                assertTrue(
                        head.matches(
                                "[!-~&&[^|]]+ /v1/[^\\x00- |]* HTTP/1.1\\|([!-~&&[^|:]]+:[^\\x00\r\n|]*\\|)+\\|"),
                        head);
                final String rest =
                        head.replace(
                                "|Content-Length: " + request.content().readableBytes() + "||", "");
                assertFalse(rest.toLowerCase(Locale.ROOT).contains("|content-length:"), head);
                assertTrue(request.content().readableBytes() == 0 || !rest.equals(head), head);
            }
        }
        assertTrue(accepted > 2_000, accepted + " payloads were accepted");
    }
}
