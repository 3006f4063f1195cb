package io.berth.worker.protocol;

import io.berth.wire.PayloadLimits;
import io.berth.wire.ResultAttributes;
import java.nio.charset.StandardCharsets;

/** What the caller of the run in a slot can take, and what the run has given so far. */
final class RunOutput {
    boolean readsAttributes;
    boolean wantsAttributes;
    boolean wantsStream;
    int limit;
    long written;
    ResultAttributes attributes = ResultAttributes.NONE;

    /** The parts of this run, null: it has written none. */
    Delivery parts;

    /** Results of earlier runs in the slot that are still being fetched. */
    int undelivered;

    /**
     * @param takesChunks whether the caller reads schema version 2.
     * @param longest most bytes of a result that comes whole to such a caller.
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
