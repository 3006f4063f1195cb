package io.berth.node.aeron;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.codecs.CanvassPositionDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.service.Cluster;
import io.aeron.logbuffer.FragmentHandler;
import io.berth.transport.AeronMember;
import java.lang.invoke.MethodHandle;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.LangUtil;

/**
 * Ends a leadership with a short gap. Aeron has no leadership transfer.
 *
 * <p>The leader stops reading requests until its followers have the whole log, so that any of them
 * can win and none must replay. It then starts an election. A follower joins that election as soon
 * as it hears its leader canvass, instead of waiting for the log's stream to close. {@link
 * Candidacy} decides who wins.
 *
 * <p>If the leader's process has ended, a follower starts an election that does not wait for its
 * vote, as after the end of the log's stream.
 *
 * <p>{@link #request} and {@link #onExit} are thread-safe. The other methods run on the consensus
 * thread.
 */
public final class StepDown {
    /** The successor of a leader that must step down even if no follower is up to date. */
    public static final int ANY_MEMBER = Aeron.NULL_VALUE;

    /** How long requests wait for the successor, and for the other followers. */
    private static final long SUCCESSOR_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long OTHERS_NS = TimeUnit.MILLISECONDS.toNanos(25);

    /** Members miss each other's first canvass, so they repeat it quickly for a while. */
    private static final long QUICK_STATUS_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final long QUICK_FOR_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long NEVER = Long.MAX_VALUE;

    private final AtomicReference<Request> request = new AtomicReference<>();
    private final Queue<Integer> exited = new ConcurrentLinkedQueue<>();
    private volatile Internals internals;
    private long pausedNs = NEVER;
    private long quickUntilNs = NEVER;

    /** When this follower heard its leader canvass, and where that leader's log ended. */
    private long heardNs = NEVER;

    private long leadersPosition;

    /** What has become of a request. */
    public enum Result {
        STEPPED_DOWN,
        NOT_LEADER,
        SUCCESSOR_BEHIND,
        UNDER_WAY
    }

    private record Request(int successor, CompletableFuture<Result> result) {}

    private record Internals(
            ConsensusModule.Context context,
            Object agent,
            ClusterMember[] members,
            Object logPublisher,
            MethodHandle enterElection,
            long statusIntervalNs) {}

    public void install(final ConsensusModule module) {
        final Object agent = AeronMember.CONDUCTOR.read(module);
        internals =
                new Internals(
                        module.context(),
                        agent,
                        (ClusterMember[]) AeronMember.ACTIVE_MEMBERS.read(agent),
                        AeronMember.LOG_PUBLISHER.read(agent),
                        AeronMember.ENTER_ELECTION.handle().bindTo(agent),
                        module.context().electionStatusIntervalNs());
    }

    /** Steps down once no snapshot is being taken. Cancelling the future withdraws the request. */
    public CompletableFuture<Result> request(final int successor) {
        final Request asked = new Request(successor, new CompletableFuture<>());
        if (!request.compareAndSet(null, asked)) {
            asked.result.complete(Result.UNDER_WAY);
        }
        return asked.result;
    }

    /** Reports that a member's process has ended. */
    public void onExit(final int member) {
        exited.add(member);
    }

    /** Returns whether the leader must leave new requests in their streams. */
    public boolean pausesIngress() {
        return pausedNs != NEVER;
    }

