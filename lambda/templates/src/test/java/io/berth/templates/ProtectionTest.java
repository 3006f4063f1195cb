package io.berth.templates;

import static io.berth.templates.Plans.FUNCTION;
import static io.berth.templates.Plans.omitted;
import static io.berth.templates.Plans.read;
import static io.berth.templates.Plans.routes;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A route whose protection Berth cannot enforce must be closed, however that is written. */
class ProtectionTest {
    private static final String INTEGRATION =
            "{type: aws_proxy, uri: !Sub 'arn:aws:apigateway:x:lambda:path/2015-03-31/functions/${Fn.Arn}/invocations'}";
    private static final String OTHERS =
            """
              Net: {Type: 'AWS::Serverless::Function', Properties: {FunctionName: net, Runtime: dotnet8}}
              Pool: {Type: 'AWS::Cognito::UserPool'}
            Parameters: {Flag: {Type: String}}
            Conditions: {Flagged: !Equals [!Ref Flag, x]}
            """;

    private static Application sam(final String event, final String api, final String resource) {
        return read(
                FUNCTION
                        + """
                              Events:
                                Get: {Type: Api, Properties: {Path: /a, Method: get, RestApiId: !Ref Api, %s}}
                          Api: {Type: 'AWS::Serverless::Api', Properties: {StageName: v1, %s}}
                          %s
                        """
                                .formatted(event, api, resource)
                        + OTHERS);
    }

