package io.berth.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * Blocks a thread that finds no work, and wakes its partner thread after work is done. Before it
 * blocks, it polls for half as many turns as recently found work, since bursts tend to continue.
 */
public final class WaitingIdleStrategy implements IdleStrategy {
    /** The longest wait within a turn. */
    public static final long SHORT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The cap on counted busy turns, which limits the polling before a wait. */
    private static final int MAX_TURNS = 8;

    private static final int SPINS = 2;

    private final Waiter waiter;
    private final LongSupplier longestNs;
    private final Runnable partner;
    private int workTurns;
    private int idleTurns;
    private boolean looksTwice;
    private boolean owesLook;

    /**
     * @param longestNs supplies the timeout of each wait between turns.
     * @param partner wakes the thread that may now have work.
     */
    public WaitingIdleStrategy(
            final Waiter waiter, final LongSupplier longestNs, final Runnable partner) {
        this.waiter = waiter;
        this.longestNs = longestNs;
        this.partner = partner;
    }

    /**
     * Makes the thread poll at least twice after each wait. A subscriber needs this if another
     * thread runs its driver: a poll that only passes the padding at the end of a term reports no
     * work, although messages follow.
     */
    public WaitingIdleStrategy lookingTwice() {
        looksTwice = true;
        return this;
    }

    /** Idles between two turns. */
    @Override
    public void idle(final int workCount) {
        if (workCount > 0) {
            idleTurns = 0;
            workTurns = Math.min(workTurns + 1, MAX_TURNS);
            waiter.worked();
            partner.run();
            owesLook = false;
        } else if (owesLook) {
            owesLook = false;
        } else {
            pause(longestNs.getAsLong());
        }
    }

    /** Idles within a turn. It wakes the partner first, whose response may be awaited. */
    @Override
    public void idle() {
        partner.run();
        pause(SHORT_NS);
    }

    private void pause(final long mostNs) {
        if (2 * idleTurns >= workTurns) {
            workTurns = 0;
            waiter.await(mostNs);
            owesLook = looksTwice;
        } else if (idleTurns++ < SPINS) {
            Thread.onSpinWait();
        } else {
            Thread.yield();
        }
    }

    @Override
    public void reset() {
        idleTurns = 0;
        workTurns = MAX_TURNS;
    }
}
