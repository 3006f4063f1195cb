package io.berth.transport;

/**
 * Lets the turns of a duty cycle skip the media driver and its streams while calls pass only in
 * memory. Polling them in vain would cost each such call a sixth of its time.
 */
public final class DriverRest {
    /** The driver's timers are far apart, and its datagrams end a rest anyway. */
    private static final long LONGEST_NS = 10_000_000L;

    private final SocketWaiter sockets;
    private boolean isBusy = true;
    private long ranNs;

    /** With null, the driver never rests. */
    public DriverRest(final SocketWaiter sockets) {
        this.sockets = sockets;
    }

    /** Whether this turn may leave out the driver and its streams. */
    public boolean mayContinue(final long nowNs) {
        return !isBusy && sockets != null && sockets.isCalm() && nowNs - ranNs < LONGEST_NS;
    }

    /** Records a run of the driver and its streams, and the work that they found. */
    public void ran(final long nowNs, final int work) {
        ranNs = nowNs;
        isBusy = work > 0;
    }

    /** Ends the rest, because the driver has been given something to do. */
    public void end() {
        isBusy = true;
    }

    /** Whether the driver needs another turn. */
    public boolean isBusy() {
        return isBusy;
    }
}
