package io.berth.node.aeron;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.SessionMessageHeaderEncoder;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.exceptions.AeronException;
import io.aeron.exceptions.RegistrationException;
import io.berth.cluster.ResponseStreams;
import io.berth.transport.ActiveStreams;
import io.berth.wire.SessionCredentials;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Owns the service's response publications, and opens them while this node still follows. Aeron
 * would open them only on a new leader, with one round trip to the driver's thread for each, before
 * the election can end. The consensus module then shares those that exist. A follower's
 * publications send nothing. Runs on the service's thread.
 */
public final class PreparedResponses implements ResponseStreams {
    /** With fewer sessions, a new leader opens their publications fast enough. */
    static final int FROM_SESSIONS = ActiveStreams.FEW_STREAMS / 2;

    /** The most publications that a follower opens in one step. */
    static final int STEP = 32;

    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * The pause after an election. It leaves the CPU to the returning peers, and lets a former
     * leader close its connected publications, which Aeron would otherwise share.
     */
    static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(3);

    private final ActiveStreams streams;
    private final BooleanSupplier isElecting;
    private final Long2ObjectHashMap<Publication> publications = new Long2ObjectHashMap<>();

    /** The sessions whose channel the driver has refused since the last change of role. */
    private final LongHashSet refused = new LongHashSet();

    private final UnsafeBuffer headerBytes =
            new UnsafeBuffer(new byte[AeronCluster.SESSION_HEADER_LENGTH]);
    private final SessionMessageHeaderEncoder header =
            new SessionMessageHeaderEncoder()
                    .wrapAndApplyHeader(headerBytes, 0, new MessageHeaderEncoder());
    private Cluster cluster;
    private boolean leads;
    private boolean hasSeenElectionEnd;
    private boolean isComplete;
    private long nextStepNs = System.nanoTime();

    public PreparedResponses(final ActiveStreams streams, final BooleanSupplier isElecting) {
        this.streams = streams;
        this.isElecting = isElecting;
    }

    @Override
    public void onStart(final Cluster started) {
        cluster = started;
    }

    @Override
    public void onNewTerm(final long leadershipTermId) {
        header.leadershipTermId(leadershipTermId);
    }

    @Override
    public void onRoleChange(final boolean isLeader) {
        if (isLeader == leads) {
            return;
        }
        leads = isLeader;
        isComplete = false;
        refused.clear();
        if (!leads) {
            CloseHelper.quietCloseAll(publications.values());
            publications.clear();
            return;
        }
        streams.endSilence();
        // A node that wins its first election closes all sessions.
        if (hasSeenElectionEnd) {
            open(unopened(session -> true, Integer.MAX_VALUE));
        }
    }

    @Override
    public void onSessionOpen(final ClientSession session) {
        isComplete = false;
        if (leads) {
            open(List.of(session));
        }
    }

    @Override
    public void onSessionClose(final long sessionId) {
        refused.remove(sessionId);
        final Publication publication = publications.remove(sessionId);
        if (publication != null) {
            streams.silence(publication.streamId(), false);
            CloseHelper.quietClose(publication);
        }
    }

    @Override
    public long offer(
            final ClientSession session,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        if (!leads) {
            return ClientSession.MOCKED_OFFER;
        }
        if (isUnopened(session)) {
            open(List.of(session));
        }
        final Publication publication = publications.get(session.id());
        if (publication == null) {
            return Publication.NOT_CONNECTED;
        }
        header.clusterSessionId(session.id()).timestamp(cluster.time());
        final long result =
                publication.offer(
                        headerBytes, 0, headerBytes.capacity(), buffer, offset, length, null);
        streams.onOffer(publication.streamId());
        return result;
    }

    /** Does what is due, between two cycles of the service. */
    public void poll(final long nowNs) {
        if (cluster == null) {
            return;
        }
        final boolean areMany = cluster.clientSessions().size() >= FROM_SESSIONS;
        if (areMany) {
            DriverEvents.drain(cluster.aeron());
        }
        if (isElecting.getAsBoolean()) {
            nextStepNs = nowNs + SETTLE_NS;
            return;
        }
        hasSeenElectionEnd = true;
        if (areMany && !leads && !isComplete && nowNs - nextStepNs >= 0) {
            nextStepNs = nowNs + STEP_NS;
            // Peers with a fixed stream ID share it, so silencing it would silence their redirects
            // too.
            final List<ClientSession> step =
                    unopened(
                            session ->
                                    session.responseStreamId()
                                            >= SessionCredentials.FIRST_ANSWER_STREAM,
                            STEP);
            isComplete = step.size() < STEP;
            step.forEach(session -> streams.silence(session.responseStreamId(), true));
            open(step);
        }
    }

    private boolean isUnopened(final ClientSession session) {
        return !publications.containsKey(session.id()) && !refused.contains(session.id());
    }

    private List<ClientSession> unopened(final Predicate<ClientSession> isWanted, final int most) {
        return cluster.clientSessions().stream()
                .filter(this::isUnopened)
                .filter(isWanted)
                .limit(most)
                .toList();
    }

    /** Sends all commands before it waits, because a busy CPU makes each round trip slow. */
    private void open(final List<ClientSession> sessions) {
        final long[] commands =
                sessions.stream()
                        .mapToLong(
                                one ->
                                        cluster.aeron()
                                                .asyncAddPublication(
                                                        one.responseChannel(),
                                                        one.responseStreamId()))
                        .toArray();
        for (int i = 0; i < commands.length; i++) {
            final ClientSession session = sessions.get(i);
            try {
                publications.put(session.id(), await(commands[i]));
            } catch (final RegistrationException problem) {
                // A follower tries again if it becomes the leader.
                if (leads) {
                    cluster.aeron().context().errorHandler().onError(problem);
                }
                refused.add(session.id());
                streams.silence(session.responseStreamId(), false);
            }
        }
    }

    private Publication await(final long command) {
        final Aeron aeron = cluster.aeron();
        final IdleStrategy idle = aeron.context().awaitingIdleStrategy();
        idle.reset();
        while (aeron.isCommandActive(command)) {
            if (Thread.currentThread().isInterrupted()) {
                throw new AeronException(
                        "interrupted while a response publication was being opened");
            }
            idle.idle(DriverEvents.drain(aeron));
        }
        return aeron.getPublication(command);
    }
}
