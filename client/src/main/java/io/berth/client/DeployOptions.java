package io.berth.client;

import io.berth.schemas.protocol.BookingMode;

/**
 * The changes that a deployment applies together with a function's settings.
 *
 * @param perSandbox the concurrent calls per sandbox; 0 leaves the number unchanged.
 * @param bookings the booking mode; null leaves it unchanged.
 * @param publish whether to publish a version as well.
 * @param isolatesTenantIds whether a new function needs a tenant ID in each call, and never lets a
 *     sandbox serve two. This cannot be changed later, so false leaves an existing function as it
 *     is.
 */
public record DeployOptions(
        int perSandbox, BookingMode bookings, boolean publish, boolean isolatesTenantIds) {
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

    /** Creates options that leave the isolation of tenants as it is. */
    public DeployOptions(final int perSandbox, final BookingMode bookings, final boolean publish) {
        this(perSandbox, bookings, publish, false);
    }
}
