package io.berth.transport;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.concurrent.IdleStrategy;

/**
 * Has a thread wait when it finds nothing to do, and wake the one that it works with when it has
 * done something.
 *
 * <p>Before it waits it looks again half as often as it has found something since the last wait,
 * within a limit: where much comes more will, while a lone heartbeat and its answer are not worth
 * it.
 */
public final class WaitingIdleStrategy implements IdleStrategy {
    /** The longest wait in the middle of a turn. */
    public static final long SHORT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Turns with work that count: half as many follow without any before it waits. */
    private static final int MAX_TURNS = 8;

    private static final int SPINS = 2;

    private final Waiter waiter;
    private final LongSupplier longestNs;
    private final Runnable partner;
    private int workTurns;
    private int idleTurns;

    /**
     * @param longestNs of the next wait between two turns.
     * @param partner wakes who may have something to do now.
     */
    public WaitingIdleStrategy(
            final Waiter waiter, final LongSupplier longestNs, final Runnable partner) {
        this.waiter = waiter;
        this.longestNs = longestNs;
        this.partner = partner;
    }

    /** Between two turns. */
    @Override
    public void idle(final int workCount) {
        if (workCount > 0) {
            idleTurns = 0;
            workTurns = Math.min(workTurns + 1, MAX_TURNS);
            waiter.worked();
            partner.run();
        } else {
            pause(longestNs.getAsLong());
        }
    }

    /** In the middle of a turn: what is waited for may be the answer to what it did so far. */
    @Override
    public void idle() {
        partner.run();
        pause(SHORT_NS);
    }

    private void pause(final long mostNs) {
        if (2 * idleTurns >= workTurns) {
            workTurns = 0;
            waiter.await(mostNs);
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
