package io.berth.system.lambda;

import static io.berth.system.TestCluster.awaitOutput;
import static io.berth.system.TestCluster.parse;
import static io.berth.system.lambda.Sources.MAPPINGS;
import static io.berth.system.lambda.Sources.TENANT;
import static io.berth.testing.Texts.assertHas;
import static io.berth.testing.Texts.assertLacks;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.berth.events.Mapping;
import io.berth.events.MappingInfo;
import io.berth.events.sources.SqsClients;
import io.berth.json.Json;
import io.berth.system.SharedCluster;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.HttpServers;
import io.berth.testing.ReferenceData;
import io.berth.wire.TraceHeader;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.lambda.LambdaClient;
import software.amazon.awssdk.services.lambda.model.CreateFunctionRequest;
import software.amazon.awssdk.services.lambda.model.Filter;
import software.amazon.awssdk.services.lambda.model.InvokeRequest;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/** Mappings, destinations and dead letters on a real ElasticMQ. */
@Tag("long")
@Tag("concurrent")
@Timeout(180)
@ExtendWith(SharedCluster.class)
class SqsMappingsTest {
    private static final String ARN = "arn:aws:sqs:us-east-1:000000000000:";
    private static final String TESTS = "tests/aws/services/lambda_/";

    @TempDir static Path home;

    private static BrokerProcess broker;
    private static TestCluster cluster;
    private static Berth berth;
    private static Sources sources;
    private static SqsClient sqs;

    @BeforeAll
    static void start(final TestCluster shared) throws IOException {
        cluster = shared;
        berth = cluster.berth();
        sources = new Sources(cluster, home);
        broker = cluster.own(BrokerProcess.sqs(home));
        broker.start();
        berth.ok("brokers add queues --connect-timeout 60s --sqs http://" + broker.address());
        sqs = cluster.own(SqsClients.of(cluster.store().sources().brokers(TENANT).get(0)));
        broker.awaitListening();
    }

    private static String queue(final String name) {
        final Map<String, String> attributes =
                name.endsWith(".fifo")
                        ? Map.of(
                                "VisibilityTimeout",
                                "2",
                                "FifoQueue",
                                "true",
                                "ContentBasedDeduplication",
                                "true")
                        : Map.of("VisibilityTimeout", "2");
        return sqs.createQueue(request -> request.queueName(name).attributesWithStrings(attributes))
                .queueUrl();
    }

    private static void send(final String url, final String... bodies) {
        for (final String body : bodies) {
            sqs.sendMessage(
                    request ->
                            request.queueUrl(url)
                                    .messageBody(body)
                                    .messageGroupId(
                                            url.endsWith(".fifo") ? body.substring(0, 1) : null));
        }
    }

    private static String mapping(final String function, final String queue, final String more) {
        return "{'FunctionName':'%s','EventSourceArn':'%s%s'%s}"
                .formatted(function, ARN, queue, more);
    }

    private static List<String> bodies(final List<JsonNode> events) {
        return events.stream()
                .map(event -> String.join(" ", event.findValuesAsText("body")))
                .toList();
    }

    private static void awaitEmpty(final String url) {
        cluster.await(
                "an empty queue",
                () ->
                        sqs
                                .getQueueAttributes(
                                        request ->
                                                request.queueUrl(url)
                                                        .attributeNames(
                                                                QueueAttributeName
                                                                        .APPROXIMATE_NUMBER_OF_MESSAGES,
                                                                QueueAttributeName
                                                                        .APPROXIMATE_NUMBER_OF_MESSAGES_NOT_VISIBLE))
                                .attributes()
                                .values()
                                .stream()
                                .allMatch("0"::equals));
    }

    @Test
    void shouldDeliverAgainOnlyWhatHasFailed() throws IOException {
        final String url = queue("partial");
        send(url, "a", "b", "c");
        sources.create(
                "partial",
                "fail",
                "{\"batchItemFailures\":[{\"itemIdentifier\":\"unknown\"}]}",
                "{\"batchItemFailures\":[{\"itemIdentifier\":\"$2\"}]}");
        sources.map(
                mapping(
                        "partial",
                        "partial",
                        ",'BatchSize':3,'MaximumBatchingWindowInSeconds':2,'FunctionResponseTypes':['ReportBatchItemFailures']"));
        final List<JsonNode> events = sources.awaitEvents("partial", 4);
        awaitEmpty(url);
        assertEquals(
                List.of(3, 3, 3, 1),
                sources.events("partial").stream()
                        .map(event -> event.get("Records").size())
                        .toList());
        assertEquals(events.get(2).at("/Records/1/body"), events.get(3).at("/Records/0/body"));
    }

