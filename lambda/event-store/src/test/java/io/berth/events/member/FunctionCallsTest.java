package io.berth.events.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.events.Target;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FunctionCallsTest {
    @Test
    void shouldLetACallRunForTheLongestTimeoutOfAFunction() {
        assertEquals(
                TimeUnit.HOURS.toNanos(24),
                FunctionCalls.invocation(Target.of("shop", "f"), "id", "", "", new byte[0], null, 0)
                        .options()
                        .deadlineNs());
    }
}
