package io.berth.cluster;

import io.berth.placement.PlacementOutput;
import io.berth.placement.message.ClientMessages.Placed;
import io.berth.placement.message.ClientMessages.Rejected;
import io.berth.placement.message.EgressMessage;
import io.berth.placement.message.OperatorMessages.AdminResult;
import io.berth.placement.message.OperatorMessages.CellEpochReply;
import io.berth.placement.message.OperatorMessages.OperatorMessage;
import io.berth.placement.message.OperatorPages.FunctionPage;
import io.berth.placement.message.VersionMessages.FunctionRoute;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.PlacedEncoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.RoutesChangedEncoder;
import io.berth.schemas.protocol.StoragePolicyReplyEncoder;
import io.berth.wire.Downgrade;
import io.berth.wire.StructureCheck;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongHashSet;

/**
 * Encodes the state machine's output and passes it to the {@link Outbox}. Each message gets the
 * leadership term and a sequence number per session and term; a placement also gets its
 * certificate. Followers encode nothing. None of this affects the state machine (rules 5, 30, 31,
 * 36). Single-threaded.
 */
public final class EgressPublisher implements PlacementOutput {
    /** Every message body starts with the term and the sequence number, 8 bytes each. */
    private static final int TERM_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;

    private static final int NUMBER_OFFSET = TERM_OFFSET + Long.BYTES;

    private final EgressSessions sessions;
    private final Outbox outbox;
    private final PlacementCertifier certifier;
    private final ServiceEvents events;
    private final EntryEffects effects;
    private final FunctionProblems problems = new FunctionProblems();
    private final Long2LongHashMap egressNumbers = new Long2LongHashMap(0);
    private final Long2LongHashMap peerVersions = new Long2LongHashMap(FeatureLevel.OLDEST_SERVED);
    private final PlacedEncoder certificate = new PlacedEncoder();
    private final Downgrade downgrade = new Downgrade(StructureCheck.protocol());

    /** For each session, the functions whose aliases the session has resolved in this term. */
    private final Long2ObjectHashMap<LongHashSet> aliasUsers = new Long2ObjectHashMap<>();

    /** The encoding buffer. It grows only for messages that are then dropped as too long. */
    private final ExpandableArrayBuffer buffer =
            new ExpandableArrayBuffer(2 * Outbox.MAX_MESSAGE_LENGTH);

    private Consumer<EgressMessage> beforeAnswer = answer -> {};
    private HeldResponses held = new HeldResponses(new Durability());
    private Consumer<OperatorMessage> observer = response -> {};
    private long term;

    EgressPublisher(
            final EgressSessions sessions,
            final Outbox outbox,
            final PlacementCertifier certifier,
            final ServiceEvents events,
            final EntryEffects effects) {
        this.sessions = sessions;
        this.outbox = outbox;
        this.certifier = certifier;
        this.events = events;
        this.effects = effects;
    }

    /** Creates a publisher that needs no cluster and ignores timer and session-close requests. */
    public static EgressPublisher over(
            final EgressSessions sessions,
            final PlacementCertifier certifier,
            final ServiceEvents events) {
        return over(sessions, certifier, events, new EntryEffects());
    }

    /** Creates a publisher that needs no cluster. Timer and close requests go to effects. */
    public static EgressPublisher over(
            final EgressSessions sessions,
            final PlacementCertifier certifier,
            final ServiceEvents events,
            final EntryEffects effects) {
        return new EgressPublisher(
                sessions, new Outbox(1, 1, sessions, () -> {}), certifier, events, effects);
    }

    // ---- terms and sessions

    /** Restarts the sequence numbers at 1 and drops the previous term's queued messages. */
    public void onNewTerm(final long newTerm) {
        term = newTerm;
        egressNumbers.clear();
        aliasUsers.clear();
        held.clear();
        outbox.clear();
    }

    /** Drops all queued messages, because only the leader sends. */
    public void onLeadershipLost() {
        held.clear();
        outbox.clear();
    }

    public void onSessionClosed(final long sessionId) {
        egressNumbers.remove(sessionId);
        aliasUsers.remove(sessionId);
        peerVersions.remove(sessionId);
        outbox.onSessionClosed(sessionId);
    }

