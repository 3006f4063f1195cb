package io.berth.transport;

import io.aeron.driver.media.UdpChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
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
    static final int MAX_FRUITLESS = 16;

    /** So long a socket is left out. */
    static final long MUTED_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The longest wait that no datagram ends. */
    private static final long BLIND_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final long OFTEN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Selector selector;
    private final AtomicBoolean woken = new AtomicBoolean();
    private final Consumer<SelectionKey> onReady = this::onReady;
    private final Consumer<SelectionKey> markReadable = key -> socketOf(key).isReadable = true;
    private final boolean tellsReadable;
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
    private long selections;
    private boolean hasNewSocket;

    private SocketWaiter(final Selector selector, final boolean tellsReadable) {
        this.selector = selector;
        this.tellsReadable = tellsReadable;
    }

    public static SocketWaiter open() {
        return open(DriverSetup.readsOnlyReadableSockets());
    }

    /**
     * @param tellsReadable whether the driver asks about each socket, and makes no selection
     *     itself.
     */
    static SocketWaiter open(final boolean tellsReadable) {
        try {
            return new SocketWaiter(Selector.open(), tellsReadable);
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
    WatchedSocket add(final DatagramChannel channel) {
        final WatchedSocket socket = new WatchedSocket();
        try {
            channel.register(selector, SelectionKey.OP_READ, socket);
            hasNewSocket = true;
        } catch (final ClosedChannelException ignored) {
            // It has nothing to wait for.
        }
        return socket;
    }

    /**
     * Returns whether a read of the socket is worth its system call. The driver asks about each
     * socket once in a cycle. So a second question about a socket begins a new cycle, for which one
     * selection looks at all sockets.
     */
    boolean mayBeReadable(final WatchedSocket socket) {
        if (!tellsReadable || socket.isReadable || socket.isMuted) {
            return true;
        }
        if (socket.askedAfter == selections) {
            selectNow(markReadable);
        }
        socket.askedAfter = selections;
        return socket.isReadable;
    }

    private void selectNow(final Consumer<SelectionKey> action) {
        selections++;
        try {
            selector.selectNow(action);
        } catch (final IOException ignored) {
            // The next cycle selects again.
        }
    }

    private static WatchedSocket socketOf(final SelectionKey key) {
        return (WatchedSocket) key.attachment();
    }

    /** Returns the descriptor of its epoll instance, or -1 if it has none or the JDK hides it. */
    int descriptor() {
        try {
            final Field descriptor = selector.getClass().getDeclaredField("epfd");
            descriptor.setAccessible(true);
            return descriptor.getInt(selector);
        } catch (final ReflectiveOperationException | RuntimeException hidden) {
            return -1;
        }
    }

    /**
     * Takes the place of {@link #await} for a thread that watches the {@link #descriptor}.
     *
     * @param isReadable whether the descriptor is readable.
     */
    void beginTurn(final boolean isReadable) {
        if (isReadable || !muted.isEmpty()) {
            unmuteIfDue();
            fruitless = false;
            selectNow(onReady);
            fruitlessWaits = fruitless ? fruitlessWaits + 1 : 0;
        } else {
            selections++; // The descriptor will tell of what has arrived since.
        }
    }

    /**
     * Ends a turn without work, after which the thread only watches the {@link #descriptor}.
     *
     * @return the time until the driver needs a turn, at most the given one.
     */
    long endTurn(final long mostNs) {
        if (hasNewSocket) {
            hasNewSocket = false;
            selectNow(markReadable); // Only a selection tells the kernel of it.
        }
        return untilDueNs(mostNs);
    }

    /** Sends what is due. Returns the time until the driver needs a turn, at most the given one. */
    private long untilDueNs(final long mostNs) {
        final long longestNs = pollCorks(mostNs);
        often = often && System.nanoTime() - oftenUntilNs < 0;
        return Math.min(longestNs, blind ? BLIND_NS : often ? OFTEN_NS : longestNs);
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
        final long longestNs = untilDueNs(mostNs);
        unmuteIfDue();
        fruitless = false;
        waiting = true;
        try {
            if (!woken.get()) {
                select(longestNs);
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
        if (longestMs == 0) {
            LockSupport.parkNanos(this, Math.min(longestNs, BLIND_NS));
            return;
        }
        selections++;
        try {
            selector.select(onReady, longestMs);
        } catch (final IOException failure) {
            LockSupport.parkNanos(this, BLIND_NS);
        }
    }

    private void onReady(final SelectionKey key) {
        socketOf(key).isReadable = true;
        fruitless = true;
        if (fruitlessWaits >= MAX_FRUITLESS) {
            try {
                key.interestOps(0);
                muted.add(key);
                socketOf(key).isMuted = true;
                mutedSinceNs = System.nanoTime();
            } catch (final CancelledKeyException ignored) {
                // It is gone already.
            }
        }
    }

    private void unmuteIfDue() {
        if (muted.isEmpty() || System.nanoTime() - mutedSinceNs < MUTED_NS) {
            return;
        }
        for (int i = muted.size() - 1; i >= 0; i--) {
            final SelectionKey key = muted.remove(i);
            socketOf(key).isMuted = false;
            try {
                key.interestOps(SelectionKey.OP_READ);
            } catch (final CancelledKeyException ignored) {
                // It was closed meanwhile.
            }
        }
    }

    /** Must be called after the media driver is closed. */
    @Override
    public void close() {
        try {
            selector.close();
        } catch (final IOException ignored) {
            // It is of no use any more in any case.
        }
    }
}
