package io.berth.front.sts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.access.AccessKey;
import io.berth.front.access.AccessKeys;
import io.berth.front.access.KeyAuthenticator;
import io.berth.front.access.SdkSigner;
import io.berth.front.http.Peer;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.http.Served;
import io.berth.front.misdirected.OtherService;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.xml.xpath.XPathExpressionException;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xml.sax.InputSource;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/** Signatures are made by the signer of AWS's SDK. */
class StsRoutesTest {
    private static final String ASK = "Version=2011-06-15&Action=GetCallerIdentity";
    private static final AccessKey UNKNOWN = new AccessKey("unknown", "", "any");

    private static AccessKeys keys;
    @AutoClose private static Served open;
    @AutoClose private static Served withKeys;

    @BeforeAll
    static void serve(@TempDir final Path directory) throws IOException {
        final Routes routes = new Routes();
        routes.refuse(OtherService.REQUESTS);
        StsRoutes.addTo(routes);
        routes.add("GET", "/", request -> CompletableFuture.completedFuture(Response.empty(204)))
                .open();
        keys = AccessKeys.loadOrMake(directory.resolve("access.keys"));
        open = new Served(routes);
        withKeys = new Served(routes, new KeyAuthenticator(keys, Clock.systemUTC()), Served.ROOMY);
    }

    private static Peer.Answer ask(
            final Served served,
            final AccessKey key,
            final SdkHttpMethod method,
            final String form,
            final String... more)
            throws IOException {
        final String target = method == SdkHttpMethod.GET ? "/?" + form : "/";
        final String body = method == SdkHttpMethod.GET ? "" : form;
        final SdkHttpRequest request =
                SdkHttpRequest.builder()
                        .method(method)
                        .uri("http://localhost:9000" + target)
                        .build();
        final List<String> headers = new ArrayList<>(List.of(more));
        headers.addAll(new SdkSigner(key, "sts", Clock.systemUTC(), true).headersOf(request, body));
        return served.ask(method + " " + target, body, headers.toArray(String[]::new));
    }

    private static String field(final Peer.Answer answer, final String name)
            throws XPathExpressionException {
        return XPathFactory.newInstance()
                .newXPath()
                .evaluate(
                        "//*[local-name()='" + name + "']",
                        new InputSource(new StringReader(answer.body())));
    }

    private static String refusal(final AccessKey key, final String form) throws Exception {
        final Peer.Answer answer = ask(withKeys, key, SdkHttpMethod.POST, form);
        return answer.status() + " " + field(answer, "Code");
    }

    @ParameterizedTest
    @CsvSource({"GET, false", "POST, false", "POST, true"})
    void shouldNameTheTenantOfTheKey(final SdkHttpMethod method, final boolean isInvokeOnly)
            throws Exception {
        final AccessKey key = keys.add("shop", isInvokeOnly, null);
        final Peer.Answer answer = ask(withKeys, key, method, ASK);
        assertEquals(
                List.of("000000000000", "arn:aws:iam::000000000000:user/shop", key.id()),
                List.of(field(answer, "Account"), field(answer, "Arn"), field(answer, "UserId")));
    }

    @Test
    void shouldRefuseABadKeyWithTheCodesOfSts() throws Exception {
        assertEquals("403 InvalidClientTokenId", refusal(UNKNOWN, ASK));
        assertEquals(
                "403 SignatureDoesNotMatch",
                refusal(new AccessKey(keys.add("shop").id(), "", "another"), ASK));
        assertEquals("403 ExpiredToken", refusal(keys.add("shop", false, Instant.EPOCH), ASK));
    }

    @Test
    void shouldRefuseOtherActionsWhateverTheKey() throws Exception {
        for (final String form :
                List.of(
                        "Action=AssumeRole&RoleSessionName=Action=GetCallerIdentity",
                        ASK + "2",
                        "")) {
            assertEquals("400 EndpointNotConfigured", refusal(UNKNOWN, form));
        }
        final Peer.Answer answer = ask(open, UNKNOWN, SdkHttpMethod.GET, "Action=GetSessionToken");
        assertTrue(
                field(answer, "Message")
                        .contains("only GetCallerIdentity. Set AWS_ENDPOINT_URL_STS"),
                answer.body());
        assertEquals(204, withKeys.ask("GET /", "").status());
    }

    @Test
    void shouldKeepTheCallersTextAsText() throws Exception {
        final AccessKey key = new AccessKey("<a>&", "", "any");
        assertEquals("<a>&", field(ask(open, key, SdkHttpMethod.POST, ASK), "UserId"));
        assertTrue(
                field(ask(open, key, SdkHttpMethod.POST, ASK, "Origin: <b>&"), "Message")
                        .startsWith("Origin '<b>&'"));
    }
}