    @Test
    void shouldKeepTheOrderOfAGroupAfterAFailure() throws IOException {
        final String url = queue("ordered.fifo");
        send(url, "a1", "a2", "a3");
        sources.create("ordered", "{\"batchItemFailures\":[{\"itemIdentifier\":\"$2\"}]}");
        sources.map(
                mapping(
                        "ordered",
                        "ordered.fifo",
                        ",'FunctionResponseTypes':['ReportBatchItemFailures']"));
        awaitEmpty(url);
        assertEquals(List.of("a1 a2 a3", "a2 a3"), bodies(sources.events("ordered")));
    }

    @Test
    void shouldKeepMessagesInvisibleWhileTheyRunAndStayWithinTheMaximumConcurrency()
            throws IOException {
        final String url = queue("slow");
        send(url, "a", "b", "c");
        sources.create("slow", "wait", "wait");
        sources.map(
                mapping("slow", "slow", ",'BatchSize':1,'ScalingConfig':{'MaximumConcurrency':2}"));
        sources.awaitEvents("slow", 2);
        // Only the third can be received, although this outlasts the queue's visibility timeout.
        assertEquals(
                1,
                sqs.receiveMessage(
                                request ->
                                        request.queueUrl(url)
                                                .maxNumberOfMessages(10)
                                                .visibilityTimeout(5))
                        .messages()
                        .size());
        assertEquals(
                List.of(),
                sqs.receiveMessage(request -> request.queueUrl(url).waitTimeSeconds(3)).messages());
        Files.createFile(sources.file("slow", "go"));
        awaitEmpty(url);
        assertEquals(
                List.of("a", "b", "c"), bodies(sources.events("slow")).stream().sorted().toList());
    }

    @Test
    void shouldShowABrokerThatRefusesTheLoginOrIsDownAndRetry() throws IOException {
        final String url = queue("retried");
        send(url, "a");
        sources.create("retried");
        final HttpServer refusing = HttpServers.bind(new InetSocketAddress("127.0.0.1", 0));
        try {
            refusing.createContext(
                    "/",
                    exchange -> {
                        exchange.sendResponseHeaders(403, -1);
                        exchange.close();
                    });
            refusing.start();
            berth.ok(
                    "brokers add other --region eu-west-1 --sqs http://127.0.0.1:"
                            + refusing.getAddress().getPort());
            final String mapping =
                    sources.map(
                            mapping("retried", "retried", "").replace("us-east-1", "eu-west-1"));
            sources.awaitState(mapping, "PROBLEM: Broker other: It refuses the login (HTTP 403");
            refusing.stop(0);
            sources.awaitState(mapping, "PROBLEM: Broker other: It cannot be reached");
            berth.ok("brokers add other --region eu-west-1 --sqs http://" + broker.address());
            assertEquals(List.of("a"), bodies(sources.awaitEvents("retried", 1)));
            assertEquals(202, cluster.send("DELETE", mapping, "").statusCode());
        } finally {
            refusing.stop(0);
            berth.ok("brokers remove other");
        }
    }

    @Test
    void shouldSendDeadLettersAndDestinationRecordsToQueues() throws IOException {
        final String letters = queue("letters");
        final String records = queue("records");
        final LambdaClient sdk = cluster.sdk(0);
        final CreateFunctionRequest dead =
                ClientScripts.function(
                                "dead", "python3.11", "function", ClientScripts.zipFunctions(home))
                        .deadLetterConfig(queue -> queue.targetArn(ARN + "letters"))
                        .build();
        assertEquals(ARN + "letters", sdk.createFunction(dead).deadLetterConfig().targetArn());
        sdk.putFunctionEventInvokeConfig(
                put ->
                        put.functionName("dead")
                                .maximumRetryAttempts(0)
                                .destinationConfig(
                                        config ->
                                                config.onFailure(
                                                        to -> to.destination(ARN + "records"))));
        // A crash between the steps of a change would leave such an outdated copy in the store.
        cluster.store().copyDeadLetter(TENANT, "dead", ARN + "records");
        final String payload = "{\"fail\": \"boom\"}";
        final String id = invokeAsync(sdk, "dead", payload);
        final Message letter = awaitMessage(letters);
        assertEquals(payload, letter.body());
        assertTrue(letter.attributesAsStrings().get("AWSTraceHeader").contains("Lineage=2:"));
        assertEquals(
                Map.of(
                        "RequestID",
                        "String " + id,
                        "ErrorCode",
                        "Number 200",
                        "ErrorMessage",
                        "String boom"),
                letter.messageAttributes().entrySet().stream()
                        .collect(
                                Collectors.toMap(
                                        Map.Entry::getKey,
                                        entry ->
                                                entry.getValue().dataType()
                                                        + ' '
                                                        + entry.getValue().stringValue())));
        assertEquals(
                parse(
                        "{\"requestId\":\"%s\",\"functionArn\":\"arn:aws:lambda:us-east-1:000000000000:function:dead:$LATEST\",\"condition\":\"RetriesExhausted\",\"approximateInvokeCount\":1}"
                                .formatted(id)),
                parse(awaitMessage(records).body()).get("requestContext"));
        awaitOutput(berth, "events list @letters", "Success");
        assertNull(
                sdk.updateFunctionConfiguration(
                                update -> update.functionName("dead").deadLetterConfig(queue -> {}))
                        .deadLetterConfig());
    }

