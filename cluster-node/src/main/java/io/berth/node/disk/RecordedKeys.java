package io.berth.node.disk;

import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.codecs.SessionMessageHeaderDecoder;
import io.aeron.cluster.codecs.SessionOpenEventDecoder;
import io.berth.cluster.Principal;
import io.berth.schemas.protocol.ChangeKeysDecoder;
import io.berth.schemas.protocol.KeyPageDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.wire.AccessList;
import io.berth.wire.KeyOrder;
import io.berth.wire.KeyPages;
import io.berth.wire.PublicKey;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * Finds the public keys in the snapshots and the Raft log of a backup, without running a node. It
 * finds every key that the state accepts, and perhaps some that the log has rejected or revoked.
 */
public final class RecordedKeys {
    private final Map<PublicKey, String> names = new LinkedHashMap<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();

    private RecordedKeys() {}

    /** Returns the name of each key's holder. */
    public static Map<PublicKey, String> in(final Path backup) throws IOException {
        final RecordedKeys keys = new RecordedKeys();
        final RecordingScanner scanner = new RecordingScanner().onPayload(keys::onPayload);
        for (final Recording recording :
                ArchiveCatalog.read(backup.resolve("archive")).recordings()) {
            scanner.scan(
                    recording,
                    recording.start(),
                    recording.isStopped() ? recording.stop() : Long.MAX_VALUE,
                    RecordingScanner.Mismatch.ACCEPT);
        }
        return keys.names;
    }

    private void onPayload(final DirectBuffer payload) {
        try {
            if (is(payload, 0, KeyPageDecoder.SCHEMA_ID, KeyPageDecoder.TEMPLATE_ID)) {
                KeyPages.append(AccessList.OPEN, KeyPages.decoder(payload, 0)).grants().stream()
                        .filter(grant -> !grant.isWithdrawn())
                        .forEach(grant -> names.put(grant.key(), grant.name()));
            } else if (isEntry(payload, SessionOpenEventDecoder.TEMPLATE_ID)) {
                onLogin(payload);
            } else if (isEntry(payload, SessionMessageHeaderDecoder.TEMPLATE_ID)) {
                onMessage(payload, AeronCluster.SESSION_HEADER_LENGTH);
            }
        } catch (final IllegalArgumentException | IndexOutOfBoundsException ignored) {
            // A peer can send any bytes, and a malformed message has added no key.
        }
    }

    /** A node enrols its key by logging in. */
    private void onLogin(final DirectBuffer entry) {
        final SessionOpenEventDecoder event =
                new SessionOpenEventDecoder()
                        .wrap(
                                entry,
                                MessageHeaderDecoder.ENCODED_LENGTH,
                                header.blockLength(),
                                header.version());
        event.skipResponseChannel();
        final byte[] encoded = new byte[event.encodedPrincipalLength()];
        event.getEncodedPrincipal(encoded, 0, encoded.length);
        final Principal login = Principal.decode(encoded);
        if (login != null && login.nodeId() != Principal.NO_NODE) {
            names.put(login.key(), "node#" + login.nodeId());
        }
    }

    private void onMessage(final DirectBuffer entry, final int offset) {
        if (is(entry, offset, ChangeKeysDecoder.SCHEMA_ID, ChangeKeysDecoder.TEMPLATE_ID)) {
            final KeyOrder order =
                    KeyOrder.read(
                            new ChangeKeysDecoder().wrapAndApplyHeader(entry, offset, header));
            if (!order.key().isEmpty()) {
                names.putIfAbsent(PublicKey.parse(order.key()), order.name());
            }
        }
    }

    private boolean isEntry(final DirectBuffer payload, final int templateId) {
        return is(payload, 0, SessionMessageHeaderDecoder.SCHEMA_ID, templateId);
    }

    private boolean is(
            final DirectBuffer payload,
            final int offset,
            final int schemaId,
            final int templateId) {
        return payload.capacity() >= offset + MessageHeaderDecoder.ENCODED_LENGTH
                && header.wrap(payload, offset).schemaId() == schemaId
                && header.templateId() == templateId;
    }
}
