package io.berth.cluster;

import io.berth.placement.snapshot.SnapshotSink;
import io.berth.schemas.snapshot.MessageHeaderDecoder;
import io.berth.schemas.snapshot.SnapshotEndDecoder;
import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * This node's state digests at recent log positions. Every node records the first entry of each
 * second of cluster time, so any two nodes have positions in common. Runs on the service's thread
 * and allocates only when read.
 */
public final class DigestTrail {
    private static final int SECOND_SHIFT = 30;
    private static final int KEPT = 64;

    private final long[] positions = new long[KEPT];
    private final long[] digests = new long[KEPT];
    private long second;
    private int next;
    private long markPosition;
    private long markDigest;
    private volatile Map<String, Long> ofSnapshot = Map.of();

    /** Records the rolling digest after an entry, whose cluster time is in nanoseconds. */
    public void onEntry(final long timeNs, final long position, final long rollingDigest) {
        positions[next] = position;
        digests[next] = rollingDigest;
        if (timeNs >>> SECOND_SHIFT != second) {
            second = timeNs >>> SECOND_SHIFT;
            next = (next + 1) % KEPT;
        }
    }

    void onMark(final long position, final long structuralDigest) {
        markPosition = position;
        markDigest = structuralDigest;
    }

    /**
     * Wraps a snapshot sink to capture the structural digest from the snapshot's last record, which
     * saves a second pass over the state. Any thread may use the result.
     */
    SnapshotSink watching(final SnapshotSink sink, final long position) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        return new SnapshotSink() {
            @Override
            public void onRecord(final DirectBuffer buffer, final int offset, final int length) {
                sink.onRecord(buffer, offset, length);
                if (length > MessageHeaderDecoder.ENCODED_LENGTH
                        && header.wrap(buffer, offset).schemaId() == SnapshotEndDecoder.SCHEMA_ID
                        && header.templateId() == SnapshotEndDecoder.TEMPLATE_ID) {
                    ofSnapshot =
                            Map.of(
                                    "snapshot-" + position,
                                    new SnapshotEndDecoder()
                                            .wrapAndApplyHeader(buffer, offset, header)
                                            .structuralDigest());
                }
            }

            @Override
            public void onProgress() {
                sink.onProgress();
            }
        };
    }

    /** Returns the digests, keyed by kind and log position, such as {@code rolling-4096}. */
    public Map<String, Long> copy() {
        final Map<String, Long> copy = new HashMap<>(ofSnapshot);
        for (int i = 0; i < KEPT; i++) {
            if (positions[i] > 0) {
                copy.put("rolling-" + positions[i], digests[i]);
            }
        }
        if (markPosition > 0) {
            copy.put("structural-" + markPosition, markDigest);
        }

        return copy;
    }
}
