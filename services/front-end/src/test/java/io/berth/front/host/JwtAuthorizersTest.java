package io.berth.front.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import io.berth.front.access.LoopbackAuthenticator;
import io.berth.front.http.Peer;
import io.berth.front.jwt.JwtSettings;
import io.berth.front.jwt.OpenIdProvider;
import io.berth.front.jwt.TokenVerifier;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.HttpRoute;
import io.berth.routes.IdentitySource;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.routes.SiteJson;
import io.berth.routes.migration.StoredSites;
import io.berth.tls.PemFile;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Routes with JWT and Cognito authorizers, and the tokens of two real providers. */
class JwtAuthorizersTest {
    private static final String UNAUTHORIZED = "401 {\"message\":\"Unauthorized\"}";
    private static final String AUTHORIZER = "/requestContext/authorizer";

    @AutoClose private static OpenIdProvider provider;
    @AutoClose private static OpenIdProvider stranger;

    private final List<String> log = new CopyOnWriteArrayList<>();
    private volatile long aheadS;
    @AutoClose private ServedHosts front;

    @BeforeAll
    static void startProviders() throws IOException {
        provider = new OpenIdProvider();
        stranger = new OpenIdProvider();
    }

    @BeforeEach
    void serve() throws IOException {
        final JwtSettings settings =
                new JwtSettings(List.of(provider.issuer, stranger.issuer), List.of(), List.of());
        front =
                new ServedHosts(
                        Hosts.LOCAL,
                        new LoopbackAuthenticator(),
                        server -> {},
                        new TokenVerifier(
                                settings,
                                System::nanoTime,
                                () -> Instant.now().plusSeconds(aheadS),
                                log::add));
        protect(PayloadFormat.V2, jwt());
    }

    private static Authorizer.Jwt jwt(final String... scopes) {
        return new Authorizer.Jwt(provider.issuer + '/', List.of("app", "shop"), List.of(scopes));
    }

    private static Authorizer.Jwt pool(final String pattern, final String... scopes) {
        return new Authorizer.Jwt(
                Authorizer.Jwt.Kind.COGNITO,
                List.of(stranger.issuer, provider.issuer),
                List.of(),
                pattern,
                List.of(scopes),
                IdentitySource.AUTHORIZATION);
    }

    private void protect(final PayloadFormat format, final Authorizer authorizer) {
        final Cors cors = new Cors(List.of("*"), List.of("GET"), List.of(), List.of(), false, 1);
        final HttpRoute route = new HttpRoute("GET", "/a", "f", format, authorizer, cors, false);
        front.put("shop", Site.empty("web").withRoutes(List.of(route)));
    }

    private Peer.Answer ask(final String token) throws IOException {
        return front.ask("GET /a", "", "Authorization: Bearer " + token);
    }

    private void assertRefused(final String description, final String token) throws IOException {
        final int calls = front.calls.size();
        final Peer.Answer answer = ask(token);
        assertEquals(UNAUTHORIZED, answer.summary());
        assertEquals(
                "Bearer scope=\"\" error=\"invalid_token\" error_description=\"%s\""
                        .formatted(description),
                answer.headers().get("www-authenticate"));
        assertEquals(calls, front.calls.size(), "calls of the function");
    }

    @Test
    void shouldGiveTheFunctionItsClaimsAsAnHttpApiDoes() throws IOException {
        final String token =
                provider.token(
                        "'iat':1,'nbf':2,'exp':4102444800,'name':'Zoë','ok':true,'none':null,"
                                + "'groups':['a','b'],'realm':{'roles':['x'],'n':1.5},'scope':'r w'");
        final String claims =
                "{'aud':'shop','exp':'4102444800','groups':'[a b]','iat':'1','iss':'%s','name':'Zoë','nbf':'2','ok':'true','realm':'map[n:1.5 roles:[x]]','scope':'r w'}"
                        .formatted(provider.issuer);

        assertEquals(200, ask(token).status());
        assertEquals(
                List.of("{'jwt':{'claims':" + claims + ",'scopes':null}}"),
                front.fields(0, AUTHORIZER));

        protect(PayloadFormat.V1, jwt("w", "admin"));
        assertEquals(200, ask(token).status());
        assertEquals(
                List.of("{'claims':" + claims + ",'scopes':['r','w']}"),
                front.fields(0, AUTHORIZER));
    }

