package io.berth.system.lambda;

import static io.berth.testing.Texts.assertHasRow;
import static io.berth.testing.Texts.assertLacks;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.sun.net.httpserver.HttpServer;
import io.berth.errors.Failure;
import io.berth.events.sources.SqsClients;
import io.berth.system.SharedCluster;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import io.berth.testing.HttpServers;
import io.berth.testing.Output;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.QueueAttributeName;

/** The queues of templates, on a real ElasticMQ. */
@Tag("long")
@Tag("concurrent")
@Timeout(240)
@ExtendWith(SharedCluster.class)
class TemplateQueuesTest {
    private static final String ARN = "arn:aws:sqs:us-east-1:000000000000:";
    private static final String REFERENCE = "Environment: {Variables: {URL: !Ref Jobs}}";

    @TempDir static Path home;

    private static BrokerProcess broker;
    private static TestCluster cluster;
    private static Berth berth;

    private static SqsClient sqs;

    @BeforeAll
    static void start(final TestCluster shared) throws IOException {
        cluster = shared;
        berth = cluster.berth();
        broker = cluster.own(BrokerProcess.sqs(home));
        broker.start();
        useBroker(broker.port());
        sqs = cluster.own(SqsClients.of(cluster.store().sources().brokers(Sources.TENANT).get(0)));
        broker.awaitListening();
        Files.writeString(
                Files.createDirectory(home.resolve("code")).resolve("app.py"),
                "def handler(event, context):\n    raise ValueError('rejected')\n");
    }

    @BeforeEach
    void restoreBroker() {
        useBroker(broker.port());
    }

    private static void useBroker(final int port) {
        berth.ok(
                "brokers add jobs --connect-timeout 60s --tenant default --tenant other --sqs http://127.0.0.1:"
                        + port);
    }

    /** Deploys one function with more properties, and queues given as {@code ID PROPERTIES}. */
    private static Output deploy(
            final String options, final String function, final String... queues)
            throws IOException {
        final StringBuilder template =
                new StringBuilder(
                        "Resources:\n  Fn: {Type: 'AWS::Serverless::Function', Properties: {Runtime: python3.11, Handler: app.handler, CodeUri: code, %s}}\n"
                                .formatted(function));
        for (final String queue : queues) {
            template.append(
                    "  %s: {Type: 'AWS::SQS::Queue', Properties: {%s}}\n"
                            .formatted((Object[]) (queue + ' ').split(" ", 2)));
        }
        return berth.run(
                "deploy --name " + options,
                Files.writeString(home.resolve("template.yaml"), template));
    }

    private static void expect(final int code, final Output said, final String... texts) {
        assertHasRow(said.exits(code).text(), texts);
    }

    private static String urlOf(final String name) {
        return "http://" + broker.address() + "/000000000000/" + name;
    }

    private static List<String> queues(final String prefix) {
        return sqs.listQueues(request -> request.queueNamePrefix(prefix)).queueUrls().stream()
                .map(url -> url.substring(url.lastIndexOf('/') + 1))
                .sorted()
                .toList();
    }

    private static String attribute(final String queue, final QueueAttributeName name) {
        return sqs.getQueueAttributes(
                        request -> request.queueUrl(urlOf(queue)).attributeNames(name))
                .attributes()
                .get(name);
    }

    private static String receive(final String queue) {
        for (; ; ) {
            final List<Message> messages =
                    sqs.receiveMessage(request -> request.queueUrl(urlOf(queue)).waitTimeSeconds(2))
                            .messages();
            if (!messages.isEmpty()) {
                return messages.get(0).body();
            }
        }
    }

