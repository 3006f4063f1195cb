package io.berth.transport;

import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_NAK;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_PAD;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SM;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.NanoClock;

/**
 * Makes the cost of a node's duty cycle follow its active sessions. Aeron visits every stream in
 * every cycle, which takes milliseconds with a thousand sessions.
 *
 * <p>With many streams, Aeron's whole cycle runs only every {@link #SWEEP_NS}. The cycles in
 * between visit the streams that are awake: those between members, and those of sessions that have
 * just had a frame or an offer. They never change Aeron's lists, so a missed wake-up only delays a
 * stream until the next sweep. Methods belong to the driver's thread unless they say otherwise.
 */
public final class ActiveStreams {
    /** The longest time for which a resting stream is not visited, while cycles run. */
    public static final long SWEEP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** With up to this many streams, Aeron's cycle is cheap enough. */
    public static final int FEW_STREAMS = 64;

    /** Long enough for the subscriber to read what has arrived, and for the NAK of a gap. */
    private static final long IMAGE_AWAKE_NS = TimeUnit.MILLISECONDS.toNanos(3);

    /** The consensus module does not announce its offers, which are the steps of a login. */
    private static final long NEW_PUBLICATION_AWAKE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The number of bits by which other threads name a stream. Collisions only cost a visit. */
    private static final int BUCKETS = 4_096;

    /** Status messages and NAKs have the stream's ID at the same offset. */
    private static final int CONTROL_STREAM_ID_OFFSET = 12;

    private final int ingressStreamId;
    private final StreamSet<NetworkPublication> publications;
    private final StreamSet<PublicationImage> images;
    private final AtomicLongArray offered = new AtomicLongArray(BUCKETS / Long.SIZE);
    private final AtomicBoolean hasOffers = new AtomicBoolean();
    private final Set<Integer> silentIds = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean endsSilence = new AtomicBoolean();
    private final Set<NetworkPublication> silent = new HashSet<>();
    private IntConsumer ingressListener = sessionId -> {};
    private DriverSteps steps;

    /** Images of this stream may rest, and so may the publications whose channel is accepted. */
    public ActiveStreams(final int ingressStreamId, final Predicate<String> isOfSession) {
        this.ingressStreamId = ingressStreamId;
        publications =
                new StreamSet<>(
                        publication -> bucketOf(publication.streamId()),
                        publication -> isOfSession.test(publication.channel()),
                        this::onAdded,
                        silent::remove);
        images =
                new StreamSet<>(
                        PublicationImage::sessionId,
                        image -> image.streamId() == ingressStreamId,
                        image -> {},
                        image -> {});
    }

    /** Returns the invoker to use instead of the driver's own. */
    public AgentInvoker invokerOf(final MediaDriver driver) {
        final MediaDriver.Context context = driver.context();
        steps = new DriverSteps(context);
        final AgentInvoker invoker =
                new AgentInvoker(context.countedErrorHandler(), null, new Cycle(driver));
        invoker.start();
        return invoker;
    }

    /** Returns whether there are so many streams that idle ones rest. */
    public boolean areMany() {
        return publications.size() + images.size() > FEW_STREAMS;
    }

    /**
     * Sets who gets the Aeron session ID of each data frame of the ingress, if {@link #areMany}.
     */
    public void ingressListener(final IntConsumer listener) {
        ingressListener = listener;
    }

