package io.berth.explore;

import io.berth.schemas.payload.ChunkDecoder;
import io.berth.schemas.payload.CloseRunDecoder;
import io.berth.schemas.payload.CreditDecoder;
import io.berth.schemas.payload.MessageHeaderDecoder;
import io.berth.schemas.payload.OpenRunDecoder;
import io.berth.schemas.payload.PayloadWantedDecoder;
import io.berth.schemas.payload.ResultDecoder;
import io.berth.schemas.payload.ResultOfferDecoder;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunRefusedDecoder;
import io.berth.schemas.payload.RunStatusDecoder;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** The payload connection between a client and a worker: ordered in both directions until cut. */
final class PayloadLane {
    private static final Map<Integer, String> OF_TRANSFERS =
            Map.of(
                    OpenRunDecoder.TEMPLATE_ID,
                    "placement",
                    PayloadWantedDecoder.TEMPLATE_ID,
                    "payload wanted",
                    ResultOfferDecoder.TEMPLATE_ID,
                    "result offered",
                    ChunkDecoder.TEMPLATE_ID,
                    "chunk",
                    CreditDecoder.TEMPLATE_ID,
                    "credit",
                    CloseRunDecoder.TEMPLATE_ID,
                    "end of the run");

    record Message(byte[] bytes, long digest, Runnable delivery) {
        /** Returns a description for the trace. */
        String text() {
            final MessageHeaderDecoder header = new MessageHeaderDecoder();
            final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
            final String ofTransfer = OF_TRANSFERS.get(header.wrap(buffer, 0).templateId());
            if (ofTransfer != null) {
                return ofTransfer;
            }
            final String what =
                    switch (header.wrap(buffer, 0).templateId()) {
                        case RunDecoder.TEMPLATE_ID -> "payload";
                        case ResultDecoder.TEMPLATE_ID ->
                                new ResultDecoder()
                                        .wrapAndApplyHeader(buffer, 0, header)
                                        .end()
                                        .toString();
                        case RunStatusDecoder.TEMPLATE_ID -> "status";
                        case RunRefusedDecoder.TEMPLATE_ID ->
                                "refusal "
                                        + new RunRefusedDecoder()
                                                .wrapAndApplyHeader(buffer, 0, header)
                                                .reason();
                        default -> "acknowledgement of the result";
                    };
            // Each of these messages starts with the invocation ID, followed by the token.
            final long token = buffer.getLong(MessageHeaderDecoder.ENCODED_LENGTH + Long.BYTES);
            return what + " of " + SmallClient.text(token);
        }
    }

    final Deque<Message> toWorker = new ArrayDeque<>();
    final Deque<Message> toClient = new ArrayDeque<>();

    boolean isEmpty() {
        return toWorker.isEmpty() && toClient.isEmpty();
    }

    void clear() {
        toWorker.clear();
        toClient.clear();
    }

    void digest(final SequenceHash hash) {
        hash.add(toWorker.size());
        toWorker.forEach(message -> hash.add(message.digest));
        hash.add(toClient.size());
        toClient.forEach(message -> hash.add(message.digest));
    }
}