    /**
     * Records the newest schema version that the session's peer reads, by default the oldest
     * served.
     */
    public void onPeerVersion(final long sessionId, final int version) {
        if (version == peerVersions.missingValue()) {
            peerVersions.remove(sessionId);
        } else {
            peerVersions.put(sessionId, version);
        }
    }

    /** Retries the queued messages. Call this after every log entry. */
    public void drain() {
        if (outbox.size() > 0 && sessions.isLeader()) {
            outbox.drain();
        }
    }

    // ---- output of the state machine

    @Override
    public void scheduleTimer(final long timerId, final long delayNs) {
        effects.scheduleTimer(timerId, delayNs);
    }

    @Override
    public void closeSession(final long sessionId) {
        effects.closeSession(sessionId);
    }

    @Override
    public void digestMarked(
            final long entries, final long rollingDigest, final long structuralDigest) {
        events.onDigestMarked(entries, rollingDigest, structuralDigest);
    }

    @Override
    public void startProblem(final long functionId, final int functionVersion, final String text) {
        problems.put(functionId, functionVersion, text);
    }

    @Override
    public void routesChanged(final long functionId) {
        aliasUsers.forEachLong(
                (sessionId, functions) -> {
                    if (functions.remove(functionId)) {
                        answer(
                                sessionId,
                                to ->
                                        new RoutesChangedEncoder()
                                                .wrapAndApplyHeader(
                                                        to, 0, new MessageHeaderEncoder())
                                                .functionId(functionId)
                                                .limit());
                    }
                });
    }

    @Override
    public void send(final EgressMessage message) {
        if (message instanceof Placed placed) {
            problems.onPlaced(placed.functionId);
        } else if (message instanceof OperatorMessage response) {
            observer.accept(response);
        }
        if (hasPeer(message.sessionId)) {
            if (message instanceof OperatorMessage) {
                beforeAnswer.accept(message);
            }
            tellProblems(message);
            if (message instanceof OperatorMessage answer) {
                tellPreface(answer);
            }
            if (message instanceof FunctionRoute route && route.aliasOf != 0) {
                aliasUsers
                        .computeIfAbsent(route.sessionId, id -> new LongHashSet())
                        .add(route.aliasOf);
            }

            final int length = message.encode(buffer);
            if (message instanceof Placed placed) {
                certify(placed);
            }
            if (!(message instanceof AdminResult || message instanceof CellEpochReply)
                    || !held.hold(message.sessionId, buffer, length, message.newestVersion())) {
                send(message.sessionId, length, message.newestVersion());
            }
        }
    }

    private void certify(final Placed placed) {
        final long keyId = certifier.certify(placed);
        if (keyId == 0) {
            events.onKeyMissing(placed.workerName);
        }
        certificate
                .wrap(buffer, MessageHeaderEncoder.ENCODED_LENGTH)
                .putMac(certifier.mac(), 0, PlacementCertifier.MAC_LENGTH)
                .keyId(keyId);
    }

    private void tellPreface(final OperatorMessage answer) {
        if (answer.preface() != null) {
            final int length = answer.preface().write(buffer, answer.correlationId);
            buffer.putLong(TERM_OFFSET, term, MessageHeaderEncoder.BYTE_ORDER);
            final int version =
                    (int) Math.min(answer.newestVersion(), peerVersions.get(answer.sessionId));
            final int readable =
                    downgrade.to(version, buffer, MessageHeaderEncoder.ENCODED_LENGTH + length);
            if (readable > 0) {
                outbox.send(answer.sessionId, buffer, 0, readable);
            }
        }
    }

    /** Sends the causes of failed sandbox starts ahead of a rejection or a function list. */
    private void tellProblems(final EgressMessage message) {
        if (message instanceof Rejected rejected && rejected.reason == RejectReason.START_FAILED) {
            tellProblem(rejected.sessionId, rejected.limitOwnerId, 0);
        } else if (message instanceof FunctionPage page) {
            page.items.forEach(one -> tellProblem(page.sessionId, one.functionId(), one.version()));
        }
    }

