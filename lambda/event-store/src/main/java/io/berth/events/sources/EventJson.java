package io.berth.events.sources;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.util.List;

/** Builds the event of a batch from records that are already JSON. */
final class EventJson {
    private EventJson() {}

    /** Returns the records, separated by commas, between two texts. */
    static byte[] join(final String before, final List<byte[]> records, final String after) {
        final ByteArrayOutputStream event =
                new ByteArrayOutputStream(
                        before.length()
                                + records.stream().mapToInt(record -> record.length + 1).sum()
                                + after.length());
        event.writeBytes(before.getBytes(UTF_8));
        for (int i = 0; i < records.size(); i++) {
            if (i > 0) {
                event.write(',');
            }
            event.writeBytes(records.get(i));
        }
        event.writeBytes(after.getBytes(UTF_8));
        return event.toByteArray();
    }
}
