package io.berth.transport;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.LangUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

/**
 * The duty cycle of a client or worker. It has a thread of its own, and an event loop may borrow
 * it.
 *
 * <p>A call that passes between an event loop and this thread costs a wake-up in each direction. So
 * a loop that is the only source of work runs the turns itself, and watches the sockets of the
 * media driver beside its own. The own thread then only keeps the timers. It takes the cycle back
 * when the loop has run no turn for work of its own for {@link #LOAN_NS}, so a loop that blocks or
 * is kept busy delays the cycle by no more than that. It also takes the cycle back when a second
 * thread brings work, so that several cores are used.
 *
 * <p>A lock keeps the turns apart. The duty may therefore be written as if it had one thread.
 */
public final class DutyCycle {
    /** How long a loop keeps the cycle after it has brought work. */
    static final long LOAN_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** After so many turns in a row a loop returns to its own sockets. */
    static final int MAX_TURNS = 16;

    /** The work of a cycle. No two of these methods run at the same time. */
    public interface Duty {
        /** Runs one turn, which must not block. Returns how much work it found. */
        int doWork();

        /** Waits after a turn that found no work. Only the own thread calls it. */
        void idle(int work);

        /** Returns the time until the next turn is due, if nothing arrives before. */
        long longestWaitNs();

        /** Returns whether the cycle is to end. */
        boolean isOver();
    }

    /** An event loop that may borrow the cycle. */
    interface Loop {
        boolean isCurrentThread();

        /** Runs the task after the loop's current work. Called on the loop. */
        void execute(Runnable task);

        /**
         * Runs the task whenever a socket of the driver is readable. Called on the loop.
         *
         * @return false if the system has refused that.
         */
        boolean watch(Runnable task);

        /** Ends {@link #watch}. Called on any thread. */
        void unwatch();
    }

    private final SocketWaiter sockets;
    private final Runnable waker;
    private final NanoClock clock;

    /** It is fair, as the own thread asks for it again as soon as it has released it. */
    private final ReentrantLock lock = new ReentrantLock(true);

    private final ParkingWaiter parking = new ParkingWaiter();
    private volatile Duty duty;
    private Throwable failure;
    private volatile boolean isEnded;

    /** The own thread is to run a turn, even if the cycle is lent. */
    private volatile boolean isAsked;

    private volatile Borrower[] borrowers = {};

    /** The last thread that brought work; null if it was no loop. */
    private volatile Borrower source;

    /** When the source last brought work. */
    private volatile long sourceNs;

    /**
     * Work that is brought before this time begins no loan, as two threads have just brought some.
     */
    private volatile long noLoanBeforeNs;

    /** When the next turn of a lent cycle is due, if nothing arrives before. */
    private volatile long dueNs;

    private volatile long parkedUntilNs;

    /**
     * @param sockets of the media driver that the duty runs; null if it runs none.
     * @param waker ends {@link Duty#idle}, from any thread.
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
     * Makes the calling thread the cycle's own, and returns when the duty is over. What a turn
     * throws on any thread ends the cycle, and is thrown here.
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

    /** Returns the loop that has the cycle, or null if the own thread has it. */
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
        // A loop that has moved the time forward since has either seen the line above, or is seen.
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

    /** Does for a turn of a lent cycle what {@link Duty#idle} does, without the wait. */
    private void endTurn(final int work) {
        if (work > 0) {
            sockets.worked();
        } else {
            dueNs = sockets.endTurn(duty.longestWaitNs()) + clock.nanoTime();
        }
    }

    /** A loop with what it needs to run turns. Used on that loop, except {@link #unwatch}. */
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

        /** The turn comes after the loop's other work, so that one turn serves all of it. */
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
                // Only a turn renews the loan: a loop may bring work and be too busy to do it.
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
         * The own thread holds the lock while it waits for the sockets, too. It is woken
         * repeatedly, as it may take the lock again before this thread has joined the queue.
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

        /** Sees to it that the next turn comes in time. */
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
