package io.berth.worker.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HostMemoryTest {
    @ParameterizedTest
    @CsvSource({"512, 128", "2048, 1024", "4096, 3072", "65536, 49152"})
    void shouldLeaveMemoryForTheSystem(final long totalMb, final int offerMb) {
        assertEquals(offerMb, new HostMemory(totalMb).offerMb());
    }
}
