package io.berth.client;

import io.berth.schemas.protocol.BookingMode;

/**
 * What a deployment changes together with the settings of a function.
 *
 * @param perSandbox the calls that a sandbox takes at once; 0 leaves the number unchanged.
 * @param bookings null leaves the booking mode unchanged.
 * @param publish whether a version is published as well.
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
