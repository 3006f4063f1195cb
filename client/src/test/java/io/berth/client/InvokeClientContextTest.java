package io.berth.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.berth.client.protocol.ClientSettings;
import io.berth.config.ConfigurationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class InvokeClientContextTest {
    @AfterEach
    void clear() {
        System.clearProperty(InvokeClientContext.BOOKINGS);
        System.clearProperty(InvokeClientContext.PIPELINING);
    }

    @Test
    void shouldTurnOnlyPipeliningOffByItsProperty() {
        final InvokeClientContext context = new InvokeClientContext();
        assertEquals(true, context.settings().pipelining());
        System.setProperty(InvokeClientContext.PIPELINING, "off");
        assertEquals(true, isBooking(context));
        assertEquals(false, context.settings().pipelining());
    }

    @Test
    void shouldBookUnlessToldNotTo() {
        assertEquals(true, isBooking(new InvokeClientContext()));
        assertEquals(false, isBooking(new InvokeClientContext().bookings(false)));
        assertEquals(
                false,
                isBooking(
                        new InvokeClientContext()
                                .settings(ClientSettings.defaults().withBookings(false))));
    }

    @Test
    void shouldTakeThePropertyOfTheProcessUnlessTheProgramSaysOtherwise() {
        System.setProperty(InvokeClientContext.BOOKINGS, "off");
        assertEquals(false, isBooking(new InvokeClientContext()));
        assertEquals(true, isBooking(new InvokeClientContext().bookings(true)));

        System.setProperty(InvokeClientContext.BOOKINGS, "maybe");
        final ConfigurationException refusal =
                assertThrows(
                        ConfigurationException.class, () -> isBooking(new InvokeClientContext()));
        assertEquals(
                "berth.client.bookings=maybe is not allowed: expected off or on",
                refusal.getMessage());
    }

    private static boolean isBooking(final InvokeClientContext context) {
        context.ingressEndpoints("0=127.0.0.1:9").listener(outcome -> {}).conclude();
        assertEquals(context.bookings(), context.settings().bookings());
        return context.bookings();
    }
}
