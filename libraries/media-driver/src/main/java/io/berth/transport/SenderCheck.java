package io.berth.transport;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets only the admitted users of this machine open a stream to a port of a local cluster.
 *
 * <p>A stream begins with a SETUP frame, whose source must be a socket of such a user. A program
 * may send under another socket's loopback address, but cannot receive there. The frame therefore
 * waits until its source has returned a random number in a round-trip measurement, to which every
 * Aeron publication responds. The number is sent only once the socket's owner is known and
 * admitted. Other frames need the stream's random IDs, and are not checked. Runs on the driver's
 * receiver thread.
 */
final class SenderCheck {
    /** A sender whose frame is dropped repeats it after 100 ms. */
    private static final int MAX_WAITING = 1_024;

    /** A driver ignores a repeated response, because it is for another receiver. */
    private static final long NO_RECEIVER = -1;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Function<InetSocketAddress, CompletableFuture<Boolean>> isAdmitted;
    private final Endpoint endpoint;
    private final Map<Stream, Held> waiting = new LinkedHashMap<>();
    private final RttMeasurementFlyweight response = new RttMeasurementFlyweight();

    /** A SETUP frame, with its source and the index of the transport that has received it. */
    record Opening(SetupFlyweight frame, InetSocketAddress source, int transportIndex) {}

    private record Stream(InetSocketAddress source, int sessionId, int streamId) {}

    private record Held(Opening opening, long number, CompletableFuture<Boolean> isAdmitted) {}

    /** The channel endpoint that is guarded. */
    interface Endpoint {
        /** Returns what sends a datagram to the stream's source, on any thread. */
        Consumer<ByteBuffer> senderTo(Opening opening);

        void open(Opening opening);
    }

    SenderCheck(
            final Function<InetSocketAddress, CompletableFuture<Boolean>> isAdmitted,
            final Endpoint endpoint) {
        this.isAdmitted = isAdmitted;
        this.endpoint = endpoint;
    }

    /** Returns whether the driver should process this well-formed datagram now. */
    boolean passes(
            final UnsafeBuffer datagram, final InetSocketAddress source, final int transportIndex) {
        final int type = FrameDescriptor.frameType(datagram, 0);
        if (type == HeaderFlyweight.HDR_TYPE_SETUP) {
            hold(datagram, source, transportIndex);
            return false;
        }
        return type != HeaderFlyweight.HDR_TYPE_RTTM || !release(datagram, source);
    }

    private void hold(
            final UnsafeBuffer datagram, final InetSocketAddress source, final int transportIndex) {
        final SetupFlyweight frame = new SetupFlyweight();
        frame.wrap(new byte[SetupFlyweight.HEADER_LENGTH]);
        frame.putBytes(0, datagram, 0, SetupFlyweight.HEADER_LENGTH);
        final Opening opening = new Opening(frame, source, transportIndex);
        final Stream stream = new Stream(source, frame.sessionId(), frame.streamId());
        final Held earlier = waiting.get(stream);
        if (earlier != null && !earlier.isAdmitted.isDone()) {
            waiting.put(stream, new Held(opening, earlier.number, earlier.isAdmitted));
            return;
        }
        if (earlier == null && waiting.size() == MAX_WAITING) {
            waiting.remove(waiting.keySet().iterator().next());
        }

        // Keep the number, because a busy sender responds late. Look the owner up again, because
        // another user may have taken the port.
        final Held held =
                new Held(
                        opening,
                        earlier == null ? RANDOM.nextLong() : earlier.number,
                        isAdmitted.apply(source));
        waiting.put(stream, held);
        final Consumer<ByteBuffer> sender = endpoint.senderTo(opening);
        held.isAdmitted.thenAccept(
                admits -> {
                    if (admits) {
                        sender.accept(challenge(stream, held.number));
                    }
                });
    }

    private static ByteBuffer challenge(final Stream stream, final long number) {
        final ByteBuffer bytes = ByteBuffer.allocate(RttMeasurementFlyweight.HEADER_LENGTH);
        new RttMeasurementFlyweight(bytes)
                .sessionId(stream.sessionId)
                .streamId(stream.streamId)
                .echoTimestampNs(number)
                .receiverId(NO_RECEIVER)
                .flags(RttMeasurementFlyweight.REPLY_FLAG)
                .headerType(HeaderFlyweight.HDR_TYPE_RTTM)
                .frameLength(bytes.capacity());
        return bytes;
    }

    private boolean release(final UnsafeBuffer datagram, final InetSocketAddress source) {
        response.wrap(datagram);
        final Stream stream = new Stream(source, response.sessionId(), response.streamId());
        final Held held = waiting.get(stream);
        if (held == null || held.number != response.echoTimestampNs()) {
            return false;
        }
        waiting.remove(stream);
        endpoint.open(held.opening);
        return true;
    }
}
