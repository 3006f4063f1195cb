package io.berth.node.aeron;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.cluster.client.ClusterEvent;
import io.aeron.cluster.client.ClusterException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TruncationGuardTest {
    private static final long APPLIED = 98_112;

    private final List<Throwable> handled = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private int ends;

    @Test
    void shouldEndANodeThatHasAppliedWhatIsCutOff() {
        tell(truncationTo(APPLIED - 32));
        assertEquals(1, ends);
        assertEquals(1, lines.size());
    }

    @Test
    void shouldLeaveANodeThatHasNotAppliedWhatIsCutOff() {
        tell(truncationTo(APPLIED));
        tell(new ClusterEvent("no catchup progress: newPosition=1"));
        tell(new ClusterException("something else"));
        assertEquals(0, ends);
        assertEquals(3, handled.size());
    }

    private void tell(final Throwable problem) {
        new TruncationGuard(() -> APPLIED, position -> {}, () -> ends++, lines::add)
                .errors(handled::add)
                .onError(problem);
    }

    /** As the consensus module words it. */
    private static ClusterEvent truncationTo(final long position) {
        return new ClusterEvent(
                "Truncating Cluster Log - memberId=1 state=CANVASS this.logLeadershipTermId=5"
                        + " this.commitPosition=98112 oldPosition=203136 newPosition="
                        + position);
    }
}
