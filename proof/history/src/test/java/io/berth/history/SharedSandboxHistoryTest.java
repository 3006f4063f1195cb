package io.berth.history;

import static io.berth.history.Story.A0;
import static io.berth.history.Story.B0;
import static io.berth.history.Story.RESERVED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.worker.history.RunOutcome;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two runs in one sandbox, of a function that may have two; the first is given up. */
class SharedSandboxHistoryTest {
    private final Story story = new Story().begin();
    private final Story.Told first =
            story.call().placed(A0, 0).began(story.worker0, A0, 0, RESERVED);
    private final Story.Told second =
            story.call().placed(A0, 1).began(story.worker0, A0, 1, RESERVED);

    @BeforeEach
    void giveUp() {
        story.worker0.givenUp(first.token, 0, RunOutcome.CANCELLED, Story.RESULT);
        first.ran(RunOutcome.CANCELLED, RESERVED);
    }

    private void endSecond() {
        second.ended(story.worker0, RunOutcome.COMPLETED).ran(RunOutcome.COMPLETED, RESERVED);
    }

    private Set<Promise> brokenWhenFirstEnds(final RunOutcome outcome) {
        first.ended(story.worker0, outcome);
        return HistoryChecker.check(story.quiet().end().history.records, CheckerSettings.strict())
                .byPromise()
                .keySet();
    }

    @Test
    void shouldTakeAnAnswerBeforeTheEnd() {
        endSecond();
        assertEquals(Set.of(), brokenWhenFirstEnds(RunOutcome.CANCELLED));
    }

    @Test
    void shouldWantTheEndThatWasTold() {
        endSecond();
        assertEquals(Set.of(Promise.RAN_AS_TOLD), brokenWhenFirstEnds(RunOutcome.COMPLETED));
    }

    @Test
    void shouldCountTheRunUntilItEnds() {
        story.call().wholly(story.worker1, B0, 0, RESERVED);
        endSecond();
        assertEquals(Set.of(Promise.FUNCTION_LIMIT), brokenWhenFirstEnds(RunOutcome.CANCELLED));
    }

    @Test
    void shouldLetNothingBeginInItsSandbox() {
        endSecond();
        story.call().wholly(story.worker0, A0, 1, RESERVED);
        assertEquals(Set.of(Promise.LIVE_SANDBOX), brokenWhenFirstEnds(RunOutcome.CANCELLED));
    }
}
