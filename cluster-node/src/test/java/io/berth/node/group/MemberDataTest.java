package io.berth.node.group;

import static io.berth.node.group.MemberData.NONE;
import static io.berth.node.group.MemberData.SOME;
import static io.berth.node.group.MemberData.UNKNOWN;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class MemberDataTest {
    @Test
    void shouldVoteAtOnceOnlyWhereNobodyHasALog() {
        assertEquals(MemberData.Step.START, MemberData.nextStep(List.of(NONE, NONE)));
    }

    @Test
    void shouldFetchWhatWasCommittedWhereSomebodyHasALog() {
        assertEquals(MemberData.Step.FETCH, MemberData.nextStep(List.of(NONE, SOME)));
        assertEquals(MemberData.Step.FETCH, MemberData.nextStep(List.of(UNKNOWN, SOME)));
    }

    @Test
    void shouldNotVoteWhileASilentMemberMayHoldTheOnlyCopy() {
        assertEquals(MemberData.Step.ASK_AGAIN, MemberData.nextStep(List.of(NONE, UNKNOWN)));
        assertEquals(
                MemberData.Step.ASK_AGAIN, MemberData.nextStep(List.of(NONE, NONE, NONE, UNKNOWN)));
    }
}
