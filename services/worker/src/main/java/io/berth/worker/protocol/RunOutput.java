package io.berth.worker.protocol;

import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import java.nio.charset.StandardCharsets;

/** The result formats that a run's caller accepts, and the output of the run so far. */
final class RunOutput {
    boolean readsAttributes;
    boolean wantsAttributes;
    boolean wantsStream;
    int limit;
    long written;
    ResultAttributes attributes = ResultAttributes.NONE;

    /** The parts that this run has written, or null if there are none. */
    Delivery parts;

    /** Results of earlier runs in the slot that are still being fetched. */
    int undelivered;

    /**
     * @param takesChunks whether the caller reads schema version 2.
     * @param longest the size limit of a buffered result for such a caller.
     */
    void begin(final RunInput input, final boolean takesChunks, final int longest) {
        final int wholeLimit = takesChunks ? longest : Math.min(longest, PayloadLimits.INLINE);
        readsAttributes = takesChunks;
        wantsAttributes = input.open != null;
        wantsStream = input.wantsStream();
        limit = wantsStream ? PayloadLimits.STREAMED : wholeLimit;
        written = 0;
        attributes = ResultAttributes.NONE;
    }

    byte[] tooLarge() {
        return ("result of " + written + " bytes is above the limit of " + limit)
                .getBytes(StandardCharsets.UTF_8);
    }
}