    /** Wraps the handler of consensus messages, to see the other members' canvasses. */
    public FragmentHandler listeningTo(final FragmentHandler consensus) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        final CanvassPositionDecoder canvass = new CanvassPositionDecoder();
        return (buffer, offset, length, frame) -> {
            if (header.wrap(buffer, offset).templateId() == CanvassPositionDecoder.TEMPLATE_ID
                    && header.schemaId() == CanvassPositionDecoder.SCHEMA_ID) {
                canvass.wrapAndApplyHeader(buffer, offset, header);
                onCanvass(
                        canvass.followerMemberId(),
                        canvass.logLeadershipTermId(),
                        canvass.logPosition());
            }
            consensus.onFragment(buffer, offset, length, frame);
        };
    }

    /** A leader that canvasses with entries of its own term has given that term up. */
    private void onCanvass(final int sender, final long logTerm, final long logPosition) {
        final Internals aeron = internals;

        if (heardNs == NEVER
                && follows(aeron, sender)
                && logTerm == aeron.context.leadershipTermIdCounter().get()) {
            heardNs = aeron.context.clusterClock().timeNanos();
            leadersPosition = logPosition;
        }
    }

    private static boolean follows(final Internals aeron, final int leader) {
        return has(aeron.context, Cluster.Role.FOLLOWER)
                && ((ClusterMember) AeronMember.LEADER_MEMBER.read(aeron.agent)).id() == leader;
    }

    /** Called at the end of each duty cycle, where an election can safely begin. */
    public void afterCycle(final long nowNs) {
        final Internals aeron = internals;
        if (aeron == null) {
            return;
        }
        if (nowNs >= quickUntilNs) {
            quickUntilNs = NEVER;
            aeron.context.electionStatusIntervalNs(aeron.statusIntervalNs);
        }
        // A report is used once, because the member may be back and lead later.
        final Integer gone = exited.poll();
        if (gone != null && follows(aeron, gone) && isActive(aeron.context)) {
            enterElection(aeron, nowNs, true, "the leader's process has ended");
        }
        if (heardNs != NEVER) {
            follow(aeron, nowNs);
        }
        final Request asked = request.get();
        if (asked != null) {
            lead(aeron, asked, nowNs);
        }
    }

    private void follow(final Internals aeron, final long nowNs) {
        if (!has(aeron.context, Cluster.Role.FOLLOWER) || !isActive(aeron.context)) {
            heardNs = NEVER;
        } else if (aeron.context.commitPositionCounter().get() >= leadersPosition
                || nowNs - heardNs >= OTHERS_NS) {
            heardNs = NEVER;
            enterElection(aeron, nowNs, false, "the leader has stepped down");
        }
    }

    private void lead(final Internals aeron, final Request asked, final long nowNs) {
        if (asked.result.isCancelled() || !has(aeron.context, Cluster.Role.LEADER)) {
            finish(asked, Result.NOT_LEADER);
            return;
        }
        if (!isActive(aeron.context)) {
            pausedNs = NEVER;
            return;
        }
        pausedNs = Math.min(pausedNs, nowNs);
        final long end =
                ((Publication) AeronMember.LOG_PUBLICATION.read(aeron.logPublisher)).position();
        boolean isReady = aeron.context.commitPositionCounter().get() >= end;
        for (final ClusterMember member : aeron.members) {
            final boolean isAwaited =
                    member.id() == asked.successor || nowNs - pausedNs < OTHERS_NS;
            isReady &=
                    member.id() == aeron.context.clusterMemberId()
                            || !isAwaited
                            || member.logPosition() >= end;
        }
        final boolean isLate = nowNs - pausedNs >= SUCCESSOR_NS;
        if (isReady || isLate && asked.successor == ANY_MEMBER) {
            // The control service must report the election from the moment of the response.
            try {
                enterElection(aeron, nowNs, false, "the leader steps down");
            } finally {
                finish(asked, Result.STEPPED_DOWN);
            }
        } else if (isLate) {
            finish(asked, Result.SUCCESSOR_BEHIND);
        }
    }

    private void finish(final Request asked, final Result result) {
        pausedNs = NEVER;
        request.set(null);
        asked.result.complete(result);
    }

    private void enterElection(
            final Internals aeron,
            final long nowNs,
            final boolean isLeaderGone,
            final String reason) {
        quickUntilNs = nowNs + QUICK_FOR_NS;
        aeron.context.electionStatusIntervalNs(Math.min(QUICK_STATUS_NS, aeron.statusIntervalNs));
        try {
            aeron.enterElection.invoke(isLeaderGone, reason);
        } catch (final Throwable failure) {
            LangUtil.rethrowUnchecked(failure);
        }
    }

    /** Returns whether the member has this role, and no election is under way. */
    private static boolean has(final ConsensusModule.Context context, final Cluster.Role role) {
        return context.electionStateCounter().get() == ElectionState.CLOSED.code()
                && context.clusterNodeRoleCounter().get() == role.code();
    }

    private static boolean isActive(final ConsensusModule.Context context) {
        return context.moduleStateCounter().get() == ConsensusModule.State.ACTIVE.code();
    }
}
