package io.berth.templates;

import static io.berth.templates.Plans.missing;
import static io.berth.templates.Plans.omitted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.document.Documents;
import io.berth.events.BrokerQueue;
import io.berth.templates.cloudformation.StackReader;
import io.berth.templates.project.Templates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QueuesTest {
    private static final String ARN = "arn:aws:sqs:us-east-1:000000000000:";
    private static final String URL = "http://sqs.test:9324/000000000000/";
    private static final Function<String, QueueBroker> BROKER =
            region -> QueueBroker.at("http://sqs.test:9324/");

    private static Inputs inputs(
            final String tenant,
            final Function<String, QueueBroker> brokers,
            final Map<String, String> parameters) {
        return new Inputs(
                tenant,
                "shop",
                null,
                null,
                parameters,
                Map.of(),
                host -> host,
                Set.of(),
                brokers,
                Map.of(),
                false);
    }

    private static Application read(final String template, final Inputs inputs) {
        return StackReader.read(Documents.parse(Path.of("t.yaml"), template), inputs, Map.of());
    }

    private static Application read(final String template) {
        return read(template, inputs("default", BROKER, Map.of()));
    }

    /** Returns a function with these variables, and the queue Jobs with these properties. */
    private static String template(final String variables, final String properties) {
        return Plans.FUNCTION
                + "      Environment: {Variables: {%s}}\n".formatted(variables)
                + "  Jobs: {Type: 'AWS::SQS::Queue', Properties: {%s}}\n".formatted(properties);
    }

    private static List<String> names(final Application plan) {
        return plan.queues().stream().map(spec -> spec.queue().id().name()).toList();
    }

    @ParameterizedTest
    @CsvSource({
        "'', shop-Jobs",
        "'FifoQueue: true', shop-Jobs.fifo",
        "'QueueName: !Sub \"${AWS::StackName}-work\"', shop-work"
    })
    void shouldResolveEveryReferenceWithoutAParameter(final String properties, final String name) {
        final Application plan =
                read(
                        template(
                                "A: !Ref Jobs, B: !GetAtt Jobs.QueueUrl, C: !GetAtt Jobs.Arn, D: !GetAtt Jobs.QueueName",
                                properties));

        assertEquals(
                Map.of("A", URL + name, "B", URL + name, "C", ARN + name, "D", name),
                plan.functions().get(0).environment());
        assertEquals(List.of(name), names(plan));
        assertTrue(plan.isComplete() && plan.queues().get(0).isRequired());
    }

    @Test
    void shouldGiveEachTenantItsOwnDefaultName() {
        final Function<String, List<String>> of =
                tenant -> names(read(template("", ""), inputs(tenant, BROKER, Map.of())));

        assertEquals(List.of("shop-Jobs-822b33ad"), of.apply("acme"));
        assertEquals(List.of("shop-Jobs"), of.apply("default"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {deadLetterTargetArn: !GetAtt Failed.Arn, maxReceiveCount: "3"} | 3
                    {deadLetterTargetArn: !GetAtt Failed.Arn} | 10
                    !Sub '{"deadLetterTargetArn": "${Failed.Arn}", "maxReceiveCount": 4}' | 4
                    """)
    void shouldReadAttributesAndPutADeadLetterQueueFirst(final String policy, final int receives) {
        final Application plan =
                read(
                        template(
                                        "",
                                        "FifoQueue: yes, ContentBasedDeduplication: 'True', VisibilityTimeout: '90', DelaySeconds: 5, MessageRetentionPeriod: 600, RedrivePolicy: "
                                                + policy)
                                + "  Failed: {Type: 'AWS::SQS::Queue', Properties: {FifoQueue: true}}");

        assertEquals(List.of("shop-Failed.fifo", "shop-Jobs.fifo"), names(plan));
        assertEquals(
                new BrokerQueue(
                        ARN + "shop-Jobs.fifo",
                        Map.of(
                                "ContentBasedDeduplication", "true",
                                "VisibilityTimeout", "90",
                                "DelaySeconds", "5",
                                "MessageRetentionPeriod", "600",
                                "ReceiveMessageWaitTimeSeconds", "0"),
                        new BrokerQueue.Redrive("shop-Failed.fifo", receives)),
                plan.queues().get(1).queue());
        assertEquals(List.of(), plan.omissions());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    VisibilityTimeout: 50000 | VisibilityTimeout must be from 0 to 43200, not '50000'
                    QueueName: a b | QueueName must be 1 to 80 letters, digits, '-' or '_', not 'a b'
                    QueueName: a.fifo | a QueueName ends in .fifo if, and only if, FifoQueue is true
                    RedrivePolicy: soon | RedrivePolicy must be a map with deadLetterTargetArn and maxReceiveCount, not 'soon'
                    RedrivePolicy: {deadLetterTargetArn: 'arn:aws:sqs:us-east-1:000000000000:a.fifo'} | a queue and its dead-letter queue must both be FIFO, or neither
                    """)
    void shouldRefuseAnInvalidQueueOnlyIfSomethingRefersToIt(
            final String properties, final String cause) {
        assertEquals("t.yaml:8: " + cause, Plans.error(template("A: !Ref Jobs", properties)));

        final Application plan =
                read(template("", properties) + "Outputs: {U: {Value: !Ref Jobs}}");
        assertEquals(List.of(), names(plan));
        assertEquals("t.yaml:8: " + cause, plan.omissions().get(0).reason());
        assertEquals(Map.of(), plan.outputs());
    }

    @Test
    void shouldAskForAQueuesOwnValuesOnlyIfSomethingRefersToIt() {
        final String parameters =
                "Parameters: {P: {Type: String}}\nConditions: {C: !Equals [!Ref P, a]}\n";
        for (final String properties :
                List.of(
                        "QueueName: !Ref P",
                        "DelaySeconds: !Ref P",
                        "}, Condition: C, Metadata: {")) {
            assertEquals(
                    List.of("P"), missing(read(parameters + template("A: !Ref Jobs", properties))));

            final Application plan = read(parameters + template("", properties));
            assertEquals(List.of(), missing(plan));
            assertEquals(List.of("Jobs (AWS::SQS::Queue)"), omitted(plan, true));
        }
    }

    @Test
    void shouldLeaveAQueueWhoseValuesAreGivenWithoutAskingForABroker() {
        final Application plan =
                read(
                        template("A: !Ref Jobs, B: !GetAtt Jobs.Arn", "DelaySeconds: never"),
                        inputs(
                                "default",
                                region -> {
                                    throw new AssertionError("a broker was asked for");
                                },
                                Map.of("Jobs", "http://own/q")));

        assertEquals(List.of(), names(plan));
        assertEquals("http://own/q", plan.functions().get(0).environment().get("A"));
        assertEquals(List.of("Jobs.Arn"), missing(plan));
        assertEquals(List.of("Jobs (AWS::SQS::Queue)"), omitted(plan, true));
    }

    @Test
    void shouldCreateTheQueuesOfAServerlessFile(@TempDir final Path directory) throws IOException {
        final Path file =
                Files.writeString(
                        directory.resolve("serverless.yml"),
                        """
                        service: shop
                        provider: {name: aws, runtime: nodejs22.x, region: eu-west-1}
                        functions:
                          work: {handler: a.b, events: [sqs: {arn: !GetAtt Jobs.Arn}]}
                        resources:
                          Resources:
                            Jobs:
                              Type: AWS::SQS::Queue
                              DeletionPolicy: Delete
                              Properties: {QueueName: "${self:service}-${sls:stage}"}
                        """);

        final Application plan = Templates.read(file, inputs("default", BROKER, Map.of()));

        final String arn = "arn:aws:sqs:eu-west-1:000000000000:shop-dev";
        assertEquals(arn, plan.queues().get(0).queue().arn());
        assertEquals(arn, plan.mappings().get(0).source().address());
        assertEquals(
                List.of("Berth never deletes a queue unasked"),
                plan.omissions().stream().map(Omission::reason).toList());
    }
}
