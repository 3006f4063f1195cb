package io.berth.repeat;

import io.berth.wire.ResultAttributes;
import java.io.ByteArrayInputStream;
import java.io.IOException;

/**
 * A worker's word that it has not let an attempt reach its function: a look has barred it, or may
 * have before this worker was there. It travels as a function error.
 */
public final class HeldBack {
    /** Goes with the error; its body is a {@link Sighting}: BARRED, or SILENT from a new worker. */
    public static final ResultAttributes ATTRIBUTES =
            new ResultAttributes("", "Berth.AttemptHeldBack", new byte[0]);

    private HeldBack() {}

    /**
     * @return null: this is the end of a real run.
     */
    public static Sighting in(final ResultAttributes attributes, final byte[] body) {
        try {
            return isClaimedBy(attributes) ? Sighting.read(new ByteArrayInputStream(body)) : null;
        } catch (final IOException malformed) {
            return null;
        }
    }

    /** A worker takes no such attributes from a function. */
    public static boolean isClaimedBy(final ResultAttributes attributes) {
        return ATTRIBUTES.errorType().equals(attributes.errorType());
    }
}
