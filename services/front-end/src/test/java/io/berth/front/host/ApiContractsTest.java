package io.berth.front.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.http.Peer;
import io.berth.front.http.TrustedProxies;
import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import io.berth.routes.IdentitySource;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.routes.SiteJson;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What differs between REST APIs, HTTP APIs and sites whose kind is unknown. */
class ApiContractsTest {
    private static final String HOST = "web.shop.localhost";
    private static final String ORIGIN = "Origin: https://b.test";
    private static final String TOKEN = "Authorization: good";
    private static final Cors CORS =
            new Cors(
                    List.of("https://a.test", "https://b.test"),
                    List.of("POST"),
                    List.of(),
                    List.of(),
                    false,
                    Cors.NO_MAX_AGE);

    @AutoClose private ServedHosts front;

    @BeforeEach
    void serve() throws IOException {
        front = new ServedHosts(Hosts.LOCAL, new LoopbackAuthenticator());
        front.results.put(
                "auth",
                "{'principalId':'ann','policyDocument':{'Statement':{'Effect':'Allow','Action':'*','Resource':'*'}}}");
    }

    private void put(final ApiKind api, final HttpRoute... routes) {
        final Site site =
                new Site(
                        "web",
                        "app",
                        List.of(),
                        new Site.Stage("prod", Map.of(), List.of()),
                        List.of(routes),
                        api,
                        api == ApiKind.UNKNOWN ? "" : "eu-west-1");
        front.put("shop", SiteJson.parse(SiteJson.of(site)));
    }

    private static HttpRoute open(final PayloadFormat format) {
        return new HttpRoute("ANY", "/{proxy+}", "f", format);
    }

    private static HttpRoute route(final String method, final Authorizer authorizer) {
        return new HttpRoute(method, "/a", "f", PayloadFormat.V1, authorizer, CORS, false);
    }

    private static HttpRoute guarded(final int cacheS) {
        return route(
                "GET",
                new Authorizer.Lambda(
                        "auth",
                        Authorizer.Style.REQUEST_V1,
                        List.of(
                                IdentitySource.AUTHORIZATION,
                                IdentitySource.parse("$context.routeKey")),
                        "",
                        cacheS));
    }

    /** Returns the status and the values of the CORS headers, in the order of their names. */
    private String cors(final String line, final String... headers) throws IOException {
        final Peer.Answer answer = front.ask(line, "", headers);
        return answer.status()
                + answer.headers().entrySet().stream()
                        .filter(one -> one.getKey().startsWith("Access-Control-"))
                        .map(one -> ' ' + one.getValue())
                        .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource({"HTTP,/prod/user/orders,''", "UNKNOWN,/user/orders,a=1"})
    void shouldGiveAnHttpApiTheStageInItsPathAndNoCookieHeader(
            final ApiKind api, final String path, final String cookie) throws IOException {
        put(api, open(PayloadFormat.V2));
        front.ask("GET /user/orders", "", "Cookie: a=1");
        assertEquals(
                List.of(path, path, "user/orders", cookie, "['a=1']"),
                front.fields(
                        0,
                        "/rawPath",
                        "/requestContext/http/path",
                        "/pathParameters/proxy",
                        "/headers/cookie",
                        "/cookies"));
    }

    @ParameterizedTest
    @CsvSource({"HTTP,1.0,/prod/a,500", "REST,'',/a,502", "UNKNOWN,'',/a,502"})
    void shouldUseTheFormat1OfTheApi(
            final ApiKind api, final String version, final String path, final int failure)
            throws IOException {
        put(api, open(PayloadFormat.V1));
        front.results.put("f", "{}");
        assertEquals(failure, front.ask("GET /a", "").status());
        assertEquals(
                List.of(version, "/a", path),
                front.fields(0, "/version", "/path", "/requestContext/path"));
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP,401,'good,GET /a',eu-west-1,''",
        "REST,200,'',eu-west-1,0",
        "UNKNOWN,200,'',us-east-1,''"
    })
    void shouldCallAnAuthorizerAsTheApiDoes(
            final ApiKind api,
            final int withoutToken,
            final String identity,
            final String region,
            final String latency)
            throws IOException {
        put(api, guarded(0));
        assertEquals(withoutToken, front.ask("GET /a", "").status());
        assertEquals(withoutToken == 401, front.calls.isEmpty());
        assertEquals(200, front.ask("GET /a", "", TOKEN).status());
        assertEquals(
                List.of(
                        identity,
                        identity,
                        "arn:aws:execute-api:" + region + ":000000000000:web/prod/GET/a"),
                front.fields(1, "/authorizationToken", "/identitySource", "/methodArn"));
        assertEquals(
                List.of(latency), front.fields(0, "/requestContext/authorizer/integrationLatency"));
        assertEquals(region, front.calls.get(0).function().region());
    }

    @Test
    void shouldNotUseACachedPolicyInAnotherRegion() throws IOException {
        put(ApiKind.UNKNOWN, guarded(300));
        assertEquals(200, front.ask("GET /a", "", TOKEN).status());
        front.results.put("auth", "{'policyDocument':{'Statement':[]}}");
        put(ApiKind.REST, guarded(300));
        assertEquals(403, front.ask("GET /a", "", TOKEN).status());
    }

