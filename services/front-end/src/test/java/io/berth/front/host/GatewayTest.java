package io.berth.front.host;

import static io.berth.front.host.ServedHosts.protectedRoute;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.http.Peer;
import io.berth.front.url.CorsHeaders;
import io.berth.json.Json;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.testing.ReferenceData;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GatewayTest {
    private static final Cors CORS =
            new Cors(
                    List.of("https://*.a.test"),
                    List.of("PUT"),
                    List.of("X-Token"),
                    List.of(),
                    true,
                    60);
    private static final Authorizer CLOSED = new Authorizer.Closed("JWT");
    private static final String ORIGIN = "Origin: https://www.a.test";

    @AutoClose private ServedHosts front;

    @BeforeEach
    void serve() throws IOException {
        front = new ServedHosts(Hosts.LOCAL, new LoopbackAuthenticator());
    }

    private void put(final HttpRoute... routes) {
        front.put(
                "shop",
                new Site(
                        "web",
                        "",
                        List.of(),
                        new Site.Stage("stage", Map.of(), List.of("image/*")),
                        List.of(routes)));
    }

    @Test
    void shouldMakeAnEventOfFormat2() throws IOException {
        put(new HttpRoute("PUT", "/items/{id}", "f:live", PayloadFormat.V2));
        assertEquals(
                "200 shop/f:live",
                front.ask(
                                "PUT /items/a%20b?q=1&q=2",
                                "{}", "Content-Type: application/json", "Cookie: a=1; b=2", ORIGIN)
                        .summary());
        assertEquals(
                List.of(
                        "PUT /items/{id}",
                        "/items/a%20b",
                        "{'id':'a b'}",
                        "{'q':'1,2'}",
                        "['a=1','b=2']",
                        "{}",
                        "9000",
                        "stage",
                        "web.shop.localhost:9000"),
                front.fields(
                        0,
                        "/routeKey",
                        "/rawPath",
                        "/pathParameters",
                        "/queryStringParameters",
                        "/cookies",
                        "/body",
                        "/headers/x-forwarded-port",
                        "/requestContext/stage",
                        "/requestContext/domainName"));
        assertEquals("404 {\"message\":\"Not Found\"}", front.ask("GET /items/1", "").summary());
    }

    @ParameterizedTest
    @CsvSource({
        "application/x-www-form-urlencoded,a=1,a=1,false",
        "image/svg+xml,abc,YWJj,true",
        "text/plain,\u00ff,/w==,true"
    })
    void shouldEncodeOnlyBinaryBodiesInFormat1(
            final String type, final String body, final String expected, final String isEncoded)
            throws IOException {
        put(new HttpRoute("POST", "/", "f", PayloadFormat.V1));
        front.ask("POST /", body, "Content-Type: " + type, "X-Two: a", "x-two: b");
        assertEquals(
                List.of(expected, isEncoded, "b", "['a','b']"),
                front.fields(
                        0,
                        "/body",
                        "/isBase64Encoded",
                        "/headers/X-Two",
                        "/multiValueHeaders/X-Two"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "payload-without-trailing-slash|GET /proxy-value",
                "payload-with-trailing-slash|GET /proxy-value/",
                "payload-with-double-slash|GET /proxy-value//double-slash",
                "payload-with-prepended-slash|GET //proxy-value",
                "payload-with-trailing-slash-and-query-params|GET /proxy-value/?urlparam=test",
                "payload-with-path-encoded-email|GET /proxy-value/api/user/test%2Balias@gmail.com/plus/test+alias@gmail.com",
                "payload-with-params-encoding|GET /proxy-value/api?dateTimeOffset=2023-06-12T18:05:10.123456+00:00&email=test%2Balias@gmail.com&plus=test+alias@gmail.com&url=https://www.google.com/&whitespace=foo%20bar&zhash=abort/",
                "payload-with-params-encoding-multi|POST /proxy-value?category=electronics&category=books&price=10&price=20&price=30",
                "hardcoded|GET //hardcoded"
            })
    void shouldMakeTheEventsThatWereRecordedOfAws(final String name, final String line)
            throws IOException {
        final Path file =
                ReferenceData.LAMBDA.require().resolve("test_apigateway_lambda.snapshot.json");
        final JsonNode recorded =
                Json.MAPPER.readTree(file.toFile()).findValue("invocation-" + name);
        put(
                new HttpRoute("ANY", "/{proxy+}", "f", PayloadFormat.V1),
                new HttpRoute("ANY", "/hardcoded", "f", PayloadFormat.V1));
        front.ask(
                line,
                "",
                "User-Agent: python-requests/testing",
                (recorded.get("headers").has("tEsT-HEADeR") ? "tEsT-HEADeR" : "Other")
                        + ": aValUE");
        final JsonNode event = front.event(0);
        for (final String object : List.of("", "/requestContext", "/requestContext/identity")) {
            assertEquals(namesOf(recorded.at(object)), namesOf(event.at(object)));
        }
        for (final String field :
                List.of(
                        "/resource",
                        "/path",
                        "/httpMethod",
                        "/pathParameters",
                        "/queryStringParameters",
                        "/multiValueQueryStringParameters",
                        "/stageVariables",
                        "/isBase64Encoded",
                        "/headers/tEsT-HEADeR",
                        "/multiValueHeaders/tEsT-HEADeR",
                        "/requestContext/resourcePath",
                        "/requestContext/stage",
                        "/requestContext/identity/userAgent",
                        "/requestContext/identity/user")) {
            assertEquals(recorded.at(field), event.at(field), field);
        }
    }

    private static List<String> namesOf(final JsonNode object) {
        return object.propertyStream().map(Map.Entry::getKey).sorted().toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "1.0|{'statusCode':'201','headers':null}|201",
                "1.0|{'headers':{'a':true}}|200",
                "1.0|{'statusCode':200,'body':'aGk=','isBase64Encoded':true}|200 hi",
                "1.0|{}|502 {'message':'Internal server error'}",
                "1.0|'text'|502 {'message':'Internal server error'}",
                "1.0|{'statusCode':200,'multiValueHeaders':{'a':'b'}}|502 {'message':'Internal server error'}",
                "1.0|!{}|502 {'message':'Internal server error'}",
                "2.0|{'a':1}|200 {'a':1}",
                "2.0|!{}|500 {'message':'Internal Server Error'}"
            })
    void shouldRespondAsTheFormatSays(
            final String format, final String result, final String expected) throws IOException {
        put(new HttpRoute("GET", "/", "f", PayloadFormat.parse(format)));
        front.results.put("f", result);
        assertEquals(expected.replace('\'', '"'), front.ask("GET /", "").summary().strip());
        assertEquals(expected.startsWith("5") ? 1 : 0, front.notes.size());
    }

    @Test
    void shouldMergeMultiValueHeaders() throws IOException {
        put(new HttpRoute("GET", "/", "f", PayloadFormat.V1));
        front.results.put(
                "f",
                "{'multiValueHeaders':{'A':['1','2'],'content-type':['text/html']},'headers':{'a':'3'}}");
        assertEquals(List.of("1", "2", "3"), front.headers("GET /", "web.shop.localhost", "A"));
        assertEquals(
                List.of("text/html"), front.headers("GET /", "web.shop.localhost", "Content-Type"));
    }

    @Test
    void shouldBlameTheSiteForAMissingFunction() throws IOException {
        put(new HttpRoute("GET", "/", "missing", PayloadFormat.V2));
        assertEquals(500, front.ask("GET /", "").status());
    }

    @Test
    void shouldAnswerPreflightsWithoutTheAuthorizerAndLetOriginsReadRefusals() throws IOException {
        put(new HttpRoute("PUT", "/", "f", PayloadFormat.V2, CLOSED, CORS, false));
        final Peer.Answer preflight =
                front.ask("OPTIONS /", "", ORIGIN, "Access-Control-Request-Method: PUT");
        assertEquals(
                List.of(204, "https://www.a.test", "X-Token", "60"),
                List.of(
                        preflight.status(),
                        preflight.headers().get(CorsHeaders.ALLOW_ORIGIN),
                        preflight.headers().get("Access-Control-Allow-Headers"),
                        preflight.headers().get("Access-Control-Max-Age")));
        assertNull(
                front.ask(
                                "OPTIONS /",
                                "",
                                "Origin: https://evila.test",
                                "Access-Control-Request-Method: PUT")
                        .headers()
                        .get(CorsHeaders.ALLOW_ORIGIN));
        final Peer.Answer refused = front.ask("PUT /", "", ORIGIN);
        assertEquals(
                "403 https://www.a.test",
                refused.status() + " " + refused.headers().get(CorsHeaders.ALLOW_ORIGIN));
        assertEquals(List.of(), front.calls);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "GET /admin",
                "HEAD /admin",
                "GET /admin/",
                "GET //admin",
                "GET /%61dmin",
                "GET /x/../admin",
                "GET /x/..%2Fadmin"
            })
    void shouldNotLetACatchAllRouteServeAClosedOne(final String line) throws IOException {
        put(
                protectedRoute("GET", "/admin", PayloadFormat.V2, CLOSED),
                new HttpRoute("ANY", "$default", "f", PayloadFormat.V2));
        assertEquals(
                line.contains("..") ? 400 : 403,
                front.served
                        .send(Peer.request(line, "", "Host: web.shop.localhost"))
                        .head()
                        .status());
        assertEquals(List.of(), front.calls);
    }
}
