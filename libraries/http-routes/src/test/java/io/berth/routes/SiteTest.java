package io.berth.routes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.json.Json;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SiteTest {
    private static final Site SITE =
            new Site(
                    "shop",
                    "app",
                    List.of("https://Shop.Example.com/", "bücher.example"),
                    new Site.Stage("Prod", Map.of("a", "b"), List.of("image/*")),
                    List.of(
                            new HttpRoute(
                                    "get",
                                    "items/{id}/",
                                    "f:live",
                                    PayloadFormat.V1,
                                    new Authorizer.Lambda(
                                            "auth",
                                            Authorizer.Style.TOKEN,
                                            List.of(
                                                    IdentitySource.parse(
                                                            "method.request.header.X-Token")),
                                            "^Bearer .+$",
                                            300),
                                    new Cors(
                                            List.of("*"),
                                            List.of("GET"),
                                            List.of(),
                                            List.of("X-Total"),
                                            true,
                                            60),
                                    true),
                            protectedRoute("*", "$default", new Authorizer.Closed("JWT")),
                            protectedRoute("PUT", "/", Authorizer.IAM)));

    @Test
    void shouldNormalizeWhatPeopleTypeAndReadWhatItStores() {
        assertEquals(List.of("shop.example.com", "xn--bcher-kva.example"), SITE.hosts());
        assertEquals(
                List.of("$default", "PUT /", "GET /items/{id}"),
                SITE.routes().stream().map(HttpRoute::key).toList());
        assertFalse(SITE.routes().get(2).cors().allowsCredentials(), "any origin with credentials");
        assertEquals(SITE, SiteJson.parse(SiteJson.of(SITE)));
    }

    @Test
    void shouldNeverOpenARouteWhoseStoredFormIsDamaged() throws IOException {
        final String stored = SiteJson.of(SITE).toString();
        assertEquals(
                new Authorizer.Closed("an authorizer of a later release"),
                parse(stored.replace("\"IAM\"", "\"LATER\"")).routes().get(1).authorizer());
        final Random random = new Random(34);
        for (int i = 0; i < 5_000; i++) {
            final int from = random.nextInt(stored.length());
            final String damaged =
                    stored.substring(0, from)
                            + List.of("", "9", "-1", "\"", "null").get(random.nextInt(5))
                            + stored.substring(
                                    Math.min(stored.length(), from + random.nextInt(30)));
            try {
                assertTrue(
                        parse(damaged).routes().stream()
                                .noneMatch(route -> route.authorizer().equals(Authorizer.PUBLIC)),
                        damaged);
            } catch (final IllegalArgumentException refused) {
                assertNotNull(refused.getMessage());
            }
        }
    }

    private static HttpRoute protectedRoute(
            final String method, final String path, final Authorizer authorizer) {
        return new HttpRoute(method, path, "g", PayloadFormat.V2, authorizer, null, false);
    }

    private static Site parse(final String json) throws IOException {
        return SiteJson.parse(Json.objectOf(json.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "GET|/a/{b+}/c|must be its last part",
                "GET|/a/{b}/{b}|different names",
                "GET|/a b|without spaces",
                "GET|/a/x{b}|must be {name}",
                "GET|/a?b=1|'?'",
                "FETCH|/|one of GET",
                "GET|$default|every method"
            })
    void shouldSayWhatIsWrongWithARoute(
            final String method, final String path, final String cause) {
        final String message =
                assertThrows(
                                IllegalArgumentException.class,
                                () -> new HttpRoute(method, path, "f", PayloadFormat.V2))
                        .getMessage();
        assertTrue(message.contains(cause), message);
    }

    @Test
    void shouldRefuseRoutesThatDifferOnlyInTheNamesOfParameters() {
        assertThrows(
                IllegalArgumentException.class,
                () ->
                        SITE.withRoutes(
                                List.of(
                                        new HttpRoute("GET", "/{a}", "f", PayloadFormat.V2),
                                        new HttpRoute("GET", "/{b}", "g", PayloadFormat.V2))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "web.other.localhost",
                "localhost",
                "10.0.0.1",
                "shop.example.com:8443",
                "shop.example.com/path",
                "*.example.com",
                ""
            })
    void shouldRefuseAHostThatCannotBeClaimed(final String host) {
        assertThrows(IllegalArgumentException.class, () -> SITE.withHosts(List.of(host)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop", "Shop", "a shop", "a.shop", "0--73686f70", "läden"})
    void shouldGiveEachTenantALabelOfItsOwn(final String tenant) {
        final String label = HostNames.labelOfTenant(tenant);
        assertTrue(HostNames.isLabel(label), label);
        assertEquals(tenant, HostNames.tenantOf(label));
        assertNull(HostNames.tenantOf("0--73686f70"));
    }

    @Test
    void shouldDeriveLabelsFromFunctionNames() {
        assertEquals("my-web--live", HostNames.labelOfFunction("My_Web", "live"));
        final String cut = HostNames.labelOfFunction("x".repeat(64), "live");
        assertTrue(HostNames.isLabel(cut));
        assertNotEquals(cut, HostNames.labelOfFunction("x".repeat(64), "test"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 37, 38, 39, 64})
    void shouldFindTheFunctionOfASecretLabelAndHideItsDigits(final int length) {
        final String function = "x".repeat(length);
        for (final String alias : new String[] {null, "live"}) {
            final String label = HostNames.labelOfUrl(function, alias, "1");
            assertTrue(HostNames.isLabel(label), label);
            assertNotEquals(label, HostNames.labelOfUrl(function, alias, "2"));
            assertTrue(HostNames.mayBeOfFunction(label, function));
            assertTrue(
                    HostNames.mayBeOfFunction(
                            HostNames.labelOfFunction(function, alias), function));
            assertEquals(
                    label.substring(0, label.length() - 24) + ".shop.test:80",
                    HostNames.withoutSecret(label + ".shop.test:80"));
        }
    }
}
