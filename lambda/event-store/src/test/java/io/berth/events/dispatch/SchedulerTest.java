package io.berth.events.dispatch;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchedulerTest {
    @ParameterizedTest
    @ValueSource(strings = {"cron(0/60 * * * ? *)", "cron(0 */24 * * ? *)"})
    void shouldRefuseAStepOfAWholeFieldOnlyBelowLevel4(final String expression) throws IOException {
        Scheduler.requireSupported(expression, () -> 4);

        final String message =
                assertThrows(
                                IllegalArgumentException.class,
                                () -> Scheduler.requireSupported(expression, () -> 3))
                        .getMessage();
        assertTrue(message.contains("needs feature level 4"), message);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cron(0/59 */23 * * ? *)", "rate(60 minutes)"})
    void shouldNotWaitForTheLevelForAnOlderForm(final String expression) throws IOException {
        Scheduler.requireSupported(expression, () -> fail("it asked for the level"));
    }
}