    /** Wakes the stream of a frame that has arrived; see {@link ArrivalListener#onFrame}. */
    public void onFrame(final DirectBuffer frame, final int length) {
        if (!areMany() || length < NakFlyweight.HEADER_LENGTH) {
            return;
        }
        final int type = frame.getShort(FrameDescriptor.TYPE_OFFSET, LITTLE_ENDIAN);
        if (type == HDR_TYPE_SM || type == HDR_TYPE_NAK) {
            publications.wake(bucketOf(frame.getInt(CONTROL_STREAM_ID_OFFSET, LITTLE_ENDIAN)), 0);
        } else if ((type == HDR_TYPE_DATA || type == HDR_TYPE_PAD)
                && frame.getInt(DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET, LITTLE_ENDIAN)
                        == ingressStreamId) {
            final int sessionId =
                    frame.getInt(DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET, LITTLE_ENDIAN);
            wakeImage(sessionId);
            if (frame.getInt(0) != 0) { // a heartbeat has no length
                ingressListener.accept(sessionId);
            }
        }
    }

    /** Wakes an image of the ingress, for example because its subscriber has made room. */
    public void wakeImage(final int sessionId) {
        images.wake(sessionId, IMAGE_AWAKE_NS);
    }

    /** Wakes the publications of a stream, after an offer to it. Thread safe. */
    public void onOffer(final int streamId) {
        final int bucket = bucketOf(streamId);
        offered.getAndAccumulate(bucket / Long.SIZE, 1L << bucket, (bits, bit) -> bits | bit);
        hasOffers.set(true);
    }

    /** Sets whether publications that are added to this stream later send nothing. Thread safe. */
    public void silence(final int streamId, final boolean isSilent) {
        if (isSilent) {
            silentIds.add(streamId);
        } else {
            silentIds.remove(streamId);
        }
    }

    /** Lets all silent publications connect. Thread safe. */
    public void endSilence() {
        silentIds.clear();
        endsSilence.set(true);
    }

    private void onAdded(final NetworkPublication publication) {
        if (silentIds.contains(publication.streamId())) {
            steps.postponeSetup(publication);
            silent.add(publication);
        }
    }

    private static int bucketOf(final int streamId) {
        return Hashing.hash(streamId, BUCKETS - 1);
    }

    private void wakeOffered() {
        if (!hasOffers.get() || !hasOffers.getAndSet(false)) {
            return;
        }
        for (int word = 0; word < offered.length(); word++) {
            long bits = offered.get(word) == 0 ? 0 : offered.getAndSet(word, 0);
            for (; bits != 0; bits &= bits - 1) {
                publications.wake(word * Long.SIZE + Long.numberOfTrailingZeros(bits), 0);
            }
        }
    }

    private final class Cycle implements Agent {
        private final AgentInvoker whole;
        private final NanoClock clock;
        private final ToIntFunction<NetworkPublication> send = steps::send;
        private final ToIntFunction<PublicationImage> acknowledge = steps::acknowledge;
        private long sweptNs;

        Cycle(final MediaDriver driver) {
            whole = driver.sharedAgentInvoker();
            clock = driver.context().nanoClock();
            sweptNs = clock.nanoTime();
        }

        @Override
        public int doWork() {
            if (whole.isClosed()) {
                throw new AgentTerminationException("the media driver has stopped");
            }
            final long nowNs = clock.nanoTime();
            publications.follow(steps.publications(), NEW_PUBLICATION_AWAKE_NS);
            images.follow(steps.images(), IMAGE_AWAKE_NS);
            if (endsSilence.get() && endsSilence.getAndSet(false)) {
                silent.forEach(steps::resumeSetup);
                silent.clear();
                return sweep(nowNs);
            }
            if (!areMany() || nowNs - sweptNs >= SWEEP_NS) {
                return sweep(nowNs);
            }
            steps.begin(nowNs);
            wakeOffered();
            // The conductor comes last, because it may free a stream.
            return publications.visit(send, nowNs)
                    + steps.receive()
                    + images.visit(acknowledge, nowNs)
                    + steps.conduct();
        }

        private int sweep(final long nowNs) {
            final int work = whole.invoke();
            // Counting from the end leaves time for other work, however long a sweep takes.
            sweptNs = areMany() ? clock.nanoTime() : nowNs;
            return work;
        }

        @Override
        public String roleName() {
            return "active-streams";
        }
    }
}
