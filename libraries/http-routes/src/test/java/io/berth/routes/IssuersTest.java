package io.berth.routes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.berth.routes.migration.StoredSites;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class IssuersTest {
    @ParameterizedTest
    @CsvSource({
        "' HTTPS://Login.Example:443/ ', https://login.example",
        "https://a.example:8443/realms/Shop//, https://a.example:8443/realms/Shop",
        "https://a.example/x//.well-known/openid-configuration/, https://a.example/x",
        "http://localhost:8080, http://localhost:8080",
        "http://127.0.0.2:80, http://127.0.0.2",
        "http://[::1]:1, http://[::1]:1"
    })
    void shouldGiveEachIssuerOneSpelling(final String written, final String expected) {
        assertEquals(expected, Issuers.normalized(written));
        assertEquals(expected, Issuers.normalized(expected));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "login.example",
                "http://login.example",
                "http://127.0.0.1.example",
                "http://localhost.example",
                "http://localhost@a.example",
                "https://user@a.example",
                "https://*.example",
                "https://a.example/*",
                "https://a.example?realm=a",
                "https://a.example#a",
                "https://a.example/\u00e4",
                "https://a.example:99999",
                "file:///keys"
            })
    void shouldRefuseWhatIsNoIssuer(final String text) {
        assertThrows(IllegalArgumentException.class, () -> Issuers.normalized(text));
        assertFalse(Issuers.isNamedBy("https://a.example", text));
    }

    @Test
    void shouldStoreEverySettingOfAnAuthorizer() {
        final Authorizer.Jwt pool =
                new Authorizer.Jwt(
                        Authorizer.Jwt.Kind.COGNITO,
                        List.of("https://a.example", "https://b.example"),
                        List.of("web"),
                        "w.+",
                        List.of("read", "write"),
                        IdentitySource.parse("querystring.token"));
        final Authorizer jwt = new Authorizer.Jwt("https://a.example", List.of("web"), List.of());
        final HttpRoute get = new HttpRoute("GET", "/", "f", PayloadFormat.V1, pool, null, false);
        final HttpRoute put = new HttpRoute("PUT", "/", "f", PayloadFormat.V2, jwt, null, false);
        final Site site = Site.empty("web").withRoutes(List.of(get, put));
        assertEquals(site, SiteJson.parse(SiteJson.of(site)));
        assertEquals(2, Issuers.hintsFor(site.routes()).size());
    }

    @ParameterizedTest
    @CsvSource({
        "https://a.example/r, true",
        "https://A.example:443/r/, true",
        "https://a.example/r//, false",
        "'https://a.example/r ', false",
        "https://a.example/r/.well-known/openid-configuration, false"
    })
    void shouldAllowAClaimOnlyATrailingSlashInItsPath(final String claim, final boolean isNamed) {
        assertEquals(isNamed, Issuers.isNamedBy("https://a.example/r", claim));
    }

    @ParameterizedTest
    @CsvSource({
        "https://cognito-idp.eu-west-1.amazonaws.com/eu-west-1_a, false",
        "https://issuer-cognito-idp.cn-north-1.amazonaws.com.cn/p_1, false",
        "https://cognito-idp.eu-west-1.amazonaws.com.example/p_1, true",
        "https://a.example, true"
    })
    void shouldLetOnlyAUserPoolDoWithoutAnAudience(final String issuer, final boolean isClosed) {
        final Authorizer pool =
                new Authorizer.Jwt(
                        Authorizer.Jwt.Kind.COGNITO,
                        List.of(issuer),
                        List.of("web"),
                        "",
                        List.of(),
                        IdentitySource.AUTHORIZATION);
        final HttpRoute route = new HttpRoute("GET", "/", "f", PayloadFormat.V1, pool, null, false);
        final ObjectNode stored = SiteJson.of(Site.empty("web").withRoutes(List.of(route)));
        ((ObjectNode) stored.at("/authorizers/0")).putArray("audiences");

        final Authorizer read = StoredSites.read(stored).routes().get(0).authorizer();
        assertEquals(isClosed ? Authorizer.Closed.class : Authorizer.Jwt.class, read.getClass());
        if (isClosed) {
            assertThrows(IllegalArgumentException.class, () -> SiteJson.parse(stored));
        }
        assertEquals(isClosed, read.toString().contains("--parameter AUTHORIZER.Audience=CLIENT"));
    }
}
