package io.berth.front.url;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.aws.FunctionName;
import io.berth.client.InvocationResult;
import io.berth.client.InvokeOptions;
import io.berth.client.ResultStream;
import io.berth.client.protocol.ClientEnd;
import io.berth.client.protocol.EndReason;
import io.berth.front.http.HeaderAuthenticator;
import io.berth.front.http.HttpLimits;
import io.berth.front.http.Peer;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.front.invoke.ResultDraft;
import io.berth.front.invoke.Streams;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.trace.Tracer;
import io.berth.invoker.Invocation;
import io.berth.invoker.Invoker;
import io.berth.json.Json;
import io.berth.routes.Cors;
import java.io.IOException;
import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UrlRoutesTest implements Invoker, HeaderAuthenticator {
    private static final String URL =
            new FunctionUrl(new FunctionName("a shop", "", "f", "live"), "0".repeat(32)).path();

    private final List<Invocation> calls = new CopyOnWriteArrayList<>();
    private final List<String> notes = new CopyOnWriteArrayList<>();
    private volatile UrlSettings settings = new UrlSettings(true, false, null);
    private volatile String result = "1";
    private volatile EndReason refusal = EndReason.NONE;
    private final Routes routes = new Routes();
    @AutoClose private Served served;

    @BeforeEach
    void serve() throws IOException {

        new UrlRoutes(
                        new UrlDirectory(
                                function -> new UrlDirectory.Entry("0".repeat(32), settings),
                                LeaderWatch.OFF),
                        new HttpCalls(
                                this,
                                new Streams(this, 0),
                                InvokeOptions.defaults(),
                                (call, ended, text) -> notes.add(text),
                                Tracer.OFF))
                .addTo(routes);
        served = new Served(routes, this, Served.ROOMY);
    }

    @Override
    public CompletableFuture<InvocationResult> invoke(final Invocation call) {
        calls.add(call);
        return CompletableFuture.completedFuture(
                new ResultDraft()
                        .build(
                                refusal == EndReason.NONE ? ClientEnd.RAN : ClientEnd.NOT_RUN,
                                refusal,
                                result.replace('\'', '"')));
    }

    @Override
    public CompletableFuture<ResultStream> stream(final Invocation call) {
        throw new AssertionError("no URL here streams");
    }

    private List<String> event(final String... pointers) throws IOException {
        final JsonNode event = Json.MAPPER.readTree(calls.get(calls.size() - 1).payload());
        return Stream.of(pointers).map(one -> event.at(one).asText()).toList();
    }

    @Test
    void shouldMakeAnEventOfTheFormat2() throws IOException {
        final Peer.Answer answer =
                served.ask(
                        "POST " + URL + "/pa%2Fth/?q=a&q=%2Fb",
                        "{}",
                        "Content-Type: application/json",
                        "Cookie: a=1; b=2",
                        "X-Two: A",
                        "x-two: B",
                        "amz-sdk-invocation-id: 1");
        assertEquals(
                List.of(
                        "2.0",
                        "/pa%2Fth/",
                        "q=a&q=%2Fb",
                        "a,/b",
                        "b=2",
                        "A,B",
                        URL,
                        "POST",
                        "{}",
                        "false"),
                event(
                        "/version",
                        "/rawPath",
                        "/rawQueryString",
                        "/queryStringParameters/q",
                        "/cookies/1",
                        "/headers/x-two",
                        "/headers/x-forwarded-prefix",
                        "/requestContext/http/method",
                        "/body",
                        "/isBase64Encoded"));
        assertEquals("a shop/f:live", calls.get(0).target());
        assertNull(calls.get(0).sdkInvocationId());
        assertTrue(answer.headers().get("Content-Security-Policy").startsWith("sandbox"));
        served.ask("PUT " + URL, "ÿ", "Content-Type: text/plain");
        assertEquals(List.of("/", "/w==", "true"), event("/rawPath", "/body", "/isBase64Encoded"));
        assertEquals(413, served.ask("PUT " + URL, "x".repeat(5 << 20)).status());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'hello': 'world'}|200 {'hello':'world'}",
                "['hello', 3.10, true]|200 ['hello',3.10,true]",
                "'hello'|200 hello",
                "null|200 null",
                "1 no JSON|200 1 no JSON",
                "{'statusCode':'404','body':'gone'}|404 gone",
                "{'statusCode':200,'body':'aGk=','isBase64Encoded':true}|200 hi",
                "{'statusCode':200,'body':'all','headers':{'Content-Length':1}}|200 all",
                "{'statusCode':101}|502 Internal Server Error",
                "{'statusCode':200,'body':'a','isBase64Encoded':true}|502 Internal Server Error",
                "{'statusCode':200,'headers':{'a':'b\\r\\nc: d'}}|502 Internal Server Error",
                "{'statusCode':200,'headers':{'a b':'c'}}|502 Internal Server Error"
            })
    void shouldAnswerWithWhatTheFunctionReturns(final String returned, final String answer)
            throws IOException {
        result = returned;
        assertEquals(answer.replace('\'', '"'), served.ask("GET " + URL, "").summary());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'statusCode':'OK'}|statusCode must be from 200 to 599, but is \"OK\"",
                "{'statusCode':200,'body':'a','isBase64Encoded':true}|the body is not base64",
                "{'statusCode':200,'headers':{'Content Type':'a'}}|the header 'Content Type' has",
                "{'statusCode':200,'cookies':['a\\nb']}|the header 'Set-Cookie' has"
            })
    void shouldSayWhyAResponseIsInvalid(final String returned, final String reason)
            throws IOException {
        result = returned;
        assertEquals(502, served.ask("GET " + URL, "").status());
        assertEquals(1, notes.size());
        assertTrue(notes.get(0).contains(reason), notes.get(0));
    }

    @Test
    void shouldNoteAFailedCall() throws IOException {
        refusal = EndReason.START_FAILED;
        assertEquals(502, served.ask("GET " + URL, "").status());
        assertEquals(List.of("a call of the function URL failed: "), notes);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "HEAD|200,'headers':{'Content-Length':'1234'}|1234",
                "HEAD|200,'headers':{'Content-Length':'many'}|",
                "HEAD|200|",
                "HEAD|200,'body':'four'|4",
                "GET|304|",
                "GET|304,'headers':{'Content-Length':1234}|1234",
                "GET|204,'body':'four','headers':{'Content-Length':4}|",
                "GET|200,'headers':{'Content-Length':1234}|0"
            })
    void shouldNotTakeTheLengthFromABodyThatIsNotSent(
            final String method, final String returned, final String length) throws IOException {
        result = "{'statusCode':" + returned + "}";
        final Peer peer = served.connect();
        for (int i = 0; i < 2; i++) {
            final Peer.Answer answer = peer.send(Peer.request(method + ' ' + URL, "")).head();
            assertEquals(returned.substring(0, 3), Integer.toString(answer.status()));
            assertEquals(length, answer.headers().get("Content-Length"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "//hello,/hello,/hello",
        "//,/,/",
        "/a//b/,/a//b/,/a//b/",
        "/a+b%20%C3%A4%25Ft,/a+b%20%C3%A4%25Ft,/a+b \u00e4%Ft",
        "/100%,/100%,/100%"
    })
    void shouldStartThePathWithOneSlashAndDecodeIt(
            final String rest, final String raw, final String decoded) throws IOException {
        served.ask("GET " + URL + rest, "");
        assertEquals(List.of(raw, decoded), event("/rawPath", "/requestContext/http/path"));
    }

    @Test
    void shouldGiveEventAndCallTheSameTraceId() throws IOException {
        served.ask("GET " + URL, "");
        final String made = calls.get(0).options().attributes().traceId();
        assertTrue(made.matches("Root=1-[0-9a-f]{8}-[0-9a-f]{24}"), made);
        assertEquals(List.of(made), event("/headers/x-amzn-trace-id"));

        served.ask("GET " + URL, "", "X-Amzn-Trace-Id: Root=own");
        assertEquals(List.of("Root=own"), event("/headers/x-amzn-trace-id"));
    }

    @Test
    void shouldCountTheEventAsBodyMemoryUntilTheAnswer() throws IOException {
        served.close();
        served = new Served(routes, this, new HttpLimits(100, 100_000, Served.ROOMY.idleNs()));
        assertEquals(429, served.ask("PUT " + URL, "x".repeat(45_000)).status());
        assertEquals(List.of(), calls);
        for (int i = 0; i < 3; i++) {
            assertEquals(200, served.ask("PUT " + URL, "x".repeat(30_000)).status());
        }
    }

    @Test
    void shouldLetOnlyKeysOfItsTenantCallAUrlThatIsNotPublic() throws IOException {
        settings = new UrlSettings(false, false, null);
        assertEquals(403, served.ask("GET " + URL, "", "Tenant: a shop").status());
        assertEquals(
                403, served.ask("GET " + URL, "", "Tenant: other", "Authorization: key").status());
        assertEquals(List.of(), calls);
        assertEquals(
                200, served.ask("GET " + URL, "", "Tenant: a shop", "Authorization: key").status());
        assertEquals(
                List.of("key", ""),
                event("/requestContext/authorizer/iam/accessKey", "/headers/authorization"));
    }

    @Test
    void shouldNameThePermissionThatAClosedUrlLacks() throws IOException {
        settings = new UrlSettings(false, false, null, false, true, null);
        final Peer.Answer answer = served.ask("GET " + URL, "");
        assertEquals(403, answer.status());
        assertTrue(answer.body().contains("lambda:InvokeFunctionUrl"), answer::body);
        assertEquals(List.of(), calls);
    }

    @Test
    void shouldAnswerPreflightsItselfAndLetAllowedOriginsReadRefusals() throws IOException {
        final String allowed = "Access-Control-Allow-Origin";
        settings =
                new UrlSettings(
                        true,
                        false,
                        new Cors(
                                List.of("http://a"),
                                List.of("PUT"),
                                List.of(),
                                List.of(),
                                false,
                                Cors.NO_MAX_AGE));
        assertEquals("http://a", preflight("http://a", "PUT").get(allowed));
        assertNull(preflight("http://a", "DELETE").get(allowed));
        assertNull(preflight("http://ab", "PUT").get(allowed));
        assertEquals(List.of(), calls);
        refusal = EndReason.FUNCTION_CONCURRENCY;
        final Peer.Answer refused = served.ask("PUT " + URL, "", "Origin: http://a");
        assertEquals("429 http://a", refused.status() + " " + refused.headers().get(allowed));
    }

    private Map<String, String> preflight(final String origin, final String method)
            throws IOException {
        final String asked = "Access-Control-Request-Method: " + method;
        return served.ask("OPTIONS " + URL, "", "Origin: " + origin, asked).headers();
    }

    @Test
    void shouldRefuseAnUnknownUrlBeforeItsBodyIsSent() throws IOException {
        final String head = "PUT %s HTTP/1.1\r\nContent-Length: 6000000\r\n\r\n";
        for (final String unknown : List.of(URL.replace('0', '1'), "/url/x/nothing/0123/")) {
            assertEquals(403, served.send(head.formatted(unknown)).answer().status());
        }
    }

    @Test
    void shouldChargeAPublicUrlToItsTenantAndAnUnsignedRequestForAnotherToNone()
            throws IOException {
        served.close();
        served = new Served(routes, this, new HttpLimits(100, 1 << 20, Served.ROOMY.idleNs()));
        final String body = "x".repeat(100_000);
        assertEquals(200, served.ask("PUT " + URL, body).status());

        settings = new UrlSettings(false, false, null);
        final String other = "PUT " + URL.replace("live", "other");
        assertEquals(429, served.ask(other, body).status());
        assertEquals(200, served.ask(other, body, "Tenant: a shop", "Authorization: key").status());
    }
}
