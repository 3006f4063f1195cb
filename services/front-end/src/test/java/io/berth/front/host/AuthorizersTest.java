package io.berth.front.host;

import static io.berth.front.host.ServedHosts.protectedRoute;
import static io.berth.testing.Texts.assertHas;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.client.protocol.EndReason;
import io.berth.front.http.HeaderAuthenticator;
import io.berth.front.http.Peer;
import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.IdentitySource;
import io.berth.routes.Overlaps;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorizersTest implements HeaderAuthenticator {
    private static final String ARN = "arn:aws:execute-api:us-east-1:000000000000:web/$default/";
    private static final String TOKEN = "Authorization: Bearer a";

    @AutoClose private ServedHosts front;

    @BeforeEach
    void serve() throws IOException {
        front = new ServedHosts(Hosts.LOCAL, this);
    }

    private void protect(final PayloadFormat format, final Authorizer authorizer) {
        protect("/{proxy+}", format, authorizer);
    }

    private void protect(
            final String path, final PayloadFormat format, final Authorizer authorizer) {
        final HttpRoute route = protectedRoute("ANY", path, format, authorizer);
        front.put("shop", Site.empty("web").withRoutes(List.of(route)));
    }

    private static Authorizer lambda(final Authorizer.Style style, final int cacheS) {
        return new Authorizer.Lambda(
                "auth", style, List.of(IdentitySource.AUTHORIZATION), "Bearer .+", cacheS);
    }

    private void policy(final String statements) {
        front.results.put(
                "auth",
                "{'principalId':'ann','context':{'n':1},'policyDocument':{'Statement':"
                        + statements.replace("@", ARN)
                        + "}}");
    }

    private List<String> called() {
        return front.calls.stream().map(call -> call.function().name()).toList();
    }

    @Test
    void shouldAskATokenAuthorizerOnceAndApplyItsPolicyToEachPath() throws IOException {
        protect(PayloadFormat.V1, lambda(Authorizer.Style.TOKEN, 300));
        policy(
                "[{'Effect':'Allow','Action':'execute-api:Invoke','Resource':'@GET/*'},{'Effect':'Deny','Action':'*','Resource':['@*/admin*']}]");
        assertEquals(401, front.ask("GET /a", "").status());
        assertEquals(401, front.ask("GET /a", "", "Authorization: Basic a").status());
        assertEquals(List.of(), called());
        assertEquals(200, front.ask("GET /a", "", TOKEN).status());
        assertEquals(
                List.of("TOKEN", "Bearer a", ARN + "GET/a"),
                front.fields(1, "/type", "/authorizationToken", "/methodArn"));
        assertEquals(
                List.of("{'n':'1','principalId':'ann'}"),
                front.fields(0, "/requestContext/authorizer"));
        assertEquals(403, front.ask("PUT /a", "", TOKEN).status());
        assertEquals(403, front.ask("GET /%61dmin", "", TOKEN).status());
        assertEquals(400, front.ask("GET /a/../admin", "", TOKEN).status());
        assertEquals(List.of("auth", "f"), called());

        front.results.put("auth", "!{'errorMessage':'Unauthorized'}");
        assertEquals(401, front.ask("GET /a", "", "Authorization: Bearer b").status());
        assertEquals(401, front.ask("GET /a", "", TOKEN, "Authorization: Bearer b").status());
        assertEquals(200, front.ask("GET /a", "", TOKEN).status());
        front.nowNs.addAndGet(TimeUnit.SECONDS.toNanos(300));
        assertEquals(401, front.ask("GET /a", "", TOKEN).status());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'Effect':'Allow','Action':'execute-api:*','Resource':'*'}|200",
                "{'Effect':'Allow','Action':'*','NotResource':'@PUT/*'}|200",
                "{'Effect':'Allow','Action':'*','Resource':'@G?T/a'}|200",
                "[]|403",
                "{'Effect':'Allow','Action':'s3:*','Resource':'*'}|403",
                "{'Effect':'Allow','Action':'*'}|403",
                "{'Effect':'Allow','Action':'*','Resource':'@GET/ab'}|403",
                "{'Action':'*','Resource':'*'}|403",
                "{'Effect':'Allow','Action':'*','Resource':'*','Condition':{'IpAddress':{}}}|403"
            })
    void shouldAllowOnlyWhatAPolicyCertainlyAllows(final String statements, final int status)
            throws IOException {
        protect(PayloadFormat.V1, lambda(Authorizer.Style.REQUEST_V1, 0));
        policy(statements);
        assertEquals(status, front.ask("GET /a", "secret", TOKEN).status());
        assertEquals(
                List.of("REQUEST", ARN + "GET/a", "{}", ""),
                front.fields(
                        status == 200 ? 1 : 0,
                        "/type",
                        "/methodArn",
                        "/queryStringParameters",
                        "/body"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'isAuthorized':false}|403",
                "{'isAuthorized':'true'}|500",
                "true|500",
                "``|500",
                "!{'isAuthorized':true}|500",
                "{'errorMessage':'Unauthorized'}|401"
            })
    void shouldStayClosedUnlessASimpleAuthorizerAgrees(final String result, final int status)
            throws IOException {
        protect(PayloadFormat.V2, lambda(Authorizer.Style.SIMPLE, 0));
        front.results.put("auth", result);
        assertEquals(status, front.ask("GET /a", "", TOKEN).status());
        assertEquals(List.of("auth"), called());
        assertEquals(status == 500 ? 1 : 0, front.notes.size());
    }

    @Test
    void shouldPassTheContextOfASimpleAuthorizer() throws IOException {
        protect(PayloadFormat.V2, lambda(Authorizer.Style.SIMPLE, 0));
        front.results.put("auth", "{'isAuthorized':true,'context':{'roles':['a']}}");
        assertEquals(200, front.ask("GET /a", "", TOKEN).status());
        assertEquals(
                List.of("2.0", "['Bearer a']", ARN + "GET/a"),
                front.fields(1, "/version", "/identitySource", "/routeArn"));
        assertEquals(
                List.of("{'lambda':{'roles':['a']}}"),
                front.fields(0, "/requestContext/authorizer"));
    }

    @Test
    void shouldStayClosedIfTheAuthorizerDoesNotExist() throws IOException {
        protect(
                PayloadFormat.V2,
                new Authorizer.Lambda("missing", Authorizer.Style.SIMPLE, List.of(), "", 0));
        assertEquals(500, front.ask("GET /a", "").status());
        assertEquals(List.of("missing"), called());
    }

    @Test
    void shouldLetOnlyKeysOfTheTenantCallAnIamRoute() throws IOException {
        protect(PayloadFormat.V1, Authorizer.IAM);
        assertEquals(403, front.ask("GET /a", "", "Tenant: shop").status());
        assertEquals(403, front.ask("GET /a", "", "Tenant: blog", "Authorization: key").status());
        assertEquals(200, front.ask("GET /a", "", "Tenant: shop", "Authorization: key").status());
        assertEquals(
                List.of("key", ""),
                front.fields(0, "/requestContext/identity/accessKey", "/headers/Authorization"));
    }

    @ParameterizedTest
    @CsvSource({
        "GET /,200",
        "get /a,200",
        "GET /admin/,401",
        "HEAD /admin/,401",
        "get /admin/a,400",
        "GET /%2561dmin/a,400",
        "GET http://user@web.shop.localhost/admin/a,400"
    })
    void shouldKeepProtectedRequestsFromAPublicCatchAllRoute(final String line, final int status)
            throws IOException {
        final HttpRoute open = new HttpRoute("ANY", "/{proxy+}", "f", PayloadFormat.V2);
        final Authorizer simple = lambda(Authorizer.Style.SIMPLE, 0);
        final HttpRoute admin = protectedRoute("GET", "/admin/{proxy+}", PayloadFormat.V2, simple);
        front.put("shop", Site.empty("web").withApi(ApiKind.HTTP).withRoutes(List.of(open, admin)));
        assertEquals(status, statusOf(line, "Accept: */*"));
        assertEquals(status == 200 ? List.of("f") : List.of(), called());
    }

    @ParameterizedTest
    @CsvSource({
        "POST /items,X-HTTP-Method-Override: DELETE,400",
        "POST /items,x_http_method: delete,400",
        "POST /items,'X-Method-Override: PUT, DELETE',400",
        "POST /items,X-HTTP-Method-Override: PUT,200",
        "POST /other,X-HTTP-Method-Override: DELETE,200"
    })
    void shouldNotLetAHeaderTurnAPublicRequestIntoAProtectedOne(
            final String line, final String header, final int status) throws IOException {
        final HttpRoute open = new HttpRoute("ANY", "$default", "f", PayloadFormat.V2);
        final HttpRoute delete =
                protectedRoute("DELETE", "/items", PayloadFormat.V2, Authorizer.IAM);
        front.put("shop", Site.empty("web").withRoutes(List.of(open, delete)));
        assertEquals(status, statusOf(line, header));
        assertEquals(status == 200 ? List.of("f") : List.of(), called());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    POST /items?_method=DELETE | a=1 | 400
                    POST /items | a=1&%5Fmethod=delete | 400
                    POST /items | {"\\u005fmethod": "DELETE"} | 400
                    POST /items | _method=PUT | 200
                    POST /items | payment_method=delete | 200
                    POST /other | _method=DELETE | 200
                    """)
    void shouldNotLetAParameterTurnAPublicRequestIntoAProtectedOne(
            final String line, final String body, final int status) throws IOException {
        final HttpRoute open = new HttpRoute("ANY", "$default", "f", PayloadFormat.V2);
        final HttpRoute delete =
                protectedRoute("DELETE", "/items", PayloadFormat.V2, Authorizer.IAM);
        front.put("shop", Site.empty("web").withRoutes(List.of(open, delete)));
        assertEquals(status, statusOf(line, "Accept: */*", body));
        assertEquals(status == 200 ? List.of("f") : List.of(), called());
    }

    @ParameterizedTest
    @CsvSource({
        "GET/admin/*,GET /admin/,403",
        "GET/admin,GET /admin/,403",
        "GET/admin/*,GET /admin%5Ca,403",
        "GET/admin/*,GET /%2Fadmin/a,403",
        "GET/admin/*,GET /%2561dmin/a,403",
        "GET/admin/*,GET /admin;a/b,403",
        "GET/admin*,GET /%61dmin%,403",
        "GET/admin,HEAD /admin,403",
        "HEAD/admin,HEAD /admin,403",
        "DELETE/*,delete /a,400",
        "GET/admin/*,GET /admin,200",
        "GET/admin/*,GET /a%2Fb;c/,200"
    })
    void shouldApplyADenialOrAnExceptionToEverySpelling(
            final String denied, final String line, final int status) throws IOException {
        protect(PayloadFormat.V1, lambda(Authorizer.Style.TOKEN, 0));
        policy(
                "[{'Effect':'Allow','Action':'*','Resource':'*'},{'Effect':'Deny','Action':'*','Resource':'@"
                        + denied
                        + "'}]");
        assertEquals(status, statusOf(line, TOKEN));
        policy("{'Effect':'Allow','Action':'*','NotResource':'@" + denied + "'}");
        assertEquals(status, statusOf(line, TOKEN));
    }

    @ParameterizedTest
    @CsvSource({
        "/{proxy+},books/*,200,books",
        "/{proxy+},books,200,books",
        "/books,books/*,403,books",
        "/books,books,200,books",
        "/books/{proxy+},books/*,200,books/",
        "/books/{proxy+},books,403,books/"
    })
    void shouldAllowATrailingSlashAsItsRouteReadsIt(
            final String route, final String allowed, final int status, final String asked)
            throws IOException {
        protect(route, PayloadFormat.V1, lambda(Authorizer.Style.TOKEN, 0));
        policy("{'Effect':'Allow','Action':'*','Resource':'@GET/" + allowed + "'}");
        assertEquals(status, statusOf("GET /books/", TOKEN));
        assertEquals(
                List.of(ARN + "GET/" + asked), front.fields(status == 200 ? 1 : 0, "/methodArn"));
    }

    @ParameterizedTest
    @CsvSource({"*,*", "admi%3F,admi?"})
    void shouldNotCacheAPolicyWhoseWildcardTheCallerChose(final String sent, final String repeated)
            throws IOException {
        protect(PayloadFormat.V1, lambda(Authorizer.Style.TOKEN, 300));
        policy("{'Effect':'Allow','Action':'*','Resource':'@GET/" + repeated + "'}");
        assertEquals(200, statusOf("GET /" + sent, TOKEN));
        policy("[]");
        assertEquals(403, statusOf("GET /admin", TOKEN));
    }

    @Test
    void shouldNotUseTheResultForTwoHeadersForOneWithAComma() throws IOException {
        protect(PayloadFormat.V1, lambda(Authorizer.Style.REQUEST_V1, 300));
        policy("{'Effect':'Allow','Action':'*','Resource':'*'}");
        assertEquals(200, front.ask("GET /a", "", "Authorization: a", "Authorization: b").status());
        policy("[]");
        assertEquals(403, statusOf("GET /a", "Authorization: a,b"));
    }

    private int statusOf(final String line, final String header) throws IOException {
        return statusOf(line, header, "");
    }

    /** Reads until the connection closes, because a response to HEAD has a length but no body. */
    private int statusOf(final String line, final String header, final String body)
            throws IOException {
        try (Peer peer = front.served.connect()) {
            peer.send(
                    Peer.request(
                            line, body, "Host: web.shop.localhost", "Connection: close", header));
            return Integer.parseInt(peer.rest().split(" ")[1]);
        }
    }

    @Test
    void shouldGiveTheCauseIfAnAuthorizerCannotRunWithoutALeader() throws IOException {
        protect(PayloadFormat.V1, lambda(Authorizer.Style.TOKEN, 300));
        front.refusals.put("auth", EndReason.UNAVAILABLE);

        final Peer.Answer answer = front.ask("GET /a", "", TOKEN);

        assertEquals(503, answer.status());
        assertTrue(answer.body().contains("no leader"), answer::body);
        assertEquals(List.of("auth"), called());
    }

    @ParameterizedTest
    @CsvSource({"_method=DELETE,400", "_method=PUT,200", "a=delete,200"})
    void shouldNotLetAParameterTakeARequestToAnotherAuthorizer(final String body, final int status)
            throws IOException {
        final HttpRoute users =
                protectedRoute(
                        "ANY", "/items", PayloadFormat.V2, lambda(Authorizer.Style.SIMPLE, 0));
        final HttpRoute delete =
                protectedRoute("DELETE", "/items", PayloadFormat.V2, Authorizer.IAM);
        front.put("shop", Site.empty("web").withRoutes(List.of(users, delete)));
        front.results.put("auth", "{'isAuthorized':true}");
        assertEquals(status, statusOf("POST /items", TOKEN, body));
        assertEquals(
                status,
                statusOf("POST /items", TOKEN, new String(body.getBytes(UTF_16LE), ISO_8859_1)));
    }

    @ParameterizedTest
    @CsvSource({
        "_method=DELETE,Accept: */*,403",
        "a=1,X-HTTP-Method-Override: DELETE,403",
        "a=1,Content-Encoding: br,415",
        "_method=PUT&company=a,Accept: */*,200",
        "a=delete,Accept: */*,200"
    })
    void shouldApplyAPolicyToAnOverridingMethod(
            final String body, final String header, final int status) throws IOException {
        protect(PayloadFormat.V1, lambda(Authorizer.Style.TOKEN, 0));
        policy("{'Effect':'Allow','Action':'*','Resource':['@POST/*','@PUT/*']}");
        assertEquals(status, front.ask("POST /items", body, TOKEN, header).status());
        policy("{'Effect':'Allow','Action':'*','Resource':'*'}");
        assertEquals(200, front.ask("POST /items", body, TOKEN, header).status());
    }

    @ParameterizedTest
    @CsvSource({
        "/items,gzip,_method=DELETE,1,400",
        "/items,deflate,_method=DELETE,1,400",
        "/items,gzip,a=delete,1000,200",
        "/items,gzip,a,1000000,415",
        "/items,br,a,1,415",
        "/other,br,a,1,200"
    })
    void shouldLookForAParameterInACompressedBody(
            final String path,
            final String encoding,
            final String text,
            final int times,
            final int status)
            throws IOException {
        final HttpRoute open = new HttpRoute("ANY", "$default", "f", PayloadFormat.V2);
        final HttpRoute delete =
                protectedRoute("DELETE", "/items", PayloadFormat.V2, Authorizer.IAM);
        front.put("shop", Site.empty("web").withRoutes(List.of(open, delete)));
        final ByteArrayOutputStream body = new ByteArrayOutputStream();
        try (OutputStream out =
                encoding.equals("gzip")
                        ? new GZIPOutputStream(body)
                        : new DeflaterOutputStream(body)) {
            out.write(text.repeat(times).getBytes(ISO_8859_1));
        }
        assertEquals(
                status,
                statusOf(
                        "POST " + path,
                        "Content-Encoding: " + encoding,
                        body.toString(ISO_8859_1)));
    }

    @ParameterizedTest
    @CsvSource({
        "GET /docs/admin,400",
        "GET /docs/%41dmin/,400",
        "GET /docs/a/../admin,400",
        "POST /docs/admin?_method=GET,400",
        "GET /one/admin/a,400",
        "POST /docs/admin,200",
        "GET /docs/intro,200",
        "GET /renamed/admin,200",
        "GET /format2/admin,200",
        "GET /other/admin,200"
    })
    void shouldKeepAProtectedPathFromARouterThatDropsThePrefix(final String line, final int status)
            throws IOException {
        final List<HttpRoute> routes =
                List.of(
                        protectedRoute("GET", "/admin", PayloadFormat.V1, Authorizer.IAM),
                        new HttpRoute("ANY", "/docs/{proxy+}", "f", PayloadFormat.V1),
                        new HttpRoute("ANY", "/one/{proxy}/a", "f", PayloadFormat.V1),
                        new HttpRoute("ANY", "/renamed/{path+}", "f", PayloadFormat.V1),
                        new HttpRoute("ANY", "/format2/{proxy+}", "f", PayloadFormat.V2),
                        new HttpRoute("ANY", "/other/{proxy+}", "g", PayloadFormat.V1));
        front.put("shop", Site.empty("web").withApi(ApiKind.REST).withRoutes(routes));
        assertEquals(status, statusOf(line, "Accept: */*"));
    }

    @ParameterizedTest
    @CsvSource({"/{proxy+}", "/{id}", "$default"})
    void shouldKeepAProtectedCatchAllRouteFromARouterThatDropsThePrefix(final String catchAll)
            throws IOException {
        final List<HttpRoute> routes =
                List.of(
                        protectedRoute("ANY", catchAll, PayloadFormat.V1, Authorizer.IAM),
                        new HttpRoute("ANY", "/renamed/{path+}", "f", PayloadFormat.V1),
                        new HttpRoute("ANY", "/docs/{proxy+}", "f", PayloadFormat.V1));
        final Site site = Site.empty("web").withApi(ApiKind.HTTP).withRoutes(routes);
        front.put("shop", site);

        assertEquals(400, statusOf("GET /docs/secret", "Accept: */*"));
        assertEquals(200, statusOf("GET /renamed/secret", "Accept: */*"));
        assertHas(Overlaps.warningAbout(site).orElseThrow(), "ANY /docs/{proxy+} is closed");
        assertEquals(
                Optional.empty(), Overlaps.warningAbout(site.withRoutes(routes.subList(0, 2))));
    }
}
