package io.berth.system.lambda;

import static io.berth.system.lambda.Sources.TENANT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.Broker;
import io.berth.events.Outcome;
import io.berth.proof.harness.Harness;
import io.berth.system.SharedCluster;
import io.berth.system.TestCluster;
import io.berth.system.lambda.KafkaProxy.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Mappings whose requests to Kafka fail or are delayed. */
@Tag("long")
@Tag("concurrent")
@Tag("release")
@Timeout(240)
@ExtendWith(SharedCluster.class)
class KafkaFaultsTest extends OnKafka {
    private static final List<Fault> FAULTS =
            List.of(
                    Fault.DENY,
                    Fault.LOSE_REQUEST,
                    Fault.LOSE_RESPONSE,
                    Fault.DENY_PART,
                    Fault.DELAY);

    private KafkaProxy proxy;
    private String mapping;

    @BeforeAll
    static void start(final TestCluster shared) throws Exception {
        useKafkaWith(shared);
    }

    @BeforeEach
    void startProxy() throws IOException {
        proxy = new KafkaProxy(broker.port());
        assertEquals(
                Outcome.OK,
                cluster.store()
                        .sources()
                        .putBroker(
                                new Broker(
                                        "proxy",
                                        Broker.Kind.KAFKA,
                                        proxy.address(),
                                        "",
                                        List.of(TENANT),
                                        BrokerProcess.login(BrokerProcess.PASSWORD))));
    }

    @AfterEach
    void stopProxy() throws IOException {
        if (mapping != null) {
            cluster.send("DELETE", mapping, "");
        }
        proxy.close();
    }

    private void mapThroughProxy(final String name, final String position, final String more) {
        mapping = map(proxy.address(), name, position, more);
    }

    @Test
    void shouldKeepARunningBatchWhenAFetchIsDenied() throws Exception {
        createFilled("denied", 1, "wait");
        mapThroughProxy("denied", "TRIM_HORIZON", ",'BatchSize':1");
        sources.awaitEvents("denied", 1);
        final CountDownLatch fetches = new CountDownLatch(1);
        proxy.faults =
                kind -> {
                    if (kind != ApiKeys.FETCH) {
                        return Fault.NONE;
                    }
                    fetches.countDown();
                    return Fault.DENY;
                };
        // An earlier fetch would still deliver the next record.
        fetches.await();
        send("denied", 0, 1);
        sources.awaitState(mapping, "PROBLEM: Broker proxy: Not authorized");
        Files.createFile(sources.file("denied", "go"));
        proxy.heal();

        awaitCommitted("denied", 2);
        assertEquals(List.of("0", "1"), offsets("denied"));
        sources.awaitState(mapping, "\"LastProcessingResult\":\"OK\"");
    }

    @Test
    void shouldRepeatNoBatchWhenSettingsChangeWhileCommitsFail() throws Exception {
        createFilled("changed", 5, "wait");
        mapThroughProxy("changed", "TRIM_HORIZON", ",'BatchSize':2");
        sources.awaitEvents("changed", 1);
        proxy.disturb(ApiKeys.OFFSET_COMMIT, Fault.DENY);
        Files.createFile(sources.file("changed", "go"));
        sources.awaitState(mapping, "does not take note of handled records");
        assertEquals(202, cluster.send("PUT", mapping, "{'BatchSize':3}").statusCode());
        sources.awaitState(mapping, "No records processed");
        final AtomicInteger commits = new AtomicInteger();
        proxy.faults =
                kind ->
                        kind == ApiKeys.OFFSET_COMMIT && commits.getAndIncrement() == 0
                                ? Fault.DENY
                                : Fault.NONE;

        awaitCommitted("changed", 5);
        assertEquals(List.of("0 1", "2 3 4"), offsets("changed"));
    }

    @ParameterizedTest
    @EnumSource(
            names = {
                "METADATA",
                "FIND_COORDINATOR",
                "OFFSET_FETCH",
                "LIST_OFFSETS",
                "FETCH",
                "OFFSET_COMMIT"
            })
    void shouldStartAtTheRightRecordWhenTheFirstRequestsFail(final ApiKeys failing)
            throws Exception {
        final String name = failing.name;
        final Queue<Fault> left = new ConcurrentLinkedQueue<>(FAULTS.subList(0, 3));
        createFilled(name, 2);
        proxy.faults =
                kind ->
                        Objects.requireNonNullElse(
                                kind == failing ? left.poll() : null, Fault.NONE);
        mapThroughProxy(name, "LATEST", "");
        send(name, 0, 1);

        awaitCommitted(name, 3);
        cluster.await(Harness.LIMIT, left::toString, left::isEmpty);
        assertEquals(List.of("2"), offsets(name));
    }

    @Test
    void shouldDeliverEachRecordOnceAndInOrderWhenEveryFifthRequestFails() throws Exception {
        final Map<ApiKeys, Integer> counts = new ConcurrentHashMap<>();
        proxy.faults =
                kind -> {
                    final int count = counts.merge(kind, 1, Integer::sum);
                    // Without the versions, the client would log in by an older protocol.
                    return kind != ApiKeys.API_VERSIONS && count % 5 == 0
                            ? FAULTS.get(count / 5 % FAULTS.size())
                            : Fault.NONE;
                };
        create("stormy", 3);
        mapThroughProxy("stormy", "TRIM_HORIZON", ",'BatchSize':20");
        for (int round = 0; round < 50; round++) {
            IntStream.range(0, 3).forEach(partition -> send("stormy", partition, 20));
            sources.awaitEvents("stormy", 3 * round + 1);
        }

        awaitCommitted("stormy", 3_000);
        for (final String partition : List.of("stormy-0", "stormy-1", "stormy-2")) {
            assertEquals(
                    IntStream.range(0, 1_000).mapToObj(Integer::toString).toList(),
                    sources.events("stormy").stream()
                            .flatMap(
                                    event ->
                                            event
                                                    .findPath(partition)
                                                    .findValuesAsText("offset")
                                                    .stream())
                            .toList());
        }
    }

    @Test
    void shouldWaitForABrokerThatCommitsSlowly() throws Exception {
        createFilled("sluggish", 1);
        proxy.delayMs = 5_500;
        proxy.disturb(ApiKeys.OFFSET_COMMIT, Fault.DELAY);
        mapThroughProxy("sluggish", "TRIM_HORIZON", "");

        awaitCommitted("sluggish", 1);
        assertEquals(List.of("0"), offsets("sluggish"));
    }

    @Test
    void shouldReportFetchesThatTheClientRetriesInSilence() throws Exception {
        createFilled("silent", 1);
        proxy.disturb(ApiKeys.FETCH, Fault.LOSE_RESPONSE);
        mapThroughProxy("silent", "TRIM_HORIZON", "");

        sources.awaitState(
                mapping, "PROBLEM: Broker proxy: It does not deliver the records of silent-0.");
        proxy.heal();
        awaitCommitted("silent", 1);
        assertEquals(List.of("0"), offsets("silent"));
    }

    @Test
    void shouldReadTheOtherPartitionsWhileOneHasNoLeader() throws Exception {
        create("leaderless", 2);
        send("leaderless", 0, 1);
        send("leaderless", 1, 2);
        proxy.disturb(ApiKeys.METADATA, Fault.NO_LEADER);
        mapThroughProxy("leaderless", "TRIM_HORIZON", "");

        awaitCommitted("leaderless", 2);
        sources.awaitState(mapping, "It does not deliver the records of leaderless-0.");
        proxy.heal();
        awaitCommitted("leaderless", 3);
        assertEquals(List.of("0 1", "0"), offsets("leaderless"));
    }
}
