package io.berth.front.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.InvokeOptions;
import java.io.IOException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
class FrontCallPathTest {
    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void shouldServeCallsUnderSuccessiveBookings(final boolean isSigned, final boolean isShared)
            throws IOException {
        try (FrontCallPath path =
                new FrontCallPath(InvokeOptions.defaults(), isSigned, null, isShared)) {
            int calls = 0;
            for (int round = 0; round < 240; round++) {
                calls += path.callFor(0);
            }

            assertEquals(560, calls);
        }
    }
}
