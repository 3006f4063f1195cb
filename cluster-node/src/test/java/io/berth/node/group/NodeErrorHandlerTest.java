package io.berth.node.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

import io.aeron.cluster.client.ClusterEvent;
import io.aeron.cluster.service.ClusterTerminationException;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.AgentTerminationException;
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

    @Test
    void shouldLogWhyAComponentHasStopped() {
        final List<String> log = new ArrayList<>();
        final NodeErrorHandler handler = new NodeErrorHandler(log::add);

        handler.onError(new AgentTerminationException("the media driver has stopped"));
        handler.onError(new ClusterTerminationException(false));

        assertLinesMatch(
                List.of(
                        ".*: the media driver has stopped at .*",
                        ".*: unexpected termination at .*"),
                log);
    }

    @Test
    void shouldSayNothingOfAnOrderlyStop() {
        final List<String> log = new ArrayList<>();
        final NodeErrorHandler handler = new NodeErrorHandler(log::add);

        handler.onError(new AgentTerminationException());
        handler.onError(new AgentTerminationException("interrupted"));
        handler.onError(new ClusterTerminationException(true));

        assertEquals(List.of(), log);
    }
}
