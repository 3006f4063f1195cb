package io.berth.templates.serverless;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.Cors;
import io.berth.routes.IdentitySource;
import io.berth.routes.Site;
import io.berth.templates.Application;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerlessRoutesTest {
    private Project project;

    @BeforeEach
    void create(@TempDir final Path directory) {
        project = new Project(directory);
    }

    private static String events(final String... events) {
        return "functions:\n  auth: {handler: a.b}\n  f:\n    handler: a.b\n    events:\n"
                + Stream.of(events)
                        .map(event -> "      - " + event + "\n")
                        .collect(Collectors.joining());
    }

    @Test
    void shouldServeEachKindOfApiOnAHostOfItsOwn() {
        final Application application =
                project.read(
                        "apiGateway: {binaryMediaTypes: ['image/*']}",
                        events(
                                "http: GET /",
                                "http: {method: any, path: 'a-b/{proxy+}/'}",
                                "http: post a.b",
                                "http: post ab",
                                "httpApi: '*'",
                                "httpApi: 'put /items/{id}'",
                                "httpApi: {method: '*', path: /all}"));
        assertEquals(
                List.of(
                        "GET / shop-dev-f 1.0 public",
                        "ANY /a-b/{proxy+} shop-dev-f 1.0 public",
                        "POST /a.b shop-dev-f 1.0 public",
                        "POST /ab shop-dev-f 1.0 public",
                        "$default shop-dev-f 2.0 public",
                        "ANY /all shop-dev-f 2.0 public",
                        "PUT /items/{id} shop-dev-f 2.0 public"),
                Project.routes(application));
        assertEquals(
                List.of("shop-dev", "shop-dev-httpapi"),
                application.sites().stream().map(Site::name).toList());
        assertEquals(
                List.of(ApiKind.REST, ApiKind.HTTP),
                application.sites().stream().map(Site::api).toList());
        assertEquals(
                new Site.Stage("dev", Map.of(), List.of("image/*")),
                application.sites().get(0).stage());
        assertEquals(List.of(), application.omissions());
    }

    @Test
    void shouldPreferAFunctionsPayloadFormatToTheProviders() {
        final Application application =
                project.read(
                        "httpApi: {payload: 1.0}",
                        """
                functions:
                  a: {handler: a.b, events: [httpApi: GET /a]}
                  b: {handler: a.b, httpApi: {payload: '2.0'}, provisionedConcurrency: 1, events: [httpApi: GET /b]}
                """);
        assertEquals(
                List.of("GET /a shop-dev-a 1.0 public", "GET /b shop-dev-b:provisioned 2.0 public"),
                Project.routes(application));
    }

    @Test
    void shouldCombineTheCorsSettingsOfAPath() {
        final Application application =
                project.read(
                        "httpApi: {cors: true}",
                        events(
                                "http: {method: get, path: a, cors: {origins: ['https://a.test', 'https://b.test'], headers: [X-A], maxAge: 60}}",
                                "http: {method: put, path: a, cors: {origin: 'https://a.test', headers: X-B, allowCredentials: true}}",
                                "http: GET b",
                                "httpApi: POST /c"));
        assertEquals(
                new Cors(
                        List.of("https://a.test", "https://b.test"),
                        List.of("OPTIONS", "GET", "PUT"),
                        List.of("X-A", "X-B"),
                        List.of(),
                        true,
                        60),
                Project.route(application, "GET /a").cors());
        assertNull(Project.route(application, "GET /b").cors());
        assertEquals(
                new Cors(
                        List.of("*"),
                        List.of("OPTIONS", "POST"),
                        ServiceCors.API_HEADERS,
                        List.of(),
                        false,
                        Cors.NO_MAX_AGE),
                Project.route(application, "POST /c").cors());
        assertEquals(List.of(), application.omissions());
    }

    @Test
    void shouldEnforceLambdaAndIamAuthorizers() {
        final Application application =
                project.read(
                        "httpApi: {authorizers: {own: {type: request, functionName: auth, enableSimpleResponses: true, identitySource: $request.header.Key, resultTtlInSeconds: 5}}}",
                        events(
                                "http: {method: get, path: a, authorizer: auth}",
                                "http: {method: get, path: b, authorizer: {name: auth, type: request, resultTtlInSeconds: 0}}",
                                "http: {method: get, path: c, authorizer: aws_iam}",
                                "httpApi: {method: get, path: /d, authorizer: own}",
                                "httpApi: {method: get, path: /e, authorizer: {type: aws_iam}}"));
        assertEquals(
                List.of(
                        new Authorizer.Lambda(
                                "shop-dev-auth",
                                Authorizer.Style.TOKEN,
                                List.of(IdentitySource.AUTHORIZATION),
                                "",
                                300),
                        new Authorizer.Lambda(
                                "shop-dev-auth", Authorizer.Style.REQUEST_V1, List.of(), "", 0),
                        Authorizer.IAM,
                        new Authorizer.Lambda(
                                "shop-dev-auth",
                                Authorizer.Style.SIMPLE,
                                List.of(IdentitySource.parse("header.Key")),
                                "",
                                5),
                        Authorizer.IAM),
                Stream.of("a", "b", "c", "d", "e")
                        .map(path -> Project.route(application, "GET /" + path).authorizer())
                        .toList());
        assertEquals(List.of(), application.omissions());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            http    | private: true                                                           ||
            http    | private: '${env:UNSET}'                                                 ||
            http    | private: '${self:custom.p}'                                             || custom: {p: '${ssm:/private, false}'}
            http    | authoriser: auth                                                        ||
            http    | authorizer: {arn: 'arn:aws:cognito-idp:us-east-1:1:userpool/a', scope: [r]} ||
            http    | authorizer: 'arn:aws:lambda:us-east-1:123456789012:function:a'          ||
            http    | authorizer: {type: COGNITO_USER_POOLS, authorizerId: abc}               ||
            http    | authorizer: {type: TOKEN, authorizerId: !ImportValue shared}            ||
            http    | authorizer: {name: auth, type: other}                                   ||
            http    | authorizer: {name: auth, identitySorce: method.request.header.Key}      ||
            http    | authorizer: {}                                                          ||
            http    | authorizer: '${cf:other.Authorizer, null}'                              ||
            http    || apiGateway: {resourcePolicy: [{Effect: Deny}]}                          |
            http    || apiGateway: {resourcePolicies: [{Effect: Deny}]}                        |
            http    || resourcePolicy: [{Effect: Deny}]                                        |
            http    || endpointType: private                                                   |
            http    ||| plugins: [serverless-associate-waf]
            http    ||| resources: {extensions: {ApiGatewayMethodAIdVarGet: {Properties: {ApiKeyRequired: true}}}}
            http    ||| resources: {Resources: {ApiGatewayRestApi: {Properties: {Policy: {Statement: []}}}}}
            httpApi | authorizer: jwt | httpApi: {authorizers: {jwt: {issuerUrl: 'https://a.test', audiences: a}}} |
            httpApi | authorizer: {name: jwt, scope: [r]} | httpApi: {authorizers: {jwt: {issuerUrl: 'https://a.test', audience: a}}} |
            httpApi | authorizer: {id: abc, type: request} | httpApi: {id: shared}             |
            httpApi | authorizer: undefined                                                   ||
            httpApi | private: true                                                           ||
            httpApi ||| resources: {extensions: {HttpApiRouteGetAIdVar: {Properties: {AuthorizationType: JWT}}}}
            """)
    void shouldCloseARouteWhoseProtectionItCannotEnforce(
            final String type, final String setting, final String provider, final String rest) {
        final Application application =
                project.read(
                        Objects.toString(provider, ""),
                        events(
                                        type
                                                + ": {method: get, path: '/a/{id}', "
                                                + Objects.toString(setting, "")
                                                + "}")
                                + Objects.toString(rest, ""));
        assertEquals(
                Authorizer.Closed.class,
                Project.route(application, "GET /a/{id}").authorizer().getClass());
        assertNotEquals(List.of(), Project.omissions(application, true));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            httpApi | login | issuerUrl: 'https://a.test', audience: a, name: x | jwt (https://a.test, audience a)
            httpApi | {name: login, type: jwt, scopes: [r]} | type: jwt, identitySource: $request.header.Authorization, issuerUrl: 'https://a.test', audience: [a, b] | jwt (https://a.test, audience a or b, scope r)
            httpApi | login | issuerUrl: '${env:UNSET}', audience: ['${ssm:/app}'] | closed (a JWT authorizer without --parameter HttpApiAuthorizerLogin.Issuer=URL and --parameter HttpApiAuthorizerLogin.Audience=VALUE)
            http | {arn: 'arn:aws:cognito-idp:us-east-1:1:userpool/a', scopes: [r], claims: [email]} | `` | cognito (https://cognito-idp.us-east-1.amazonaws.com/a or https://issuer-cognito-idp.us-east-1.amazonaws.com/a, any audience, scope r)
            http | {name: users, type: COGNITO_USER_POOLS, arn: !ImportValue pool} | `` | closed (a Cognito authorizer without --parameter UsersApiGatewayAuthorizer.Issuer=URL and --parameter UsersApiGatewayAuthorizer.Audience=VALUE)
            http | {name: users, type: COGNITO_USER_POOLS, arn: '${env:UNSET}'} | `` | closed (a Cognito authorizer without --parameter UsersApiGatewayAuthorizer.Issuer=URL and --parameter UsersApiGatewayAuthorizer.Audience=VALUE)
            """)
    void shouldReadJwtAndCognitoAuthorizersWithoutRequiringAValue(
            final String type, final String own, final String login, final String expected) {
        final Application application =
                project.read(
                        "httpApi: {authorizers: {login: {" + login + "}}}",
                        events(type + ": {method: get, path: /a, authorizer: " + own + "}"));
        assertEquals(expected, Project.route(application, "GET /a").authorizer().toString());
        assertEquals(List.of(), Project.missing(application));
        assertEquals(
                expected.startsWith("closed"), !Project.omissions(application, true).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{handler: a.b, events: [http: {method: get, path: admin, integration: lambda, authorizer: auth}]}",
                "{handler: a.b, events: [http: {method: get, path: admin, async: true, private: true}]}",
                "{image: registry/admin, events: [http: {method: get, path: admin, authorizer: aws_iam}]}"
            })
    void shouldKeepARouteThatIsLeftOutFromACatchAll(final String function) {
        final Application application =
                project.read("", events("http: ANY /{proxy+}") + "  admin: " + function);
        assertEquals(
                Authorizer.Closed.class,
                Project.route(application, "GET /admin").authorizer().getClass());
        assertEquals(Authorizer.PUBLIC, Project.route(application, "ANY /{proxy+}").authorizer());
        assertFalse(application.isComplete());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
            {http: GET a, authorizer: auth}              | authorizer is beside the event's settings: indent it further
            http: {method: get, path: a, authorizer: no1} | name must be the key of a function in this file, not 'no1'
            http: {method: fetch, path: a}               | method must be an HTTP method or ANY, not 'fetch'
            http: hello                                  | http must be a method and a path, such as GET /items, not 'hello'
            httpApi: {method: get, path: '*'}            | the path '*' takes every method
            """)
    void shouldNameTheLineOfABadEvent(final String event, final String cause) {
        assertEquals("serverless.yml:8: " + cause, project.refusal("", events(event)));
    }

    @ParameterizedTest
    @CsvSource({
        "stage: dev,us-east-1",
        "region: eu-west-1,eu-west-1",
        "region: a-placeholder-that-is-far-too-long-to-be-the-name-of-any-region-of-aws,us-east-1"
    })
    void shouldGiveSitesTheRegionOfTheService(final String provider, final String region) {
        assertEquals(
                List.of(region, region),
                project.read(provider, events("http: GET /", "httpApi: GET /")).sites().stream()
                        .map(Site::region)
                        .toList());
    }
}
