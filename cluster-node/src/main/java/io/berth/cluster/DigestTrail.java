package io.berth.cluster;

import java.util.HashMap;
import java.util.Map;

/**
 * The digests that this node's state had at some recent log positions. All nodes note the first
 * entry of each second of cluster time, so any two have positions in common. It belongs to the
 * thread of the service, and allocates nothing until it is read.
 */
final class DigestTrail {
    private static final int SECOND_SHIFT = 30;
    private static final int KEPT = 64;

    private final long[] positions = new long[KEPT];
    private final long[] digests = new long[KEPT];
    private long second;
    private int next;
    private long markPosition;
    private long markDigest;

    void onEntry(final long timeNs, final long position, final long rollingDigest) {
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

    /** Returns the digests by a name that has their kind and position. */
    Map<String, Long> copy() {
        final Map<String, Long> copy = new HashMap<>();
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
