package io.berth.client;

import io.berth.schemas.protocol.BookingMode;

/**
 * The changes that a deployment applies together with a function's settings.
 *
 * @param perSandbox the concurrent calls per sandbox; 0 leaves the number unchanged.
 * @param bookings the booking mode; null leaves it unchanged.
 * @param publish whether to publish a version as well.
 */
public record DeployOptions(int perSandbox, BookingMode bookings, boolean publish) {
    /** Changes nothing but the settings. */
    public static final DeployOptions NONE = new DeployOptions(0, null, false);

    /** Also publishes a version. */
    public static final DeployOptions PUBLISH = new DeployOptions(0, null, true);

    /** The lowest feature level that supports options other than {@link #NONE}. */
    public static final int FEATURE_LEVEL = 3;

    /** Checks the range of {@code perSandbox}. */
    public DeployOptions {
        if (perSandbox < 0 || perSandbox > AdminClient.MAX_PER_SANDBOX) {
            throw new IllegalArgumentException(
                    "calls per sandbox must be 0 to "
                            + AdminClient.MAX_PER_SANDBOX
                            + ": "
                            + perSandbox);
        }
    }
}
