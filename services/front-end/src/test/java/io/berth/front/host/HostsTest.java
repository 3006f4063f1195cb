package io.berth.front.host;

import static io.berth.front.host.ServedHosts.PUBLIC_URL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.aws.FunctionName;
import io.berth.concurrent.TenantShares;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.http.Authenticator;
import io.berth.front.http.Caller;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Peer;
import io.berth.front.http.Request;
import io.berth.front.url.FunctionUrl;
import io.berth.routes.HttpRoute;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostsTest implements Authenticator {
    private static final String URL = "/url/shop/f/" + "0".repeat(32);
    private static final Site WEB =
            Site.empty("web")
                    .withRoutes(List.of(new HttpRoute("ANY", "$default", "f", PayloadFormat.V2)));

    @TempDir Path directory;
    private Hosts hosts;
    @AutoClose private ServedHosts front;

    @BeforeEach
    void serve() throws IOException {
        Files.writeString(
                directory.resolve("hosts"),
                "\uFEFF# custom hosts\r\nhttps://WWW.Shop.example/ = shop \r\n*.shop.test=shop\r\n*.mall.test = shop\r\nb.mall.test: \"blog\"\r\n");
        hosts =
                new Hosts(
                        List.of("apps.example.com"),
                        List.of(),
                        new HostAssignments(directory.resolve("hosts")));
        front = new ServedHosts(hosts, this);
        final Site claimsAll =
                WEB.withHosts(
                        List.of(
                                "www.shop.example",
                                "a.shop.test",
                                "a.mall.test",
                                "b.mall.test",
                                "web.shop.apps.example.com",
                                "free.example"));
        front.put("shop", claimsAll);
        front.put("blog", claimsAll);
    }

    @Override
    public String admit(final Request request) {
        return TenantShares.NO_TENANT;
    }

    @Override
    public Caller identify(final Request request) {
        throw LambdaError.denied("no key");
    }

    private String get(final String host) throws IOException {
        final Peer.Answer answer = front.served.ask("GET /api", "", "Host: " + host);
        return answer.status() == 200
                ? answer.body().replace("\"", "")
                : Integer.toString(answer.status());
    }

    @ParameterizedTest
    @CsvSource({
        "web.shop.localhost:9000,shop/f",
        "WEB.Blog.localhost.,blog/f",
        "web.shop.apps.example.com,shop/f",
        "www.shop.example:443,shop/f",
        "a.shop.test,shop/f",
        "a.mall.test,shop/f",
        "b.mall.test,blog/f",
        "none.shop.localhost,404",
        "x.web.shop.localhost,404",
        "web.0--zz.localhost,api",
        "lambda.us-east-1.localhost:9000,api",
        "a.shop.none.localhost,api",
        "web.none.apps.example.com,404",
        "other.shop.test,404",
        "free.example,api",
        "localhost:9000,api",
        "lambda.localhost,api",
        "berth.apps.example.com,api",
        "[::1]:9000,api"
    })
    void shouldServeEachHostForItsOwnerOnly(final String host, final String expected)
            throws IOException {
        assertEquals(expected, get(host));
    }

    @ParameterizedTest
    @CsvSource({
        "berth.shop.test,api",
        "10.0.0.1:9000,api",
        "localhost,api",
        "free.example,404",
        "lambda.us-east-1.localhost,404",
        "shop.apps.example.com,404",
        "a.shop.test,shop/f"
    })
    void shouldServeTheApiOnlyAtItsNamesIfItHasSome(final String host, final String expected)
            throws IOException {
        front.close();
        front =
                new ServedHosts(
                        new Hosts(
                                List.of("apps.example.com"),
                                List.of("berth.shop.test"),
                                hosts.assignments()),
                        this);
        front.put("shop", WEB.withHosts(List.of("berth.shop.test", "a.shop.test", "free.example")));
        assertEquals(expected, get(host));
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:9000, false, shop/f",
        "localhost, false, shop/f",
        "any.example, false, 404",
        "any.example, true, shop/f",
        "berth.localhost, true, api",
        "web.blog.apps.example.com, true, blog/f",
        "none.blog.apps.example.com, true, 404"
    })
    void shouldGiveFreeHostsToTheDefaultSite(
            final String host, final boolean takesNames, final String expected) throws IOException {
        front.close();
        front =
                new ServedHosts(
                        new Hosts(
                                List.of("apps.example.com"),
                                List.of("berth.localhost"),
                                null,
                                new Hosts.DefaultSite("shop", "web", takesNames)),
                        this);
        front.put("shop", WEB);
        front.put("blog", WEB);
        assertEquals(expected, get(host));
    }

    @Test
    void shouldAuthenticateApiRequestsAtALocalHostWithoutATenant() throws IOException {
        final String host = "Host: a.b.localhost";
        assertEquals(403, front.served.ask("POST /echo", "x", host).status());
        front.close();
        front = new ServedHosts(Hosts.LOCAL, new LoopbackAuthenticator());
        assertEquals("200 \"x\"", front.served.ask("POST /echo", "x", host).summary());
        assertEquals(
                403,
                front.served.ask("GET /api", "", host, "Origin: https://other.example").status());
    }

    @Test
    void shouldTakeALocalHostFromTheApiWhenItsTenantAppears() throws IOException {
        assertEquals("api", get("web.new.localhost"));
        front.tenants.add(Set.of("new"));
        front.put("new", WEB);
        assertEquals("new/f", get("web.new.localhost"));
    }

    @Test
    void shouldNotAskTheClusterAboutEachUnknownName() throws IOException {
        for (int i = 0; i < 100; i++) {
            assertEquals("api", get("a.name" + i + ".localhost"));
        }
        assertTrue(front.tenantLists.get() < 50, front.tenantLists::toString);
    }

    @Test
    void shouldNotServeTheApiAtAHostThatMayHaveATenant() throws IOException {
        front.isClusterDown = true;
        assertEquals(List.of("503", "api"), List.of(get("web.shop.localhost"), get("localhost")));
    }

    @Test
    void shouldFollowTheFileAndKeepItsLastValidState() throws IOException {
        final List<String> log = new ArrayList<>();
        assertEquals("shop/f", get("www.shop.example"));
        Files.writeString(directory.resolve("hosts"), "www.shop.example = blog\n");
        hosts.assignments().refresh(log::add);
        assertEquals("blog/f", get("www.shop.example"));
        Files.writeString(directory.resolve("hosts"), "a.example = blog\nA.example = shop\n");
        hosts.assignments().refresh(log::add);
        assertTrue(hosts.assignments().isFaulty());
        assertTrue(
                log.get(1).contains("line 2: a.example is assigned to two tenants"), log::toString);
        assertEquals("blog/f", get("www.shop.example"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "web.shop.localhost|localhost|false",
                "web.shop.localhost|shop.localhost|true",
                "web.shop.localhost|blog.localhost|false",
                "web.shop.apps.example.com|.Shop.apps.example.com|true",
                "web.shop.apps.example.com|web.shop.apps.example.com|true",
                "web.shop.apps.example.com|apps.example.com|false",
                "web.shop.apps.example.com|example.com|false",
                "web.shop.apps.example.com|%65xample.com|false",
                "www.shop.example|www.shop.example|true",
                "www.shop.example|shop.example|false",
                "a.shop.test|shop.test|true",
                "a.mall.test|mall.test|false"
            })
    void shouldDropADomainAboveTheTenantsOwn(
            final String host, final String domain, final boolean isKept) throws IOException {
        front.results.put(
                "f",
                "{'statusCode':200,'cookies':['a=1; dOmain = " + domain + "; Path=/','domain=2']}");
        assertEquals(
                List.of(
                        "a=1;" + (isKept ? " dOmain = " + domain + ";" : "") + " Path=/",
                        "domain=2"),
                front.headers("GET /", host, "Set-Cookie"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a=1; Domain=example.com|a=1",
                "a=1; Domain=proxy.example; Secure|a=1; Secure",
                "a=1; Path=/; HttpOnly|a=1; Path=URL; HttpOnly",
                "a=1; pAth = /url/blog|a=1; pAth =URL/url/blog",
                "a=1; Path=URL/cart;path=/|a=1; Path=URL/cart;path=URL",
                "a=1; Path=URL|a=1; Path=URL",
                "path=/; Path=cart|path=/"
            })
    void shouldConfineTheCookiesOfAUrlToItsPath(final String set, final String sent)
            throws IOException {
        front.results.put("f", "{'statusCode':200,'cookies':['" + set.replace("URL", URL) + "']}");
        assertEquals(
                List.of(sent.replace("URL", URL)),
                front.headers("GET " + URL, "berth.example.com", "Set-Cookie"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"NEL", "Report-To", "Clear-Site-Data", "Strict-Transport-Security"})
    void shouldSendAHeaderForTheWholeOriginOnlyFromATenantsHost(final String name)
            throws IOException {
        front.results.put("f", "{'statusCode':200,'headers':{'" + name + "':'1'}}");
        assertEquals(List.of(), front.headers("GET " + URL, "berth.example.com", name));
        assertEquals(List.of("1"), front.headers("GET /", "www.shop.example", name));
    }

    @Test
    void shouldServeAFunctionUrlAtTheRootOfItsHostUnlessOnlyItsPathProtectsIt() throws IOException {
        final FunctionUrl url = new FunctionUrl(new FunctionName("shop", "", "g", null), "1");
        front.put("shop", "web", new HostContent.OfUrl(url, PUBLIC_URL, false));
        assertNull(front.ask("GET /a/b", "").headers().get("Content-Security-Policy"));
        assertEquals(
                List.of("/a/b", ""), front.fields(0, "/rawPath", "/headers/x-forwarded-prefix"));
        front.put("shop", "web", new HostContent.OfUrl(url, PUBLIC_URL, true));
        assertEquals(404, front.ask("GET /a/b", "").status());
    }

    @Test
    void shouldNotLetACallerPoseAsAProxy() throws IOException {
        for (final String target : List.of("web.shop.localhost/", "localhost" + URL)) {
            front.served.ask(
                    "GET http://" + target,
                    "",
                    "X-Forwarded-Proto: https",
                    "X-Forwarded-For: 192.0.2.7",
                    "X-Forwarded-Host: other.example");
            assertEquals(
                    List.of("http", "127.0.0.1", ""),
                    front.fields(
                            0,
                            "/headers/x-forwarded-proto",
                            "/headers/x-forwarded-for",
                            "/headers/x-forwarded-host"));
        }
        assertEquals(2, front.calls.size());
    }
}
