package io.berth.worker.transport;

import io.berth.client.transport.ClusterLinkHandler;
import io.berth.client.transport.MessageOffer;
import io.berth.schemas.protocol.KeyFinding;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.NodeKeysDecoder;
import io.berth.schemas.protocol.WorkerKeyAnswerDecoder;
import io.berth.schemas.protocol.WorkerKeysEncoder;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import io.berth.wire.PlacementMac;
import io.berth.wire.PublicKey;
import io.berth.wire.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Proves to the leader that this worker has the right key, on each new session and before the
 * protocol sends Hello. A worker whose key the nodes lack would attract calls and reject them all.
 * If the leader is silent, the Hello follows anyway, because the protocol replaces a dead session
 * sooner. Not thread safe.
 */
public final class KeyIntroduction implements ClusterLinkHandler {
    private static final long REPEAT_NS = 250_000_000L;
    private static final long RETRY_REFUSED_NS = 2_000_000_000L;

    /** After this many unanswered proofs, the protocol takes over. */
    private static final int MAX_UNANSWERED = 2;

    private static final int MAX_KEYS = 16;

    /** A session that is silent for this long during the check is replaced. */
    private static final long SILENCE_NS = 30_000_000_000L;

    private final ClusterLinkHandler next;
    private final KeyFile keys;
    private final String workerName;
    private final Consumer<String> refusals;
    private final PlacementMac mac = new PlacementMac();
    private final byte[] proof = new byte[PlacementMac.MAC_LENGTH];
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1_024]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final WorkerKeysEncoder message = new WorkerKeysEncoder();
    private final MessageHeaderDecoder received = new MessageHeaderDecoder();
    private final WorkerKeyAnswerDecoder answer = new WorkerKeyAnswerDecoder();
    private final Supplier<Identity> pair;
    private final KeyVerifier verifier;
    private MessageOffer link;
    private Runnable reconnect;

    private boolean isConnected;
    private boolean isIntroduced;
    private boolean isRefused;
    private boolean isAnswered;
    private long sessionId;
    private long term;
    private long answeredTerm = -1;
    private int unanswered;
    private long nextSendNs;
    private long heardNs;

    /**
     * @param next is notified of a session once the leader has accepted the key.
     * @param refusals receives a log line when the leader rejects the key, and when it accepts
     *     again.
     * @param pair supplies the key pair that opened the session, or null if the worker has none.
     * @param verifier receives the nodes' public keys.
     */
    public KeyIntroduction(
            final ClusterLinkHandler next,
            final KeyFile keys,
            final String workerName,
            final Consumer<String> refusals,
            final Supplier<Identity> pair,
            final KeyVerifier verifier) {
        this.next = next;
        this.keys = keys;
        this.workerName = workerName;
        this.refusals = refusals;
        this.pair = pair;
        this.verifier = verifier;
    }

    /**
     * Sets the link. Must be called before the first session.
     *
     * @param newReconnect closes the session and opens a new one.
     */
    public void connect(final MessageOffer newLink, final Runnable newReconnect) {
        link = newLink;
        reconnect = newReconnect;
    }

    /** Returns whether the key check is awaiting a response or a retry. */
    public boolean isUnderWay() {
        return isConnected && !isIntroduced;
    }

    /** Sends or retries the key proof when due. Returns the work count, 0 or 1. */
    public int poll(final long nowNs) {
        if (!isUnderWay() || nowNs - nextSendNs < 0) {
            return 0;
        }
        if (isRefused && pair.get() != null && isAnswered) {
            reconnect.run(); // a key added meanwhile takes effect only in a new session
        } else if (unanswered >= MAX_UNANSWERED && answeredTerm != term) {
            introduced(nowNs);
        } else if (nowNs - heardNs >= SILENCE_NS) {
            reconnect.run();
        } else if (link.offer(buffer, 0, encode())) {
            unanswered++;
            nextSendNs = nowNs + REPEAT_NS;
        }
        return 1;
    }

    private int encode() {
        final List<KeyFile.Entry> newest = keys.newest(workerName, MAX_KEYS);
        final WorkerKeysEncoder.KeysEncoder group =
                message.wrapAndApplyHeader(buffer, 0, header)
                        .nonce(sessionId)
                        .keysCount(newest.size());
        for (final KeyFile.Entry key : newest) {
            mac.prove(key.key(), sessionId, proof);
            group.next().keyId(key.keyId());
            for (int i = 0; i < proof.length; i++) {
                group.proof(i, (short) (proof[i] & 0xFF));
            }
        }
        message.name(workerName);
        return MessageHeaderEncoder.ENCODED_LENGTH + message.encodedLength();
    }

    private void introduced(final long nowNs) {
        isIntroduced = true;
        next.onConnected(nowNs, sessionId, term);
    }

    @Override
    public void onConnected(
            final long nowNs, final long clusterSessionId, final long leadershipTermId) {
        isConnected = true;
        isIntroduced = false;
        sessionId = clusterSessionId;
        ask(nowNs, leadershipTermId);
    }

    private void ask(final long nowNs, final long leadershipTermId) {
        term = leadershipTermId;
        heardNs = nowNs;
        unanswered = 0;
        isAnswered = false;
        nextSendNs = nowNs;
    }

    @Override
    public void onDisconnected(final long nowNs) {
        final boolean wasIntroduced = isIntroduced;
        isConnected = false;
        isIntroduced = false;
        if (wasIntroduced) {
            next.onDisconnected(nowNs);
        }
    }

    @Override
    public void onSessionLimit(final long nowNs) {
        next.onSessionLimit(nowNs);
    }

    @Override
    public void onRefused(final long nowNs, final String advice) {
        isRefused = true;
        refusals.accept(
                "refused: "
                        + advice.replace("add NAME", "add " + workerName)
                                .replace("--role ROLE", "--role worker"));
    }

    @Override
    public void onNewLeader(final long nowNs, final long leadershipTermId) {
        if (isIntroduced) {
            next.onNewLeader(nowNs, leadershipTermId);
        } else {
            ask(nowNs, leadershipTermId);
        }
    }

    @Override
    public void onMessage(
            final long nowNs,
            final int templateId,
            final DirectBuffer from,
            final int offset,
            final int length) {
        if (templateId == NodeKeysDecoder.TEMPLATE_ID) {
            agree(new NodeKeysDecoder().wrapAndApplyHeader(from, offset, received));
            return;
        }
        if (templateId != WorkerKeyAnswerDecoder.TEMPLATE_ID) {
            next.onMessage(nowNs, templateId, from, offset, length);
            return;
        }
        answer.wrapAndApplyHeader(from, offset, received);
        if (answer.nonce() == sessionId && isConnected) {
            answeredTerm = term;
            heardNs = nowNs;
            isAnswered = true;
            onFinding(nowNs, answer.finding());
        }
    }

    private void agree(final NodeKeysDecoder told) {
        try {
            final List<PublicKey> nodes = new ArrayList<>();
            told.nodes().forEach(node -> nodes.add(PublicKey.parse(node.key())));
            if (pair.get() != null) {
                verifier.agree(pair.get(), nodes);
            }
        } catch (final IllegalArgumentException problem) {
            refusals.accept("the key of a node can't be used: " + problem.getMessage());
        }
    }

    private void onFinding(final long nowNs, final KeyFinding finding) {
        if (finding != KeyFinding.MISSING && finding != KeyFinding.DIFFERENT) {
            if (isRefused) {
                isRefused = false;
                refusals.accept("the nodes now have this worker's key");
            }
            if (!isIntroduced) {
                introduced(nowNs);
            }
            return;
        }
        isRefused = true;
        if (finding == KeyFinding.MISSING && pair.get() != null) {
            onRefused(nowNs, Refusal.UNKNOWN_KEY.advice(pair.get().publicKey()));
        } else {
            refusals.accept(
                    finding == KeyFinding.MISSING
                            ? "refused: berth.keys.file of the nodes has no key for this worker"
                            : "refused: berth.keys.file of the nodes has another key for this worker");
        }
        if (isIntroduced) {
            reconnect.run(); // the rejection arrived after the protocol started
        } else {
            nextSendNs = nowNs + RETRY_REFUSED_NS;
        }
    }
}
