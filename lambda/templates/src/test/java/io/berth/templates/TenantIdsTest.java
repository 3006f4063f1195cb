package io.berth.templates;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TenantIdsTest {
    private static final String METHOD =
            """
              Api: {Type: 'AWS::ApiGateway::RestApi'}
              Get:
                Type: AWS::ApiGateway::Method
                Properties:
                  RestApiId: !Ref Api
                  ResourceId: !GetAtt Api.RootResourceId
                  HttpMethod: GET
                  AuthorizationType: NONE
                  Integration: {Type: AWS_PROXY, Uri: !GetAtt Fn.Arn, RequestParameters: {%s}}
            """;
    private static final String OPEN_API =
            """
              Api:
                Type: AWS::Serverless::Api
                Properties:
                  StageName: v1
                  DefinitionBody:
                    paths:
                      /:
                        get:
                          x-amazon-apigateway-integration:
                            {type: aws_proxy, uri: !GetAtt Fn.Arn, requestParameters: {%s}}
            """;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    method.request.header.x-customer | header.x-customer | 0
                    context.authorizer.org | claim.org | 0
                    context.authorizer.claims.custom:org | claim.custom:org | 0
                    method.request.path.id | null | 1
                    context.authorizer.org, integration.request.header.A: context.stage | claim.org | 1
                    """)
    void shouldMapTheTenantIdOfARestApiAndReportOtherMappings(
            final String mapping, final String source, final int omissions) {
        for (final String api : List.of(METHOD, OPEN_API)) {
            final Application plan =
                    Plans.read(
                            Plans.FUNCTION
                                    + api.formatted(
                                            "integration.request.header.x-amz-tenant-id: "
                                                    + mapping));

            assertEquals(source, Objects.toString(plan.sites().get(0).routes().get(0).tenantId()));
            assertEquals(omissions, Plans.omitted(plan, true).size(), plan.omissions()::toString);
        }
    }
}
