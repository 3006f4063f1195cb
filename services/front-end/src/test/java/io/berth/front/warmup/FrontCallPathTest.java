package io.berth.front.warmup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.client.InvokeOptions;
import java.io.IOException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class FrontCallPathTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeCallsUnderSuccessiveBookings(final boolean isSigned) throws IOException {
        try (FrontCallPath path = new FrontCallPath(InvokeOptions.defaults(), isSigned, null)) {
            int calls = 0;
            for (int round = 0; round < 240; round++) {
                calls += path.callFor(0);
            }

            assertEquals(560, calls);
        }
    }
}
