package io.berth.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BookingScenariosTest {
    static Set<String> names() {
        return BookingScenarios.ALL.keySet();
    }

    @ParameterizedTest
    @MethodSource("names")
    void shouldKeepEveryPromise(final String name) {
        final BookingScenarios scenarios = new BookingScenarios(Tampering.NONE);

        scenarios.run(name);

        assertTrue(scenarios.scenario().world().coverage.bookings().granted() > 0);
    }

    @Test
    void shouldRenewABusyBookingWithinALimitOfOne() {
        new BookingScenarios(Tampering.NONE).renewal();
    }
}
