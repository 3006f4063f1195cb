package io.berth.transport;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.LangUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The duty cycle of a client or worker. It has a dedicated thread, but an event loop may borrow it
 * to save two wake-ups per call.
 *
 * <p>A loop that is the only source of work runs the turns itself and watches the driver's sockets,
 * while the dedicated thread only handles timers. That thread takes the cycle back when the loop
 * has run no work of its own for {@link #LOAN_NS}, which bounds the delay from a blocked loop, or
 * when a second thread submits work, so that several cores are used.
 *
 * <p>A lock serialises the turns, so the duty can be written as single-threaded code.
 */
public final class DutyCycle {
    /** How long a loop keeps the cycle after it last submitted work. */
    static final long LOAN_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The maximum number of consecutive turns before a loop returns to its own sockets. */
    static final int MAX_TURNS = 16;

    /** The work of a cycle. No two of these methods run at the same time. */
    public interface Duty {
        /** Runs one turn, which must not block. Returns how much work it found. */
        int doWork();

        /** Idles according to the last turn's work count. Only the dedicated thread calls this. */
        void idle(int work);

        /** Returns the time until the next turn is due, if nothing arrives before. */
        long longestWaitNs();

        /** Returns whether the cycle should stop. */
        boolean isOver();
    }

    /** An event loop that may borrow the cycle. */
    interface Loop {
        boolean isCurrentThread();

        /** Runs the task after the loop's current work. Called on the loop. */
        void execute(Runnable task);

        /** Runs the task on the loop whenever a driver socket is readable. False on failure. */
        boolean watch(Runnable task);

        /** Cancels {@link #watch}. Called on any thread. */
        void unwatch();
    }

    private final SocketWaiter sockets;
    private final Runnable waker;
    private final NanoClock clock;

    /** The lock is fair, because the dedicated thread reacquires it immediately. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final ParkingWaiter parking = new ParkingWaiter();
    private volatile Duty duty;
    private Throwable failure;
    private volatile boolean isEnded;

    /** Whether the dedicated thread must run a turn even though a loop has the cycle. */
    private volatile boolean isAsked;

    private volatile Borrower[] borrowers = {};

    /** The loop that last submitted work, or null if another kind of thread did. */
    private volatile Borrower source;

    /** When work was last submitted. */
    private volatile long sourceNs;

    /** The earliest time at which a loop may borrow again after two threads submitted work. */
    private volatile long noLoanBeforeNs;

    /** When the next turn of a lent cycle is due, if nothing arrives before. */
    private volatile long dueNs;

    private volatile long parkedUntilNs;

    /**
     * @param sockets the waiter of the media driver that the duty runs, or null if there is none.
     * @param waker interrupts {@link Duty#idle} from any thread.
     */
    public DutyCycle(final SocketWaiter sockets, final Runnable waker) {
        this(sockets, waker, SystemNanoClock.INSTANCE);
    }

    DutyCycle(final SocketWaiter sockets, final Runnable waker, final NanoClock clock) {
        this.sockets = sockets;
        this.waker = waker;
        this.clock = clock;
        noLoanBeforeNs = clock.nanoTime();
        dueNs = noLoanBeforeNs;
        sourceNs = noLoanBeforeNs - LOAN_NS;
    }

    /** Returns the descriptor that a loop has to watch, or -1 if no loop can borrow this cycle. */
    int descriptor() {
        return sockets == null ? -1 : sockets.descriptor();
    }

    synchronized void offerTo(final Loop loop) {
        final Borrower[] more = Arrays.copyOf(borrowers, borrowers.length + 1);
        more[borrowers.length] = new Borrower(loop);
        borrowers = more;
    }

    /**
     * Runs the duty, with the caller as the dedicated thread, until the duty is over. An exception
     * from a turn on any thread stops the cycle and is rethrown here.
     */
    public void run(final Duty work) {
        duty = work;
        while (!isEnded) {
            final long nowNs = clock.nanoTime();
            if (isAsked || holder(nowNs) == null || nowNs - dueNs >= 0) {
                ownTurn();
            } else {
                park(nowNs);
            }
        }
        for (final Borrower borrower : borrowers) {
            borrower.unwatch();
        }
        if (failure != null) {
            LangUtil.rethrowUnchecked(failure);
        }
    }

    /** Returns a rest for the driver that this cycle runs. */
    public DriverRest newRest() {
        return new DriverRest(sockets);
    }

    /** Returns whether the calling thread is inside a turn. */
    public boolean isInTurn() {
        return lock.isHeldByCurrentThread();
    }

    /** Asks for a turn, as there is new work. Called on any thread. */
    public void wake() {
        if (borrowers.length == 0) {
            waker.run();
            return;
        }
        final long nowNs = clock.nanoTime();
        final Borrower caller = callingLoop();
        if (caller != null && caller == holder(nowNs)) {
            caller.hasBroughtWork = true;
            caller.schedule();
            return;
        }
        if (caller != source) {
            if (nowNs - sourceNs < LOAN_NS) {
                noLoanBeforeNs = nowNs + LOAN_NS;
            }
            source = caller;
        }
        sourceNs = nowNs;
        if (caller != null && caller == holder(nowNs) && !caller.watch()) {
            source = null;
        }
        wakeOwnThread();
    }

    private Borrower callingLoop() {
        for (final Borrower borrower : borrowers) {
            if (borrower.loop.isCurrentThread()) {
                return borrower;
            }
        }
        return null;
    }

    /** Returns the loop that has the cycle, or null if the dedicated thread has it. */
    private Borrower holder(final long nowNs) {
        final long lastNs = sourceNs;
        return nowNs - lastNs < LOAN_NS && lastNs - noLoanBeforeNs >= 0 ? source : null;
    }

    private void wakeOwnThread() {
        isAsked = true;
        waker.run();
        parking.wake();
    }

    private void ownTurn() {
        lock.lock();
        try {
            isAsked = false;
            if (mayGoOn()) {
                final int work = duty.doWork();
                if (borrowers.length == 0 || holder(clock.nanoTime()) == null) {
                    duty.idle(work);
                } else {
                    endTurn(work);
                    if (work > 0) {
                        isAsked = true;
                    }
                }
            }
        } catch (final RuntimeException | Error problem) {
            fail(problem);
        } finally {
            lock.unlock();
        }
    }

    private void park(final long nowNs) {
        final long untilNs = nowNs + Math.min(dueNs - nowNs, sourceNs + LOAN_NS - nowNs);
        parkedUntilNs = untilNs;
        // Recheck: a loop that made dueNs earlier may not have seen the new parkedUntilNs.
        if (dueNs - untilNs >= 0) {
            parking.await(untilNs - nowNs);
        }
    }

    private boolean mayGoOn() {
        if (!isEnded && duty.isOver()) {
            isEnded = true;
        }
        return !isEnded;
    }

    private void fail(final Throwable problem) {
        failure = problem;
        isEnded = true;
    }

    /** Finishes a borrowed turn as {@link Duty#idle} would, but without waiting. */
    private void endTurn(final int work) {
        if (work > 0) {
            sockets.worked();
        } else {
            dueNs = sockets.endTurn(duty.longestWaitNs()) + clock.nanoTime();
        }
    }

    /** The borrowing state of one loop. Only {@link #unwatch} is called from other threads. */
    private final class Borrower {
        private final Loop loop;
        private final Runnable onTask = this::onTask;
        private volatile boolean isWatching;
        private boolean isScheduled;
        private boolean hasBroughtWork;
        private int turnsInARow;

        Borrower(final Loop loop) {
            this.loop = loop;
        }

        boolean watch() {
            return isWatching || startWatching();
        }

        private synchronized boolean startWatching() {
            isWatching = !isEnded && loop.watch(this::onReadable);
            return isWatching;
        }

        synchronized void unwatch() {
            if (isWatching) {
                isWatching = false;
                loop.unwatch();
            }
        }

        /**
         * Queues a turn behind the loop's pending work, so that one turn serves all of that work.
         */
        void schedule() {
            if (!isScheduled) {
                isScheduled = true;
                loop.execute(onTask);
            }
        }

        private void onTask() {
            isScheduled = false;
            final long nowNs = clock.nanoTime();
            if (holder(nowNs) == this) {
                // Renew the loan only in a turn: a loop may submit work but be too busy to run it.
                if (hasBroughtWork) {
                    hasBroughtWork = false;
                    sourceNs = nowNs;
                }
                turn(false);
            } else {
                wakeOwnThread();
            }
        }

        private void onReadable() {
            if (holder(clock.nanoTime()) == this) {
                turnsInARow = 0;
                turn(true);
            } else {
                unwatch();
            }
        }

        private void turn(final boolean isReadable) {
            takeLock();
            int work = 0;
            try {
                if (duty != null && mayGoOn()) {
                    sockets.beginTurn(isReadable);
                    work = duty.doWork();
                    endTurn(work);
                }
            } catch (final RuntimeException | Error problem) {
                fail(problem);
            } finally {
                lock.unlock();
            }
            follow(work);
        }

        /**
         * Takes the lock, which the dedicated thread holds even while idle. That thread is woken
         * repeatedly, as it may relock before this thread has joined the queue.
         */
        private void takeLock() {
            while (!lock.tryLock()) {
                waker.run();
                try {
                    if (lock.tryLock(1, TimeUnit.MILLISECONDS)) {
                        return;
                    }
                } catch (final InterruptedException e) {
                    lock.lock();
                    Thread.currentThread().interrupt();
                    return;
                }
            }
        }

        /** Schedules the next turn, on this loop or on the dedicated thread. */
        private void follow(final int work) {
            if (work > 0 && ++turnsInARow < MAX_TURNS) {
                schedule();
                return;
            }
            turnsInARow = 0;
            if (work > 0 || isEnded) {
                wakeOwnThread();
            } else if (dueNs - parkedUntilNs < 0) {
                parking.wake();
            }
        }
    }
}
