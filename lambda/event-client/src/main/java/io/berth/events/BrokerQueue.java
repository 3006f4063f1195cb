package io.berth.events;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A queue on a tenant's SQS broker, with its settings.
 *
 * @param arn its region selects the broker, as for a mapping.
 * @param attributes the values of some {@link Attribute attributes}, by their names in SQS.
 */
public record BrokerQueue(String arn, Map<String, String> attributes, Redrive redrive) {
    private static final int MAX_VALUE = 64;

    /** The plain attributes of SQS that Berth manages, under the names that SQS gives them. */
    public enum Attribute {
        VISIBILITY_TIMEOUT("VisibilityTimeout", "30"),
        DELAY("DelaySeconds", "0"),
        RECEIVE_WAIT("ReceiveMessageWaitTimeSeconds", "0"),
        RETENTION("MessageRetentionPeriod", "345600"),
        MESSAGE_SIZE("MaximumMessageSize", "1048576"),
        CONTENT_DEDUPLICATION("ContentBasedDeduplication", "false"),
        DEDUPLICATION_SCOPE("DeduplicationScope", "queue"),
        THROUGHPUT_LIMIT("FifoThroughputLimit", "perQueue");

        public final String key;

        /** The value in Amazon SQS if none is set. */
        public final String usual;

        Attribute(final String key, final String usual) {
            this.key = key;
            this.usual = usual;
        }

        public boolean isOnlyForFifo() {
            return this == CONTENT_DEDUPLICATION
                    || this == DEDUPLICATION_SCOPE
                    || this == THROUGHPUT_LIMIT;
        }

        /** Returns whether Berth manages the attribute with this name in SQS. */
        public static boolean includes(final String key) {
            return Stream.of(values()).anyMatch(one -> one.key.equals(key));
        }
    }

    /**
     * A redrive policy.
     *
     * @param queue the name of the dead-letter queue, on the same broker.
     */
    public record Redrive(String queue, int maxReceiveCount) {
        public static final Redrive NONE = new Redrive("", 0);

        @Override
        public String toString() {
            return equals(NONE) ? "none" : queue + " (maxReceiveCount " + maxReceiveCount + ')';
        }
    }

    public BrokerQueue {
        if (QueueArn.parse(arn).isEmpty()) {
            throw new IllegalArgumentException(
                    "a queue's name must have 1 to 80 letters, digits, '-' or '_', and its region must be a name such as us-east-1");
        }
        attributes.forEach(
                (key, value) -> {
                    if (key.length() > MAX_VALUE || value.length() > MAX_VALUE) {
                        throw new IllegalArgumentException(
                                "an attribute has at most " + MAX_VALUE + " characters");
                    }
                });
        attributes = Collections.unmodifiableMap(new TreeMap<>(attributes));
    }

    /** Returns the parts of its ARN. */
    public QueueArn id() {
        return QueueArn.parse(arn).orElseThrow();
    }
}