    @Test
    void shouldDeployAndRemoveTheMappingAndDeadLetterQueueOfATemplate() throws IOException {
        final String orders = queue("orders");
        final String failed = queue("failed-orders");
        final String plain =
                """
                Transform: AWS::Serverless-2016-10-31
                Resources:
                  Consumer:
                    Type: AWS::Serverless::Function
                    Properties:
                      FunctionName: consumer
                      Runtime: python3.11
                      Handler: index.handler
                      Timeout: 60
                      InlineCode: "def handler(event, context): return event['Records']"
                      EventInvokeConfig: {MaximumRetryAttempts: 0}
                """;
        final String queues =
                """
                      DeadLetterQueue: {Type: SQS, TargetArn: '%sfailed-orders'}
                      Events: {Orders: {Type: SQS, Properties: {Queue: '%1$sorders'}}}
                """;
        final Path template =
                Files.writeString(home.resolve("template.yaml"), plain + queues.formatted(ARN));
        berth.ok("deploy --name queues", template);
        assertHas(berth.ok("deploy --name queues", template), "Nothing changed");
        send(orders, "a");
        awaitEmpty(orders);
        berth.ok("invoke consumer {} --async");
        assertEquals("{}", awaitMessage(failed).body());
        final String shown = cluster.send("GET", "/page/triggers", "").body();
        assertHas(shown, "\"consumer\",\"kind\":\"SQS\",\"source\":\"orders\"");

        final String plan = berth.ok("deploy --name queues", Files.writeString(template, plain));
        assertTrue(
                plan.matches("(?s).*delete +mapping.*delete +dead-letter queue consumer.*"), plan);
        assertEquals(
                plan.indexOf("dead-letter queue"), plan.lastIndexOf("dead-letter queue"), plan);
        assertLacks(berth.ok("functions describe consumer"), "failed-orders");
        assertLacks(berth.ok("mappings list"), "consumer");
    }

    private static Mapping storedFor(final String function) {
        return cluster.store().sources().mappings(TENANT).stream()
                .map(MappingInfo::mapping)
                .filter(one -> one.target().function().equals(function))
                .findFirst()
                .orElseThrow();
    }

    private static Mapping asRelease03SendsIt(final Mapping now) {
        return new Mapping(now.id(), now.target(), now.source(), now.batching(), true, "", 0);
    }

    @Test
    void shouldFilterMessagesUntilTheFiltersAreRemoved() throws IOException {
        final String url = queue("filtered");
        final Filter filter = Filter.builder().pattern("{\"body\":[{\"prefix\":\"a\"}]}").build();
        send(url, "a1", "b1");
        sources.create("filtered");
        final LambdaClient sdk = cluster.sdk(0);
        final String id =
                sdk.createEventSourceMapping(
                                create ->
                                        create.functionName("filtered")
                                                .eventSourceArn(ARN + "filtered")
                                                .filterCriteria(all -> all.filters(filter)))
                        .uuid();
        final String path = MAPPINGS + '/' + id;
        awaitEmpty(url);
        cluster.store().sources().updateMapping(asRelease03SendsIt(storedFor("filtered")));
        for (final String invalid :
                List.of(
                        "{'Filters':[{'Pattern':'null'}]}",
                        "{'Filters':['a']}",
                        "{'Pattern':'a'}")) {
            assertEquals(
                    400,
                    cluster.send("PUT", path, "{'FilterCriteria':" + invalid + "}").statusCode());
        }
        assertEquals(
                List.of(filter),
                sdk.updateEventSourceMapping(update -> update.uuid(id)).filterCriteria().filters());

        berth.ok("mappings update", id, "--filter", "{\"body\":[\"b2\",\"c\"]}");
        awaitOutput(berth, "mappings show " + id, "No records processed");
        send(url, "b2", "d2");
        awaitEmpty(url);
        assertEquals(List.of("a1", "b2"), bodies(sources.events("filtered")));
        berth.ok("mappings update", id, "--filter", "");
        assertNull(sdk.getEventSourceMapping(get -> get.uuid(id)).filterCriteria());
    }

