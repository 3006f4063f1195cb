package io.berth.cluster;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.NewLeadershipTermEventDecoder;
import io.aeron.cluster.codecs.SessionCloseEventDecoder;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionOpenEventDecoder;
import io.aeron.cluster.codecs.TimerEventDecoder;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusterClock;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.StateMachine;
import io.berth.testing.Eventually;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.YieldingIdleStrategy;

/**
 * Feeds a stored log to the real {@link PlacementClusteredService}, as Aeron's container does on a
 * follower. The state machine alone would not do, because the service keeps the keys and the
 * storage policy and decides which entries reach it.
 */
final class ReplayedService {
    /** A snapshot is written whole before it is read, so it must fit into half a term. */
    private static final String CHANNEL = "aeron:ipc?term-length=1m";

    private final Aeron aeron;
    private final StoredRecording log;
    private final Map<Long, ClientSession> sessions = new TreeMap<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private PlacementClusteredService service;
    private StateMachine heart;
    private long position;
    private long time;

    ReplayedService(final Aeron aeron, final StoredRecording log) {
        this.aeron = aeron;
        this.log = log;
    }

    /** Starts with an empty state at the beginning of the log. */
    ReplayedService start() {
        service = newService();
        service.onStart(cluster(), null);
        return this;
    }

    /** Starts from the records of a snapshot that was taken at the given log position. */
    ReplayedService startFrom(final List<byte[]> snapshot, final long snapshotPosition) {
        // No service exists yet, so this only finds the sessions that were open at the snapshot.
        replayTo(snapshotPosition);
        try (Subscription in = aeron.addSubscription(CHANNEL, newStreamId());
                ExclusivePublication out = connectTo(in)) {
            final SnapshotPublisher sink =
                    new SnapshotPublisher(
                            out, YieldingIdleStrategy.INSTANCE, SystemNanoClock.INSTANCE);
            snapshot.forEach(record -> sink.onRecord(new UnsafeBuffer(record), 0, record.length));
            service = newService();
            service.onStart(cluster(), in.imageAtIndex(0));
        }
        return this;
    }

    /** Applies the entries that end after the current position and not after the given one. */
    ReplayedService replayTo(final long limit) {
        log.read(
                (buffer, length, end) -> {
                    if (end > position && end <= limit) {
                        position = end;
                        trackSessionsAndApply(buffer, length);
                    }
                });
        return this;
    }

    /** Takes a snapshot at the current position and returns its records. */
    List<byte[]> snapshot() {
        final List<byte[]> records = new ArrayList<>();
        final FragmentAssembler assembler =
                new FragmentAssembler(
                        (buffer, offset, length, frame) ->
                                records.add(copy(buffer, offset, length)));
        try (Subscription in = aeron.addSubscription(CHANNEL, newStreamId());
                ExclusivePublication out = connectTo(in)) {
            service.onTakeSnapshot(out);
            await(
                    "the end of the snapshot",
                    () -> {
                        in.poll(assembler, Integer.MAX_VALUE);
                        return in.imageAtIndex(0).position() == out.position();
                    });
        }
        return records;
    }

    int featureLevel() {
        return heart.featureLevel();
    }

    static byte[] copy(final DirectBuffer buffer, final int offset, final int length) {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return bytes;
    }

    private PlacementClusteredService newService() {
        final Identity node = Identity.generate();
        return new PlacementClusteredService(
                output -> heart = new PlacementStateMachine(output),
                new PlacementCertifier(KeyFile.of(List.of())),
                16,
                List.of(),
                failure -> {},
                line -> {},
                epoch -> {},
                level -> {},
                new NodeStorage(),
                new SessionLimits(16),
                new AccessView(() -> node));
    }

