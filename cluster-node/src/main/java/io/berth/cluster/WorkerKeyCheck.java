package io.berth.cluster;

import io.berth.schemas.protocol.KeyFinding;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.WorkerKeyAnswerEncoder;
import io.berth.schemas.protocol.WorkerKeysDecoder;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tells a worker, before its Hello, whether it has the leader's signing key. A worker without that
 * key would receive calls and reject them all. Key files may differ between nodes, so the result is
 * not replicated. Runs on the service's thread.
 */
final class WorkerKeyCheck {
    private static final int MAX_TOLD = 1_024;

    private final PlacementCertifier certifier;
    private final EgressSessions sessions;
    private final Consumer<String> log;
    private final MessageHeaderDecoder received = new MessageHeaderDecoder();
    private final WorkerKeysDecoder keys = new WorkerKeysDecoder();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final WorkerKeyAnswerEncoder answer = new WorkerKeyAnswerEncoder();
    private final UnsafeBuffer buffer =
            new UnsafeBuffer(
                    new byte
                            [MessageHeaderEncoder.ENCODED_LENGTH
                                    + WorkerKeyAnswerEncoder.BLOCK_LENGTH]);

    /** The last finding logged for each rejected worker, so that its retries are not logged. */
    private final Map<String, KeyFinding> told = new HashMap<>();

    WorkerKeyCheck(
            final PlacementCertifier certifier,
            final EgressSessions sessions,
            final Consumer<String> log) {
        this.certifier = certifier;
        this.sessions = sessions;
        this.log = log;
    }

    /** Handles a WorkerKeys message, which must have passed the structure check. */
    void onWorkerKeys(final long sessionId, final DirectBuffer message, final int offset) {
        if (!sessions.isLeader() || !sessions.isOpen(sessionId)) {
            return;
        }
        keys.wrapAndApplyHeader(message, offset, received);
        final Map<Long, byte[]> proofs = new HashMap<>();
        for (final WorkerKeysDecoder.KeysDecoder key : keys.keys()) {
            final byte[] proof = new byte[PlacementCertifier.MAC_LENGTH];
            for (int i = 0; i < proof.length; i++) {
                proof[i] = (byte) key.proof(i);
            }
            proofs.put(key.keyId(), proof);
        }
        final String worker = keys.name();
        final KeyFinding finding =
                certifier.hasAgreed(sessionId)
                        ? KeyFinding.SAME
                        : certifier.find(worker, keys.nonce(), proofs);
        tell(worker, finding);
        answer.wrapAndApplyHeader(buffer, 0, header).nonce(keys.nonce()).finding(finding);
        // If the offer fails, the worker asks again.
        sessions.offer(sessionId, buffer, 0, buffer.capacity());
    }

    private void tell(final String worker, final KeyFinding finding) {
        if (finding == KeyFinding.SAME) {
            if (told.remove(worker) != null) {
                log.accept("worker " + worker + " now has the same key as this node");
            }
            return;
        }
        if (told.size() >= MAX_TOLD) {
            told.clear();
        }
        if (told.put(worker, finding) != finding) {
            log.accept(
                    "worker "
                            + worker
                            + " is refused: berth.keys.file of this node has "
                            + (finding == KeyFinding.MISSING
                                    ? "no key for it"
                                    : "a different key for it"));
        }
    }
}
