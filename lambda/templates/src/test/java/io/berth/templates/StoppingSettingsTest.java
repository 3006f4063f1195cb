package io.berth.templates;

import static io.berth.templates.Plans.FUNCTION;
import static io.berth.templates.Plans.read;
import static io.berth.templates.Plans.stopping;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which of the settings that Berth leaves out stop a deployment. */
class StoppingSettingsTest {
    private static final String ROUTE =
            "Events: {E: {Type: Api, Properties: {Method: post, Path: /, %s}}}";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    Tiemout: 5 | Fn.Tiemout
                    CodeSigningConfigArn: a | Fn.CodeSigningConfigArn
                    KmsKeyArn: a | Fn.KmsKeyArn
                    Policies: [{Statement: [{Effect: Deny, Action: '*'}]}] | Fn.Policies
                    Policies: [{Statement: [{Effect: Allow, Action: '*'}]}] | ``
                    FileSystemConfigs: [{Arn: a}] | Fn.FileSystemConfigs
                    DeadLetterQueue: {Type: SNS, TargetArn: 'arn:aws:sns:us-east-1:1:t'} | Fn.DeadLetterQueue (SNS)
                    EventInvokeConfig: {DestinationConfig: {OnFailure: {Type: SNS}}} | Fn.EventInvokeConfig.DestinationConfig.OnFailure (SNS)
                    AutoPublishAlias: a;DeploymentPreference: {Type: AllAtOnce, Hooks: {PreTraffic: h}} | Fn.DeploymentPreference.Hooks
                    AutoPublishAlias: a;DeploymentPreference: {Type: AllAtOnce, Hook: {PreTraffic: h}} | Fn.DeploymentPreference.Hook
                    AutoPublishAlias: a;DeploymentPreference: {Type: AllAtOnce, Alarms: [a]} | Fn.DeploymentPreference.Alarms
                    AutoPublishAlias: a;DeploymentPreference: {Type: OurOwn} | Fn.DeploymentPreference.Type
                    DeploymentPreference: {Type: AllAtOnce, Hooks: {PreTraffic: h}} | Fn.DeploymentPreference (AllAtOnce)
                    AutoPublishAlias: a;DeploymentPreference: {Type: AllAtOnce, Alarms: [], Role: r} | ``
                    DeploymentPreference: {Enabled: false, Hooks: {PreTraffic: h}} | ``
                    Policies: [a];Tracing: Active;Events: {E: {Type: SNS}} | ``
                    """)
    void shouldStopAtASettingOfAFunction(final String properties, final String subject) {
        assertEquals(
                subject, stopping(read(FUNCTION + "      " + properties.replace(";", "\n      "))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    RequestModel: {Model: m, ValidateBody: true} | Fn.Events.E.RequestModel
                    RequestModel: {Model: m, ValidateBody: false, ValidateParameters: !Ref On} | Fn.Events.E.RequestModel
                    RequestModel: {Model: m, ValidateBody: false, ValidateParameters: 'false'} | ``
                    RequestParameters: [method.request.header.A] | ``
                    Auth: {ApiKeyRequired: true} | ``
                    """)
    void shouldStopAtARouteThatValidatesItsRequests(final String properties, final String subject) {
        assertEquals(subject, stopping(read(FUNCTION + "      " + ROUTE.formatted(properties))));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    Lambda::Alias | Properties: {FunctionName: !Ref Fn, Name: a, FunctionVersion: 3} | It.FunctionVersion
                    Lambda::Alias | Properties: {FunctionName: !Ref Fn, Name: a, FunctionVersion: $LATEST}, UpdatePolicy: {CodeDeployLambdaAliasUpdate: {}} | It.UpdatePolicy
                    Lambda::Url | Properties: {TargetFunctionArn: !Ref Fn}, DeletionPolicy: Retain | It.DeletionPolicy
                    Lambda::Url | Properties: {TargetFunctionArn: !Ref Fn}, DeletionPolicy: Delete | ``
                    Events::Rule | Properties: {ScheduleExpression: rate(1 day), Targets: [{Arn: !Ref Fn, InputPath: $.a}]} | It.Targets[0].InputPath
                    SQS::Queue | Properties: {KmsMasterKeyId: k} | It.KmsMasterKeyId
                    SQS::Queue | Properties: {SqsManagedSseEnabled: false}, DeletionPolicy: Retain | ``
                    Logs::LogGroup | Properties: {DataProtectionPolicy: {Name: a}} | It (AWS::Logs::LogGroup)
                    SQS::QueuePolicy | Properties: {PolicyDocument: {Statement: [{Effect: Deny}]}} | It (AWS::SQS::QueuePolicy)
                    SQS::QueuePolicy | Properties: {PolicyDocument: {Statement: [{Effect: Allow}]}} | ``
                    IAM::Policy | Properties: {PolicyDocument: {Statement: {Effect: Deny}}} | It (AWS::IAM::Policy)
                    IAM::Policy | Properties: {PolicyDocument: {Statement: {Effect: Allow}}} | ``
                    DynamoDB::Table | DeletionPolicy: Retain | ``
                    """)
    void shouldStopAtASettingOfAnotherResource(
            final String type, final String entries, final String subject) {
        assertEquals(
                subject,
                stopping(read(FUNCTION + "  It: {Type: 'AWS::%s', %s}".formatted(type, entries))));
    }

    @Test
    void shouldStopAtTheValidationMappingAndThrottlingOfAnApi() {
        final Application plan =
                read(
                        FUNCTION
                                + """
                                  Api:
                                    Type: AWS::Serverless::Api
                                    Properties:
                                      MethodSettings: [{ThrottlingRateLimit: 1}]
                                      DefinitionBody:
                                        x-amazon-apigateway-request-validator: all
                                        paths:
                                          /:
                                            get:
                                              x-amazon-apigateway-integration:
                                                {type: aws_proxy, uri: !Ref Fn, requestParameters: {'overwrite:header.user': a}}
                                """);
        assertEquals(
                List.of(
                        "MethodSettings",
                        "requestParameters",
                        "x-amazon-apigateway-request-validator"),
                plan.omissions().stream()
                        .filter(Omission::stops)
                        .map(one -> one.subject().replaceFirst(".*\\.", ""))
                        .sorted()
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    Stage=test | Size=small | ``
                    Stage=prod | Size=large | ``
                    Stage=prod | Size=small | Rules.Sizes
                    Stage=prod | Sise=large | Rules.Sizes, parameter Sise
                    """)
    void shouldStopAtParametersThatBreakARuleOrAreMisspelt(
            final String stage, final String size, final String subjects) {
        final String template =
                FUNCTION
                        + """
                        Parameters:
                          Stage: {Type: String}
                          Size: {Type: String, Default: small}
                          Bootstrap: {Type: 'AWS::SSM::Parameter::Value<String>', Default: /version}
                        Rules:
                          Sizes:
                            RuleCondition: !Equals [!Ref Stage, prod]
                            Assertions: [Assert: !Contains [[large, huge], !Ref Size]]
                          Tools:
                            Assertions: [Assert: !Not [!Contains [['1'], !Ref Bootstrap]]]
                        """;
        assertEquals(subjects, stopping(read(template, stage, size)));
    }
}
