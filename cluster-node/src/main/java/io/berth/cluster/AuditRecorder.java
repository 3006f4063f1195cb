package io.berth.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.placement.message.OperatorMessages.AdminResult;
import io.berth.placement.message.OperatorMessages.CellEpochReply;
import io.berth.placement.message.OperatorMessages.OperatorMessage;
import io.berth.placement.snapshot.SnapshotSource;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.OnBehalfOfDecoder;
import io.berth.schemas.protocol.RejectReason;
import io.berth.storage.Sha256;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Adds a change to the {@link AuditLog} when its response reports success. Every node computes that
 * response, although only the leader sends it. Runs on the service's thread.
 */
final class AuditRecorder implements AuditRecords.Reader {
    private static final int LONGEST_ACCESS_KEY = 128;

    private final AuditLog log;
    private final Map<Long, Actor> actors = new TreeMap<>();
    private Attempt attempt;

    /** The access key on whose behalf the change with this correlation id is made. */
    private record Actor(long correlationId, String accessKey) {}

    /** The change in the log entry that is being applied. */
    private record Attempt(long timestampNs, long sessionId, SessionRights rights, byte[] message) {
        long correlationId() {
            return new UnsafeBuffer(message)
                    .getLong(MessageHeaderDecoder.ENCODED_LENGTH, MessageHeaderDecoder.BYTE_ORDER);
        }
    }

    AuditRecorder(final AuditLog log) {
        this.log = log;
    }

    /** Notes a change before it is applied. */
    void onAttempt(
            final long timestampNs,
            final long sessionId,
            final SessionRights rights,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        if (length >= MessageHeaderDecoder.ENCODED_LENGTH + Long.BYTES) {
            final byte[] message = new byte[length];
            buffer.getBytes(offset, message);
            attempt = new Attempt(timestampNs, sessionId, rights, message);
        }
    }

    /** Forgets the pending change, so that a later response is not attributed to it. */
    void onNextMessage() {
        attempt = null;
    }

    void onResponse(final OperatorMessage response) {
        if (attempt == null
                || response.sessionId != attempt.sessionId()
                || response.correlationId != attempt.correlationId()) {
            return;
        }
        if (response instanceof AdminResult result && result.reason == RejectReason.NONE) {
            onMade(result.version);
        } else if (response instanceof CellEpochReply reply && reply.reason == RejectReason.NONE) {
            onMade(0);
        }
    }

    /** Records the pending change. The version comes from the response and is 0 if it has none. */
    void onMade(final int version) {
        if (attempt == null) {
            return;
        }
        final SessionRights rights = attempt.rights();
        final String publicKey = rights.key() == null ? "" : rights.key().toString();
        final Actor actor = actors.get(attempt.sessionId());
        final String accessKey =
                actor != null && actor.correlationId() == attempt.correlationId()
                        ? actor.accessKey()
                        : "";
        final ChangeDescription change = ChangeDescription.of(attempt.message(), version);
        log.add(
                new AuditEntry(
                        log.nextNumber(),
                        TimeUnit.NANOSECONDS.toMillis(attempt.timestampNs()),
                        rights.grant() == null ? "" : rights.grant().name(),
                        publicKey,
                        accessKey,
                        change.tenant(),
                        change.action(),
                        change.target(),
                        change.details()),
                fingerprint(publicKey + '\n' + accessKey + '\n', attempt.message()));
        attempt = null;
    }

    /** Remembers the access key for which a session makes one change. The message must be valid. */
    void onBehalfOf(final long sessionId, final OnBehalfOfDecoder message) {
        final long correlationId = message.correlationId();
        final String accessKey = message.accessKey();
        onActor(
                sessionId,
                correlationId,
                accessKey.length() <= LONGEST_ACCESS_KEY ? accessKey : "(too long)");
    }

    void onSessionClose(final long sessionId) {
        actors.remove(sessionId);
    }

    /** Saves the audit log and the actors: a snapshot may separate OnBehalfOf from its change. */
    SnapshotSource copy() {
        final Map<Long, Actor> copy = new LinkedHashMap<>(actors);
        return log.copy()
                .andThen(
                        sink ->
                                copy.forEach(
                                        (sessionId, actor) ->
                                                AuditRecords.writeActor(
                                                        sessionId,
                                                        actor.correlationId(),
                                                        actor.accessKey(),
                                                        sink)));
    }

    @Override
    public void onEntry(final AuditLog.Kept kept) {
        log.keep(kept);
    }

    @Override
    public void onActor(final long sessionId, final long correlationId, final String accessKey) {
        actors.put(sessionId, new Actor(correlationId, accessKey));
    }

    /** The hash is cryptographic, so that a sender cannot disguise a change as a retry. */
    private static long fingerprint(final String sender, final byte[] message) {
        return ByteBuffer.wrap(Sha256.bytesOf(sender.getBytes(UTF_8), message)).getLong();
    }
}
