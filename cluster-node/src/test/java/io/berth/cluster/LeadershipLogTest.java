package io.berth.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LeadershipLogTest {
    private static final long MS = 1_000_000L;
    private static final long BEGAN_NS = 1_800_000_000_042L * MS;

    private final List<String> lines = new ArrayList<>();
    private boolean isReplaying;
    private final LeadershipLog leadership = new LeadershipLog(lines::add, term -> !isReplaying);

    @Test
    void shouldNotLogOldTermsHoweverSlowlyTheyAreReplayed() {
        isReplaying = true;
        for (int term = 0; term < 3; term++) {
            leadership.onTerm(term, 2, BEGAN_NS);
            leadership.poll(term * 1_000 * MS, 2);
            leadership.poll((term * 1_000 + 900) * MS, 2);
        }
        isReplaying = false;
        leadership.poll(4_000 * MS, 2);

        assertEquals(List.of("leads in term 2, which began at 2027-01-15T08:00:00.042Z"), lines);
    }

    @Test
    void shouldSayWhoLeadsAndSinceWhen() {
        leadership.onTerm(7, 2, BEGAN_NS);
        leadership.poll(0, 0);
        leadership.poll(200 * MS, 0);
        leadership.poll(400 * MS, 0);
        assertEquals(
                List.of("follows node 2 in term 7, which began at 2027-01-15T08:00:00.042Z"),
                lines);
    }

    @Test
    void shouldSayOfAReplayedLogOnlyWhoLeadsAtItsEnd() {
        for (int term = 0; term < 9; term++) {
            leadership.onTerm(term, term % 3, BEGAN_NS);
            leadership.poll(term * MS, 2);
        }
        leadership.poll(300 * MS, 2);
        assertEquals(List.of("leads in term 8, which began at 2027-01-15T08:00:00.042Z"), lines);
    }

    @Test
    void shouldSayThatThisNodeLeadsNoLongerOnceItSaidThatItDoes() {
        leadership.onTerm(7, 2, BEGAN_NS);
        leadership.onLeadershipLost();
        leadership.poll(0, 2);
        leadership.poll(200 * MS, 2);
        leadership.onLeadershipLost();
        leadership.onLeadershipLost();
        assertEquals(
                List.of(
                        "leads in term 7, which began at 2027-01-15T08:00:00.042Z",
                        "is no longer the leader"),
                lines);
    }
}
