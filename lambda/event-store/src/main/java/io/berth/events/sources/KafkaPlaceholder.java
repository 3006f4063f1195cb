package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.regex.Pattern;

/**
 * Recognises a failed event that has only the position of a Kafka record, which was too large to
 * keep. It must not be replayed, because a record without a value means a deletion. Stored events
 * have no mark for this, so only the payload identifies them.
 */
public final class KafkaPlaceholder {
    /** No placeholder is larger, even with the longest address and topic. */
    public static final int MAX_BYTES = 4_096;

    private static final Pattern PAYLOAD =
            Pattern.compile(
                    "\\{\"eventSource\":\"SelfManagedKafka\",[^\\{]*\\{[^\\{]*\\{\"topic\":\"[^\"]*\","
                            + "\"partition\":\\d+,\"offset\":\\d+,\"timestamp\":-?\\d+}]}}");

    private KafkaPlaceholder() {}

    /** Returns whether this payload, which may be null, is a placeholder. */
    public static boolean matches(final byte[] payload) {
        return payload != null && PAYLOAD.matcher(new String(payload, UTF_8)).matches();
    }
}
