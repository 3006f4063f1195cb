package io.berth.transport;

import io.aeron.driver.media.UdpChannel;
import io.berth.link.DatagramLinks;
import io.berth.link.LinkLoop;
import io.berth.link.LinkSelector;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Blocks a single-threaded media driver until one of its sockets is readable. The driver's
 * endpoints register the sockets. A socket whose datagrams nobody reads would cause a busy loop, so
 * it is muted briefly after repeated wake-ups without work.
 */
public final class SocketWaiter implements Waiter, AutoCloseable {
    /** The number of consecutive wake-ups without work after which a socket is muted. */
    static final int MAX_FRUITLESS = 16;

    /** How long a muted socket is excluded from the selector. */
    static final long MUTED_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** The longest wait if an arriving datagram cannot interrupt it. */
    private static final long BLIND_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final long OFTEN_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Selector selector;
    private final AtomicBoolean woken = new AtomicBoolean();
    private final Consumer<SelectionKey> onReady = this::onReady;
    private final Consumer<SelectionKey> markReadable = this::markReadable;
    private final boolean tellsReadable;
    private final List<SelectionKey> muted = new ArrayList<>();
    private final List<Cork> corked = new ArrayList<>();
    private final ArrayDeque<SendBurst> bursts = new ArrayDeque<>();
    private final List<LinkLoop> loops = new ArrayList<>();
    private Function<UdpChannel, CorkRule> corkRules = channel -> null;
    private ArrivalListener listener;
    private DatagramBatch batch;
    private DatagramLinks links;
    private volatile boolean waiting;
    private volatile boolean blind;
    private boolean often;
    private long oftenUntilNs;
    private boolean fruitless;
    private int fruitlessWaits;
    private long mutedSinceNs;
    private long selections;
    private boolean hasNewSocket;

    /** Whether the current turn is a borrowed one that no datagram has caused. */
    private boolean isWithoutNews;

    private SocketWaiter(final Selector selector, final boolean tellsReadable) {
        this.selector = selector;
        this.tellsReadable = tellsReadable;
    }

    public static SocketWaiter open() {
        return open(DriverSetup.readsOnlyReadableSockets());
    }

