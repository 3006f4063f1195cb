package io.berth.ops.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.berth.wire.Identity;
import io.berth.wire.Refusal;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ObstaclesTest {
    @Test
    void shouldNameARemedyOnceForManyPaths() {
        assertEquals(
                "UDP 0 fails, UDP 1 fails, UDP 2 fails, and 21 more paths fail likewise: open it",
                Obstacles.summary(
                        IntStream.range(0, 24)
                                .mapToObj(port -> "UDP " + port + " fails: open it")
                                .toList()));
    }

    @Test
    void shouldKeepDifferentRemediesApart() {
        assertEquals(
                "a fails, and c fails: open it; b fails: start it; d is slow",
                Obstacles.summary(
                        List.of(
                                "a fails: open it",
                                "b fails: start it",
                                "c fails: open it",
                                "d is slow")));
    }

    @Test
    void shouldNotAdviseAddingAKeyThatIsOnItsWay() {
        assertEquals(
                "berth-worker is not ready: a node has not learnt this host's keys yet (see its log)",
                Obstacles.whileWaiting(
                        "berth-worker is not ready: "
                                + Refusal.UNKNOWN_KEY.advice(Identity.generate().publicKey())
                                + " (see its log)"));
    }
}
