package io.berth.link;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

/**
 * Serves links inside a duty cycle. A turn visits only those that are readable or have frames to
 * send, and lends them its buffers. Single-threaded, except where a method says otherwise.
 */
public final class LinkLoop implements AutoCloseable {
    /** The longest TLS record, with its header and room for any cipher's overhead. */
    static final int RECORD_LENGTH = 17 << 10;

    /** A thousand peers that send at once must not delay the heartbeats between nodes. */
    static final int MAX_LINKS_PER_POLL = 32;

    /** The longest time for which a frame waits for another one to share its packet. */
    static final long HOLD_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /**
     * The most that a tick adds to the running time, so that a pause of this process expires
     * nothing.
     */
    private static final long LONGEST_TICK_NS = TimeUnit.MILLISECONDS.toNanos(500);

    final LinkSelector selector;
    final ByteBuffer received = ByteBuffer.allocate(4 * RECORD_LENGTH);
    final ByteBuffer decrypted = ByteBuffer.allocate(2 * RECORD_LENGTH);
    final ByteBuffer encrypted = ByteBuffer.allocate(4 * RECORD_LENGTH);

    private final NanoClock clock;
    private final ErrorHandler errors;
    private final Set<Link> links = new LinkedHashSet<>();
    private final List<Link> snapshot = new ArrayList<>();
    private final List<Runnable> tickers = new ArrayList<>();
    private final ArrayDeque<Link> ready = new ArrayDeque<>();
    private final ArrayDeque<Link> unflushed = new ArrayDeque<>();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final List<Link> held = new ArrayList<>();
    private long heldSinceNs;
    private long tickedNs;
    private long runningNs;
    private boolean isPolling;
    private volatile boolean isClosed;

    /** {@code errors} receives what handlers throw. */
    public LinkLoop(final LinkSelector selector, final NanoClock clock, final ErrorHandler errors) {
        this.selector = selector;
        this.clock = clock;
        this.errors = errors;
        tickedNs = clock.nanoTime();
    }

    /** Passes on the frames that have arrived, and returns the work count. */
    public int poll() {
        if (isPolling || isClosed) {
            return 0;
        }
        isPolling = true;
        int work = 0;
        try {
            if (!links.isEmpty()) {
                selector.refresh();
            }
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
                work++;
            }
            for (int left = Math.min(ready.size(), MAX_LINKS_PER_POLL); left > 0; left--) {
                work += ready.remove().serve();
            }
            tickIfDue();
        } catch (final RuntimeException problem) {
            errors.onError(problem);
        } finally {
            isPolling = false;
        }
        return work;
    }

    /** Writes the frames that have been sent since the last call. */
    public void flush() {
        for (Link link = unflushed.poll(); link != null; link = unflushed.poll()) {
            link.flushQueued();
        }
    }

    /**
     * Writes the held frames if they are due. Returns the time until they are, at most {@code
     * mostNs}.
     */
    public long flushHeld(final long mostNs) {
        if (held.isEmpty()) {
            return mostNs;
        }
        final long leftNs = heldSinceNs + HOLD_NS - clock.nanoTime();
        if (leftNs > 0) {
            return Math.min(mostNs, leftNs);
        }
        while (!held.isEmpty()) {
            held.get(held.size() - 1).flushQueued();
        }
        return mostNs;
    }

    /** Returns whether {@link #poll} has something to do that no socket will announce. */
    public boolean hasWork() {
        return !isClosed && (!ready.isEmpty() || !tasks.isEmpty());
    }

    /** Returns the time for which this loop has been running, in steps of one tick. */
    public long runningNs() {
        return runningNs;
    }

    /** Runs the task about five times a second. */
    public void onTick(final Runnable task) {
        tickers.add(task);
    }

    private void tickIfDue() {
        final long elapsedNs = clock.nanoTime() - tickedNs;
        if (elapsedNs >= TICK_NS) {
            tickedNs += elapsedNs;
            runningNs += Math.min(elapsedNs, LONGEST_TICK_NS);
            snapshot.addAll(links);
            snapshot.forEach(Link::tick);
            snapshot.clear();
            for (int i = 0; i < tickers.size(); i++) {
                tickers.get(i).run();
            }
        }
    }

    /**
     * Runs the task in a later poll. It also runs, on any thread, if the loop is closed.
     * Thread-safe.
     */
    void execute(final Runnable task) {
        tasks.add(task);
        if (isClosed) {
            runRemainingTasks();
        } else {
            selector.wake();
        }
    }

    private synchronized void runRemainingTasks() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    void onOpened(final Link link) {
        links.add(link);
        LinkCounts.OPEN.add(1);
    }

    void onClosed(final Link link) {
        links.remove(link);
        LinkCounts.OPEN.add(-1);
    }

    void onReady(final Link link) {
        if (link.isBetweenNodes()) {
            ready.addFirst(link);
        } else {
            ready.addLast(link);
        }
    }

    void onHeld(final Link link) {
        if (held.isEmpty()) {
            heldSinceNs = clock.nanoTime();
        }
        held.add(link);
    }

    void onReleased(final Link link) {
        held.remove(held.lastIndexOf(link));
    }

    void onUnflushed(final Link link) {
        unflushed.add(link);
    }

    /** Writes what it can without waiting, and closes all links. Their handlers are not told. */
    @Override
    public void close() {
        flush();
        isClosed = true;
        List.copyOf(links).forEach(link -> link.close("this process has stopped"));
        runRemainingTasks();
    }
}
