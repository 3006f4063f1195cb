package io.berth.client.transport;

import io.aeron.Image;
import io.aeron.ReservedValueSupplier;
import io.berth.config.AddressList;
import io.berth.schemas.payload.RunDecoder;
import io.berth.tls.LinkSettings;
import io.berth.wire.PayloadLimits;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * The Aeron channels between clients and workers ("Payload stream" in
 * docs/internals/protocol/client.md). A worker's endpoint is an IP literal and a port for payloads.
 * Its responses use a response channel whose control port is the next higher one.
 */
public final class PayloadChannels {
    /** The stream id for Run and ResultAck messages, from client to worker. */
    public static final int RUN_STREAM_ID = 11;

    /** The stream id for Result, RunStatus and RunRefused messages, from worker to client. */
    public static final int ANSWER_STREAM_ID = 12;

    /** The maximum length of a message in bytes, including its header, fields and attributes. */
    public static final int MAX_MESSAGE_LENGTH = PayloadLimits.INLINE + 8_192;

    /** The Aeron term length in bytes. A message can be at most an eighth of it. */
    public static final int TERM_LENGTH = 1024 * 1024;

    /**
     * The initial term id of a stream whose sender supports schema version 2. It tells each side
     * the other's version before the first message, and is invisible to version 1, whose ids are
     * random.
     */
    private static final int VERSION_2_TERM_ID = 0x42525402;

    /** A worker states its schema version in the reserved value of each frame. */
    public static final ReservedValueSupplier WORKER_VERSION =
            (buffer, offset, length) -> RunDecoder.SCHEMA_VERSION;

    private PayloadChannels() {}

    /** Returns the schema version that the stream's sender supports. */
    public static int versionOf(final Image image) {
        return image.initialTermId() == VERSION_2_TERM_ID ? 2 : 1;
    }

    private static String terms(final StreamPair pair) {
        return "|term-length="
                + pair.termLength
                + "|init-term-id="
                + VERSION_2_TERM_ID
                + "|term-id="
                + VERSION_2_TERM_ID
                + "|term-offset=0";
    }

    /** Returns the channel that a worker subscribes to, on {@link StreamPair#toWorker}. */
    public static String runSubscription(final String endpoint) {
        return "aeron:udp?endpoint=" + endpoint;
    }

    /** Returns the channel that a client publishes to, on {@link StreamPair#toWorker}. */
    public static String runPublication(
            final StreamPair pair,
            final String endpoint,
            final long answerSubscriptionRegistrationId) {
        return "aeron:udp?endpoint="
                + endpoint
                + terms(pair)
                + "|response-correlation-id="
                + answerSubscriptionRegistrationId;
    }

    /** Returns the channel of {@link StreamPair#toClient}; a client subscribes before it sends. */
    public static String answerSubscription(final String endpoint) {
        return "aeron:udp?control-mode=response|control=" + answerControl(endpoint);
    }

    /** Returns the channel on which a worker responds to the client behind a Run image. */
    public static String answerPublication(
            final StreamPair pair, final String endpoint, final Image runs) {
        return "aeron:udp?control-mode=response|control="
                + answerControl(endpoint)
                + terms(pair)
                + FrameLengths.inResponseTo(runs.mtuLength())
                + "|response-correlation-id="
                + runs.correlationId();
    }

    /**
     * Returns a channel that carries nothing, but keeps a worker's second port open for probes
     * while it has no caller.
     */
    public static String answerPlaceholder(final String endpoint) {
        return answerSubscription(endpoint) + "|response-correlation-id=prototype";
    }

    /** Returns the control address of a worker's responses: its endpoint's port plus one. */
    public static String answerControl(final String endpoint) {
        final int colon = endpoint.lastIndexOf(':');
        return endpoint.substring(0, colon + 1)
                + (Integer.parseInt(endpoint.substring(colon + 1)) + 1);
    }

    /** Returns the TCP address at which the worker with this endpoint accepts links. */
    public static InetSocketAddress linkAddress(final String endpoint) throws IOException {
        final int colon = endpoint.lastIndexOf(':');
        final InetAddress host = AddressList.literal(endpoint.substring(0, colon));
        final int port = Integer.parseInt(endpoint.substring(colon + 1)) + LinkSettings.PORT_OFFSET;
        if (host == null || port > 65_535) {
            throw new IOException(
                    endpoint
                            + " is no IP address with a port up to "
                            + (65_535 - LinkSettings.PORT_OFFSET));
        }
        return new InetSocketAddress(host, port);
    }
}