    private static void assertProtection(final String expected, final Application plan) {
        assertEquals(List.of("GET /a shop-Fn " + expected), routes(plan));
        assertEquals(
                expected.startsWith("closed"),
                plan.omissions().stream()
                        .anyMatch(
                                one ->
                                        one.matters()
                                                && one.reason()
                                                        .startsWith("the route GET /a is closed")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    `` | `` | public
                    Auth: {Authorizer: AWS_IAM} | `` | iam
                    Auth: {Authorizer: NONE} | Auth: {DefaultAuthorizer: AWS_IAM} | public
                    Auth: {ApiKeyRequired: false} | Auth: {ApiKeyRequired: true} | public
                    `` | Auth: {DefaultAuthorizer: A, Authorizers: {A: {FunctionArn: !GetAtt Fn.Arn}}} | authorizer shop-Fn
                    `` | Auth: {DefaultAuthorizer: A, Authorizers: {A: {UserPoolArn: !GetAtt Pool.Arn}}} | closed (a Cognito authorizer without --parameter A.Issuer=URL and --parameter A.Audience=VALUE)
                    `` | Auth: {DefaultAuthorizer: A, Authorizers: {A: {FunctionArn: !GetAtt Net.Arn}}} | closed (an authorizer that is left out: it calls Net, which is left out)
                    `` | Auth: {DefaultAuthorizer: A, Authorizers: {A: {FunctionArn: net}}} | closed (an authorizer that is left out: it calls Net, which is left out)
                    `` | Auth: {DefaultAuthorizer: A, Authorizers: {A: {FunctionArn: x, Identity: {Heder: y}}}} | closed (the unknown setting Heder)
                    Auth: {Authorizer: B} | `` | closed (the undefined authorizer B)
                    Auth: {ApiKeyRequired: true} | `` | closed (an API key)
                    `` | Auth: {ApiKeyRequired: !Ref Flag} | closed (an API key)
                    Auth: {AuthorizationScopes: [read]} | `` | closed (authorization scopes)
                    Auth: {Authoriser: A} | `` | closed (the unknown setting Authoriser)
                    Authorizer: A | `` | closed (the unknown setting Authorizer)
                    `` | Auth: {Policies: x} | closed (the unknown setting Policies)
                    `` | Auht: {DefaultAuthorizer: AWS_IAM} | closed (the unknown setting Auht)
                    `` | Auth: !If [Flagged, {}, {ApiKeyRequired: true}] | closed (a protection that depends on a missing value)
                    Auth: {ResourcePolicy: {IpRangeWhitelist: [10.0.0.0/8]}} | `` | closed (a resource policy)
                    `` | Auth: {ResourcePolicy: {SourceVpcWhitelist: [v]}} | closed (a resource policy)
                    `` | DisableExecuteApiEndpoint: true | closed (DisableExecuteApiEndpoint)
                    `` | EndpointConfiguration: PRIVATE | closed (a private endpoint)
                    `` | EndpointConfiguration: {Type: REGIONAL} | public
                    `` | Domain: {DomainName: a.example, MutualTlsAuthentication: {TruststoreUri: x}} | closed (mutual TLS)
                    `` | DefinitionUri: s3://bucket/api.yaml | closed (the security of a definition that is missing)
                    `` | DefinitionBody: {security: [{k: []}], securityDefinitions: {k: {type: apiKey}}} | closed (an API key)
                    Auth: {Authorizer: NONE} | DefinitionBody: {paths: {/a: {get: {security: [{k: []}]}}}} | closed (the undefined security scheme k)
                    `` | DefinitionBody: {x-amazon-apigateway-policy: {Statement: [x]}} | closed (a resource policy)
                    """)
    void shouldProtectAnEvent(final String event, final String api, final String expected) {
        assertProtection(expected, sam(event, api, ""));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "!Sub 'arn:aws:apigateway:x::/restapis/${Api}/stages/v1'",
                "!Ref Api.Stage",
                "!Ref Apiv1Stage"
            })
    void shouldCloseAnApiBehindAFirewall(final String arn) {
        assertProtection(
                "closed (a web application firewall)",
                sam(
                        "",
                        "",
                        "W: {Type: 'AWS::WAFv2::WebACLAssociation', Properties: {ResourceArn: "
                                + arn
                                + "}}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    `` | `` | closed (an API key)
                    security: [] | `` | public
                    security: [{s: []}] | x-amazon-apigateway-authtype: awsSigv4 | iam
                    security: [], x-amazon-apigateway-auth: {type: AWS_IAM} | `` | iam
                    security: [{s: []}] | name: X-Token, x-amazon-apigateway-authorizer: {type: token, authorizerUri: check} | authorizer check
                    security: [{s: []}, {key: []}] | x-amazon-apigateway-authtype: awsSigv4 | closed (an API key)
                    security: [{s: [read]}] | x-amazon-apigateway-authorizer: {type: jwt} | closed (a JWT authorizer without --parameter s.Issuer=URL and --parameter s.Audience=VALUE)
                    security: [{s: []}] | type: oauth2 | closed (the security scheme s)
                    """)
    void shouldProtectAnOperation(
            final String operation, final String scheme, final String expected) {
        assertProtection(
                expected,
                read(
                        FUNCTION
                                + """
                                  Api:
                                    Type: AWS::ApiGateway::RestApi
                                    Properties:
                                      Body:
                                        security: [{key: []}]
                                        components: {securitySchemes: {key: {type: apiKey}, s: {%s}}}
                                        paths: {/a: {get: {x-amazon-apigateway-integration: %s, %s}}}
                                """
                                        .formatted(scheme, INTEGRATION, operation)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    AuthorizationType: NONE | `` | public
                    AuthorizationType: AWS_IAM | `` | iam
                    AuthorizationType: NONE, ApiKeyRequired: true | `` | closed (an API key)
                    AuthorizationType: CUSTOM, AuthorizerId: abc123 | `` | closed (an authorizer of the type CUSTOM that is not in this template)
                    AuthorizerId: !Ref X | X: {Type: 'AWS::ApiGateway::Authorizer', Properties: {Type: COGNITO_USER_POOLS}} | closed (a Cognito authorizer without --parameter X.Issuer=URL and --parameter X.Audience=VALUE)
                    `` | X: {Type: 'AWS::ApiGateway::BasePathMapping', Properties: {RestApiId: !Ref Api, DomainName: a.example}} | closed (mutual TLS)
                    """)
    void shouldProtectAMethod(final String method, final String resource, final String expected) {
        assertProtection(
                expected,
                read(
                        FUNCTION
                                + """
                                  Api: {Type: 'AWS::ApiGateway::RestApi'}
                                  Domain:
                                    Type: AWS::ApiGateway::DomainName
                                    Properties: {DomainName: a.example, MutualTlsAuthentication: {TruststoreUri: x}}
                                  A:
                                    Type: AWS::ApiGateway::Resource
                                    Properties: {RestApiId: !Ref Api, ParentId: !GetAtt Api.RootResourceId, PathPart: a}
                                  Get:
                                    Type: AWS::ApiGateway::Method
                                    Properties: {RestApiId: !Ref Api, ResourceId: !Ref A, HttpMethod: GET, Integration: %s, %s}
                                  %s
                                """
                                        .formatted(INTEGRATION, method, resource)));
    }

    @Test
    void shouldKeepARouteThatIsLeftOutFromReachingAPublicOne() {
        final Application plan =
                read(
                        FUNCTION
                                + """
                                      Events: {All: {Type: Api, Properties: {Path: '/{proxy+}', Method: any}}}
                                  Admin:
                                    Type: AWS::Serverless::Function
                                    Properties:
                                      PackageType: Image
                                      Events:
                                        Get: {Type: Api, Properties: {Path: /admin, Method: get, Auth: {Authorizer: AWS_IAM}}}
                                  Flow:
                                    Type: AWS::Serverless::StateMachine
                                    Properties: {Events: {Run: {Type: Api, Properties: {Path: /run, Method: post}}}}
                                """);

        assertEquals(
                List.of(
                        "GET /admin shop-Fn closed (left out of the deployment)",
                        "POST /run shop-Fn closed (left out of the deployment)",
                        "ANY /{proxy+} shop-Fn public"),
                routes(plan));
        assertEquals(
                List.of(
                        "Admin (AWS::Serverless::Function)",
                        "Admin.Events.Get (Api)",
                        "Flow (AWS::Serverless::StateMachine)",
                        "Flow.Events.Run (Api)"),
                omitted(plan, true));
    }

    @Test
    void shouldRecordTheKindOfEachApiWhateverItsPayloadFormat() {
        final String template =
                Plans.FUNCTION
                        + """
                      Events:
                        A: {Type: Api, Properties: {Method: GET, Path: /}}
                        B: {Type: HttpApi, Properties: {PayloadFormatVersion: '1.0'}}
                  Http:
                    Type: AWS::ApiGatewayV2::Api
                    Properties: {ProtocolType: HTTP, Target: !GetAtt Fn.Arn}
                  Rest: {Type: AWS::ApiGateway::RestApi}
                  Get:
                    Type: AWS::ApiGateway::Method
                    Properties:
                      RestApiId: !Ref Rest
                      ResourceId: !GetAtt Rest.RootResourceId
                      HttpMethod: GET
                      Integration: {Type: AWS_PROXY, Uri: !GetAtt Fn.Arn}
                """;
        assertEquals(
                List.of(
                        "shop http",
                        "shop-rest rest",
                        "shop-serverlessrestapi rest",
                        "shop-serverlesshttpapi http"),
                Plans.read(template).sites().stream()
                        .map(site -> site.name() + ' ' + site.api())
                        .toList());
    }
}
