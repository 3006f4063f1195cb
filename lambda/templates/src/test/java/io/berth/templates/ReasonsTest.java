package io.berth.templates;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReasonsTest {
    private static List<String> reasons(final String rest) {
        return Plans.read(Plans.FUNCTION + rest).omissions().stream()
                .map(Omission::reason)
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"SNS, ''", "sqs, ': check its spelling, which resembles SQS'"})
    void shouldSayThatAnUnknownEventIsALostTrigger(final String type, final String advice) {
        assertEquals(
                List.of(
                        "the function loses this trigger, because Berth's only sources of events are HTTP routes, schedules, SQS and self-managed Kafka"
                                + advice),
                reasons("      Events: {In: {Type: %s}}".formatted(type)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    6 | DurableConfig: {A: 1} | ''
                    6 | Tiemout: 5 | ': check its spelling, which resembles Timeout'
                    6 | memorysize: 256 | ': check its spelling, which resembles MemorySize'
                    6 | Polices: [a] | ': check its spelling, which resembles Policies'
                    4 | Timeout: 5 | ': check its indentation'
                    """)
    void shouldSuspectATypingErrorOnlyInANearMiss(
            final int indentation, final String setting, final String advice) {
        assertEquals(
                List.of("Berth does not support this setting here" + advice),
                reasons(" ".repeat(indentation) + setting));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    AWS::Kinesis::Stream | {} | provide it elsewhere
                    AWS::ApiGateway::VpcLink | {} | provide it elsewhere
                    AWS::Serverless::Fuction | {} | check its spelling, which resembles AWS::Serverless::Function
                    AWS:SQS:queue | {} | check its spelling, which resembles AWS::SQS::Queue
                    AWS::Serverless::SimpleTable | {} | create it on a DynamoDB-compatible server, and add dynamodb=URL to berth.worker.service.endpoints
                    AWS::S3::Bucket | {NotificationConfiguration: {LambdaConfigurations: [Function: !GetAtt Fn.Arn]}} | create it on an S3-compatible server, and add s3=URL to berth.worker.service.endpoints; function Fn loses this trigger
                    AWS::SNS::Topic | {Subscription: [Endpoint: !Sub '${Fn.Arn}', Endpoint: !If [Undefined]]} | provide it elsewhere; function Fn loses this trigger
                    AWS::SNS::Subscription | {Endpoint: !GetAtt Jobs.Arn} | provide it elsewhere; queue Jobs gets no messages from it
                    """)
    void shouldSayWhatReplacesAResourceAndWhatIsLostWithIt(
            final String type, final String properties, final String advice) {
        assertEquals(
                List.of("Berth does not create this type of resource: " + advice),
                reasons(
                        "  Jobs: {Type: 'AWS::SQS::Queue'}\n  It: {Type: '%s', Properties: %s}"
                                .formatted(type, properties)));
    }
}
