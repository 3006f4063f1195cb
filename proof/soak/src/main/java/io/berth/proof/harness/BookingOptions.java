package io.berth.proof.harness;

import io.berth.client.InvokeClientContext;
import picocli.CommandLine.Option;

/** The {@code --no-bookings} option, which disables bookings for all clients in this process. */
public final class BookingOptions {
    @Option(
            names = "--no-bookings",
            description = "Send every call through the Raft log instead of booking slots.")
    void noBookings(final boolean isGiven) {
        if (isGiven) {
            System.setProperty(InvokeClientContext.BOOKINGS, "off");
        }
    }
}
