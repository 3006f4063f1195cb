package io.berth.system;

import static io.berth.system.TestCluster.eventually;
import static io.berth.system.TestCluster.productionNodes;
import static io.berth.system.TestCluster.read;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.Publication;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.codecs.BooleanType;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.NewLeadershipTermEncoder;
import io.aeron.cluster.codecs.RequestVoteEncoder;
import io.aeron.driver.MediaDriver;
import io.berth.cluster.TermVersion;
import io.berth.config.ProcessProperties;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.Supervisor;
import io.berth.placement.state.FeatureLevel;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A node that follows a leader which gives up before its log is replayed waits for that leader for
 * ever, whoever leads later. One that replays a log whose end another leader does not have can join
 * nobody. Both have to end, and be started again. One that has voted follows no older leader.
 */
@Tag("long")
class StuckElectionTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int VICTIM = 0;
    private static final int VANISHED_PEER = 1;
    private static final long NONE = -1;

    /** Eight times the election time-out of the settings. */
    private static final long LONGEST_BALLOT_MS = 800;

    @Test
    void shouldStartANodeAgainThatWaitsForALeaderWhichHasGivenUp() {
        try (TestCluster cluster = start("9s")) {
            final LocalProcess victim = cluster.node(VICTIM);
            final long term = leaveToCanvass(cluster);
            tell(victim, leadership(term, term + 1, NONE, 0));
            awaitElection(victim, ElectionState.FOLLOWER_REPLAY);
            assertStartedAgainAndSound(cluster);
        }
    }

    @Test
    void shouldStartANodeAgainThatHasAppliedMoreThanItsNewLeaderHas() {
        try (TestCluster cluster = start("10m")) {
            final LocalProcess victim = cluster.node(VICTIM);
            final long shorterLog = cluster.local().view(VICTIM).commitPosition();
            cluster.status();
            eventually(
                    "a longer log",
                    () -> cluster.local().view(VICTIM).commitPosition() > shorterLog);
            final long term = leaveToCanvass(cluster);
            tell(victim, leadership(term, term + 1, NONE, Long.MAX_VALUE));
            eventually(
                    "the node to apply its whole log",
                    () -> cluster.local().view(VICTIM).commitPosition() > shorterLog);
            awaitElection(victim, ElectionState.CANVASS);
            tell(victim, leadership(term, term + 2, shorterLog, shorterLog));

            eventually("the node to restart in its process", () -> hasRestartedInProcess(victim));
            cluster.local().startNodes();
            eventually("all nodes to lead or follow", cluster::doAllLeadOrFollow);
            assertTrue(cluster.haveOneState(), () -> cluster.local().views().toString());
        }
    }

    @Test
    void shouldKeepItsVoteForLongerThanACandidateCountsIt() {
        try (TestCluster cluster = start("9s")) {
            final LocalProcess victim = cluster.node(VICTIM);
            final long term = leaveToCanvass(cluster);
            tell(victim, voteRequest(term, term + 2));
            awaitElection(victim, ElectionState.FOLLOWER_BALLOT);
            final long votedNs = System.nanoTime();
            awaitElection(victim, ElectionState.CANVASS);
            final long keptMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - votedNs);
            assertTrue(keptMs > LONGEST_BALLOT_MS, () -> "kept for " + keptMs + " ms");
        }
    }

    private static TestCluster start(final String electionLimit) {
        return TestCluster.of(
                productionNodes().workers(0).nodeProperty("berth.election.limit", electionLimit));
    }

    /** Ends all nodes and starts one, which looks for the others. @return the last term. */
    private static long leaveToCanvass(final TestCluster cluster) {
        final long term = cluster.local().view(VICTIM).term();
        cluster.local().nodes().forEach(node -> assertTrue(node.stop(LIMIT), node.name()));
        cluster.local().start(cluster.node(VICTIM));
        awaitElection(cluster.node(VICTIM), ElectionState.CANVASS);
        return term;
    }

    private static void assertStartedAgainAndSound(final TestCluster cluster) {
        final LocalProcess victim = cluster.node(VICTIM);
        try (Supervisor supervisor = new Supervisor(cluster.local(), line -> {}).start()) {
            eventually("the node to be started again", () -> supervisor.restarts(victim) == 1);
            cluster.local().startNodes();
            eventually("all nodes to lead or follow", cluster::doAllLeadOrFollow);
            assertEquals(1, supervisor.restarts(victim), victim::lastLogLine);
        }
        assertTrue(cluster.haveOneState(), () -> cluster.local().views().toString());
    }

    private static boolean hasRestartedInProcess(final LocalProcess node) {
        return read(node.logFile()).matches("(?s).*stopped for a restart.*: ready.*");
    }

    private static void awaitElection(final LocalProcess node, final ElectionState state) {
        eventually(node.name() + " in " + state, () -> election(node) == state.code());
    }

    private static long election(final LocalProcess node) {
        return CounterFile.read(node)
                .map(
                        counters ->
                                counters.ofType(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID)
                                        .orElse(NONE))
                .orElse(NONE);
    }

    /**
     * What a leader says that is not heard of again.
     *
     * @param term the last one in the node's log.
     * @param leadershipTerm the leader's.
     * @param endOfTerm where the last term ends in the leader's log; {@link #NONE} if it goes on.
     * @param committed position up to which the node may apply its log.
     */
    private static DirectBuffer leadership(
            final long term,
            final long leadershipTerm,
            final long endOfTerm,
            final long committed) {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        final NewLeadershipTermEncoder message =
                new NewLeadershipTermEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                        .logLeadershipTermId(term)
                        .nextLeadershipTermId(NONE)
                        .nextTermBaseLogPosition(endOfTerm)
                        .nextLogPosition(NONE)
                        .leadershipTermId(leadershipTerm)
                        .termBaseLogPosition(0)
                        .logPosition(0)
                        .leaderRecordingId(0)
                        .timestamp(0)
                        .leaderMemberId(VANISHED_PEER)
                        .logSessionId(1)
                        .appVersion(TermVersion.of(FeatureLevel.NEWEST, 0))
                        .isStartup(BooleanType.TRUE)
                        .commitPosition(committed);
        return new UnsafeBuffer(
                buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + message.encodedLength());
    }

    /** What a candidate asks whose log is as long as any. */
    private static DirectBuffer voteRequest(final long term, final long candidateTerm) {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        final RequestVoteEncoder message =
                new RequestVoteEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                        .logLeadershipTermId(term)
                        .logPosition(Long.MAX_VALUE)
                        .candidateTermId(candidateTerm)
                        .candidateMemberId(VANISHED_PEER)
                        .protocolVersion(ConsensusModule.Configuration.PROTOCOL_SEMANTIC_VERSION);
        return new UnsafeBuffer(
                buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + message.encodedLength());
    }

    /** Sends a message of another member to a node that canvasses, until it acts on it. */
    private static void tell(final LocalProcess node, final DirectBuffer message) {
        final String channel = "aeron:udp?term-length=64k|endpoint=" + consensusEndpoint(node);
        try (MediaDriver driver = RawSession.launchDriver();
                Aeron aeron =
                        Aeron.connect(
                                new Aeron.Context()
                                        .aeronDirectoryName(driver.aeronDirectoryName()));
                Publication publication =
                        aeron.addPublication(
                                channel,
                                ConsensusModule.Configuration.CONSENSUS_STREAM_ID_DEFAULT)) {
            eventually("the message to leave", () -> publication.offer(message) > 0);
            eventually(
                    "the message to arrive", () -> election(node) != ElectionState.CANVASS.code());
        }
    }

    private static String consensusEndpoint(final LocalProcess node) {
        final ProcessProperties properties =
                ProcessProperties.load(node.directory().resolve("node.properties"));
        // 0,ingress,consensus,log,catch-up,archive|1,…
        return properties.text("berth.cluster.members").split("\\|")[VICTIM].split(",")[2];
    }
}
