package io.berth.node.roster;

import io.aeron.ChannelUri;
import io.aeron.Publication;
import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.MemberList;
import io.berth.transport.AeronFields;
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
        final Object agent = AeronFields.read(module, "conductor");
        final ClusterMember[] active = (ClusterMember[]) AeronFields.read(agent, "activeMembers");
        for (final MemberEndpoints wanted : current) {
            final ClusterMember member = ClusterMember.findMember(active, wanted.id());
            if (!member.consensusEndpoint().equals(wanted.consensus())) {
                move(agent, member, wanted);
                AeronFields.write(
                        agent, "ingressEndpoints", ClusterMember.ingressEndpoints(active));
            }
        }
        applied = current;
    }

    private void move(final Object agent, final ClusterMember member, final MemberEndpoints to) {
        final ConsensusModule.Context context = module.context();
        // Only a leader has this publication.
        if (AeronFields.read(AeronFields.read(agent, "logPublisher"), "publication")
                instanceof final Publication log) {
            log.asyncRemoveDestination(
                    ChannelUri.createDestinationUri(context.logChannel(), member.logEndpoint()));
            log.asyncAddDestination(
                    ChannelUri.createDestinationUri(context.logChannel(), to.log()));
        }
        for (final String[] endpoint : to.endpoints()) {
            AeronFields.write(member, endpoint[0] + "Endpoint", endpoint[1]);
        }
        AeronFields.write(
                member, "endpoints", MemberEndpoints.format(List.of(to)).split(",", 2)[1]);
        AeronFields.write(member, "consensusChannel", null);
        member.closePublication(context.countedErrorHandler());
        ClusterMember.addConsensusPublication(
                (ClusterMember) AeronFields.read(agent, "thisMember"),
                member,
                context.consensusChannel(),
                context.consensusStreamId(),
                context.enableControlOnConsensusChannel(),
                context.aeron(),
                context.countedErrorHandler());
    }
}
