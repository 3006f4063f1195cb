package io.berth.node.group;

import io.aeron.cluster.ConsensusModule;
import io.berth.node.aeron.NominationOrder;
import io.berth.node.member.FailoverTimings;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeThreads;
import io.berth.node.roster.ConsensusGuard;
import io.berth.transport.DriverSetup;
import io.berth.transport.ProcessClock;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Configures a node's consensus module. */
final class ConsensusContexts {
    private static final long STARTUP_CANVASS_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long TERMINATION_NS = TimeUnit.SECONDS.toNanos(2);

    private ConsensusContexts() {}

    static ConsensusModule.Context of(final GroupContext ctx) {
        final NodeConfiguration configuration = ctx.configuration();
        final MemberEndpoints self = configuration.self();
        final FailoverTimings failover = configuration.failover();
        return new ConsensusModule.Context()
                .aeronDirectoryName(configuration.aeronDir().toString())
                .clusterMemberId(configuration.nodeId())
                .clusterMembers(MemberEndpoints.format(configuration.members()))
                .epochClock(ProcessClock.INSTANCE)
                .timerServiceSupplier(ctx.timers())
                .ingressChannel("aeron:udp")
                .egressChannel(egressChannel(configuration))
                .logChannel("aeron:udp?fc=max|term-length=" + configuration.logTermLength())
                .consensusChannel(
                        "aeron:udp?term-length=64k"
                                + ConsensusGuard.channelParameters(
                                        configuration.memberList().generation()))
                .replicationChannel(
                        "aeron:udp?endpoint=" + MemberEndpoints.host(self.catchup()) + ":0")
                .archiveContext(ctx.archiveClientContext())
                .isIpcIngressAllowed(false)
                .maxConcurrentSessions(configuration.maxSessions())
                .sessionTimeoutNs(
                        failover.outlasting(configuration.sessionTimeoutNs())
                                + configuration.pausesNs())
                .leaderHeartbeatIntervalNs(failover.heartbeatIntervalNs())
                .leaderHeartbeatTimeoutNs(failover.heartbeatTimeoutNs() + configuration.pausesNs())
                .electionTimeoutNs(failover.electionTimeoutNs())
                .electionStatusIntervalNs(failover.statusIntervalNs())
                .startupCanvassTimeoutNs(
                        failover.outlasting(STARTUP_CANVASS_NS) + 2 * configuration.pausesNs())
                .terminationTimeoutNs(TERMINATION_NS)
                // Votes and the list of terms and snapshots change rarely, so they are always
                // synced.
                .fileSyncLevel(Math.max(1, configuration.fileSyncLevel()))
                .cycleThresholdNs(TransportContexts.CYCLE_THRESHOLD_NS)
                .idleStrategySupplier(ctx::newIdleStrategy)
                .threadFactory(NodeThreads.named(NodeThreads.CONSENSUS))
                .terminationHook(ctx.terminationHook());
    }

    static NominationOrder nominationOrder(final NodeConfiguration configuration) {
        final List<MemberEndpoints> members = configuration.members();
        return new NominationOrder(members.indexOf(configuration.self()), members.size());
    }

    /**
     * Returns the parameters that override a peer's response channel. They must not include this
     * node's address, because the next leader reuses the logged channel. The wildcard interface
     * keeps a peer from naming a host there that would need resolving.
     */
    private static String egressChannel(final NodeConfiguration configuration) {
        return "aeron:udp?interface=0.0.0.0/0|linger=500ms|mtu="
                + DriverSetup.DATAGRAM_LENGTH
                + "|term-length="
                + configuration.egressTermLength();
    }
}
