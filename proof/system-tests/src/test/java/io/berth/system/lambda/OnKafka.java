package io.berth.system.lambda;

import static io.berth.system.lambda.Sources.TENANT;

import io.berth.proof.harness.Harness;
import io.berth.system.TestCluster;
import io.berth.testing.Berth;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.io.TempDir;

/** Gives a test class a real Kafka, and a cluster that has it as a broker. */
abstract class OnKafka {
    @TempDir static Path home;

    static BrokerProcess broker;
    static TestCluster cluster;
    static Berth berth;
    static Sources sources;
    static Admin admin;
    static KafkaProducer<String, String> producer;

    /** Starts a Kafka, which stops when the cluster is closed. */
    static void useKafkaWith(final TestCluster started) throws Exception {
        cluster = started;
        berth = cluster.berth();
        sources = new Sources(cluster, home);
        broker = cluster.own(BrokerProcess.kafka(home));
        broker.start();
        logIn(BrokerProcess.PASSWORD);
        broker.awaitListening();
        final Map<String, Object> settings = clientSettings(Map.of());
        admin = cluster.own(Admin.create(settings));
        producer =
                cluster.own(
                        new KafkaProducer<>(
                                settings, new StringSerializer(), new StringSerializer()));
    }

    static void logIn(final String password) throws IOException {
        final Path file =
                Files.write(
                        home.resolve("client.properties"),
                        BrokerProcess.login(password).entrySet().stream()
                                .map(Map.Entry::toString)
                                .toList());
        berth.ok(
                "brokers add kafka --connect-timeout 60s --kafka "
                        + broker.address()
                        + " --secrets",
                file);
    }

    /** Creates a function, and a topic and a consumer group of the same name. */
    static void create(final String name, final int partitions, final String... script)
            throws Exception {
        sources.create(name, script);
        admin.createTopics(List.of(new NewTopic(name, partitions, (short) 1))).all().get();
    }

    static String map(final String name, final String position, final String more) {
        return map(broker.address(), name, position, more);
    }

    static String map(
            final String server, final String name, final String position, final String more) {
        return sources.map(
                "{'FunctionName':'%1$s','Topics':['%1$s'],'SelfManagedKafkaEventSourceConfig':{'ConsumerGroupId':'%1$s'},'StartingPosition':'%2$s','SelfManagedEventSource':{'Endpoints':{'KAFKA_BOOTSTRAP_SERVERS':['%3$s']}}%4$s}"
                        .formatted(name, position, server, more));
    }

    static void send(final String topic, final int partition, final int count) {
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

    static void awaitCommitted(final String group, final long records) {
        cluster.await(
                Harness.LIMIT,
                () -> records + " committed records, " + cluster.store().sources().mappings(TENANT),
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

    static List<String> offsets(final String function) {
        return sources.events(function).stream()
                .map(event -> String.join(" ", event.findValuesAsText("offset")))
                .toList();
    }

    static Map<String, Object> clientSettings(final Map<String, Object> more) {
        final Map<String, Object> settings = new HashMap<>(more);
        settings.putAll(BrokerProcess.login(BrokerProcess.PASSWORD));
        settings.put("bootstrap.servers", broker.address());
        return settings;
    }

    /** Does the same as {@link #create} for one partition, and sends records to it. */
    static void createFilled(final String name, final int records, final String... script)
            throws Exception {
        create(name, 1, script);
        send(name, 0, records);
    }
}
