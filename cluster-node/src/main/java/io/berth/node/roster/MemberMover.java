package io.berth.node.roster;

import io.aeron.ChannelUri;
import io.aeron.Publication;
import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.MemberList;
import io.berth.transport.AeronMember;
import java.util.List;

/**
 * Gives a running consensus module the new address of a member. Aeron's name resolution is not
 * enough: it waits until the old address is silent, and clients would still be redirected to it.
 */
public final class MemberMover {
    private final MemberList members;
    private volatile ConsensusModule module;
    private List<MemberEndpoints> applied;

    public MemberMover(final MemberList members) {
        this.members = members;
    }

    public void install(final ConsensusModule launched) {
        module = launched;
    }

    /** Is called on the consensus thread, at the end of each duty cycle. */
    public void afterCycle() {
        final List<MemberEndpoints> current = members.current();
        if (current == applied || module == null) {
            return;
        }
        final Object agent = AeronMember.CONDUCTOR.read(module);
        final ClusterMember[] active = (ClusterMember[]) AeronMember.ACTIVE_MEMBERS.read(agent);
        for (final MemberEndpoints wanted : current) {
            final ClusterMember member = ClusterMember.findMember(active, wanted.id());
            if (!member.consensusEndpoint().equals(wanted.consensus())) {
                move(agent, member, wanted);
                AeronMember.INGRESS_ENDPOINTS.write(agent, ClusterMember.ingressEndpoints(active));
            }
        }
        applied = current;
    }

    private void move(final Object agent, final ClusterMember member, final MemberEndpoints to) {
        final ConsensusModule.Context context = module.context();
        // Only a leader has this publication.
        if (AeronMember.LOG_PUBLICATION.read(AeronMember.LOG_PUBLISHER.read(agent))
                instanceof final Publication log) {
            log.asyncRemoveDestination(
                    ChannelUri.createDestinationUri(context.logChannel(), member.logEndpoint()));
            log.asyncAddDestination(
                    ChannelUri.createDestinationUri(context.logChannel(), to.log()));
        }
        AeronMember.INGRESS_ENDPOINT.write(member, to.ingress());
        AeronMember.CONSENSUS_ENDPOINT.write(member, to.consensus());
        AeronMember.LOG_ENDPOINT.write(member, to.log());
        AeronMember.CATCHUP_ENDPOINT.write(member, to.catchup());
        AeronMember.ARCHIVE_ENDPOINT.write(member, to.archive());
        AeronMember.ENDPOINTS.write(member, MemberEndpoints.format(List.of(to)).split(",", 2)[1]);
        AeronMember.CONSENSUS_CHANNEL.write(member, null);
        member.closePublication(context.countedErrorHandler());
        ClusterMember.addConsensusPublication(
                (ClusterMember) AeronMember.THIS_MEMBER.read(agent),
                member,
                context.consensusChannel(),
                context.consensusStreamId(),
                context.enableControlOnConsensusChannel(),
                context.aeron(),
                context.countedErrorHandler());
    }
}
