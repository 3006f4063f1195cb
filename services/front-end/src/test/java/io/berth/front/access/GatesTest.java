package io.berth.front.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.front.http.Authenticator;
import io.berth.front.http.Peer;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/** Signatures are made by the signer of AWS's SDK. */
class GatesTest {
    private static final Instant NOW = Instant.parse("2026-03-01T00:01:00Z");
    private static final String TARGET = "/api/f%3A%24LATEST/?b=2&a-b=%2A~&a=x%20y&a=%C3%A4&empty=";
    private static final String DENIED = "403 AccessDeniedException";
    private static final String INVALID = "403 InvalidSignatureException";
    private static final String UNKNOWN = "403 UnrecognizedClientException";

    @TempDir Path directory;
    private AccessKeys keys;
    @AutoClose private Served served;

    private void serve(final Authenticator gate) throws IOException {
        final Routes routes = new Routes();
        final Routes.BlockingHandler who =
                request ->
                        Response.of(
                                200,
                                null,
                                (request.tenant() + " in " + request.caller().region())
                                        .getBytes(UTF_8));
        routes.addBlocking("*", "/api/*", who);
        routes.addBlocking("*", "/page", who).forPage();
        routes.addBlocking("*", "/invoke", who).runsFunction();
        routes.addBlocking("*", "/url", who).runsFunction().open();
        routes.addBlocking("*", "/status", who).allowsInvokeOnlyKeys();
        routes.addBlocking("*", "/schedules", who).signedFor("scheduler");
        routes.addBlocking("*", "/closed", request -> Response.empty(204));
        routes.addBlocking("*", "/open", request -> Response.empty(204)).open();
        served = new Served(routes, gate, Served.ROOMY);
    }

    private AccessKey serveWithKey() throws IOException {
        keys = AccessKeys.loadOrMake(directory.resolve("access.keys"));
        serve(new KeyAuthenticator(keys, Clock.fixed(NOW, ZoneOffset.UTC)));
        return keys.add("shop");
    }

    private static String signed(final AccessKey key, final long laterS, final String service) {
        return signed(key, laterS, service, TARGET, true);
    }

    private static String signed(
            final AccessKey key,
            final long laterS,
            final String service,
            final String target,
            final boolean encodesPath) {
        final SdkHttpRequest request =
                SdkHttpRequest.builder()
                        .method(SdkHttpMethod.POST)
                        .uri("http://localhost:9000" + target)
                        .putHeader("X-Note", "two  blanks")
                        .build();
        final Clock clock = Clock.fixed(NOW.plusSeconds(laterS), ZoneOffset.UTC);
        final List<String> headers =
                new SdkSigner(key, service, clock, encodesPath).headersOf(request, "[1]");
        return Peer.request("POST " + target, "[1]", headers.toArray(String[]::new));
    }

    private String answerTo(final String request) throws IOException {
        return served.send(request).answer().summary();
    }

    @Test
    void shouldRequireASignatureForTheServiceOfTheRoute() throws IOException {
        final AccessKey key = serveWithKey();
        assertEquals(
                "200 shop in eu-west-1", answerTo(signed(key, 0, "scheduler", "/schedules", true)));
        assertEquals(INVALID, answerTo(signed(key, 0, "lambda", "/schedules", true)));
        assertEquals(INVALID, answerTo(signed(key, 0, "scheduler")));
    }

    @Test
    void shouldNameTheTenantOfAKeyUntilItIsWithdrawn() throws IOException {
        final String request = signed(serveWithKey(), -299, "lambda");
        assertEquals("200 shop in eu-west-1", answerTo(request));
        assertEquals("200 bank in eu-west-1", answerTo(signed(keys.add("bank"), 0, "lambda")));

        Files.writeString(keys.file(), "");
        keys.refresh(line -> {});
        assertEquals(UNKNOWN, answerTo(request));
        assertEquals(
                "403 MissingAuthenticationTokenException", served.ask("GET /closed", "").summary());
        assertEquals(204, served.ask("GET /open", "").status());
    }