    /** If {@code tellsReadable}, the driver uses {@link #mayBeReadable} instead of selecting. */
    static SocketWaiter open(final boolean tellsReadable) {
        try {
            return new SocketWaiter(Selector.open(), tellsReadable);
        } catch (final IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** Sets the listener. Must be called before the driver is created. */
    public void listener(final ArrivalListener arrivals) {
        listener = arrivals;
    }

    /** Sets the rule for each send channel (null for no corking), before the driver is created. */
    public void corkRules(final Function<UdpChannel, CorkRule> rules) {
        corkRules = rules;
    }

    /**
     * Returns a loop for links that this waiter's thread serves. Call it before that thread waits.
     */
    public LinkLoop newLinkLoop(final ErrorHandler errors) {
        final LinkLoop loop = new LinkLoop(new LoopSelector(), SystemNanoClock.INSTANCE, errors);
        loops.add(loop);
        return loop;
    }

    /**
     * Makes the driver's endpoints use these links. Must be called before the driver is created.
     */
    public void links(final DatagramLinks ofDriver) {
        links = ofDriver;
    }

    /** Returns the links of the driver, or null if it uses only UDP. */
    public DatagramLinks links() {
        return links;
    }

    CorkRule corkRule(final UdpChannel channel) {
        return corkRules.apply(channel);
    }

    /** Tracks a cork that holds data, to flush it on time. Called on the driver's thread. */
    void watch(final Cork cork) {
        if (!corked.contains(cork)) {
            corked.add(cork);
        }
    }

    /** Runs the burst after the current duty cycle. Called on the driver's thread. */
    void schedule(final SendBurst burst) {
        bursts.add(burst);
    }

    /** Returns the batch that the bursts use in turn. Called on the driver's thread. */
    DatagramBatch batch() {
        if (batch == null) {
            batch = new DatagramBatch();
        }
        return batch;
    }

    /** See {@link DatagramBatch#retry}. Called on the driver's thread. */
    boolean retryBatch() {
        return batch != null && batch.retry();
    }

    /**
     * Flushes a blocked batch and the corks that are due. Returns the time until the next, at most
     * {@code mostNs}.
     */
    private long pollCorks(final long mostNs) {
        long waitNs = retryBatch() ? 0 : mostNs;
        for (int i = corked.size() - 1; i >= 0; i--) {
            final Cork cork = corked.get(i);
            waitNs = cork.poll(System.nanoTime(), waitNs);
            if (cork.isEmpty()) {
                corked.remove(i);
            }
        }
        for (int i = 0; i < loops.size(); i++) {
            loops.get(i).flush();
            waitNs = loops.get(i).flushHeld(waitNs);
        }
        // A wait under 1 ms would park, and datagrams could not interrupt it.
        return Math.min(mostNs, Math.max(waitNs, OFTEN_NS));
    }

    /** Returns the listener, or null if none is set. */
    ArrivalListener listener() {
        return listener;
    }

    /** Registers a non-blocking channel. Called on the driver's thread. */
    WatchedSocket add(final DatagramChannel channel) {
        final WatchedSocket socket = new WatchedSocket();
        try {
            channel.register(selector, SelectionKey.OP_READ, socket);
            hasNewSocket = true;
        } catch (final ClosedChannelException ignored) {
            // A closed channel needs no watching.
        }
        return socket;
    }

    /**
     * Returns whether the socket is worth reading. The driver asks once per socket and duty cycle,
     * so a repeated query signals a new cycle and triggers one select for all sockets.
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

    private void markReadable(final SelectionKey key) {
        final WatchedSocket socket = socketOf(key);
        if (socket.onReady == null) {
            socket.isReadable = true;
            isWithoutNews = false;
        } else {
            socket.onReady.run();
        }
    }

    private void selectNow(final Consumer<SelectionKey> action) {
        // The driver's sender runs before its receiver, whose search must not delay the frames.
        if (links != null) {
            links.loop().flush();
        }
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

    /** Returns the selector's epoll descriptor, or -1 if there is none or the JDK hides it. */
    int descriptor() {
        try {
            final Field descriptor = selector.getClass().getDeclaredField("epfd");
            descriptor.setAccessible(true);
            return descriptor.getInt(selector);
        } catch (final ReflectiveOperationException | RuntimeException hidden) {
            return -1;
        }
    }

    /** Replaces {@link #await} for a thread that watches the {@link #descriptor} itself. */
    void beginTurn(final boolean isReadable) {
        isWithoutNews = muted.isEmpty();
        if (isReadable || !muted.isEmpty()) {
            unmuteIfDue();
            fruitless = false;
            selectNow(onReady);
            fruitlessWaits = fruitless ? fruitlessWaits + 1 : 0;
        } else {
            selections++; // no select needed: new datagrams make the descriptor readable
        }
    }

    /** Whether the driver has nothing to read or to send in this turn. */
    boolean isCalm() {
        return isWithoutNews
                && !often
                && !blind
                && corked.isEmpty()
                && (links == null || !links.loop().hasWork());
    }

    /**
     * Ends a turn without work, after which the thread only watches the {@link #descriptor}.
     *
     * @return the time until the driver needs a turn, at most the given one.
     */
    long endTurn(final long mostNs) {
        long untilNs = untilDueNs(mostNs);
        if (hasNewSocket) {
            hasNewSocket = false;
            selectNow(markReadable); // the JDK adds a socket to epoll only in a select
            untilNs = untilDueNs(mostNs);
        }
        isWithoutNews = false;
        return untilNs;
    }

    /** Sends what is due. Returns the time until the driver needs a turn, at most the given one. */
    private long untilDueNs(final long mostNs) {
        long longestNs = pollCorks(mostNs);
        for (int i = 0; i < loops.size(); i++) {
            longestNs = loops.get(i).hasWork() ? 0 : longestNs;
        }
        often = often && System.nanoTime() - oftenUntilNs < 0;
        return Math.min(longestNs, blind ? BLIND_NS : often ? OFTEN_NS : longestNs);
    }

    /** Deregisters a channel before it is closed. Called on the driver's thread. */
    void remove(final DatagramChannel channel) {
        final SelectionKey key = channel.keyFor(selector);
        if (key != null) {
            key.cancel();
            release();
        }
    }

    /** Deregisters closed sockets, which keep their ports until the selector has dropped them. */
    void release() {
        if (selector.isOpen()) {
            try {
                selector.wakeup(); // only one thread can select at a time
                selector.selectNow(key -> {});
            } catch (final IOException ignored) {
                // The next select deregisters the socket.
            }
        }
    }

    /** Limits waits to 1 ms for a while, for the driver's timers. Driver's thread only. */
    void lookOftenFor(final long durationNs) {
        often = true;
        oftenUntilNs = System.nanoTime() + durationNs;
    }

    /** Permanently limits waits to 0.1 ms, for events that cannot wake this. Thread-safe. */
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
        isWithoutNews = false;
        while (!bursts.isEmpty()) {
            bursts.remove().run();
        }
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
            // The atomic read makes the waker's earlier writes visible.
            woken.getAndSet(false);
        }
        fruitlessWaits = fruitless ? fruitlessWaits + 1 : 0;
    }

    private void select(final long longestNs) {
        // A selector's timeout is in milliseconds, and 0 means forever.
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
        markReadable(key);
        if (socketOf(key).onReady != null) {
            return;
        }
        fruitless = true;
        if (fruitlessWaits >= MAX_FRUITLESS) {
            try {
                key.interestOps(0);
                muted.add(key);
                socketOf(key).isMuted = true;
                mutedSinceNs = System.nanoTime();
            } catch (final CancelledKeyException ignored) {
                // The socket has been closed.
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
                // The socket was closed while muted.
            }
        }
    }

    /** Must be called after the media driver is closed. */
    @Override
    public void close() {
        CloseHelper.quietClose(links);
        CloseHelper.quietCloseAll(loops);
        CloseHelper.quietClose(selector);
    }

    private final class LoopSelector implements LinkSelector {
        private long askedAfter = -1;

        @Override
        public SelectionKey register(final SocketChannel channel, final Runnable task)
                throws ClosedChannelException {
            final WatchedSocket socket = new WatchedSocket();
            socket.onReady = task;
            hasNewSocket = true;
            return channel.register(selector, SelectionKey.OP_READ, socket);
        }

        @Override
        public void refresh() {
            if (askedAfter == selections) {
                selectNow(markReadable);
            }
            askedAfter = selections;
        }

        @Override
        public void onKeyChanged() {
            hasNewSocket = true;
        }

        /** An event loop that has borrowed the cycle sees only the selector's descriptor. */
        @Override
        public void wake() {
            woken.set(true);
            selector.wakeup();
        }
    }
}
