package io.berth.proof.command;

import io.berth.client.InvokeClientContext;
import picocli.CommandLine.Option;

/** Whether the clients of a command book: the switch of the client library, for this process. */
final class BookingOptions {
    @Option(
            names = "--no-bookings",
            description =
                    "Send every call through the log; otherwise a function that is called often keeps its slots.")
    void noBookings(final boolean isGiven) {
        if (isGiven) {
            System.setProperty(InvokeClientContext.BOOKINGS, "off");
        }
    }
}