    @ParameterizedTest
    @CsvSource({
        "POST,PUT",
        "/api/f,/api/g",
        "/api/f%3A%24LATEST/,/closed",
        "b=2,b=3",
        "b=2,b=2&c=1",
        "[1],[2]",
        "localhost,other",
        "blanks,tabs",
        "T000100Z,T000101Z"
    })
    void shouldRefuseWhatWasChangedAfterSigning(final String signed, final String sent)
            throws IOException {
        assertEquals(INVALID, answerTo(signed(serveWithKey(), 0, "lambda").replace(signed, sent)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldTakeTheColonOfAnAliasAsSdksAndAsCurlSignIt(final boolean encodesPath)
            throws IOException {
        final String request = signed(serveWithKey(), 0, "lambda", "/api/f:live", encodesPath);
        assertEquals("200 shop in eu-west-1", answerTo(request));
        assertEquals(INVALID, answerTo(request.replace("f:live", "f%3Alive")));
    }

    @Test
    void shouldRefuseAnotherSecretTimeServiceOrForm() throws IOException {
        final AccessKey key = serveWithKey();
        assertEquals(
                INVALID, answerTo(signed(new AccessKey(key.id(), "", "another"), 0, "lambda")));
        assertEquals(INVALID, answerTo(signed(key, 301, "lambda")));
        assertEquals(INVALID, answerTo(signed(key, -301, "lambda")));
        assertEquals(INVALID, answerTo(signed(key, 0, "sqs")));
        for (final String missing : List.of("host;", "Credential=", "T000100Z")) {
            assertEquals(
                    "403 IncompleteSignatureException",
                    answerTo(signed(key, 0, "lambda").replace(missing, "")));
        }
    }

    @Test
    void shouldLetATicketToThePageAloneUntilItExpires() throws IOException {
        final AccessKey key = serveWithKey();
        final String bearer = "Authorization: Bearer ";
        final String ticket = bearer + key.ticket(NOW);

        assertEquals("200 shop in us-east-1", served.ask("GET /page", "", ticket).summary());
        assertEquals(DENIED, served.ask("GET /closed", "", ticket).summary());
        assertEquals(
                DENIED, served.ask("GET /page", "", ticket.replaceFirst("\\.", ".9")).summary());
        assertEquals(
                DENIED,
                served.ask("GET /page", "", bearer + key.ticket(NOW.minusSeconds(1))).summary());
    }

    @Test
    void shouldTakeEveryKeyForDefaultWhileThereAreNone() throws IOException {
        serve(new LoopbackAuthenticator());
        assertEquals(
                "200 default in eu-west-1",
                answerTo(signed(AccessKey.random("shop"), 9_999, "lambda")));
        assertEquals("200 default in us-east-1", served.ask("GET /api", "").summary());
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:9000,, 204, 204",
        "[::1]:9000,, 204, 204",
        "169.254.100.2:9000,, 204, 204",
        "host.berth.internal:9000,, 204, 204",
        "[fd00::2]:9000,, 204, 204",
        "127.0.0.1:9000, http://127.0.0.1:9000, 204, 204",
        "localhost:9000, http://localhost:3000, 403, 204",
        "localhost:9000, https://shop.example, 403, 403",
        "localhost:9000, null, 403, 403",
        "shop.example:9000,, 403, 403",
        "localhost.example,, 403, 403",
        "127.0.0.1.example,, 403, 403"
    })
    void shouldRefuseForeignHostsAndOriginsWithoutKeys(
            final String host, final String origin, final int closed, final int open)
            throws IOException {
        serve(new LoopbackAuthenticator());
        final String headers = "Host: " + host + (origin == null ? "" : "\r\nOrigin: " + origin);
        assertEquals(closed, served.ask("POST /closed", "", headers).status());
        assertEquals(open, served.ask("POST /open", "", headers).status());
    }

    @Test
    void shouldLetAnInvokeOnlyKeyDoNothingElse() throws IOException {
        serveWithKey();
        final AccessKey key = keys.add("shop", true, null);

        assertEquals("200 shop in eu-west-1", answerTo(signed(key, 0, "lambda", "/invoke", true)));
        assertEquals("200 shop in eu-west-1", answerTo(signed(key, 0, "lambda", "/status", true)));
        assertEquals("200 shop in eu-west-1", answerTo(signed(key, 0, "lambda", "/url", true)));
        assertEquals(DENIED, answerTo(signed(key, 0, "lambda")));
        assertEquals(
                DENIED,
                served.ask("GET /page", "", "Authorization: Bearer " + key.ticket(NOW)).summary());
    }

    @Test
    void shouldRefuseAKeyAndItsLinksOnceItHasExpired() throws IOException {
        serveWithKey();
        final String expired = "403 ExpiredTokenException";
        final AccessKey key = keys.add("shop", false, NOW);

        assertEquals(
                "200 shop in eu-west-1",
                answerTo(signed(keys.add("shop", false, NOW.plusSeconds(1)), 0, "lambda")));
        assertEquals(expired, answerTo(signed(key, -10, "lambda")));
        assertEquals(expired, answerTo(signed(key, -10, "lambda", "/url", true)));
        assertEquals(
                expired,
                served.ask("GET /page", "", "Authorization: Bearer " + key.ticket(NOW)).summary());
    }
}
