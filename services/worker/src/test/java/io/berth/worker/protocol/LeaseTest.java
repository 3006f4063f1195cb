package io.berth.worker.protocol;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LeaseTest {
    private static final long SECOND = 1_000_000_000L;

    @ParameterizedTest
    @ValueSource(longs = {-500 * SECOND, 0, 500 * SECOND})
    void shouldWantItsFirstPulseWhereverTheClockCountsFrom(final long helloNs) {
        final Lease lease = new Lease();
        lease.granted(helloNs, 3 * SECOND);

        assertFalse(lease.wantsPulse(helloNs + SECOND - 1));
        assertTrue(lease.wantsPulse(helloNs + SECOND));
    }
}
