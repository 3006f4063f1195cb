package io.berth.bench.latency;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class RoundRunnerTest {
    @Test
    void shouldRotateTheOrderAndDiscardTheWarmUp() {
        final StringBuilder order = new StringBuilder();
        final RoundRunner.Results<String, Integer> results =
                new RoundRunner(1, 3, line -> {})
                        .run(
                                "case",
                                List.of("a", "b", "c"),
                                subject -> order.append(subject).length());
        assertEquals("cab" + "abc" + "bca" + "cab", order.toString());
        assertEquals(List.of(4, 9, 11), results.of("a"));
    }
}
