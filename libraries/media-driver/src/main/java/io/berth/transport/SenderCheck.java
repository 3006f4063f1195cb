package io.berth.transport;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets only the admitted users of this machine open a stream to a port of a local cluster.
 *
 * <p>A stream begins with a SETUP frame, whose source must be a socket of such a user. A program
 * may send under another socket's loopback address, but cannot receive there. The frame therefore
 * waits until its source has returned a random number in a round-trip measurement, to which every
 * Aeron publication responds. Other frames need the stream's random IDs, and are not checked. Runs
 * on the driver's receiver thread.
 */
final class SenderCheck {
    /** A sender whose frame is dropped repeats it after 100 ms. */
    private static final int MAX_WAITING = 1_024;

    private static final SecureRandom RANDOM = new SecureRandom();

    private final Function<InetSocketAddress, CompletableFuture<Boolean>> isAdmitted;
    private final Endpoint endpoint;
    private final Map<Long, Held> waiting = new LinkedHashMap<>();
    private final RttMeasurementFlyweight response = new RttMeasurementFlyweight();

    /** A SETUP frame, with its source and the index of the transport that has received it. */
    record Opening(SetupFlyweight frame, InetSocketAddress source, int transportIndex) {}

    private record Held(Opening opening, CompletableFuture<Boolean> isAdmitted) {}

    /** The channel endpoint that is guarded. */
    interface Endpoint {
        /** Asks the stream's publication to return this number. */
        void challenge(Opening opening, long number);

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
        return type != HeaderFlyweight.HDR_TYPE_RTTM || !release(datagram);
    }

    private void hold(
            final UnsafeBuffer datagram, final InetSocketAddress source, final int transportIndex) {
        if (waiting.size() == MAX_WAITING) {
            waiting.remove(waiting.keySet().iterator().next());
        }
        final SetupFlyweight frame = new SetupFlyweight();
        frame.wrap(new byte[SetupFlyweight.HEADER_LENGTH]);
        frame.putBytes(0, datagram, 0, SetupFlyweight.HEADER_LENGTH);
        final Opening opening = new Opening(frame, source, transportIndex);
        final long number = RANDOM.nextLong();
        // The look-up takes milliseconds. Begun now, one serves all the streams that open together.
        waiting.put(number, new Held(opening, isAdmitted.apply(source)));
        endpoint.challenge(opening, number);
    }

    private boolean release(final UnsafeBuffer datagram) {
        response.wrap(datagram);
        final long number = response.echoTimestampNs();
        final Held proven = waiting.get(number);
        if (proven == null) {
            return false;
        }
        if (!proven.isAdmitted.isDone()) {
            // Waiting would stop the driver. The next response brings this thread back here.
            endpoint.challenge(proven.opening, number);
        } else if (waiting.remove(number).isAdmitted.join()) {
            endpoint.open(proven.opening);
        }
        return true;
    }
}
