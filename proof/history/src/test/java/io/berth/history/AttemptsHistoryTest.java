package io.berth.history;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.junit.jupiter.api.Test;

class AttemptsHistoryTest {
    @Test
    void shouldFindARequestThatRanOnTwoWorkers() {
        assertEquals(Set.of(), brokenBy(7, 8));
        assertEquals(Set.of(Promise.AT_MOST_ONCE), brokenBy(7, 7));
    }

    private static Set<Promise> brokenBy(final long first, final long second) {
        final Story story = new Story().begin();
        story.worker0.attempted(1, first, 1);
        story.worker1.attempted(2, second, 2);
        return HistoryChecker.check(story.end().history.records, CheckerSettings.strict())
                .byPromise()
                .keySet();
    }
}
