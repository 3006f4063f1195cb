package io.berth.bench.latency;

import io.berth.schemas.protocol.InvokeEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.PlacedEncoder;
import io.berth.schemas.protocol.WorkerAckEncoder;
import io.berth.schemas.protocol.WorkerEventsEncoder;

/** The layout of echo messages, which are padded to the lengths of a decision's messages. */
final class EchoProtocol {
    /** The offset of an int: the requested length of the response. */
    static final int ANSWER_LENGTH = 0;

    /** The offset of a long: the operation ID, or the number of the batch's last completion. */
    static final int WHAT = 8;

    /** The number of leading bytes that the response copies from the request. */
    static final int REPEATED = 16;

    private static final String ENDPOINT = "127.0.0.1:40000";

    static final int INVOKE = MessageHeaderEncoder.ENCODED_LENGTH + InvokeEncoder.BLOCK_LENGTH;
    static final int PLACED =
            MessageHeaderEncoder.ENCODED_LENGTH
                    + PlacedEncoder.BLOCK_LENGTH
                    + PlacedEncoder.endpointHeaderLength()
                    + ENDPOINT.length()
                    + PlacedEncoder.workerNameHeaderLength()
                    + "w1".length();
    static final int ACK = MessageHeaderEncoder.ENCODED_LENGTH + WorkerAckEncoder.BLOCK_LENGTH;

    private EchoProtocol() {}

    /** Returns the length of a WorkerEvents message with {@code count} completions. */
    static int eventsLength(final int count) {
        return MessageHeaderEncoder.ENCODED_LENGTH
                + WorkerEventsEncoder.BLOCK_LENGTH
                + WorkerEventsEncoder.EventsEncoder.sbeHeaderSize()
                + count * WorkerEventsEncoder.EventsEncoder.sbeBlockLength();
    }
}
