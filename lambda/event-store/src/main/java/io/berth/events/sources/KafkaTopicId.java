package io.berth.events.sources;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Asks for a topic's ID, which alone tells it from an earlier topic with its name. Kafka's consumer
 * does not reveal the ID.
 */
interface KafkaTopicId extends AutoCloseable {
    /** Returns the present ID. It is always the same on a broker before Kafka 2.8. */
    String read(Duration limit);

    @Override
    default void close() {}

    /** Takes ownership of the client. */
    static KafkaTopicId of(final Admin admin, final String topic) {
        return new KafkaTopicId() {
            @Override
            public String read(final Duration limit) {
                try {
                    return admin.describeTopics(
                                    List.of(topic),
                                    new DescribeTopicsOptions().timeoutMs((int) limit.toMillis()))
                            .topicNameValues()
                            .get(topic)
                            .get()
                            .topicId()
                            .toString();
                } catch (final InterruptedException interrupted) {
                    throw new InterruptException(interrupted);
                } catch (final ExecutionException failed) {
                    if (failed.getCause() instanceof UnknownTopicOrPartitionException) {
                        throw missing(topic);
                    }
                    throw failed.getCause() instanceof final KafkaException cause
                            ? cause
                            : new KafkaException(failed.getCause());
                }
            }

            @Override
            public void close() {
                admin.close(Duration.ZERO);
            }
        };
    }

    static KafkaException missing(final String topic) {
        return new UnknownTopicOrPartitionException("The topic " + topic + " does not exist.");
    }
}