    @Test
    void shouldCreateQueuesForMappingsRedrivePoliciesAndDeadLetters() throws IOException {
        final String function =
                "Timeout: 1, Events: {In: {Type: SQS, Properties: {Queue: !GetAtt Jobs.Arn}}},"
                        + " DeadLetterQueue: {Type: SQS, TargetArn: !GetAtt Lost.Arn},"
                        + " EventInvokeConfig: {MaximumRetryAttempts: 0}";
        final String[] queues = {
            "Jobs VisibilityTimeout: 2, RedrivePolicy: {deadLetterTargetArn: !GetAtt Failed.Arn, maxReceiveCount: 1}",
            "Failed MessageRetentionPeriod: 600",
            "Lost FifoQueue: true"
        };
        expect(
                0,
                deploy("flow --dry-run", function, queues),
                "create queue flow-Jobs: VisibilityTimeout 2, dead-letter queue flow-Failed (maxReceiveCount 1)",
                "has sqs=http://" + broker.address() + " on");
        assertEquals(List.of(), queues("flow"));

        expect(0, deploy("flow", function, queues), "does not report its MessageRetentionPeriod");
        sqs.sendMessage(request -> request.queueUrl(urlOf("flow-Jobs")).messageBody("job"));
        cluster.sdk(0)
                .invoke(
                        request ->
                                request.functionName("flow-Fn")
                                        .invocationType("Event")
                                        .payload(SdkBytes.fromUtf8String("7")));

        assertEquals("job", receive("flow-Failed"));
        assertEquals("7", receive("flow-Lost.fifo"));
        expect(0, deploy("flow", function, queues), "Nothing changed");
        expect(0, berth.run("apps delete flow --delete-queues"), "delete queue flow-Jobs");
        assertEquals(List.of(), queues("flow"));
    }

    @Test
    void shouldChangeAttributesAndStopAtOneThatTheBrokerCannotChange() throws IOException {
        final String fifo = "Jobs FifoQueue: true";
        expect(0, deploy("edit", REFERENCE, fifo + ", DelaySeconds: 7"));

        expect(
                1,
                deploy("edit", REFERENCE, fifo + ", ContentBasedDeduplication: true"),
                "ContentBasedDeduplication from false to true: give the queue another QueueName",
                "release 1 was restored");
        expect(
                0,
                deploy(
                        "edit --force",
                        REFERENCE,
                        fifo
                                + ", VisibilityTimeout: 90, MessageRetentionPeriod: 600, ContentBasedDeduplication: true"),
                "VisibilityTimeout from 30 to 90; DelaySeconds from 7 to 0; MessageRetentionPeriod from 345600 to 600",
                "the broker refuses to change its ContentBasedDeduplication from false to true");
        assertEquals("90", attribute("edit-Jobs.fifo", QueueAttributeName.VISIBILITY_TIMEOUT));

        expect(0, berth.run("apps rollback edit"), "MessageRetentionPeriod from 600 to 345600");
        assertEquals("30", attribute("edit-Jobs.fifo", QueueAttributeName.VISIBILITY_TIMEOUT));
        assertEquals("7", attribute("edit-Jobs.fifo", QueueAttributeName.DELAY_SECONDS));
    }

    @Test
    void shouldKeepEveryQueueUntilItsDeletionIsAskedFor() throws IOException {
        final String broken = "Bad RedrivePolicy: {deadLetterTargetArn: '%sabsent'}".formatted(ARN);
        expect(0, deploy("keep", REFERENCE, "Jobs", "Old"));
        sqs.sendMessage(request -> request.queueUrl(urlOf("keep-Old")).messageBody("kept"));
        expect(
                1,
                berth.run("apps delete-queue keep-Old"),
                "application keep still has queue keep-Old");

        expect(
                0,
                deploy("keep", REFERENCE, "Jobs", "New"),
                "queue keep-Old is kept",
                "'berth apps delete-queue keep-Old'");
        expect(
                0,
                berth.run("apps rollback keep"),
                "unchanged queue keep-Old",
                "queue keep-New is kept");
        expect(
                1,
                deploy("keep", REFERENCE, "Jobs", "Half", broken),
                "It lacks the dead-letter queue absent",
                "which are kept (keep-Half), and release 1 keeps serving");
        expect(
                1,
                deploy("keep --no-start-check", REFERENCE, "Jobs", "More", broken),
                "release 1 was restored, but its new queues are kept: keep-More");
        expect(
                0,
                berth.run("apps delete keep"),
                "queue keep-Jobs is kept",
                "queue keep-Old is kept");

        assertEquals(
                List.of("keep-Half", "keep-Jobs", "keep-More", "keep-New", "keep-Old"),
                queues("keep"));
        assertEquals("kept", receive("keep-Old"));
        expect(0, berth.run("apps delete-queue keep-Old"), "Queue keep-Old is deleted.");
        expect(
                1,
                berth.run("apps delete-queue keep-Old"),
                "no broker of tenant default has a queue");
        assertEquals(List.of("keep-Half", "keep-Jobs", "keep-More", "keep-New"), queues("keep"));
    }

