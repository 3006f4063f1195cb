package io.berth.system.lambda;

import static io.berth.system.lambda.SourceCluster.TENANT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.harness.Harness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.agrona.CloseHelper;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mappings on a real Kafka. */
@Tag("long")
@Tag("concurrent")
@Timeout(240)
class KafkaMappingsTest {
    private static final String REPORTS = ",'FunctionResponseTypes':['ReportBatchItemFailures']";

    @TempDir static Path home;

    private static BrokerProcess broker;
    private static SourceCluster cluster;
    private static Admin admin;
    private static KafkaProducer<String, String> producer;

    @BeforeAll
    static void start() throws Exception {
        broker = BrokerProcess.kafka(home);
        broker.start();
        cluster = new SourceCluster();
        logIn(BrokerProcess.PASSWORD);
        broker.awaitListening();
        final Map<String, Object> settings =
                new HashMap<>(BrokerProcess.login(BrokerProcess.PASSWORD));
        settings.put("bootstrap.servers", broker.address());
        admin = Admin.create(settings);
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    static void stop() {
        CloseHelper.closeAll(producer, admin, cluster, broker);
    }

    private static void logIn(final String password) throws IOException {
        final Path file =
                Files.write(
                        home.resolve("client.properties"),
                        BrokerProcess.login(password).entrySet().stream()
                                .map(Map.Entry::toString)
                                .toList());
        cluster.berth(
                "brokers add kafka --connect-timeout 60s --kafka "
                        + broker.address()
                        + " --secrets",
                file);
    }

    /** Creates a function, and a topic and a consumer group of the same name. */
    private static void create(final String name, final int partitions, final String... script)
            throws Exception {
        cluster.create(name, script);
        admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1))).all().get();
    }

    private static String map(final String name, final String position, final String more) {
        return cluster.map(
                "{'FunctionName':'%1$s','Topics':['%1$s'],'SelfManagedKafkaEventSourceConfig':{'ConsumerGroupId':'%1$s'},'StartingPosition':'%2$s','SelfManagedEventSource':{'Endpoints':{'KAFKA_BOOTSTRAP_SERVERS':['%3$s']}}%4$s}"
                        .formatted(name, position, broker.address(), more));
    }

    private static void send(final String topic, final int partition, final int count) {
        for (int i = 0; i < count; i++) {
            producer.send(
                    new ProducerRecord<>(
                            topic,
                            partition,
                            System.currentTimeMillis(),
                            "key",
                            "value",
                            List.of(new RecordHeader("h", new byte[] {1, -1}))));
        }
        producer.flush();
    }

    private static void awaitCommitted(final String group, final long records) {
        cluster.cell.await(
                Harness.LIMIT,
                () -> records + " committed records, " + cluster.store.sources().mappings(TENANT),
                () ->
                        admin
                                        .listConsumerGroupOffsets(group)
                                        .partitionsToOffsetAndMetadata()
                                        .toCompletionStage()
                                        .toCompletableFuture()
                                        .join()
                                        .values()
                                        .stream()
                                        .mapToLong(OffsetAndMetadata::offset)
                                        .sum()
                                == records);
    }

    private static List<String> offsets(final String function) {
        return cluster.events(function).stream()
                .map(event -> String.join(" ", event.findValuesAsText("offset")))
                .toList();
    }

    private static String failure(final String topic, final int offset) {
        return "{\"batchItemFailures\":[{\"itemIdentifier\":{\"partition\":\"%s-0\",\"offset\":%d}}]}"
                .formatted(topic, offset);
    }

    @Test
    void shouldContinueFromTheFirstFailure() throws Exception {
        create("partial", 1, "fail", "{\"batchItemFailures\":[{}]}", failure("partial", 1));
        send("partial", 0, 5);
        map("partial", "TRIM_HORIZON", ",'BatchSize':3" + REPORTS);
        awaitCommitted("partial", 5);
        assertEquals(List.of("0 1 2", "0 1 2", "0 1 2", "1 2", "3 4"), offsets("partial"));
        send("partial", 0, 1);
        final JsonNode last = cluster.awaitEvents("partial", 6).get(5);
        assertEquals(
                SourceCluster.parse(
"""
{"eventSource":"SelfManagedKafka","bootstrapServers":"%s","records":{"partial-0":[{"topic":"partial","partition":0,"offset":5,
"timestamp":%s,"timestampType":"CREATE_TIME","key":"a2V5","value":"dmFsdWU=","headers":[{"h":[1,-1]}]}]}}"""
                                .formatted(broker.address(), last.findValue("timestamp"))),
                last);
    }

    @Test
    void shouldRunPartitionsSideBySideButEachInOrder() throws Exception {
        create("ordered", 2, "wait");
        send("ordered", 0, 4);
        map("ordered", "TRIM_HORIZON", ",'BatchSize':2");
        cluster.awaitEvents("ordered", 1);
        send("ordered", 1, 2);
        awaitCommitted("ordered", 2);
        assertEquals(List.of("0 1", "0 1"), offsets("ordered"));
        Files.createFile(cluster.file("ordered", "go"));
        awaitCommitted("ordered", 6);
        assertEquals(List.of("0 1", "0 1", "2 3"), offsets("ordered"));
    }

    @Test
    void shouldKeepARecordThatIsGivenUpAsAFailedEvent() throws Exception {
        create("poison", 1, failure("poison", 1), failure("poison", 1));
        send("poison", 0, 3);
        map("poison", "TRIM_HORIZON", ",'BatchSize':3,'MaximumRetryAttempts':1" + REPORTS);
        awaitCommitted("poison", 3);
        final EventInfo kept =
                cluster.store.list(TENANT, "poison", EventState.FAILED, "", 10).items().get(0);
        assertEquals("RetriesExhausted 2", kept.condition() + ' ' + kept.runs());
        cluster.store.replay(TENANT, List.of(kept.id()));
        cluster.awaitEvents("poison", 4);
        assertEquals(List.of("0 1 2", "1 2", "2", "1"), offsets("poison"));
    }

    @Test
    void shouldLoseNothingWhileTheLoginTheBrokerOrTheLeaderFails() throws Exception {
        create("outage", 1, "null", "wait");
        producer.send(
                        new ProducerRecord<>(
                                "outage", 0, System.currentTimeMillis() - 60_000, null, "before"))
                .get();
        logIn("wrong-password");
        final String mapping = map("outage", "LATEST", "");
        cluster.awaitState(mapping, "PROBLEM: Broker kafka: It refuses the login.");
        send("outage", 0, 1);
        logIn(BrokerProcess.PASSWORD);
        awaitCommitted("outage", 2);
        broker.signal(Signal.STOP);
        try {
            cluster.awaitState(
                    mapping,
                    "PROBLEM: Broker kafka: It cannot be reached, or does not respond in time.");
        } finally {
            broker.signal(Signal.CONT);
        }
        send("outage", 0, 1);
        cluster.awaitEvents("outage", 2);
        cluster.restartMember();
        awaitCommitted("outage", 3);
        Files.createFile(cluster.file("outage", "go"));
        assertEquals(List.of("1", "2", "2"), offsets("outage"));
        cluster.awaitState(mapping, "\"LastProcessingResult\":\"OK\"");
        assertFalse(cluster.berth("brokers list --json").contains(BrokerProcess.PASSWORD));
    }

    private static KafkaProducer<byte[], byte[]> compressingProducer(final String codec) {
        final Map<String, Object> settings =
                new HashMap<>(BrokerProcess.login(BrokerProcess.PASSWORD));
        settings.putAll(
                Map.of(
                        "bootstrap.servers",
                        broker.address(),
                        "compression.type",
                        codec,
                        "max.request.size",
                        256 << 20,
                        "buffer.memory",
                        256 << 20,
                        "batch.size",
                        900_000));
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4", "zstd"})
    void shouldDeliverEachCompressedRecordOnceAcrossFullPolls(final String codec) throws Exception {
        create(codec, 2);
        try (KafkaProducer<byte[], byte[]> out = compressingProducer(codec)) {
            for (int i = 0; i < 40; i++) {
                out.send(
                        new ProducerRecord<>(
                                codec, i % 2, new byte[] {(byte) i}, new byte[150_000]));
            }
        }
        map(codec, "TRIM_HORIZON", "");

        awaitCommitted(codec, 40);
        final List<JsonNode> events = cluster.events(codec);
        assertEquals(
                IntStream.range(0, 40).boxed().toList(),
                events.stream()
                        .flatMap(event -> event.findValuesAsText("key").stream())
                        .map(key -> (int) Base64.getDecoder().decode(key)[0])
                        .sorted()
                        .toList());
        assertEquals(
                Set.of(200_000),
                events.stream()
                        .flatMap(event -> event.findValuesAsText("value").stream())
                        .map(String::length)
                        .collect(Collectors.toSet()));
    }

    @Test
    void shouldReadOnlyAFewRecordsOfATopicThatUncompressesToMoreThanTheHeap() throws Exception {
        create("dense", 1, "wait");
        try (KafkaProducer<byte[], byte[]> out = compressingProducer("zstd")) {
            for (int i = 0; i < 1_000; i++) {
                out.send(new ProducerRecord<>("dense", new byte[900_000]));
            }
        }
        final String mapping = map("dense", "TRIM_HORIZON", ",'BatchSize':2");

        cluster.awaitEvents("dense", 1);
        assertEquals(List.of("0 1"), offsets("dense"));
        final String id = mapping.substring(mapping.lastIndexOf('/') + 1);
        assertEquals(
                List.of(),
                Files.readAllLines(member().logFile()).stream()
                        .filter(line -> line.contains(id))
                        .toList());
        assertEquals(202, cluster.send("DELETE", mapping, "").statusCode());
        Files.createFile(cluster.file("dense", "go"));
    }

    @Test
    void shouldGiveUpOnlyTheRecordThatNoEventCanHold() throws Exception {
        create("oversized", 1);
        send("oversized", 0, 1);
        try (KafkaProducer<byte[], byte[]> out = compressingProducer("zstd")) {
            out.send(new ProducerRecord<>("oversized", new byte[150 << 20])).get();
        }
        send("oversized", 0, 1);
        map("oversized", "TRIM_HORIZON", "");

        awaitCommitted("oversized", 3);
        assertEquals(List.of("0", "2"), offsets("oversized"));
        assertEquals(
                List.of(
                        "Only the position of oversized-0@1 is kept: a record exceeds the payload limit"),
                cluster.store.list(TENANT, "oversized", EventState.FAILED, "", 10).items().stream()
                        .map(EventInfo::error)
                        .toList());
    }

    @Test
    void shouldFailOnlyTheMappingWhoseRecordExceedsTheHeap() throws Exception {
        create("huge", 1);
        create("neighbour", 1);
        try (KafkaProducer<byte[], byte[]> out = compressingProducer("zstd")) {
            out.send(
                            new ProducerRecord<>(
                                    "huge",
                                    0,
                                    new byte[0],
                                    new byte[0],
                                    Collections.nCopies(
                                            12_000_000, new RecordHeader("", new byte[0]))))
                    .get();
        }
        map("neighbour", "TRIM_HORIZON", "");
        final String mapping = map("huge", "TRIM_HORIZON", "");

        cluster.awaitState(mapping, "PROBLEM: It exceeded its memory");
        send("neighbour", 0, 1);
        awaitCommitted("neighbour", 1);
        assertEquals(202, cluster.send("DELETE", mapping, "").statusCode());
        assertTrue(member().isRunning());
    }

    private static LocalProcess member() {
        return cluster.cell.cluster().eventMembers().get(0);
    }
}