    @Test
    void shouldHoldBackAMessageOfALoopUntilTheFunctionAllowsIt() throws IOException {
        final String url = queue("looping");
        final String trace = TraceHeader.start("looping").replaceFirst("0$", "15");
        sqs.sendMessage(
                request ->
                        request.queueUrl(url)
                                .messageBody("a")
                                .overrideConfiguration(
                                        http -> http.putHeader("X-Amzn-Trace-Id", trace)));
        sources.create("looping");
        sources.awaitState(
                sources.map(mapping("looping", "looping", "")),
                "PROBLEM: A recursive loop was stopped");
        assertEquals(List.of(), sources.events("looping"));
        berth.ok("functions recursion looping allow");
        assertEquals(List.of("a"), bodies(sources.awaitEvents("looping", 1)));
    }

    @Test
    void shouldNameWhatChangesForAMappingOfAnEarlierRelease() throws IOException {
        queue("earlier");
        final String text =
                """
        Transform: AWS::Serverless-2016-10-31
        Resources:
          Earlier:
            Type: AWS::Serverless::Function
            Properties:
              FunctionName: earlier
              Runtime: python3.11
              Handler: index.handler
              InlineCode: "def handler(event, context): pass"
              Events: {In: {Type: SQS, Properties: {Queue: '%searlier', FilterCriteria: {Filters: [Pattern: '{"body": ["a"]}']}}}}
        """;
        final Path template = Files.writeString(home.resolve("earlier.yaml"), text.formatted(ARN));
        berth.ok("deploy --name earlier", template);
        final Mapping now = storedFor("earlier");
        assertEquals(List.of("{\"body\": [\"a\"]}"), now.filters());
        cluster.store().sources().deleteMapping(TENANT, now.id());
        cluster.store().sources().createMapping(asRelease03SendsIt(now));
        final String plan = berth.ok("deploy --name earlier", template);
        assertTrue(plan.matches("(?s).*filters.*recursive loops.*"), plan);
        assertHas(berth.ok("deploy --name earlier", template), "Nothing changed");
    }

    /** Sends an event as the function itself would, and returns its ID. */
    private static String invokeAsync(
            final LambdaClient sdk, final String name, final String payload) {
        final InvokeRequest.Builder call =
                InvokeRequest.builder().functionName(name).invocationType("Event");
        call.overrideConfiguration(
                http -> http.putHeader("X-Amzn-Trace-Id", TraceHeader.start(name)));
        return sdk.invoke(call.payload(SdkBytes.fromUtf8String(payload)).build())
                .responseMetadata()
                .requestId();
    }

    private static Message awaitMessage(final String url) {
        final List<Message> found = new ArrayList<>();
        cluster.await(
                "a message in " + url,
                () ->
                        found.addAll(
                                sqs.receiveMessage(
                                                request ->
                                                        request.queueUrl(url)
                                                                .waitTimeSeconds(1)
                                                                .messageAttributeNames("All")
                                                                .messageSystemAttributeNamesWithStrings(
                                                                        "All"))
                                        .messages()));
        return found.get(0);
    }

