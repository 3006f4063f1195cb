package io.berth.templates;

import static io.berth.templates.Plans.FUNCTION;
import static io.berth.templates.Plans.missing;
import static io.berth.templates.Plans.omitted;
import static io.berth.templates.Plans.read;
import static io.berth.templates.Plans.routes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.routes.Authorizer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** JWT and Cognito authorizers open their routes only if all of their settings are known. */
class JwtTemplatesTest {
    private static final String OTHERS =
            """
              Pool: {Type: 'AWS::Cognito::UserPool'}
              Client: {Type: 'AWS::Cognito::UserPoolClient'}
            Parameters: {Unset: {Type: String}, Apps: {Type: CommaDelimitedList, Default: 'a, b'}}
            """;
    private static final String CONFIGURATION =
            "JwtConfiguration: {issuer: 'https://i.test/', audience: [web]}";
    private static final String POOL = "'arn:aws:cognito-idp:eu-west-1:123456789012:userpool/p_1'";

    private static Application sam(
            final String type,
            final String authorizer,
            final String event,
            final String... parameters) {
        return read(
                FUNCTION
                        + """
                              Events:
                                Get: {Type: %s, Properties: {Path: /a, Method: get, %s: !Ref Api, Auth: {%s}}}
                          Api:
                            Type: AWS::Serverless::%1$s
                            Properties: {Auth: {DefaultAuthorizer: A, Authorizers: {A: {%s}}}}
                        """
                                .formatted(
                                        type,
                                        type.equals("Api") ? "RestApiId" : "ApiId",
                                        event,
                                        authorizer
                                                .replace("@", CONFIGURATION)
                                                .replace("POOL", POOL))
                        + OTHERS,
                parameters);
    }

