package io.berth.events.sources;

import io.berth.events.Mapping;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Fills a poller's partitions and commits their offsets. The partitions outlive a connection, so a
 * failed request neither repeats a batch nor resets its retries.
 *
 * <p>It assigns itself all partitions and uses the group only for offsets: Raft has already chosen
 * one consumer, and a rebalance would delay a fail-over by the former leader's session timeout.
 */
final class KafkaReader implements AutoCloseable {
    /** Short, so that a mapping soon shows a broker that is down. */
    private static final Duration FIRST_TIMEOUT = Duration.ofSeconds(5);

    /** Applies once a request has timed out, so that a slow broker still works. */
    private static final Duration LATER_TIMEOUT = Duration.ofSeconds(30);

    /** Kafka forgets an offset some days after its last commit, since the group has no members. */
    private static final long RENEW_MS = 3_600_000;

    /** How many offsets each step of {@link #afterOldRecords} reads. */
    private static final int SEARCH_OFFSETS = 1_000;

    /** Precedes the topic's ID in the metadata of a committed offset. */
    private static final String ID_PREFIX = "berth-topic-id=";

    private final KafkaPoller poller;
    private final Mapping mapping;
    private final Map<TopicPartition, KafkaPartition> partitions = new LinkedHashMap<>();

    /** The partitions that had unread records at the last probe, if nothing has arrived since. */
    private final Set<TopicPartition> awaited = new HashSet<>();

    private Consumer<ByteBuffer, ByteBuffer> consumer;
    private KafkaTopicId ids;

    /** The ID of the topic to which the partitions' offsets belong, or null before the first. */
    private String topicId;

    private Duration timeout = FIRST_TIMEOUT;
    private long renewAtMs = Poller.nowMs() + RENEW_MS;

    KafkaReader(final KafkaPoller poller) {
        this.poller = poller;
        mapping = poller.mapping;
    }

    /** Returns the partitions in the order of their turns. */
    Collection<KafkaPartition> partitions() {
        return partitions.values();
    }

    void endTurn(final KafkaPartition partition) {
        partitions.put(partition.id, partitions.remove(partition.id));
    }

    /** Connects unless it is connected. After a failure, call {@link #disconnect}. */
    void connect() {
        if (consumer == null) {
            consumer = poller.connect();
            ids = poller.connectForId();
            findPartitions(() -> ask(ids::read));
        }
    }

    private <T> T ask(final Function<Duration, T> request) {
        try {
            return request.apply(timeout);
        } catch (final TimeoutException late) {
            timeout = LATER_TIMEOUT;
            throw late;
        }
    }

    /** Assigns any new partitions, and returns all that have a leader. */
    private Set<TopicPartition> findPartitions(final Supplier<String> presentId) {
        final String topic = mapping.source().topic();
        final Set<TopicPartition> all = new HashSet<>();
        final Set<TopicPartition> led = new HashSet<>();
        for (final PartitionInfo info : ask(limit -> consumer.partitionsFor(topic, limit))) {
            final TopicPartition id = new TopicPartition(topic, info.partition());
            all.add(id);
            if (info.leader() != null && !info.leader().isEmpty()) {
                led.add(id);
            }
        }
        if (all.isEmpty()) {
            throw KafkaTopicId.missing(topic);
        }
        final String present = presentId.get();
        if (!present.equals(topicId) || !all.equals(consumer.assignment())) {
            assign(all, present);
        }
        return led;
    }

    private void assign(final Set<TopicPartition> all, final String presentId) {
        consumer.assign(all);
        final Map<TopicPartition, OffsetAndMetadata> stored =
                new HashMap<>(ask(limit -> consumer.committed(all, limit)));
        stored.values().removeIf(Objects::isNull);
        // Kafka deletes offsets with their topic, but a poller that missed that commits them again.
        final boolean hadOthers = stored.values().removeIf(offset -> isOfOther(offset, presentId));
        final boolean isRecreated = topicId != null && !topicId.equals(presentId);
        // A partition has an offset before its first batch runs, and loses it if its topic is
        // deleted.
        for (final KafkaPartition partition : List.copyOf(partitions())) {
            if (isRecreated || !stored.containsKey(partition.id)) {
                poller.awaitBatch(partition);
                partitions.remove(partition.id).clear();
            }
        }
        final Map<TopicPartition, Long> starts =
                stored.isEmpty() && !hadOthers && !isRecreated
                        ? startOfNewGroup(all)
                        : new HashMap<>();
        stored.forEach((id, offset) -> starts.put(id, offset.offset()));
        for (final TopicPartition id : all) {
            final long start = starts.getOrDefault(id, KafkaPartition.NO_OFFSET);
            seek(
                    partitions.computeIfAbsent(
                            id, added -> new KafkaPartition(id, start, mapping, poller.heldBytes)));
        }
        topicId = presentId;
    }

