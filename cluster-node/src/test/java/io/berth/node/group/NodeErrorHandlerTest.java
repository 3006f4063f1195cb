package io.berth.node.group;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.aeron.cluster.client.ClusterEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeErrorHandlerTest {
    @Test
    void shouldSayNothingOfAPositionThatWasReadTooSoon() {
        final List<String> log = new ArrayList<>();
        final NodeErrorHandler handler = new NodeErrorHandler(log::add);
        final String text = "quorum position went backwards: leaderCommitPosition=640 ";

        handler.onError(new ClusterEvent(text + "quorumPosition=0"));
        handler.onError(new ClusterEvent(text + "quorumPosition=320"));

        assertEquals(List.of("WARN - " + text + "quorumPosition=320"), log);
    }
}
