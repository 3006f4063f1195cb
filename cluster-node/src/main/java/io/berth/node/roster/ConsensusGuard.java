package io.berth.node.roster;

import io.aeron.FragmentAssembler;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.AppendPositionDecoder;
import io.aeron.cluster.codecs.CanvassPositionDecoder;
import io.aeron.cluster.codecs.CatchupPositionDecoder;
import io.aeron.cluster.codecs.CommitPositionDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.NewLeadershipTermDecoder;
import io.aeron.cluster.codecs.RequestVoteDecoder;
import io.aeron.cluster.codecs.VoteDecoder;
import io.aeron.logbuffer.FragmentHandler;
import io.aeron.logbuffer.Header;
import io.berth.node.aeron.StepDown;
import io.berth.node.member.MemberList;
import io.berth.node.member.RosterFile;
import io.berth.transport.AeronMember;
import org.agrona.DirectBuffer;

/**
 * Drops the votes, positions and heartbeats of replaced hosts and suspended members. An address
 * does not identify a host, so a successor puts its generation into the initial term ID of its
 * consensus streams. Runs on the consensus thread.
 */
public final class ConsensusGuard implements FragmentHandler {
    private static final int NO_SENDER = -1;

    private final MemberList members;
    private final FragmentHandler consensus;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    ConsensusGuard(final MemberList members, final FragmentHandler consensus) {
        this.members = members;
        this.consensus = consensus;
    }

    /**
     * Returns the parameters of this host's consensus channel. An original host has a random
     * initial term ID.
     */
    public static String channelParameters(final int generation) {
        return generation == 0
                ? ""
                : "|init-term-id=%1$s|term-id=%1$s|term-offset=0".formatted(generation);
    }

    /**
     * Inserts a guard by reflection, as Aeron has no hook. This must happen before the first
     * election.
     */
    public static void install(
            final ConsensusModule module, final MemberList members, final StepDown stepDown) {
        final Object adapter =
                AeronMember.CONSENSUS_ADAPTER.read(AeronMember.CONDUCTOR.read(module));
        AeronMember.CONSENSUS_ASSEMBLER.write(
                adapter,
                new FragmentAssembler(
                        new ConsensusGuard(
                                members, stepDown.listeningTo((FragmentHandler) adapter))));
    }

    @Override
    public void onFragment(
            final DirectBuffer buffer, final int offset, final int length, final Header frame) {
        final RosterFile state = members.state();
        if (state.roster().isEmpty() || passes(state, buffer, offset, frame)) {
            consensus.onFragment(buffer, offset, length, frame);
        } else {
            members.alert();
        }
    }

    private boolean passes(
            final RosterFile state,
            final DirectBuffer buffer,
            final int offset,
            final Header frame) {
        final int field = senderOffset(header.wrap(buffer, offset).templateId());
        if (field == NO_SENDER) {
            return true;
        }
        final int sender =
                buffer.getInt(
                        offset + MessageHeaderDecoder.ENCODED_LENGTH + field,
                        MessageHeaderDecoder.BYTE_ORDER);
        final int generation = state.roster().generationOf(sender);
        return (generation == 0 || generation == frame.initialTermId())
                && !state.suspended().contains(sender);
    }

    private static int senderOffset(final int templateId) {
        return switch (templateId) {
            case AppendPositionDecoder.TEMPLATE_ID ->
                    AppendPositionDecoder.followerMemberIdEncodingOffset();
            case CommitPositionDecoder.TEMPLATE_ID ->
                    CommitPositionDecoder.leaderMemberIdEncodingOffset();
            case CanvassPositionDecoder.TEMPLATE_ID ->
                    CanvassPositionDecoder.followerMemberIdEncodingOffset();
            case RequestVoteDecoder.TEMPLATE_ID ->
                    RequestVoteDecoder.candidateMemberIdEncodingOffset();
            case VoteDecoder.TEMPLATE_ID -> VoteDecoder.followerMemberIdEncodingOffset();
            case NewLeadershipTermDecoder.TEMPLATE_ID ->
                    NewLeadershipTermDecoder.leaderMemberIdEncodingOffset();
            case CatchupPositionDecoder.TEMPLATE_ID ->
                    CatchupPositionDecoder.followerMemberIdEncodingOffset();
            default -> NO_SENDER;
        };
    }
}
