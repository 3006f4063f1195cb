package io.berth.transport;

import io.aeron.driver.media.UdpChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Waits for all sockets of a media driver at once, on the thread that runs the whole driver. The
 * driver's endpoints add and remove them ({@link DriverSetup#of}).
 *
 * <p>A socket with a datagram that nobody takes would end each wait at once. After some waits that
 * ended so for nothing such sockets are not waited for, for a moment.
 */
public final class SocketWaiter implements Waiter, AutoCloseable {
    /** So many waits in a row may end for a datagram without any work found after it. */
    static final int MOST_FRUITLESS = 16;

    /** So long a socket is left out. */
    static final long MUTED_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The longest wait that no datagram ends. */
    private static final long BLIND_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final long OFTEN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Selector selector;
    private final AtomicBoolean woken = new AtomicBoolean();
    private final Consumer<SelectionKey> onReady = this::onReady;
    private final List<SelectionKey> muted = new ArrayList<>();
    private final List<Cork> corked = new ArrayList<>();
    private Function<UdpChannel, CorkRule> corkRules = channel -> null;
    private ArrivalListener listener;
    private volatile boolean waiting;
    private volatile boolean blind;
    private boolean often;
    private long oftenUntilNs;
    private boolean fruitless;
    private int fruitlessWaits;
    private long mutedSinceNs;

    private SocketWaiter(final Selector selector) {
        this.selector = selector;
    }

    public static SocketWaiter open() {
        try {
            return new SocketWaiter(Selector.open());
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Before the driver is made. */
    public void listener(final ArrivalListener arrivals) {
        listener = arrivals;
    }

    /** Before the driver is made. @param rules gives that of a sender; null: nothing waits. */
    public void corkRules(final Function<UdpChannel, CorkRule> rules) {
        corkRules = rules;
    }

    CorkRule corkRule(final UdpChannel channel) {
        return corkRules.apply(channel);
    }

    /** It keeps something, which is to leave in time. On the driver's thread. */
    void watch(final Cork cork) {
        if (!corked.contains(cork)) {
            corked.add(cork);
        }
    }

    /** Sends what is due. @return how long the thread may wait for the rest, at most this. */
    private long pollCorks(final long mostNs) {
        long waitNs = mostNs;
        for (int i = corked.size() - 1; i >= 0; i--) {
            final Cork cork = corked.get(i);
            waitNs = cork.poll(System.nanoTime(), waitNs);
            if (cork.isEmpty()) {
                corked.remove(i);
            }
        }
        // No datagram would end a shorter wait.
        return Math.min(mostNs, Math.max(waitNs, OFTEN_NS));
    }

    /** Null: nobody wants to hear. */
    ArrivalListener listener() {
        return listener;
    }

    /** A channel that does not block. On the driver's thread. */
    void add(final DatagramChannel channel) {
        try {
            channel.register(selector, SelectionKey.OP_READ);
        } catch (final ClosedChannelException ignored) {
            // It has nothing to wait for.
        }
    }

    /** Before the channel is closed. On the driver's thread. */
    void remove(final DatagramChannel channel) {
        final SelectionKey key = channel.keyFor(selector);
        if (key != null) {
            key.cancel();
            release();
        }
    }

    /** A closed socket keeps its port for as long as a selector knows it. */
    void release() {
        if (selector.isOpen()) {
            try {
                selector.wakeup(); // Only one thread at a time can ask it.
                selector.selectNow(key -> {});
            } catch (final IOException ignored) {
                // The next wait does it.
            }
        }
    }

    /**
     * The driver has something to do at a time of its own: for a while waits are short. On the
     * driver's thread.
     */
    void lookOftenFor(final long durationNs) {
        often = true;
        oftenUntilNs = System.nanoTime() + durationNs;
    }

    /**
     * From now on waits are short: not all that is to be noticed wakes this, as sockets that were
     * not added, or the end of the thread. Any thread.
     */
    public void blind() {
        blind = true;
        wake();
    }

    @Override
    public void wake() {
        if (!woken.getAndSet(true) && waiting) {
            selector.wakeup();
        }
    }

    @Override
    public void worked() {
        pollCorks(0);
        fruitlessWaits = 0;
    }

    @Override
    public void await(final long mostNs) {
        final long longestNs = pollCorks(mostNs);
        if (!muted.isEmpty() && System.nanoTime() - mutedSinceNs >= MUTED_NS) {
            unmute();
        }
        often = often && System.nanoTime() - oftenUntilNs < 0;
        fruitless = false;
        waiting = true;
        try {
            if (!woken.get()) {
                select(often ? Math.min(longestNs, OFTEN_NS) : longestNs);
            }
        } finally {
            waiting = false;
            // With what was done before the call that set it.
            woken.getAndSet(false);
        }
        fruitlessWaits = fruitless ? fruitlessWaits + 1 : 0;
    }

    private void select(final long longestNs) {
        // A selector counts in milliseconds, and takes 0 for ever.
        final long longestMs = TimeUnit.NANOSECONDS.toMillis(longestNs);
        if (longestMs == 0 || blind) {
            LockSupport.parkNanos(this, Math.min(longestNs, BLIND_NS));
            return;
        }
        try {
            selector.select(onReady, longestMs);
        } catch (final IOException failure) {
            LockSupport.parkNanos(this, BLIND_NS);
        }
    }

    private void onReady(final SelectionKey key) {
        fruitless = true;
        if (fruitlessWaits >= MOST_FRUITLESS) {
            try {
                key.interestOps(0);
                muted.add(key);
                mutedSinceNs = System.nanoTime();
            } catch (final CancelledKeyException ignored) {
                // It is gone already.
            }
        }
    }

    private void unmute() {
        for (int i = muted.size() - 1; i >= 0; i--) {
            final SelectionKey key = muted.remove(i);
            try {
                key.interestOps(SelectionKey.OP_READ);
            } catch (final CancelledKeyException ignored) {
                // It was closed meanwhile.
            }
        }
    }

    /** After the driver. */
    @Override
    public void close() {
        try {
            selector.close();
        } catch (final IOException ignored) {
            // It is of no use any more in any case.
        }
    }
}