    /** An offset without an ID comes from an operator or an earlier release, and is believed. */
    private static boolean isOfOther(final OffsetAndMetadata offset, final String topicId) {
        return offset.metadata().startsWith(ID_PREFIX)
                && !offset.metadata().equals(ID_PREFIX + topicId);
    }

    private void seek(final KafkaPartition partition) {
        if (partition.next == KafkaPartition.NO_OFFSET) {
            consumer.seekToBeginning(List.of(partition.id));
        } else {
            consumer.seek(partition.id, partition.next);
        }
    }

    /** Omits the partitions that start at their beginning. */
    private Map<TopicPartition, Long> startOfNewGroup(final Set<TopicPartition> all) {
        final long startMs = mapping.source().startMs();
        final Map<TopicPartition, Long> starts = new HashMap<>();
        if (startMs == Mapping.Source.OLDEST) {
            return starts;
        }
        starts.putAll(ask(limit -> consumer.endOffsets(all, limit)));
        // LATEST includes what has arrived since the mapping was enabled.
        final boolean isLatest = startMs == Mapping.Source.LATEST;
        final long fromMs = isLatest ? mapping.modifiedAtMs() : startMs;
        final Map<TopicPartition, Long> times =
                all.stream().collect(Collectors.toMap(id -> id, id -> fromMs));
        ask(limit -> consumer.offsetsForTimes(times, limit))
                .forEach(
                        (id, first) -> {
                            if (first == null) {
                                return;
                            }
                            if (isLatest && first.timestamp() > System.currentTimeMillis()) {
                                starts.put(id, afterOldRecords(id, first.offset(), starts.get(id)));
                                consumer.assign(all);
                            } else {
                                starts.merge(id, first.offset(), Math::min);
                            }
                        });
        return starts;
    }

    /**
     * Returns where the new records begin if the first candidate is dated in the future. That one
     * is old only if an old record follows it. The search goes backwards, because it may be of any
     * age.
     */
    private long afterOldRecords(final TopicPartition id, final long first, final long end) {
        consumer.assign(Set.of(id));
        consumer.resume(Set.of(id));
        for (long to = end; to > first; to -= SEARCH_OFFSETS) {
            final long start = afterOldRecordsIn(id, Math.max(first, to - SEARCH_OFFSETS), to);
            if (start != KafkaPartition.NO_OFFSET) {
                return start;
            }
        }
        return Math.min(first, end);
    }

    /** Returns the offset after the last old record that precedes all new ones, or NO_OFFSET. */
    private long afterOldRecordsIn(final TopicPartition id, final long from, final long to) {
        long start = KafkaPartition.NO_OFFSET;
        consumer.seek(id, from);
        while (ask(limit -> consumer.position(id, limit)) < to) {
            for (final ConsumerRecord<?, ?> record : ask(this::pollForProgress)) {
                if (record.offset() < to && record.timestamp() < mapping.modifiedAtMs()) {
                    start = record.offset() + 1;
                } else if (record.timestamp() <= System.currentTimeMillis()) {
                    return start;
                }
            }
        }
        return start;
    }

    private ConsumerRecords<ByteBuffer, ByteBuffer> pollForProgress(final Duration limit) {
        final ConsumerRecords<ByteBuffer, ByteBuffer> records = poll(limit);
        if (records.isEmpty() && records.nextOffsets().isEmpty()) {
            throw new TimeoutException("no records arrived in " + limit.toSeconds() + " s");
        }
        return records;
    }

    private ConsumerRecords<ByteBuffer, ByteBuffer> poll(final Duration limit) {
        poller.budget.renew();
        return poller.memory.read(() -> consumer.poll(limit));
    }

