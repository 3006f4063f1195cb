package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.events.state.RunResult;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Polls a topic on one thread. It assigns itself all partitions and uses the group only for
 * offsets: Raft has already chosen one consumer, and a rebalance would delay a fail-over by the
 * former leader's session timeout.
 */
class KafkaPoller extends Poller {
    private static final Duration RESPONSE_LIMIT = Duration.ofSeconds(5);
    private static final long PROBE_MS = 5_000;

    /** Kafka forgets an offset some days after its last commit, since the group has no members. */
    private static final long RENEW_MS = 3_600_000;

    private static final long BUSY_POLL_MS = 10;
    private static final long IDLE_POLL_MS = 500;

    /** In the order of their turns. */
    private final Map<TopicPartition, KafkaPartition> partitions = new LinkedHashMap<>();

    /** What is left to do on this thread for each call that has ended. */
    private final BlockingQueue<Runnable> results = new LinkedBlockingQueue<>();

    private final KafkaPollBudget budget = new KafkaPollBudget();
    private Consumer<ByteBuffer, ByteBuffer> consumer;
    private int running;
    private long renewAtMs;

    KafkaPoller(final Mapping mapping, final Broker broker, final Pollers.Shared shared) {
        super(mapping, broker, shared);
    }

    @Override
    String explain(final RuntimeException failure) {
        if (failure instanceof AuthenticationException) {
            return "It refuses the login.";
        }
        return failure instanceof TimeoutException
                ? "It cannot be reached, or does not respond in time."
                : String.valueOf(failure.getMessage());
    }

