package io.berth.proof.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class OpenEndedRateTest {
    @Test
    void shouldSpaceArrivalsEvenlyWithoutDrift() {
        final OpenEndedRate rate = OpenEndedRate.steady(3, 2, 5);
        rate.endAfter(3_000);
        assertEquals(3_000, rate.size());
        assertEquals(0, rate.arrivalNs(0));
        assertEquals(333_333_333, rate.arrivalNs(1));
        assertEquals(1_000_000_000L, rate.arrivalNs(3));
        assertEquals(999_000_000_000L, rate.arrivalNs(2_997));
    }

    @Test
    void shouldCallItsFunctionsInTurn() {
        final OpenEndedRate rate = OpenEndedRate.steady(10, 3, 5);
        assertEquals(0, rate.functionIndex(0));
        assertEquals(2, rate.functionIndex(2));
        assertEquals(0, rate.functionIndex(3));
        assertEquals(5, rate.runNs(9));
    }
}