    /**
     * Finds new partitions and a recreated topic, and returns any failure that the client retries
     * in silence. It may affect only some partitions, so reading continues.
     */
    Optional<KafkaException> probe() {
        final String presentId;
        try {
            presentId = ids.read(FIRST_TIMEOUT);
        } catch (final TimeoutException late) {
            return Optional.of(late);
        }
        final Set<TopicPartition> led = findPartitions(() -> presentId);
        try {
            consumer.endOffsets(led, FIRST_TIMEOUT);
        } catch (final TimeoutException late) {
            return Optional.of(late);
        }
        final Optional<TopicPartition> stalled =
                partitions.keySet().stream()
                        .filter(id -> !led.contains(id) || awaited.contains(id))
                        .findFirst();
        awaited.clear();
        led.stream().filter(id -> consumer.currentLag(id).orElse(0) > 0).forEach(awaited::add);
        return stalled.map(
                id ->
                        new KafkaException(
                                "It does not deliver the records of "
                                        + id
                                        + ". Check the partition's leader."));
    }

    /** Reads into the partitions that have room, and returns whether any has moved on. */
    boolean read(final long waitMs) {
        final Map<Boolean, Set<TopicPartition>> isPaused =
                partitions().stream()
                        .collect(
                                Collectors.partitioningBy(
                                        partition ->
                                                partition.hasEnough()
                                                        || !poller.heldBytes.hasRoom(),
                                        Collectors.mapping(
                                                partition -> partition.id, Collectors.toSet())));
        consumer.pause(isPaused.get(true));
        consumer.resume(isPaused.get(false));
        awaited.removeAll(isPaused.get(true));
        final ConsumerRecords<ByteBuffer, ByteBuffer> records;
        try {
            records = poll(Duration.ofMillis(waitMs));
        } catch (final OffsetOutOfRangeException gone) {
            reset(gone);
            return false;
        }
        for (final TopicPartition id : records.partitions()) {
            records.records(id)
                    .forEach(record -> partitions.get(id).add(record, poller::passesFilters));
        }
        // The markers of transactions and aborted records also have offsets.
        records.nextOffsets().forEach((id, next) -> partitions.get(id).next = next.offset());
        if (records.isEmpty() && records.nextOffsets().isEmpty()) {
            return false;
        }
        awaited.clear();
        return true;
    }

    /** Continues where a truncated log diverges, or else at the oldest record. */
    private void reset(final OffsetOutOfRangeException gone) {
        final Map<TopicPartition, Long> starts =
                new HashMap<>(ask(limit -> consumer.beginningOffsets(gone.partitions(), limit)));
        if (gone instanceof LogTruncationException truncated) {
            truncated.divergentOffsets().forEach((id, offset) -> starts.put(id, offset.offset()));
        }
        for (final TopicPartition id : gone.partitions()) {
            final KafkaPartition partition = partitions.get(id);
            partition.next = starts.get(id);
            seek(partition);
            poller.shared.log.accept(
                    "warning: %s: Kafka no longer has offset %s of %s, so reading continues at %s. Records may be lost; check the topic's retention."
                            .formatted(
                                    MappingKey.of(mapping),
                                    gone.offsetOutOfRangePartitions().get(id),
                                    id,
                                    partition.next));
        }
    }

    boolean isCommitted() {
        return partitions().stream().allMatch(KafkaPartition::isCommitted);
    }

    /** Commits the offsets that have moved, and the starting offsets of new partitions. */
    void commit() {
        if (Poller.nowMs() >= renewAtMs) {
            partitions().forEach(partition -> partition.committed = KafkaPartition.NO_OFFSET);
            renewAtMs = Poller.nowMs() + RENEW_MS;
        }
        final Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        for (final KafkaPartition partition : partitions()) {
            if (!partition.isCommitted()) {
                offsets.put(
                        partition.id,
                        new OffsetAndMetadata(partition.firstUnhandled(), ID_PREFIX + topicId));
            }
        }
        if (!offsets.isEmpty()) {
            ask(
                    limit -> {
                        consumer.commitSync(offsets, limit);
                        return null;
                    });
            offsets.forEach((id, offset) -> partitions.get(id).committed = offset.offset());
        }
    }

    void disconnect() {
        final Consumer<?, ?> open = consumer;
        try (KafkaTopicId openIds = ids) {
            consumer = null;
            ids = null;
            awaited.clear();
            if (open != null) {
                open.close(CloseOptions.timeout(Duration.ZERO));
            }
        }
    }

    /** Forgets all records. No batch may be running. */
    @Override
    public void close() {
        partitions().forEach(KafkaPartition::clear);
        partitions.clear();
        disconnect();
    }
}