    Consumer<ByteBuffer, ByteBuffer> connect() {
        final Map<String, Object> settings =
                new HashMap<>(
                        Map.of(
                                ConsumerConfig.ISOLATION_LEVEL_CONFIG,
                                "read_committed",
                                ConsumerConfig.MAX_POLL_RECORDS_CONFIG,
                                2_000,
                                ConsumerConfig.FETCH_MAX_BYTES_CONFIG,
                                4 << 20,
                                ConsumerConfig.ENABLE_METRICS_PUSH_CONFIG,
                                false,
                                ConsumerConfig.METADATA_MAX_AGE_CONFIG,
                                30_000,
                                ConsumerConfig.CLIENT_ID_CONFIG,
                                "berth-" + mapping.id()));
        settings.putAll(broker.secrets());
        settings.putAll(
                Map.of(
                        ConsumerConfig.BOOTSTRAP_SERVERS_CONFIG,
                        broker.address(),
                        ConsumerConfig.GROUP_ID_CONFIG,
                        mapping.source().group(),
                        ConsumerConfig.ENABLE_AUTO_COMMIT_CONFIG,
                        false,
                        ConsumerConfig.AUTO_OFFSET_RESET_CONFIG,
                        "earliest",
                        ConsumerConfig.ALLOW_AUTO_CREATE_TOPICS_CONFIG,
                        false));
        if (memory.wasExceeded()) {
            // The budget does not see records that have only headers.
            settings.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 1);
        }
        KafkaPort.checkAll(broker);
        try {
            return new KafkaConsumer<>(settings, budget, budget);
        } catch (final KafkaException invalid) {
            // The library's message may quote a password.
            throw new KafkaException(
                    "Its address does not resolve, or its client properties are invalid.", invalid);
        }
    }

    @Override
    void poll() {
        consumer = connect();
        renewAtMs = nowMs();
        try {
            for (long probeAtMs = nowMs(); !isStopped(); ) {
                if (nowMs() >= probeAtMs) {
                    probe();
                    probeAtMs = nowMs() + PROBE_MS;
                }
                read();
                takeResults(0);
                if (settle(this::commit)) {
                    startBatches();
                }
            }
            drain();
            commit();
        } finally {
            drain();
            partitions.values().forEach(KafkaPartition::clear);
            partitions.clear();
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /** Finds new partitions, and notices a broker that is down, about which a poll says nothing. */
    private void probe() {
        final String topic = mapping.source().topic();
        final Set<TopicPartition> all =
                consumer.partitionsFor(topic, RESPONSE_LIMIT).stream()
                        .map(info -> new TopicPartition(topic, info.partition()))
                        .collect(Collectors.toSet());
        if (all.isEmpty()) {
            throw new UnknownTopicOrPartitionException("The topic " + topic + " does not exist.");
        }
        if (!all.equals(partitions.keySet())) {
            if (!all.containsAll(partitions.keySet())) {
                throw new KafkaException("The topic " + topic + " was created again.");
            }
            final boolean isFirst = partitions.isEmpty();
            all.forEach(
                    id ->
                            partitions.computeIfAbsent(
                                    id, added -> new KafkaPartition(id, mapping, heldBytes)));
            consumer.assign(all);
            if (isFirst) {
                startGroup(all);
            }
        }
        try {
            consumer.endOffsets(all, RESPONSE_LIMIT);
            onBrokerResponse();
        } catch (final TimeoutException late) {
            // Only some partitions may lack a leader, so the others are still read.
            onBrokerFailure(late);
        }
    }

    /**
     * Commits the starting position of a new group, so that no later poller skips what has arrived
     * since. Any other partition without an offset starts at its beginning.
     */
    private void startGroup(final Set<TopicPartition> all) {
        final long startMs = mapping.source().startMs();
        if (startMs == Mapping.Source.OLDEST
                || consumer.committed(all, RESPONSE_LIMIT).values().stream()
                        .anyMatch(Objects::nonNull)) {
            return;
        }
        final Map<TopicPartition, Long> offsets =
                new HashMap<>(consumer.endOffsets(all, RESPONSE_LIMIT));
        // LATEST means since the mapping was enabled, which may be a while ago if the broker was
        // down.
        final long fromMs = startMs == Mapping.Source.LATEST ? mapping.modifiedAtMs() : startMs;
        final Map<TopicPartition, OffsetAndTimestamp> found =
                consumer.offsetsForTimes(
                        all.stream().collect(Collectors.toMap(id -> id, id -> fromMs)),
                        RESPONSE_LIMIT);
        for (final TopicPartition id : all) {
            final long offset = found.get(id) == null ? offsets.get(id) : found.get(id).offset();
            consumer.seek(id, offset);
            partitions.get(id).uncommitted = offset;
        }
        commit();
    }

    private void read() {
        final Map<Boolean, List<TopicPartition>> isPaused =
                partitions.values().stream()
                        .collect(
                                Collectors.partitioningBy(
                                        partition -> partition.hasEnough() || !heldBytes.hasRoom(),
                                        Collectors.mapping(
                                                partition -> partition.id, Collectors.toList())));
        consumer.pause(isPaused.get(true));
        consumer.resume(isPaused.get(false));
        final boolean isIdle = partitions.values().stream().allMatch(KafkaPartition::isEmpty);
        budget.renew();
        // The end of a call cannot interrupt a poll, so the thread waits for that instead.
        final ConsumerRecords<ByteBuffer, ByteBuffer> records =
                memory.read(() -> consumer.poll(Duration.ofMillis(isIdle ? IDLE_POLL_MS : 0)));
        records.forEach(
                record ->
                        partitions
                                .get(new TopicPartition(record.topic(), record.partition()))
                                .add(record));
        if (!isIdle && records.isEmpty()) {
            takeResults(BUSY_POLL_MS);
        }
    }

    private void takeResults(final long waitMs) {
        try {
            for (Runnable result = results.poll(waitMs, TimeUnit.MILLISECONDS);
                    result != null;
                    result = results.poll()) {
                result.run();
            }
        } catch (final InterruptedException interrupted) {
            abandon();
        }
    }

    private void drain() {
        while (running > 0) {
            takeResults(IDLE_POLL_MS);
        }
    }

    private void commit() {
        final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        final boolean renews = nowMs() >= renewAtMs;
        if (renews) {
            offsets.putAll(consumer.committed(Set.copyOf(partitions.keySet()), RESPONSE_LIMIT));
            offsets.values().removeIf(Objects::isNull);
        }
        partitions.values().stream()
                .filter(partition -> partition.uncommitted >= 0)
                .forEach(
                        partition ->
                                offsets.put(
                                        partition.id,
                                        new OffsetAndMetadata(partition.uncommitted)));
        if (!offsets.isEmpty()) {
            consumer.commitSync(offsets, RESPONSE_LIMIT);
            partitions.values().forEach(partition -> partition.uncommitted = -1);
        }
        renewAtMs = renews ? nowMs() + RENEW_MS : renewAtMs;
    }

    private void startBatches() {
        final long nowMs = nowMs();
        for (final KafkaPartition partition :
                partitions.values().stream().filter(one -> one.isDue(nowMs)).toList()) {
            if (running < allowedBatches() && !isStopped()) {
                partitions.put(partition.id, partitions.remove(partition.id));
                start(partition, partition.nextBatch());
            }
        }
    }

    private void start(final KafkaPartition partition, final List<KafkaPartition.Held> batch) {
        final int maxAgeS = mapping.batching().maxAgeS();
        final long oldestMs = System.currentTimeMillis() - TimeUnit.SECONDS.toMillis(maxAgeS);
        final List<KafkaPartition.Held> tooOld =
                batch.stream()
                        .takeWhile(
                                record ->
                                        maxAgeS != Mapping.UNLIMITED
                                                && record.timestamp() < oldestMs)
                        .toList();
        if (tooOld.isEmpty()) {
            await(
                    partition,
                    batch,
                    batch.get(0).isOversized()
                            ? tooLarge()
                            : shared.target.run(mapping.target(), partition.eventOf(batch)),
                    result -> onCall(partition, batch, result));
        } else {
            giveUp(partition, tooOld, "EventAgeExceeded", "");
        }
    }

    private <T> void await(
            final KafkaPartition partition,
            final List<KafkaPartition.Held> batch,
            final CompletableFuture<T> work,
            final java.util.function.Consumer<T> then) {
        partition.running = batch.size();
        running++;
        work.thenAccept(
                result ->
                        results.add(
                                () -> {
                                    partition.running = 0;
                                    running--;
                                    then.accept(result);
                                }));
    }

    /** The offset moves up to the first failure. The records after it run again, in order. */
    private void onCall(
            final KafkaPartition partition,
            final List<KafkaPartition.Held> batch,
            final RunResult result) {
        final BitSet failures =
                BatchResponse.failures(
                        result,
                        mapping.batching().reportsFailures(),
                        batch.stream().map(partition::identifierOf).toList(),
                        KafkaPartition::identify);
        final int done = failures.isEmpty() ? batch.size() : failures.nextSetBit(0);
        final boolean counts = result.kind().isRun() || result.kind() == RunResult.Kind.TOO_LARGE;
        partition.advance(done);
        partition.unfinished = batch.size() - done;
        report(
                partition,
                done,
                counts ? failures.cardinality() : 0,
                failures.isEmpty() ? "" : problemOf(result));
        if (failures.isEmpty()) {
            return;
        }
        partition.runs += counts ? 1 : 0;
        if (mapping.batching().maxRetries() != Mapping.UNLIMITED
                && partition.runs > mapping.batching().maxRetries()) {
            giveUp(
                    partition,
                    batch.subList(done, failures.nextClearBit(done)),
                    "RetriesExhausted",
                    new String(result.brief().body(), UTF_8));
        } else {
            backOff(partition);
        }
    }

    /** A partition that is stuck stays in the mapping's state while the others succeed. */
    private void report(
            final KafkaPartition partition,
            final int succeeded,
            final int unsuccessful,
            final String problem) {
        partition.problem = problem;
        onResult(
                succeeded,
                unsuccessful,
                partitions.values().stream()
                        .map(one -> one.problem)
                        .filter(text -> !text.isEmpty())
                        .findFirst()
                        .orElse(""));
    }

    private static void backOff(final KafkaPartition partition) {
        partition.retryAtMs = nowMs() + backoffMs(++partition.setbacks);
    }

    /** Moves past the records only once the store has them. */
    private void giveUp(
            final KafkaPartition partition,
            final List<KafkaPartition.Held> records,
            final String condition,
            final String error) {
        final CompletableFuture<Boolean> areKept =
                records.stream()
                        .map(
                                record ->
                                        shared.target
                                                .keep(partition.giveUp(record, condition, error))
                                                .thenApply(Outcome::isAccepted))
                        .reduce((first, second) -> first.thenCombine(second, Boolean::logicalAnd))
                        .orElseThrow();
        await(
                partition,
                records,
                areKept,
                isKept -> {
                    if (isKept) {
                        partition.advance(records.size());
                    } else {
                        report(
                                partition,
                                0,
                                0,
                                "The event store has no room for the records that are given up; see 'berth events limits'.");
                        backOff(partition);
                    }
                });
    }
}