    @ParameterizedTest
    @CsvSource({"REST,a=1 b=2", "HTTP,b=2", "UNKNOWN,b=2"})
    void shouldSendHeadersThatDifferInCaseOnlyFromARestApi(final ApiKind api, final String cookies)
            throws IOException {
        put(api, open(PayloadFormat.V1));
        front.results.put(
                "f",
                "{'headers':{'set-cookie':'a=1','Set-cookie':'b=2','content-type':'text/html'}}");
        assertEquals(cookies, String.join(" ", front.headers("GET /a", HOST, "Set-Cookie")));
        assertEquals(List.of("text/html"), front.headers("GET /a", HOST, "Content-Type"));
    }

    @ParameterizedTest
    @CsvSource({
        "REST,200,200 true own,200 POST https://b.test,404",
        "HTTP,200 https://b.test,200 https://b.test,204,204 POST https://b.test",
        "UNKNOWN,200 https://b.test,200 true own,204,404"
    })
    void shouldApplyCorsAsTheApiDoes(
            final ApiKind api,
            final String plain,
            final String withOwnHeaders,
            final String unlistedMethod,
            final String unknownPath)
            throws IOException {
        put(api, route("GET", Authorizer.PUBLIC), route("PUT", Authorizer.IAM));
        assertEquals(plain, cors("GET /a", ORIGIN));
        front.results.put(
                "f",
                "{'headers':{'Access-Control-Allow-Origin':'own','Access-Control-Allow-Credentials':true}}");
        assertEquals(withOwnHeaders, cors("GET /a", ORIGIN));
        assertEquals(
                unlistedMethod, cors("OPTIONS /a", ORIGIN, "Access-Control-Request-Method: GET"));
        assertEquals(
                unknownPath, cors("OPTIONS /b", ORIGIN, "Access-Control-Request-Method: POST"));
        assertEquals("403 https://b.test", cors("PUT /a", ORIGIN));
    }

    @Test
    void shouldRespondToAnyOptionsOfARestApiUnlessThePathHasItsOwnRoute() throws IOException {
        put(ApiKind.REST, guarded(0), open(PayloadFormat.V1));
        assertEquals("200 POST https://a.test", cors("OPTIONS /a"));
        assertEquals("200 POST https://a.test", cors("OPTIONS /a", "Origin: https://c.test"));
        assertEquals("200 shop/f", front.ask("OPTIONS /b", "").summary());
        put(
                ApiKind.REST,
                guarded(0),
                route("OPTIONS", Authorizer.PUBLIC),
                route("PUT", Authorizer.PUBLIC));
        assertEquals(
                "200 shop/f",
                front.ask("OPTIONS /a", "", ORIGIN, "Access-Control-Request-Method: PUT")
                        .summary());
    }

    @ParameterizedTest
    @ValueSource(strings = {"/../prod/a", "/%2e%2e/prod/a", "/x/..\\..\\prod/a"})
    void shouldNotLetAPathLeaveItsStageAndEnterItAgain(final String path) throws IOException {
        put(ApiKind.HTTP, guarded(0), open(PayloadFormat.V2));
        assertEquals(400, front.ask("GET " + path, "").status());
    }

    @Test
    void shouldPassOnOnlyTheHostThatSelectedTheSite() throws IOException {
        put(ApiKind.HTTP, open(PayloadFormat.V2));
        front.ask("GET /b", "", "Host: x/a?");
        assertEquals(List.of(HOST + ":9000"), front.fields(0, "/headers/host"));
    }

    @Test
    void shouldStateTheLengthOfAChunkedBody() throws IOException {
        put(ApiKind.REST, open(PayloadFormat.V1));
        front.served
                .send(
                        "POST /a HTTP/1.1\r\nHost: "
                                + HOST
                                + "\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n")
                .answer();
        assertEquals(
                List.of("abc", "3", ""),
                front.fields(0, "/body", "/headers/Content-Length", "/headers/Transfer-Encoding"));
    }

    @Test
    void shouldAcceptTheLongestUrlOfApiGateway() throws IOException {
        put(ApiKind.HTTP, open(PayloadFormat.V2));
        assertEquals(200, front.ask("GET /a?" + "x".repeat(10_240), "").status());
        assertEquals(400, front.ask("GET /a?" + "x".repeat(17_000), "").status());
    }

    @Test
    void shouldNotLetACallerChooseTheRequestId() throws IOException {
        final String chosen = "00000000-0000-0000-0000-000000000001";
        put(ApiKind.HTTP, open(PayloadFormat.V2));
        final String id =
                front.ask("GET /a", "", "amz-sdk-invocation-id: " + chosen)
                        .headers()
                        .get("x-amzn-RequestId");
        assertNotEquals(chosen, id);
        assertEquals(List.of(id), front.fields(0, "/requestContext/requestId"));
    }

    @ParameterizedTest
    @CsvSource({
        "V1,identity,127.0.0.1,192.0.2.7",
        "V2,http,127.0.0.1,192.0.2.7",
        "V2,http,192.0.2.1,127.0.0.1"
    })
    void shouldGiveAFunctionTheCallersAddressOnlyBehindATrustedProxy(
            final PayloadFormat format,
            final String part,
            final String trusted,
            final String source)
            throws IOException {
        front.close();
        front =
                new ServedHosts(
                        Hosts.LOCAL,
                        new LoopbackAuthenticator(),
                        server -> server.trust(TrustedProxies.parse(trusted)));
        put(ApiKind.HTTP, open(format));
        front.ask("GET /a", "", "X-Forwarded-For: 192.0.2.7");
        assertEquals(List.of(source), front.fields(0, "/requestContext/" + part + "/sourceIp"));
    }
}
