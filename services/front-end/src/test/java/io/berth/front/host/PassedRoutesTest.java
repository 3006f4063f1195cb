package io.berth.front.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.front.access.LoopbackAuthenticator;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.IdentitySource;
import io.berth.routes.KeySource;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.routes.SiteJson;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Routes that pass HTTP through, and routes with sticky keys or tenant IDs. */
class PassedRoutesTest {
    private static final Authorizer LOGIN =
            new Authorizer.Lambda(
                    "auth",
                    Authorizer.Style.SIMPLE,
                    List.of(IdentitySource.AUTHORIZATION),
                    "",
                    300);

    @AutoClose private ServedHosts front;

    @BeforeEach
    void serve() throws IOException {
        front = new ServedHosts(Hosts.LOCAL, new LoopbackAuthenticator());
        front.results.put("auth", "{'isAuthorized':true,'context':{'org':'acme'}}");
    }

    /** The site is stored and read again, as it is in a cluster. */
    private void put(final PayloadFormat format, final String key) {
        put(format, KeySource.parse(key), null);
    }

    private void put(final PayloadFormat format, final KeySource key, final KeySource tenantId) {
        final HttpRoute route =
                new HttpRoute("ANY", "$default", "f", format, LOGIN, null, false, key, tenantId);
        front.put(
                "shop", SiteJson.parse(SiteJson.of(Site.empty("web").withRoutes(List.of(route)))));
    }

    private String lastKey() {
        return front.calls.get(front.calls.size() - 1).options().key();
    }

    @ParameterizedTest
    @CsvSource({
        "header.x-user, ada",
        "' Header: X-USER', ada",
        "cookie.session, s=1",
        "cookie=Session, ''",
        "claim.org, acme",
        "claim.missing, ''",
        "header.missing, ''",
    })
    void shouldTakeTheKeyFromWhereTheRouteSays(final String source, final String key)
            throws IOException {
        put(PayloadFormat.V2, source);

        front.ask(
                "GET /",
                "",
                "Authorization: a",
                "X-User: ada",
                "Cookie: mysession=x",
                "Cookie: a; session=s=1 ;b=2");

        assertEquals(key, lastKey());
    }

    @ParameterizedTest
    @CsvSource({
        "header.x-org, X-Org: blue, 200 blue",
        "claim.org, X-Amz-Tenant-Id: blue, 200 acme",
        "header.x-org, X-Org: a#b, 400",
        "header.x-org, X-Amz-Tenant-Id: blue, 400",
        "cookie.org, Cookie: org=red; org=blue, 400",
        "header.x-twice, X-Twice: blue, 400",
        "claim.missing, X-Org: blue, 403"
    })
    void shouldCallOnlyWithOneValidTenantIdFromWhereTheRouteSays(
            final String source, final String header, final String outcome) throws IOException {
        put(PayloadFormat.V1, null, KeySource.parse(source));

        final int status =
                front.ask("GET /", "", "Authorization: a", "X-Twice: red", header).status();

        assertEquals("", tenantIds().get(0));
        assertEquals(outcome, status + String.join(" ", tenantIds()));
    }

    private List<String> tenantIds() {
        return front.calls.stream().map(call -> call.options().attributes().tenantId()).toList();
    }

    @Test
    void shouldAskTheAuthorizerAgainForAnotherTenantId() throws IOException {
        put(PayloadFormat.V2, null, KeySource.parse("header.X-Org"));

        for (final String id : List.of("blue", "blue", "green")) {
            front.ask("GET /", "", "Authorization: a", "X-Org: " + id);
        }

        assertEquals(List.of("", "blue", "blue", "", "green"), tenantIds());
    }

    @Test
    void shouldKeepTheClaimOfACachedAuthorization() throws IOException {
        put(PayloadFormat.V1, "claim.org");

        front.ask("GET /", "", "Authorization: a");
        front.ask("GET /", "", "Authorization: a");

        assertEquals(3, front.calls.size());
        assertEquals("acme", lastKey());
    }

    @Test
    void shouldTellAServerWhatTheAuthorizerKnowsAndNothingThatTheCallerClaims() throws IOException {
        put(PayloadFormat.HTTP, "claim.org");

        front.ask(
                "PUT /a?b",
                "body",
                "Authorization: a",
                "x-berth-authorizer: forged",
                "Connection: X-Hop",
                "X-Hop: forged");

        final String payload = new String(front.calls.get(1).payload(), ISO_8859_1);
        final String consent = payload.replaceFirst("(?s).*X-Berth-Authorizer: (\\S+).*", "$1");
        assertTrue(
                payload.startsWith("\0PUT /a?b\r\n") && payload.endsWith("\r\n\r\nbody"), payload);
        assertFalse(payload.contains("forged"), payload);
        assertTrue(
                new String(Base64.getDecoder().decode(consent), UTF_8)
                        .contains("\"org\":\"acme\""));
        assertEquals("acme", lastKey());
    }
}
