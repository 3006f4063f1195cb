package io.berth.proof.loss;

import io.berth.client.transport.PayloadChannels;
import io.berth.client.transport.StreamPair;
import io.berth.wire.SessionCredentials;

/** The kinds of Aeron streams that Berth uses, identified by their stream IDs. */
public enum StreamKind {
    /** Clients and workers to the leader. */
    INGRESS(101),
    /** The leader to clients and workers. */
    EGRESS(102),
    /** The leader's log to the followers. */
    LOG(100),
    /** Payloads of clients to workers. */
    PAYLOAD(PayloadChannels.RUN_STREAM_ID),
    /** Results of workers to clients. */
    RESULT(PayloadChannels.ANSWER_STREAM_ID),
    /** Heartbeats, votes and acknowledgements between nodes. */
    CONSENSUS(108);

    private static final StreamKind[] ALL = values();

    private final int streamId;

    StreamKind(final int streamId) {
        this.streamId = streamId;
    }

    /** Returns the kind of a stream, or null for other streams, such as the archive's. */
    static StreamKind of(final int streamId) {
        for (final StreamKind kind : ALL) {
            if (kind.streamId == streamId) {
                return kind;
            }
        }
        if (streamId == StreamPair.BULK.toWorker || streamId == StreamPair.BULK.toClient) {
            return streamId == StreamPair.BULK.toWorker ? PAYLOAD : RESULT;
        }
        return streamId >= SessionCredentials.FIRST_ANSWER_STREAM ? EGRESS : null;
    }
}
