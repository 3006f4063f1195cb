package io.berth.system;

import static io.berth.system.TestCluster.productionNodes;
import static io.berth.testing.Texts.assertHas;

import io.aeron.AeronCounters;
import io.aeron.cluster.ElectionState;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.Signal;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A candidate can stall while it writes its vote to a busy disk. No supervisor runs here. */
@Tag("long")
class StalledCandidateTest {
    /** Longer than 16 election timeouts, for which a vote is valid. */
    private static final Duration STALL = Duration.ofMillis(8_200);

    @Test
    void shouldElectALeaderAfterTheCandidateStalledUntilItsVotesExpired() throws IOException {
        try (TestCluster cluster =
                TestCluster.of(
                        productionNodes()
                                .nodeProperty("berth.failover.election.timeout", "500ms"))) {
            cluster.awaitHealthy();
            final NodeView leader = cluster.leader();
            final List<LocalProcess> followers = new ArrayList<>(cluster.local().nodes());
            // A ballot lasts only while the vote of a silent node is awaited.
            cluster.strike(Signal.STOP, followers.remove(leader.node()));
            final AtomicReference<LocalProcess> candidate = new AtomicReference<>();
            cluster.await(
                    "a candidate",
                    () -> {
                        followers.stream()
                                .filter(StalledCandidateTest::isCandidate)
                                .forEach(candidate::set);
                        return candidate.get() != null;
                    });

            cluster.stall(candidate.get(), STALL);

            cluster.awaitLeaderAfter(leader.term());
            final String log = Files.readString(candidate.get().logFile());
            assertHas(log, "its votes expired");
        }
    }

    private static boolean isCandidate(final LocalProcess node) {
        return node.counter(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID)
                == ElectionState.CANDIDATE_BALLOT.code();
    }
}
