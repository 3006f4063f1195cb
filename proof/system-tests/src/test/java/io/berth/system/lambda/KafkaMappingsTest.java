package io.berth.system.lambda;

import static io.berth.system.TestCluster.oneNode;
import static io.berth.system.TestCluster.parse;
import static io.berth.system.lambda.Sources.TENANT;
import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.berth.events.EventInfo;
import io.berth.events.EventState;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Signal;
import io.berth.proof.events.StoreMembers;
import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Mappings on a real Kafka. */
@Tag("long")
@Tag("concurrent")
@Timeout(240)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaMappingsTest extends OnKafka {
    private static final String REPORTS = ",'FunctionResponseTypes':['ReportBatchItemFailures']";

    @BeforeAll
    static void start() throws Exception {
        useKafkaWith(TestCluster.of(oneNode().frontEnds(1).eventMembers(1)));
    }

    @AfterAll
    static void stop() {
        CloseHelper.close(cluster);
    }

    private static String failure(final String topic, final int offset) {
        return "{\"batchItemFailures\":[{\"itemIdentifier\":{\"partition\":\"%s-0\",\"offset\":%d}}]}"
                .formatted(topic, offset);
    }

    @Test
    void shouldSkipRecordsThatMatchNoFilter() throws Exception {
        create("filtered", 1);
        for (final String value : List.of("{\"n\":1}", "{\"n\":2}", "not JSON", "{}")) {
            producer.send(new ProducerRecord<>("filtered", value)).get();
        }
        map(
                "filtered",
                "TRIM_HORIZON",
                ",'FilterCriteria':{'Filters':[{'Pattern':'{\\'value\\':{\\'n\\':[2]}}'}]}");
        awaitCommitted("filtered", 4);
        assertEquals("1 2", String.join(" ", offsets("filtered")));
    }

    @Test
    void shouldContinueFromTheFirstFailure() throws Exception {
        createFilled("partial", 5, "fail", "{\"batchItemFailures\":[{}]}", failure("partial", 1));
        map("partial", "TRIM_HORIZON", ",'BatchSize':3" + REPORTS);
        awaitCommitted("partial", 5);
        assertEquals(List.of("0 1 2", "0 1 2", "0 1 2", "1 2", "3 4"), offsets("partial"));
        send("partial", 0, 1);
        final JsonNode last = sources.awaitEvents("partial", 6).get(5);
        assertEquals(
                parse(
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
        sources.awaitEvents("ordered", 1);
        send("ordered", 1, 2);
        awaitCommitted("ordered", 2);
        assertEquals(List.of("0 1", "0 1"), offsets("ordered"));
        Files.createFile(sources.file("ordered", "go"));
        awaitCommitted("ordered", 6);
        assertEquals(List.of("0 1", "0 1", "2 3"), offsets("ordered"));
    }

    @Test
    void shouldKeepARecordThatIsGivenUpAsAFailedEvent() throws Exception {
        createFilled("poison", 3, failure("poison", 1), failure("poison", 1));
        map("poison", "TRIM_HORIZON", ",'BatchSize':3,'MaximumRetryAttempts':1" + REPORTS);
        awaitCommitted("poison", 3);
        final EventInfo kept =
                cluster.store().list(TENANT, "poison", EventState.FAILED, "", 10).items().get(0);
        assertEquals("RetriesExhausted 2", kept.condition() + ' ' + kept.runs());
        cluster.store().replay(TENANT, List.of(kept.id()));
        sources.awaitEvents("poison", 4);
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
        sources.awaitState(mapping, "PROBLEM: Broker kafka: It refuses the login.");
        send("outage", 0, 1);
        logIn(BrokerProcess.PASSWORD);
        awaitCommitted("outage", 2);
        broker.signal(Signal.STOP);
        try {
            sources.awaitState(
                    mapping,
                    "PROBLEM: Broker kafka: It cannot be reached, or does not respond in time.");
        } finally {
            broker.signal(Signal.CONT);
        }
        send("outage", 0, 1);
        sources.awaitEvents("outage", 2);
        final StoreMembers members = new StoreMembers(cluster);
        members.kill(members.all());
        members.startAll();
        awaitCommitted("outage", 3);
        Files.createFile(sources.file("outage", "go"));
        assertEquals(List.of("1", "2", "2"), offsets("outage"));
        sources.awaitState(mapping, "\"LastProcessingResult\":\"OK\"");
        assertFalse(berth.ok("brokers list --json").contains(BrokerProcess.PASSWORD));
    }

    private static KafkaProducer<byte[], byte[]> compressingProducer(final String codec) {
        final Map<String, Object> settings =
                clientSettings(
                        Map.of(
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
        final List<JsonNode> events = sources.events(codec);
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

    /** The host's temporary directory may be mounted noexec. */
    @Test
    void shouldUnpackNativeCodecsInTheMembersDirectory() throws Exception {
        create("native", 1);
        try (KafkaProducer<byte[], byte[]> out = compressingProducer("snappy")) {
            out.send(new ProducerRecord<>("native", new byte[100]));
        }
        map("native", "TRIM_HORIZON", ",'BatchSize':1");

        awaitCommitted("native", 1);
        try (Stream<Path> files = Files.walk(member().directory())) {
            assertTrue(
                    files.anyMatch(
                            file -> file.toString().matches(".*/pollers/.*libsnappyjava.*")));
        }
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

        sources.awaitEvents("dense", 1);
        assertEquals(List.of("0 1"), offsets("dense"));
        final String id = mapping.substring(mapping.lastIndexOf('/') + 1);
        assertEquals(
                List.of(),
                Files.readAllLines(member().logFile()).stream()
                        .filter(line -> line.contains(id))
                        .toList());
        assertEquals(202, cluster.send("DELETE", mapping, "").statusCode());
        Files.createFile(sources.file("dense", "go"));
    }

    @Test
    void shouldGiveUpOnlyTheRecordThatNoEventCanHold() throws Exception {
        createFilled("oversized", 1);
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
                cluster
                        .store()
                        .list(TENANT, "oversized", EventState.FAILED, "", 10)
                        .items()
                        .stream()
                        .map(EventInfo::error)
                        .toList());
    }

    /**
     * It runs last, because a restart of the pollers' process could repeat a batch of the next
     * test.
     */
    @Order(Integer.MAX_VALUE)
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

        sources.awaitState(mapping, "PROBLEM: It exceeded its memory");
        send("neighbour", 0, 1);
        awaitCommitted("neighbour", 1);
        assertEquals(202, cluster.send("DELETE", mapping, "").statusCode());
        assertTrue(member().isRunning());
    }

    @Test
    void shouldReplayOnlyTheRecordsThatWereKeptWithTheirValues() throws Exception {
        create("large", 1, "fail", "fail");
        try (KafkaProducer<byte[], byte[]> out = compressingProducer("zstd")) {
            out.send(new ProducerRecord<>("large", new byte[1_500_000]));
            out.send(new ProducerRecord<>("large", new byte[5_000_000]));
            out.send(new ProducerRecord<>("large", null));
        }
        map("large", "TRIM_HORIZON", ",'BatchSize':1,'MaximumRetryAttempts':0");
        awaitCommitted("large", 3);

        berth.expect(1, "events replay --function large").has("too large to keep");

        sources.awaitEvents("large", 3);
        assertEquals(List.of("0", "2", "2"), offsets("large"));
        assertEquals(List.of("PayloadTooLarge", "RetriesExhausted"), conditions("large"));
    }

    private static List<String> conditions(final String function) {
        return cluster.store().list(TENANT, function, EventState.FAILED, "", 10).items().stream()
                .map(EventInfo::condition)
                .sorted()
                .toList();
    }

    private static void sendDated(final String topic, final long aheadMs) throws Exception {
        producer.send(
                        new ProducerRecord<>(
                                topic, 0, System.currentTimeMillis() + aheadMs, "key", "value"))
                .get();
    }

    @Test
    void shouldSkipOldRecordsBehindOneThatIsDatedInTheFuture() throws Exception {
        create("future", 1);
        sendDated("future", 1_800_000);
        send("future", 0, 5);
        map("future", "LATEST", ",'BatchSize':1");
        awaitCommitted("future", 6);
        send("future", 0, 1);

        awaitCommitted("future", 7);
        assertEquals(List.of("6"), offsets("future"));
    }

    @Test
    void shouldGiveUpAnOldRecordInTheMiddleOfABatch() throws Exception {
        createFilled("aged", 1);
        sendDated("aged", -3_600_000);
        send("aged", 0, 1);
        map("aged", "TRIM_HORIZON", ",'MaximumRecordAgeInSeconds':600");

        awaitCommitted("aged", 3);
        assertEquals(List.of("0", "2"), offsets("aged"));
        assertEquals(List.of("EventAgeExceeded"), conditions("aged"));
    }

    @Test
    void shouldDeliverOnlyCommittedTransactionsAndLeaveNoLag() throws Exception {
        create("atomic", 1);
        map("atomic", "TRIM_HORIZON", ",'BatchSize':1");
        final Map<String, Object> settings = clientSettings(Map.of("transactional.id", "atomic"));
        try (KafkaProducer<String, String> out =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            out.initTransactions();
            for (int i = 0; i < 4; i++) {
                out.beginTransaction();
                out.send(new ProducerRecord<>("atomic", "value")).get();
                if (i % 2 == 0) {
                    out.commitTransaction();
                } else {
                    out.abortTransaction();
                }
                // The record and the transaction's marker take one offset each.
                awaitCommitted("atomic", 2 * i + 2);
            }
        }
        assertEquals(List.of("0", "4"), offsets("atomic"));
    }

    @Test
    void shouldWarnOfRecordsThatKafkaDeletedBeforeTheyWereRead() throws Exception {
        final TopicPartition partition = new TopicPartition("expired", 0);
        createFilled("expired", 5);
        admin.alterConsumerGroupOffsets("expired", Map.of(partition, new OffsetAndMetadata(1)))
                .all()
                .get();
        admin.deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(3))).all().get();
        map("expired", "LATEST", ",'BatchSize':2");

        awaitCommitted("expired", 5);
        assertEquals(List.of("3 4"), offsets("expired"));
        final String log = Files.readString(member().logFile());
        assertHas(log, "Kafka no longer has offset 1 of expired-0, so reading continues at 3.");
    }

    @Tag("release")
    @Test
    void shouldReadARecreatedTopicAndAnAddedPartitionFromTheirBeginnings() throws Exception {
        createFilled("reborn", 1);
        final String mapping = map("reborn", "TRIM_HORIZON", ",'BatchSize':1");
        awaitCommitted("reborn", 1);
        admin.deleteTopics(List.of("reborn")).all().get();
        sources.awaitState(mapping, "The topic reborn does not exist.");
        admin.createTopics(List.of(new NewTopic("reborn", 1, (short) 1))).all().get();
        try (KafkaProducer<byte[], byte[]> out = compressingProducer("none")) {
            out.send(new ProducerRecord<>("reborn", null));
            out.send(new ProducerRecord<>("reborn", null));
            awaitCommitted("reborn", 2);
            admin.createPartitions(Map.of("reborn", NewPartitions.increaseTo(2))).all().get();
            out.send(new ProducerRecord<>("reborn", 1, null, null));
        }

        awaitCommitted("reborn", 3);
        assertEquals(List.of("0", "0", "1", "0"), offsets("reborn"));
    }

    @Test
    void shouldSkipNoRecordOfATopicThatIsRecreatedAtOnce() throws Exception {
        createFilled("twin", 2);
        map("twin", "TRIM_HORIZON", ",'BatchSize':1");
        awaitCommitted("twin", 2);

        admin.deleteTopics(List.of("twin")).all().get();
        admin.createTopics(List.of(new NewTopic("twin", 1, (short) 1))).all().get();
        try (KafkaProducer<byte[], byte[]> out = compressingProducer("none")) {
            for (int i = 0; i < 3; i++) {
                out.send(new ProducerRecord<>("twin", null));
            }
        }

        cluster.await(
                Harness.LIMIT,
                () -> "the new topic's records after " + offsets("twin"),
                () -> String.join("", offsets("twin")).matches("01.*012"));
    }

    private static LocalProcess member() {
        return cluster.local().eventMembers().get(0);
    }
}
