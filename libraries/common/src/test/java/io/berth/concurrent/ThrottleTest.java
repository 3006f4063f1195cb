package io.berth.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private long nowNs;
    private final Throttle throttle = new Throttle(10, () -> nowNs);

    private List<String> admittedAt(final long timeNs, final String... subjects) {
        nowNs = timeNs;
        return Stream.of(subjects).filter(throttle::admits).toList();
    }

    @Test
    void shouldAdmitEachSubjectOnceAPeriod() {
        assertEquals(List.of("a"), admittedAt(0, "a", "a"));
        assertEquals(List.of("b"), admittedAt(9, "a", "b"));
        assertEquals(List.of("a"), admittedAt(10, "a", "b"));
    }

    @Test
    void shouldRememberALimitedNumberOfSubjects() {
        assertEquals(
                1_024, IntStream.range(0, 5_000).filter(i -> throttle.admits("s" + i)).count());
        assertEquals(List.of("new"), admittedAt(10, "new"));
    }
}