    /** Sends one start failure. It has no sequence number, so the peer does not notice a loss. */
    private void tellProblem(
            final long sessionId, final long functionId, final int functionVersion) {
        final int length = problems.encode(term, functionId, functionVersion);
        if (length > 0) {
            outbox.send(sessionId, problems.buffer(), 0, length);
        }
    }

    /** Sends the storage policy, the part of the DescribePolicy response kept outside the state. */
    void storagePolicy(final long sessionId, final long correlationId, final StoragePolicy policy) {
        if (hasPeer(sessionId)) {
            final StoragePolicyReplyEncoder reply = new StoragePolicyReplyEncoder();
            reply.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                    .correlationId(correlationId)
                    .snapshotLogBytes(policy.snapshotLogBytes())
                    .snapshotIntervalNs(policy.snapshotIntervalNs())
                    .keptLogBytes(policy.keptLogBytes());
            send(sessionId, MessageHeaderEncoder.ENCODED_LENGTH + reply.encodedLength());
        }
    }

    /** Sets an observer of operator responses, which is called on followers too. */
    void onEveryNode(final Consumer<OperatorMessage> responses) {
        observer = responses;
    }

    /** Sets a filter that may remove items from each operator response before it is sent. */
    void beforeAnswer(final Consumer<EgressMessage> filter) {
        beforeAnswer = filter;
    }

    /** Sends a message with a sequence number. The writer returns its length, header included. */
    void answer(final long sessionId, final ToIntFunction<MutableDirectBuffer> writer) {
        if (hasPeer(sessionId)) {
            send(sessionId, writer.applyAsInt(buffer));
        }
    }

    /** Like {@link #answer}, but holds the response until the change is durable. */
    void acknowledge(final long sessionId, final ToIntFunction<MutableDirectBuffer> writer) {
        if (hasPeer(sessionId)) {
            final int length = writer.applyAsInt(buffer);
            if (!held.hold(sessionId, buffer, length, Integer.MAX_VALUE)) {
                send(sessionId, length);
            }
        }
    }

    /** Sets the queue in which responses wait until their changes are durable. */
    void holdIn(final HeldResponses responses) {
        held = responses;
    }

    /** Sends the responses whose changes have become durable. */
    void release() {
        while (held.isDue()) {
            final HeldResponses.Response response = held.take();
            if (hasPeer(response.sessionId())) {
                buffer.putBytes(0, response.message());
                send(response.sessionId(), response.message().length, response.version());
            }
        }
        drain();
    }

    /** Like {@link #answer}, but for a message that has a term and no sequence number. */
    void tell(final long sessionId, final ToIntFunction<MutableDirectBuffer> writer) {
        if (hasPeer(sessionId)) {
            final int length = writer.applyAsInt(buffer);
            buffer.putLong(TERM_OFFSET, term, MessageHeaderEncoder.BYTE_ORDER);
            outbox.send(sessionId, buffer, 0, length);
        }
    }

    // ---- sending

    boolean hasPeer(final long sessionId) {
        return sessions.isLeader() && sessions.isOpen(sessionId);
    }

    private void send(final long sessionId, final int length) {
        send(sessionId, length, Integer.MAX_VALUE);
    }

    /** Numbers and sends the buffered message, in the newest version that the peer may get. */
    private void send(final long sessionId, final int encodedLength, final int newestVersion) {
        final int length =
                downgrade.to(
                        (int) Math.min(newestVersion, peerVersions.get(sessionId)),
                        buffer,
                        encodedLength);
        if (length == 0) {
            return; // the peer cannot read this message, so it must not use up a sequence number
        }
        final long number = egressNumbers.get(sessionId) + 1;
        egressNumbers.put(sessionId, number);
        if (length > Outbox.MAX_MESSAGE_LENGTH) {
            events.onOversizedEgress(length);
            return;
        }
        buffer.putLong(TERM_OFFSET, term, MessageHeaderEncoder.BYTE_ORDER);
        buffer.putLong(NUMBER_OFFSET, number, MessageHeaderEncoder.BYTE_ORDER);
        outbox.send(sessionId, buffer, 0, length);
    }
}
