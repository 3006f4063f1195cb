package io.berth.node.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.berth.transport.DrainingSendEndpoint;
import io.berth.transport.SocketWaiter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Shortens each election by 0.1 s by repeating the SETUP frame of the new leader's log.
 *
 * <p>A follower joins the log when it receives a SETUP frame. The driver sends the first one before
 * any follower listens and the next one a fixed 100 ms later, so this class resends the frame in
 * between. Receivers that have joined ignore the duplicates.
 *
 * <p>This applies only to publications in manual control mode, that is, to the log. {@link #poll}
 * must be called on the driver's sender thread.
 */
public final class SetupRepeater implements SendChannelEndpointSupplier {
    /** The resend times, in milliseconds after the driver's own SETUP frame. */
    private static final long[] AFTER_MS = {2, 5, 10, 15, 20, 30, 40, 55, 70, 85};

    private final List<Endpoint> pending = new ArrayList<>();
    private final SocketWaiter waiter;

    /** The waiter belongs to the driver's thread, and is null if that thread polls. */
    public SetupRepeater(final SocketWaiter waiter) {
        this.waiter = waiter;
    }

    @Override
    public SendChannelEndpoint newInstance(
            final UdpChannel channel,
            final AtomicCounter statusIndicator,
            final MediaDriver.Context context) {
        return channel.isManualControlMode()
                ? new Endpoint(channel, statusIndicator, context)
                : new DrainingSendEndpoint(channel, statusIndicator, context, waiter);
    }

    /** Sends the frames that are due by the driver's clock, and returns their number. */
    int poll(final long nowNs) {
        int work = 0;
        for (int i = pending.size() - 1; i >= 0; i--) {
            final Endpoint endpoint = pending.get(i);
            work += endpoint.repeat(nowNs);
            if (!endpoint.isRepeating()) {
                pending.remove(i);
            }
        }
        return work;
    }

    /** Returns whether any resend is still scheduled. */
    boolean isPending() {
        return !pending.isEmpty();
    }

    /** Wraps an idle strategy so that it calls {@link #poll} whenever its thread idles. */
    public IdleStrategy pollingWhileIdle(final IdleStrategy strategy) {
        return new PollingIdleStrategy(strategy);
    }

    static boolean isSetup(final ByteBuffer frame) {
        final int position = frame.position();
        return frame.remaining() == SetupFlyweight.HEADER_LENGTH
                && typeOf(frame, position) == HeaderFlyweight.HDR_TYPE_SETUP;
    }

    private static int typeOf(final ByteBuffer frame, final int position) {
        final int at = position + HeaderFlyweight.TYPE_FIELD_OFFSET;
        return (frame.get(at) & 0xFF) | (frame.get(at + 1) & 0xFF) << Byte.SIZE;
    }

    private final class Endpoint extends DrainingSendEndpoint {
        private final ByteBuffer setup =
                ByteBuffer.allocateDirect(SetupFlyweight.HEADER_LENGTH)
                        .order(ByteOrder.LITTLE_ENDIAN);
        private final NanoClock clock;
        private long sentNs;
        private int next = AFTER_MS.length;

        Endpoint(
                final UdpChannel channel,
                final AtomicCounter statusIndicator,
                final MediaDriver.Context context) {
            super(channel, statusIndicator, context, waiter);
            clock = context.nanoClock();
        }

        @Override
        public int send(final ByteBuffer frame) {
            if (isSetup(frame)) {
                setup.clear();
                setup.put(frame.duplicate()).flip();
                sentNs = clock.nanoTime();
                if (!isRepeating()) {
                    pending.add(this);
                }
                next = 0;
            }
            return super.send(frame);
        }

        boolean isRepeating() {
            return next < AFTER_MS.length;
        }

        int repeat(final long nowNs) {
            if (!isRepeating() || nowNs - sentNs < TimeUnit.MILLISECONDS.toNanos(AFTER_MS[next])) {
                return 0;
            }
            next++;
            super.send(setup.duplicate());
            return 1;
        }

        @Override
        public void close() {
            next = AFTER_MS.length;
            super.close();
        }
    }

    private final class PollingIdleStrategy implements IdleStrategy {
        private final IdleStrategy strategy;

        PollingIdleStrategy(final IdleStrategy strategy) {
            this.strategy = strategy;
        }

        @Override
        public void idle(final int workCount) {
            strategy.idle(workCount + pollNow());
        }

        @Override
        public void idle() {
            if (pollNow() == 0) {
                strategy.idle();
            }
        }

        private int pollNow() {
            return pending.isEmpty() ? 0 : poll(System.nanoTime());
        }

        @Override
        public void reset() {
            strategy.reset();
        }
    }
}