    @Test
    void shouldRespondAsRecorded() throws IOException {
        final String url = queue("recorded");
        queue("recorded.fifo");
        sources.create("recorded");
        final String same = mapping("recorded", "recorded", "");
        final Map<String, HttpResponse<String>> responses = new LinkedHashMap<>();
        final String batches =
                "TestSQSEventSourceMapping::test_event_source_mapping_default_batch_size ";
        final String duplicates =
                "TestSQSEventSourceMapping::test_duplicate_event_source_mappings ";
        final HttpResponse<String> created = cluster.send("POST", MAPPINGS, same);
        final String path = MAPPINGS + '/' + parse(created.body()).get("UUID").asText();
        responses.put(batches + "create-event-source-mapping", created);
        responses.put(
                batches + "invalid-update-event-source-mapping",
                cluster.send("PUT", path, "{'BatchSize':11}"));
        responses.put(
                batches + "invalid-create-event-source-mapping",
                cluster.send("POST", MAPPINGS, mapping("recorded", "recorded", ",'BatchSize':11")));
        responses.put(duplicates + "error", cluster.send("POST", MAPPINGS, same));
        responses.put(
                "test_esm_with_not_existing_sqs_queue error",
                cluster.send("POST", MAPPINGS, mapping("recorded", "absent", "")));
        final HttpResponse<String> disabled =
                cluster.send(
                        "POST",
                        MAPPINGS,
                        mapping("recorded", "recorded.fifo", ",'BatchSize':1,'Enabled':false"));
        final String fifo = MAPPINGS + '/' + parse(disabled.body()).get("UUID").asText();
        responses.put("test_fifo_message_group_parallelism create_esm_disabled", disabled);
        responses.put(
                "test_fifo_message_group_parallelism update_esm_enabling",
                cluster.send("PUT", fifo, "{'Enabled':true}"));
        responses.put(
                "test_fifo_message_group_parallelism get_esm_enabled",
                cluster.send("GET", fifo, ""));
        assertEquals(
                List.of(202, 400, 400, 409, 400, 202, 202, 200),
                responses.values().stream().map(HttpResponse::statusCode).toList());
        sqs.sendMessage(
                request ->
                        request.queueUrl(url)
                                .messageBody("x")
                                .messageAttributes(
                                        Map.of(
                                                "WeeksOn",
                                                MessageAttributeValue.builder()
                                                        .dataType("Number")
                                                        .stringValue("6")
                                                        .build())));
        final JsonNode record = sources.awaitEvents("recorded", 1).get(0).at("/Records/0");
        compareWithRecordings(responses, record);
    }

    private static void compareWithRecordings(
            final Map<String, HttpResponse<String>> responses, final JsonNode record)
            throws IOException {
        final JsonNode all =
                Json.MAPPER.readTree(
                        ReferenceData.LAMBDA
                                .require()
                                .resolve("test_lambda_integration_sqs.snapshot.json")
                                .toFile());
        final String prefix = TESTS + "event_source_mapping/test_lambda_integration_sqs.py::";
        for (final Map.Entry<String, HttpResponse<String>> response : responses.entrySet()) {
            final String[] names = response.getKey().split(" ");
            new RecordedAnswers(all.required(prefix + names[0]))
                    .compare(names[1], response.getValue());
        }
        final JsonNode recorded =
                all.required(prefix + "test_message_body_and_attributes_passed_correctly")
                        .findValue("Records")
                        .get(0);
        assertEquals(RecordedAnswers.namesOf(recorded), RecordedAnswers.namesOf(record));
        assertEquals(
                recorded.at("/messageAttributes/WeeksOn"), record.at("/messageAttributes/WeeksOn"));
        assertEquals(
                RecordedAnswers.namesOf(recorded.get("attributes")),
                RecordedAnswers.namesOf(record.get("attributes")));
    }

    @Test
    void shouldManageAMappingByCommandAndKeepItsTags() throws IOException {
        final String url = queue("managed");
        sources.create("managed");
        final String id =
                parse(berth.ok("mappings create managed --queue managed --enabled false --json"))
                        .get("id")
                        .asText();
        final LambdaClient sdk = cluster.sdk(0);
        final String arn = sdk.getEventSourceMapping(get -> get.uuid(id)).eventSourceMappingArn();
        sdk.tagResource(tag -> tag.resource(arn).tags(Map.of("team", "shop")));
        send(url, "a");
        berth.ok("mappings update --enabled true --batch-size 5", id);
        awaitEmpty(url);
        assertEquals(Map.of("team", "shop"), sdk.listTags(list -> list.resource(arn)).tags());
        assertEquals(
                5,
                sdk.listEventSourceMappings(list -> list.functionName("managed"))
                        .eventSourceMappings()
                        .get(0)
                        .batchSize());
        berth.ok("mappings update --enabled false", id);
        sources.awaitState(MAPPINGS + '/' + id, "\"Disabled\"");
        send(url, "b");
        assertEquals("b", awaitMessage(url).body());
        berth.ok("mappings delete", id);
        assertFalse(berth.ok("mappings list").contains(id));
        assertEquals(List.of("a"), bodies(sources.events("managed")));
    }
}