    @ParameterizedTest
    @ValueSource(strings = {"RS512", "PS256", "ES256", "ES384"})
    void shouldAcceptAKeyThatTheProviderHasJustAdded(final String algorithm) throws IOException {
        final String old = provider.token("");
        assertEquals(200, ask(old).status());
        assertEquals(200, ask(provider.token("new-" + algorithm, algorithm, "")).status());
        assertEquals(200, ask(old).status());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'exp':1000                     | the token has expired
                    'exp':null                     | the token is not a JWT with kid and exp
                    'exp':'4102444800'             | the token is not a JWT with kid and exp
                    'nbf':4102444800               | the token is not valid yet
                    'iat':4102444800               | the token is not valid yet
                    'iss':'https://other.example'  | the token does not have a valid issuer
                    'iss':null                     | the token does not have a valid issuer
                    'aud':'blog'                   | the token does not have a valid audience
                    'aud':'Shop'                   | the token does not have a valid audience
                    'aud':null                     | the token does not have a valid audience
                    'client_id':'blog'             | the token does not have a valid audience
                    'client_id':'shop','aud':'x'   | the token does not have a valid audience
                    'client_id':'shop','aud':[]    | the token does not have a valid audience
                    """)
    void shouldRefuseASignedTokenWithWrongClaims(final String claims, final String description)
            throws IOException {
        assertRefused(description, provider.token(claims));
    }

    @ParameterizedTest
    @ValueSource(strings = {"'aud':['blog','app']", "'client_id':'shop'"})
    void shouldAcceptAnyOfTheAudiences(final String claims) throws IOException {
        assertEquals(200, ask(provider.token(claims)).status());
    }

    @Test
    void shouldRefuseACachedTokenOnceItHasExpired() throws IOException {
        final String token = provider.token("");
        assertEquals(200, ask(token).status());
        aheadS = 3_600;
        assertRefused("the token has expired", token);
    }

    @Test
    void shouldAcceptAFreshTokenOfAProviderWhoseClockIsAhead() throws IOException {
        aheadS = -30;
        assertEquals(200, ask(provider.token("")).status());
    }

    @Test
    void shouldRefuseTheTokensOfAnotherAllowedProvider() throws IOException {
        final String foreign = stranger.token("");
        assertRefused("the token does not have a valid issuer", foreign);
        assertRefused(
                "the signature of the token is not valid",
                stranger.token("'iss':'" + provider.issuer + "'"));

        protect(PayloadFormat.V2, new Authorizer.Jwt(stranger.issuer, List.of("shop"), List.of()));
        assertEquals(200, ask(foreign).status());
        protect(PayloadFormat.V2, jwt());
        assertRefused("the token does not have a valid issuer", foreign);
    }

    @Test
    void shouldRefuseUnsignedAndWronglySignedTokens() throws Exception {
        final String token = provider.token("");
        assertEquals(200, ask(token).status());
        final String[] parts = token.split("\\.");
        final String unsigned = "the token is not signed with RSA or ECDSA";
        final String wrong = "the signature of the token is not valid";
        final String malformed = "the token is not a JWT with kid and exp";

        assertRefused(
                unsigned,
                Base64URL.encode("{\"alg\":\"none\",\"kid\":\"first\"}") + "." + parts[1] + '.');
        assertRefused(malformed, parts[0] + '.' + parts[1] + '.');
        assertRefused(malformed, "not-a-token");
        assertRefused(malformed, Base64URL.encode("null") + "." + parts[1] + '.' + parts[2]);
        assertRefused(
                wrong,
                parts[0] + '.' + provider.token("'sub':'admin'").split("\\.")[1] + '.' + parts[2]);

        final byte[] published =
                JWKSet.load(URI.create(provider.issuer + "/jwks").toURL())
                        .getKeyByKeyId("first")
                        .toRSAKey()
                        .toPublicKey()
                        .getEncoded();
        for (final byte[] secret :
                List.of(published, PemFile.format("PUBLIC KEY", published).getBytes(UTF_8))) {
            assertRefused(
                    unsigned,
                    signedAgain(
                            token,
                            new JWSHeader.Builder(JWSAlgorithm.HS256),
                            new MACSigner(secret)));
        }
        final RSAKey own = new RSAKeyGenerator(2_048).keyID("first").generate();
        assertRefused(
                wrong,
                signedAgain(
                        token,
                        new JWSHeader.Builder(JWSAlgorithm.RS256)
                                .jwk(own.toPublicJWK())
                                .jwkURL(URI.create(stranger.issuer + "/jwks")),
                        new RSASSASigner(own)));
    }

    private static String signedAgain(
            final String token, final JWSHeader.Builder header, final JWSSigner signer)
            throws Exception {
        final JWSObject copy =
                new JWSObject(header.keyID("first").build(), JWSObject.parse(token).getPayload());
        copy.sign(signer);
        return copy.serialize();
    }

    @Test
    void shouldForbidATokenWithoutAnyOfTheRoutesScopes() throws IOException {
        protect(PayloadFormat.V2, jwt("read", "admin"));
        final Peer.Answer answer = ask(provider.token("'scope':'reader write'"));
        assertEquals("403 {\"message\":\"Forbidden\"}", answer.summary());
        assertEquals(
                "Bearer scope=\"read admin\" error=\"insufficient_scope\" error_description=\"expected scopes: [read admin]\"",
                answer.headers().get("www-authenticate"));
        assertEquals(403, ask(provider.token("")).status());
        assertEquals(List.of(), front.calls);
        assertEquals(200, ask(provider.token("'scp':['admin']")).status());
        assertEquals(200, ask(provider.token("'scp':'x read'")).status());
    }

    @Test
    void shouldTakeOneTokenFromTheIdentitySourceWithOrWithoutItsPrefix() throws IOException {
        final String token = provider.token("");
        final Peer.Answer none = front.ask("GET /a", "", "Origin: https://a.example");
        assertEquals(UNAUTHORIZED, none.summary());
        assertEquals("Bearer", none.headers().get("www-authenticate"));
        assertEquals("*", none.headers().get("access-control-allow-origin"));
        assertEquals(200, front.ask("GET /a", "", "authorization: " + token).status());
        assertEquals(200, front.ask("GET /a", "", "Authorization: bearer  " + token).status());
        assertEquals(
                401,
                front.ask("GET /a", "", "Authorization: " + token, "Authorization: other")
                        .status());

        protect(
                PayloadFormat.V2,
                new Authorizer.Jwt(
                        Authorizer.Jwt.Kind.JWT,
                        List.of(provider.issuer),
                        List.of("shop"),
                        "",
                        List.of(),
                        IdentitySource.parse("$request.querystring.access_token")));
        assertEquals(401, ask(token).status());
        assertEquals(200, front.ask("GET /a?access_token=" + token, "").status());
    }

    @Test
    void shouldGiveTheFunctionItsClaimsAsARestApiDoes() throws IOException {
        protect(PayloadFormat.V1, pool(".+"));
        final String claims =
                "'iat':0,'nbf':null,'exp':4102444800,'auth_time':5,'cognito:groups':['a','b'],'token_use':'id'";

        assertEquals(200, ask(provider.token(claims)).status());

        assertEquals(
                List.of(
                        "{'claims':{'aud':'shop','auth_time':'5','cognito:groups':'a,b','exp':'Fri Jan 01 00:00:00 UTC 2100','iat':'Thu Jan 01 00:00:00 UTC 1970','iss':'%s','token_use':'id'}}"
                                .formatted(provider.issuer)),
                front.fields(0, AUTHORIZER));
        assertEquals(
                "401 {\"message\":\"The incoming token has expired\"}",
                ask(provider.token("'exp':1000")).summary());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    .+     | ``   | ``                                   | 200
                    .+     | ``   | 'token_use':'access'                 | 401
                    .+     | read | 'token_use':'access','scope':'read'  | 200
                    .+     | read | 'token_use':'id','scope':'read'      | 401
                    .+     | read | 'token_use':'access','scope':'write' | 401
                    sh.+   | ``   | ``                                   | 200
                    sh     | ``   | ``                                   | 401
                    """)
    void shouldCheckTheUseScopeAndAudienceOfAUserPoolsToken(
            final String pattern, final String scope, final String claims, final int status)
            throws IOException {
        protect(PayloadFormat.V1, scope.isEmpty() ? pool(pattern) : pool(pattern, scope));
        assertEquals(status, ask(provider.token(claims)).status());
        assertTrue(status == 200 || front.calls.isEmpty());
    }

    @Test
    void shouldCloseAStoredRouteThatWouldAcceptAnyAudienceOfAnotherProvider() throws IOException {
        final HttpRoute route =
                new HttpRoute("GET", "/a", "f", PayloadFormat.V1, pool(".+"), null, false);
        final ObjectNode stored = SiteJson.of(Site.empty("web").withRoutes(List.of(route)));
        ((ObjectNode) stored.at("/authorizers/0")).put("audiencePattern", "");
        front.put("shop", StoredSites.read(stored));

        assertEquals(403, ask(provider.token("")).status());
        assertEquals(403, front.ask("GET /a", "").status());
        assertEquals(List.of(), front.calls);
    }
}