    @Test
    void shouldUseAQueueThatWasMadeByHandButNeverChangeOrDeleteIt() throws IOException {
        sqs.createQueue(
                request ->
                        request.queueName("hand")
                                .attributesWithStrings(Map.of("DelaySeconds", "9")));

        expect(
                1,
                deploy("hand", REFERENCE, "Jobs QueueName: hand"),
                "change its DelaySeconds from 9 to 0, or give --force");
        expect(0, deploy("hand --force", REFERENCE, "Jobs QueueName: hand"), "at release 1");
        expect(
                0,
                deploy("hand", REFERENCE, "Jobs QueueName: hand"),
                "queue hand was not created by Berth, so it is used as it is. To match the template, change its DelaySeconds from 9 to 0.");
        berth.expect(0, "apps delete hand --delete-queues");
        expect(1, berth.run("apps delete-queue hand"), "no application of tenant default created");

        assertEquals("9", attribute("hand", QueueAttributeName.DELAY_SECONDS));
    }

    @Test
    void shouldNotTakeTheQueueOfAnotherApplicationOrTenant() throws IOException {
        final String queue = "Jobs QueueName: taken";
        expect(0, deploy("first", REFERENCE, queue));

        expect(1, deploy("second", REFERENCE, queue), "it belongs to application first");
        expect(1, deploy("first --tenant other", REFERENCE, queue), "belongs to another tenant");
        assertThrows(
                Failure.class,
                () -> cluster.store().sources().deleteQueue("other", "first", ARN + "taken"));
        expect(
                0,
                deploy("second --parameter Jobs=" + urlOf("taken"), REFERENCE, queue),
                "the parameter Jobs stands for it");
        expect(0, deploy("second", REFERENCE, "Jobs QueueName: taken-not"), "Nothing changed");

        assertEquals(List.of("taken"), queues("taken"));
    }

    @Test
    void shouldNeedTheBrokerOnlyToChangeAQueueThatSomethingRefersTo() throws IOException {
        expect(0, deploy("down", REFERENCE, "Jobs"));
        useBroker(new FreePorts().next());

        expect(
                1,
                deploy("down", REFERENCE, "Jobs DelaySeconds: 1"),
                "nothing was changed",
                "queue down-Jobs: Broker jobs: It cannot be reached");
        expect(
                0,
                deploy("down", REFERENCE + ", Timeout: 9", "Jobs"),
                "warning: the queues are not checked",
                "at release 2");
        expect(0, deploy("unused", "", "Jobs"), "It cannot be reached", "at release 1");
        expect(0, berth.run("apps delete down"), "queue down-Jobs is kept");
    }

    @Test
    void shouldNameARefusalOfTheBrokerWithoutItsMessage() throws IOException {
        final HttpServer server = HttpServers.bind(new InetSocketAddress("127.0.0.1", 0));
        server.createContext(
                "/",
                exchange -> {
                    final boolean creates =
                            exchange.getRequestHeaders()
                                    .getFirst("X-Amz-Target")
                                    .endsWith("CreateQueue");
                    final byte[] body =
                            "{\"__type\":\"com.amazonaws.sqs#%s\",\"message\":\"the-key\"}"
                                    .formatted(creates ? "AccessDenied" : "QueueDoesNotExist")
                                    .getBytes(UTF_8);
                    exchange.sendResponseHeaders(creates ? 403 : 400, body.length);
                    exchange.getResponseBody().write(body);
                    exchange.close();
                });
        server.start();
        try {
            useBroker(server.getAddress().getPort());
            final String refusal = "Broker jobs: It refuses the login (HTTP 403, AccessDenied).";

            final Output said = deploy("denied", REFERENCE, "Jobs");
            expect(1, said, refusal + "; nothing was changed");
            assertLacks(said.text(), "the-key");
            expect(
                    0,
                    deploy("denied", "", "Jobs"),
                    "warning: queue denied-Jobs is left out: " + refusal);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void shouldGiveUpOnASilentBroker() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            useBroker(silent.getLocalPort());

            expect(
                    1,
                    deploy("silent", REFERENCE, "Jobs", "More"),
                    "queue silent-More: Broker jobs: It does not respond in time.");
        }
    }

    @Test
    void shouldNameTheCommandThatAddsABroker() throws IOException {
        final String command = "'berth brokers add NAME --sqs URL --tenant none'";

        expect(
                2,
                deploy("alone --tenant none", REFERENCE, "Jobs"),
                command,
                "--parameter Jobs=VALUE");
        expect(0, deploy("alone --tenant none", "", "Jobs"), command, "at release 1");
    }
}
