package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.events.Broker;
import io.berth.events.Mapping;
import io.berth.events.Outcome;
import io.berth.events.state.RunResult;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;

/** Runs the batches of a topic on one thread, and decides what happens to records that fail. */
class KafkaPoller extends Poller {
    private static final long PROBE_MS = 5_000;

    /** How long a stopped poller retries its last commit, while its successor waits. */
    private static final long LAST_COMMIT_MS = 30_000;

    private static final long BUSY_POLL_MS = 10;
    private static final long IDLE_POLL_MS = 500;

    /** What is left to do on this thread for each call that has ended. */
    private final BlockingQueue<Runnable> results = new LinkedBlockingQueue<>();

    final KafkaPollBudget budget = new KafkaPollBudget();
    private final KafkaReader reader = new KafkaReader(this);
    private int running;

    /** The connections that have failed in a row. */
    private int failedConnections;

    KafkaPoller(final Mapping mapping, final Broker broker, final Pollers.Shared shared) {
        super(mapping, broker, shared);
    }

    @Override
    String explain(final RuntimeException failure) {
        if (failure instanceof AuthenticationException) {
            return "It refuses the login.";
        }
        if (failure instanceof CommitFailedException) {
            return "Other consumers use the group " + mapping.source().group() + ". Stop them.";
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
                        "none",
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

    /** Call this after {@link #connect}, which has checked the broker's ports and properties. */
    KafkaTopicId connectForId() {
        final Map<String, Object> settings = new HashMap<>(broker.secrets());
        settings.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, broker.address());
        settings.putIfAbsent(AdminClientConfig.CLIENT_ID_CONFIG, "berth-" + mapping.id());
        return KafkaTopicId.of(Admin.create(settings), mapping.source().topic());
    }

    @Override
    void poll() {
        try {
            while (!isStopped()) {
                try {
                    pollConnection();
                } catch (final RuntimeException failure) {
                    pause(disconnect(failure));
                }
            }
        } catch (final Error failure) {
            // This frees the client's memory for the last commit.
            reader.disconnect();
            throw failure;
        } finally {
            try (reader) {
                finishBatches();
            }
        }
    }

    private void pollConnection() {
        reader.connect();
        for (long probeAtMs = nowMs() + PROBE_MS; !isStopped(); ) {
            if (nowMs() >= probeAtMs) {
                reader.probe().ifPresentOrElse(this::onBrokerFailure, this::onRecovery);
                probeAtMs = nowMs() + PROBE_MS;
            }
            // The end of a call cannot interrupt a poll, so a busy thread waits for that instead.
            final boolean isIdle = reader.partitions().stream().allMatch(KafkaPartition::isEmpty);
            final boolean hasRead = reader.read(isIdle ? IDLE_POLL_MS : 0);
            if (hasRead && failedConnections > 0) {
                onRecovery();
            }
            takeResults(isIdle || hasRead ? 0 : BUSY_POLL_MS);
            if (settle(reader::commit)) {
                startBatches();
            }
        }
    }

    private void onRecovery() {
        failedConnections = 0;
        onBrokerResponse();
    }

    /** Returns the pause before the next connection. */
    private long disconnect(final RuntimeException failure) {
        onBrokerFailure(failure);
        reader.disconnect();
        return Math.min(PROBE_MS, backoffMs(++failedConnections));
    }

    /** Commits the running batches, so that the next poller does not repeat them. */
    private void finishBatches() {
        reader.partitions().forEach(this::awaitBatch);
        final long deadlineMs = nowMs() + LAST_COMMIT_MS;
        while (!reader.isCommitted() && nowMs() < deadlineMs) {
            try {
                reader.connect();
                reader.commit();
            } catch (final RuntimeException failure) {
                if (isAbandoned()) {
                    // A later commit could move back the offsets of the next leader.
                    return;
                }
                takeResults(disconnect(failure));
            }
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

    void awaitBatch(final KafkaPartition partition) {
        while (partition.running > 0) {
            takeResults(IDLE_POLL_MS);
        }
    }

    private void startBatches() {
        final long nowMs = nowMs();
        for (final KafkaPartition partition :
                reader.partitions().stream().filter(one -> one.isDue(nowMs)).toList()) {
            if (running < allowedBatches() && !isStopped()) {
                reader.endTurn(partition);
                start(partition, partition.nextBatch());
            }
        }
    }

    private void start(final KafkaPartition partition, final List<KafkaPartition.Held> due) {
        final int maxAgeS = mapping.batching().maxAgeS();
        final long oldestMs = System.currentTimeMillis() - TimeUnit.SECONDS.toMillis(maxAgeS);
        final Predicate<KafkaPartition.Held> isTooOld =
                record -> maxAgeS != Mapping.UNLIMITED && record.timestamp() < oldestMs;
        final List<KafkaPartition.Held> tooOld = due.stream().takeWhile(isTooOld).toList();
        if (tooOld.isEmpty()) {
            // Producers set the timestamps, so an old record may follow a new one.
            final List<KafkaPartition.Held> batch =
                    due.stream().takeWhile(isTooOld.negate()).toList();
            await(
                    partition,
                    batch,
                    batch.get(0).isOversized()
                            ? tooLarge()
                            : shared.target.run(mapping.target(), partition.eventOf(batch), ""),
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
        if (result.kind() == RunResult.Kind.TOO_LARGE) {
            onTooLarge(partition, batch, result);
            return;
        }
        final BitSet failures =
                BatchResponse.failures(
                        result,
                        mapping.batching().reportsFailures(),
                        batch.stream().map(partition::identifierOf).toList(),
                        KafkaPartition::identify);
        final int done = failures.isEmpty() ? batch.size() : failures.nextSetBit(0);
        final boolean counts = result.kind().isRun();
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

    /**
     * No retry makes a record fit. A batch is refused if the cluster has a lower payload limit than
     * Lambda.
     */
    private void onTooLarge(
            final KafkaPartition partition,
            final List<KafkaPartition.Held> batch,
            final RunResult result) {
        if (batch.size() > 1) {
            partition.halve(batch);
        } else {
            report(partition, 0, 1, problemOf(result));
            giveUp(partition, batch, "PayloadTooLarge", new String(result.brief().body(), UTF_8));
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
                reader.partitions().stream()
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