    private static void assertProtection(final String expected, final Application plan) {
        assertEquals(List.of("GET /a shop-Fn " + expected), routes(plan));
        assertEquals(List.of(), missing(plan));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    @, IdentitySource: $request.header.Authorization | `` | jwt (https://i.test, audience web)
                    @, AuthorizationScopes: [r, w] | `` | jwt (https://i.test, audience web, scope r or w)
                    @, AuthorizationScopes: [r] | AuthorizationScopes: [w] | jwt (https://i.test, audience web, scope w)
                    @, AuthorizationScopes: [r] | Authorizer: A, AuthorizationScopes: [] | jwt (https://i.test, audience web, scope r)
                    @ | Authorizer: NONE | public
                    JwtConfiguration: {Issuer: 'https://i.test', Audience: !Ref Apps} | `` | jwt (https://i.test, audience a or b)
                    JwtConfiguration: {issuer: !GetAtt Pool.ProviderURL, audience: [!Ref Client]} | `` | closed (a JWT authorizer without --parameter A.Issuer=URL and --parameter A.Audience=VALUE)
                    JwtConfiguration: {issuer: 'https://i.test', audience: [web, !Ref Unset]} | `` | closed (a JWT authorizer without --parameter A.Audience=VALUE)
                    JwtConfiguration: {issuer: !Ref Typo, audience: [web]} | `` | closed (this authorizer: t.yaml:11: the template has no parameter or resource Typo: check its spelling)
                    JwtConfiguration: {issuer: 'https://i.test', audience: ['']} | `` | closed (this authorizer: an audience must be one line of 1 to 1,024 characters)
                    @, IdentitySource: $context.path | `` | closed (this authorizer: a token must come from a header or a query parameter)
                    @, AuthorisationScopes: [r] | `` | closed (the unknown setting AuthorisationScopes)
                    @, AuthorizationScopes: [!Ref Unset] | `` | closed (this authorizer: AuthorizationScopes needs --parameter Unset=VALUE)
                    @ | AuthorizationScopes: [!Ref Unset] | closed (these scopes: AuthorizationScopes needs --parameter Unset=VALUE)
                    @ | AuthorizationScopes: ['r w'] | closed (these scopes: a scope must have 1 to 256 ASCII characters, without spaces, quotes or backslashes)
                    @ | Authorizer: NONE, AuthorizationScopes: [r] | closed (authorization scopes)
                    """)
    void shouldReadTheAuthorizerOfAnHttpApi(
            final String authorizer, final String event, final String expected) {
        assertProtection(expected, sam("HttpApi", authorizer, event));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    UserPoolArn: POOL | `` | cognito (https://cognito-idp.eu-west-1.amazonaws.com/p_1 or https://issuer-cognito-idp.eu-west-1.amazonaws.com/p_1, any audience)
                    UserPoolArn: [POOL], Identity: {ValidationExpression: w.b} | `` | cognito (https://cognito-idp.eu-west-1.amazonaws.com/p_1 or https://issuer-cognito-idp.eu-west-1.amazonaws.com/p_1, audience matching w.b)
                    UserPoolArn: POOL, AuthorizationScopes: [r] | `` | cognito (https://cognito-idp.eu-west-1.amazonaws.com/p_1 or https://issuer-cognito-idp.eu-west-1.amazonaws.com/p_1, any audience, scope r)
                    UserPoolArn: POOL, AuthorizationScopes: [r] | Authorizer: A, AuthorizationScopes: [] | cognito (https://cognito-idp.eu-west-1.amazonaws.com/p_1 or https://issuer-cognito-idp.eu-west-1.amazonaws.com/p_1, any audience)
                    UserPoolArn: !GetAtt Pool.Arn | `` | closed (a Cognito authorizer without --parameter A.Issuer=URL and --parameter A.Audience=VALUE)
                    UserPoolArn: POOL, Identity: {Heder: X} | `` | closed (the unknown setting Heder)
                    UserPoolArn: POOL | ApiKeyRequired: true | closed (an API key)
                    """)
    void shouldReadTheUserPoolOfARestApi(
            final String authorizer, final String event, final String expected) {
        assertProtection(expected, sam("Api", authorizer, event));
    }

    @Test
    void shouldKeepAUserPoolsRoutesClosedForAnotherIssuerUntilTheAudienceIsLimited() {
        final String issuer = "A.Issuer=https://own.test";
        final String closed = "closed (a Cognito authorizer without --parameter A.Audience=VALUE)";
        assertProtection(closed, sam("Api", "UserPoolArn: POOL", "", issuer));
        assertProtection(closed, sam("Api", "UserPoolArn: [POOL, 'https://own.test']", ""));
        assertProtection(
                "cognito (https://own.test, audience matching web)",
                sam("Api", "UserPoolArn: POOL, Identity: {ValidationExpression: web}", "", issuer));
    }

    @Test
    void shouldReplaceTheIssuerAndTheAudienceWithParameters() {
        final String[] parameters = {"A.Issuer= https://own.test/ ", "A.Audience=x, y"};
        final Application rest =
                sam(
                        "Api",
                        "UserPoolArn: !GetAtt Pool.Arn, Identity: {Header: X-Id}",
                        "",
                        parameters);

        assertProtection("cognito (https://own.test, audience x or y)", rest);
        assertEquals(
                "header.X-Id",
                ((Authorizer.Jwt) rest.sites().get(0).routes().get(0).authorizer())
                        .source()
                        .toString());
        assertEquals(
                List.of(),
                omitted(rest, true).stream().filter(one -> !one.contains("Cognito")).toList());
        assertProtection(
                "jwt (https://own.test, audience x or y)", sam("HttpApi", "@", "", parameters));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    AuthorizationType: JWT, AuthorizationScopes: [r] | jwt (https://i.test, audience web, scope r)
                    AuthorizationType: JWT, AuthorizationScope: [r] | closed (the unknown setting AuthorizationScope)
                    """)
    void shouldReadTheResourcesOfAnHttpApi(final String route, final String expected) {
        assertProtection(
                expected,
                read(
                        FUNCTION
                                + """
                                  Api: {Type: 'AWS::ApiGatewayV2::Api', Properties: {ProtocolType: HTTP}}
                                  Call:
                                    Type: AWS::ApiGatewayV2::Integration
                                    Properties: {ApiId: !Ref Api, IntegrationType: AWS_PROXY, IntegrationUri: !GetAtt Fn.Arn}
                                  Login:
                                    Type: AWS::ApiGatewayV2::Authorizer
                                    Properties:
                                      ApiId: !Ref Api
                                      Name: login
                                      AuthorizerType: JWT
                                      IdentitySource: [$request.header.Authorization]
                                      JwtConfiguration: {Issuer: 'https://i.test', Audience: [web]}
                                  Get:
                                    Type: AWS::ApiGatewayV2::Route
                                    Properties: {ApiId: !Ref Api, RouteKey: GET /a, Target: !Sub 'integrations/${Call}', AuthorizerId: !Ref Login, %s}
                                """
                                        .formatted(route)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    type: oauth2, flows: {implicit: {scopes: {r: Read}}} | type: jwt, identitySource: $request.header.Authorization, jwtConfiguration: {issuer: 'https://i.test', audience: [web]} | jwt (https://i.test, audience web, scope r)
                    type: openIdConnect, openIdConnectUrl: 'https://i.test/.well-known/openid-configuration' | type: jwt, jwtConfiguration: {audience: [web]} | jwt (https://i.test, audience web, scope r)
                    type: apiKey, name: Authorization, in: header | type: cognito_user_pools, providerARNs: [POOL] | cognito (https://cognito-idp.eu-west-1.amazonaws.com/p_1 or https://issuer-cognito-idp.eu-west-1.amazonaws.com/p_1, any audience, scope r)
                    """)
    void shouldReadASecuritySchemeOfOpenApi(
            final String scheme, final String extension, final String expected) {
        final Application plan =
                read(
                        FUNCTION
                                + """
                                  Api:
                                    Type: AWS::ApiGatewayV2::Api
                                    Properties:
                                      Body:
                                        components: {securitySchemes: {s: {%s, x-amazon-apigateway-authorizer: {%s}}}}
                                        paths: {/a: {get: {security: [{s: [r]}], x-amazon-apigateway-integration: {type: aws_proxy, uri: !GetAtt Fn.Arn}}}}
                                """
                                        .formatted(scheme, extension.replace("POOL", POOL)));
        assertProtection(expected, plan);
        assertEquals(List.of(), omitted(plan, true));
    }
}