    private void trackSessionsAndApply(final DirectBuffer buffer, final int length) {
        final int templateId = header.wrap(buffer, 0).templateId();
        if (templateId == SessionOpenEventDecoder.TEMPLATE_ID) {
            final SessionOpenEventDecoder open =
                    new SessionOpenEventDecoder().wrapAndApplyHeader(buffer, 0, header);
            time = open.timestamp();
            final ClientSession session = sessionOf(open);
            sessions.put(session.id(), session);
            if (service != null) {
                service.onSessionOpen(session, time);
            }
        } else if (templateId == SessionCloseEventDecoder.TEMPLATE_ID) {
            final SessionCloseEventDecoder close =
                    new SessionCloseEventDecoder().wrapAndApplyHeader(buffer, 0, header);
            time = close.timestamp();
            final ClientSession session = sessions.remove(close.clusterSessionId());
            if (service != null) {
                service.onSessionClose(session, time, close.closeReason());
            }
        } else if (service != null) {
            apply(templateId, buffer, length);
        }
    }

    private void apply(final int templateId, final DirectBuffer buffer, final int length) {
        switch (templateId) {
            case SessionMessageHeaderDecoder.TEMPLATE_ID -> {
                final SessionMessageHeaderDecoder message =
                        new SessionMessageHeaderDecoder().wrapAndApplyHeader(buffer, 0, header);
                time = message.timestamp();
                service.onSessionMessage(
                        sessions.get(message.clusterSessionId()),
                        time,
                        buffer,
                        AeronCluster.SESSION_HEADER_LENGTH,
                        length - AeronCluster.SESSION_HEADER_LENGTH,
                        null);
            }
            case TimerEventDecoder.TEMPLATE_ID -> {
                final TimerEventDecoder timer =
                        new TimerEventDecoder().wrapAndApplyHeader(buffer, 0, header);
                time = timer.timestamp();
                service.onTimerEvent(timer.correlationId(), time);
            }
            case NewLeadershipTermEventDecoder.TEMPLATE_ID -> {
                final NewLeadershipTermEventDecoder term =
                        new NewLeadershipTermEventDecoder().wrapAndApplyHeader(buffer, 0, header);
                time = term.timestamp();
                service.onNewLeadershipTermEvent(
                        term.leadershipTermId(),
                        term.logPosition(),
                        time,
                        term.termBaseLogPosition(),
                        term.leaderMemberId(),
                        term.logSessionId(),
                        ClusterClock.map(term.timeUnit()),
                        term.appVersion());
            }
            default -> {
                // Aeron handles the other entries without the service.
            }
        }
    }

    private static ClientSession sessionOf(final SessionOpenEventDecoder open) {
        final long id = open.clusterSessionId();
        final int responseStreamId = open.responseStreamId();
        final String responseChannel = open.responseChannel();
        final byte[] principal = new byte[open.encodedPrincipalLength()];
        open.getEncodedPrincipal(principal, 0, principal.length);
        return standIn(
                ClientSession.class,
                (method, arguments) ->
                        switch (method) {
                            case "id" -> id;
                            case "responseStreamId" -> responseStreamId;
                            case "responseChannel" -> responseChannel;
                            case "encodedPrincipal" -> principal;
                            case "isClosing" -> false;
                            default -> throw new UnsupportedOperationException(method);
                        });
    }

    private Cluster cluster() {
        return standIn(
                Cluster.class,
                (method, arguments) ->
                        switch (method) {
                            case "aeron" -> aeron;
                            case "role" -> Cluster.Role.FOLLOWER;
                            case "logPosition" -> position;
                            case "time" -> time;
                            case "scheduleTimer" -> true;
                            case "idleStrategy" -> YieldingIdleStrategy.INSTANCE;
                            case "clientSessions" -> sessions.values();
                            case "getClientSession" -> sessions.get(arguments[0]);
                            default -> throw new UnsupportedOperationException(method);
                        });
    }

    private static <T> T standIn(
            final Class<T> type, final BiFunction<String, Object[], Object> answers) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (proxy, method, arguments) -> answers.apply(method.getName(), arguments)));
    }

    private int newStreamId() {
        return (int) aeron.nextCorrelationId();
    }

    private ExclusivePublication connectTo(final Subscription in) {
        final ExclusivePublication out = aeron.addExclusivePublication(CHANNEL, in.streamId());
        await("the snapshot's stream", () -> out.isConnected() && !in.hasNoImages());
        return out;
    }

    private static void await(final String what, final BooleanSupplier condition) {
        Eventually.await(Duration.ofSeconds(20), () -> what, () -> {}, condition);
    }
}
