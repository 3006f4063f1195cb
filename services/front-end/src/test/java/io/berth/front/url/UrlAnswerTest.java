package io.berth.front.url;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.http.Chunks;
import io.berth.front.http.Response;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class UrlAnswerTest implements Chunks {
    private static final String PRELUDE =
            "{\"statusCode\":202,\"headers\":{\"content-type\":\"text/html\"},\"cookies\":[\"a\",\"b\"]}"
                    + "\0".repeat(8);

    private final Deque<String> parts = new ArrayDeque<>();
    private final CompletableFuture<byte[]> later = new CompletableFuture<>();
    private final List<String> reasons = new ArrayList<>();
    private boolean isAbandoned;

    @Override
    public CompletableFuture<byte[]> next() {
        return parts.isEmpty()
                ? later
                : CompletableFuture.completedFuture(parts.poll().getBytes(UTF_8));
    }

    @Override
    public void abandon() {
        isAbandoned = true;
    }

    @Test
    void shouldFindThePreludeWhereverItIsCutAndAnswerBeforeTheEnd() {
        for (int cut = 1; cut <= PRELUDE.length(); cut++) {
            parts.addAll(List.of(PRELUDE.substring(0, cut), PRELUDE.substring(cut) + "\0body"));
            final Response answer = streamedWithPrelude().getNow(null);
            assertEquals(202, answer.status());
            assertEquals(List.of("text/html"), answer.headers().getAll("Content-Type"));
            assertEquals(List.of("a", "b"), answer.headers().getAll("Set-Cookie"));
            assertEquals("\0body", new String(answer.chunks().next().getNow(null), UTF_8));
            assertSame(later, answer.chunks().next());
        }
    }

    @Test
    void shouldTakeThePreludeOffAResultThatComesWhole() {
        final Response answer =
                UrlAnswer.whole(
                        Integration.FUNCTION_URL,
                        UrlAnswer.WITH_PRELUDE,
                        (PRELUDE + "body").getBytes(UTF_8),
                        reasons::add);
        assertEquals("202 body", answer.status() + " " + new String(answer.body(), UTF_8));
    }

    @Test
    void shouldGiveUpAPreludeWithoutEnd() {
        parts.addAll(Collections.nCopies(5_000, "    "));
        assertEquals(502, streamedWithPrelude().getNow(null).status());
        assertTrue(isAbandoned);
        assertTrue(reasons.get(0).contains("8 zero bytes"), reasons.toString());
    }

    @Test
    void shouldSayThatAStreamEndedInItsPrelude() {
        parts.add("{");
        later.complete(null);
        assertEquals(502, streamedWithPrelude().getNow(null).status());
        assertEquals(
                List.of("the stream ended before its status and headers were complete"), reasons);
    }

    @Test
    void shouldAnswer502WhereTheFunctionFailsBeforeItsFirstByte() {
        final CompletableFuture<Response> answer =
                UrlAnswer.streamed(Integration.FUNCTION_URL, "", this, reasons::add);
        later.completeExceptionally(new IOException());
        assertEquals(502, answer.getNow(null).status());
    }

    private Response whole(final String result) {
        return UrlAnswer.whole(
                Integration.FUNCTION_URL,
                "",
                result.replace('\'', '"').getBytes(UTF_8),
                reasons::add);
    }

    @Test
    void shouldKeepTheStatusAndCookiesWhateverTheBodyHolds() {
        for (final String body :
                List.of("[1]", "[NaN]", "[" + "{\"é\":1.10},".repeat(25_000) + "1]")) {
            final Response answer =
                    whole(
                            "{'body': "
                                    + body
                                    + " , 'statusCode': 422, 'cookies': ['s=1'], 'isBase64Encoded':false}");
            assertEquals(
                    List.of(422, List.of("s=1"), body),
                    List.of(
                            answer.status(),
                            answer.headers().getAll("Set-Cookie"),
                            new String(answer.body(), UTF_8)));
        }
    }

    @Test
    void shouldPassOnALargeResultOnlyIfItIsNotAResponse() {
        final String many = "[" + "1,".repeat(100_000) + "1]";
        final String plain = "{\"body\":" + many + "}";
        assertEquals(plain, new String(whole(plain).body(), UTF_8));
        assertEquals(
                "a",
                new String(
                        whole("{'other':" + many + ",'body':'a','statusCode':200}").body(), UTF_8));
        assertEquals(502, whole("{'statusCode':200,'cookies':" + many + "}").status());
        assertEquals(
                502,
                whole("{'body':" + "[".repeat(2_000) + "]".repeat(2_000) + ",'statusCode':200}")
                        .status());
    }

    private CompletableFuture<Response> streamedWithPrelude() {
        return UrlAnswer.streamed(
                Integration.FUNCTION_URL, UrlAnswer.WITH_PRELUDE, this, reasons::add);
    }
}
