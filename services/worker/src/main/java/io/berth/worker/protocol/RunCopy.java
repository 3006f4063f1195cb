package io.berth.worker.protocol;

import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.RunDecoder;
import org.agrona.ExpandableArrayBuffer;

/** A copy of a Run and of its OpenRun, for a run that is admitted later. */
final class RunCopy {
    final OpenRunDecoder open = new OpenRunDecoder();
    final RunDecoder run = new RunDecoder();
    private final ExpandableArrayBuffer bytes = new ExpandableArrayBuffer();
    private boolean hasOpen;

    /** Copies a Run whose body has not been read. {@code outer} is its OpenRun, or null. */
    void set(final OpenRunDecoder outer, final RunDecoder inner) {
        hasOpen = outer != null;
        final int start = hasOpen ? outer.offset() : inner.offset();
        bytes.putBytes(
                0,
                inner.buffer(),
                start,
                hasOpen ? outer.sbeDecodedLength() : inner.sbeDecodedLength());
        run.wrap(
                bytes,
                inner.offset() - start,
                inner.limit() - inner.offset(),
                inner.actingVersion());
        if (hasOpen) {
            open.wrap(bytes, 0, OpenRunDecoder.BLOCK_LENGTH, outer.actingVersion());
        }
    }

    RunInput wrapIn(final RunInput input) {
        input.wrap(run).open = hasOpen ? open : null;
        return input;
    }
}
