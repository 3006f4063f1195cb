package io.berth.proof.bookings;

import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Failure;
import io.berth.proof.load.ClientLoadTarget;
import io.berth.proof.load.LoadCall;
import java.time.Duration;
import java.util.function.Consumer;

/** A client on its own thread whose callers each call again as soon as their last call finishes. */
final class Callers implements AutoCloseable {
    private static final long JOIN_MS = 10_000;

    private final ClientLoadTarget target;
    private final Thread thread = BackgroundThread.daemon("berth-callers", this::run);
    private volatile Order order = new Order(0, 0, 0, 0);
    private volatile Consumer<LoadCall> listener = call -> {};
    private volatile int sent;
    private volatile int ended;
    private volatile String failure;
    private volatile boolean isClosed;

    private record Order(int function, int callers, long runNs, int lastCall) {}

    /** Takes ownership of {@code target} and starts the thread. */
    Callers(final ClientLoadTarget target) {
        this.target = target;
        target.listener(this::onEnded);
        thread.start();
    }

    /** Keeps {@code callers} calls open to the function with this index in the target. */
    void keep(final int function, final int callers, final Duration runTime) {
        follow(new Order(function, callers, runTime.toNanos(), Integer.MAX_VALUE));
    }

    /** Makes a single call. No other call may be open. */
    void callOnce(final int function) {
        follow(new Order(function, 1, 0, sent + 1));
    }

    /** Stops making new calls. */
    void rest() {
        keep(0, 0, Duration.ZERO);
    }

    private void follow(final Order next) {
        order = next;
        target.client().wake();
    }

    /** Sets the listener that receives finished calls on the client's thread, and returns it. */
    <T extends Consumer<LoadCall>> T tell(final T ends) {
        listener = ends;
        return ends;
    }

    /** Returns the number of finished calls. Throws {@link Failure} if any call failed. */
    int completed() {
        if (failure != null) {
            throw new Failure(failure);
        }
        return ended;
    }

    private void onEnded(final LoadCall call) {
        if (!call.isOk()) {
            failure = "a call had the outcome " + call.endText();
        }
        listener.accept(call);
        ended++;
    }

    private void run() {
        try (target) {
            while (!isClosed) {
                final Order now = order;
                while (sent - ended < now.callers && sent < now.lastCall && failure == null) {
                    target.invoke(sent++, now.function, now.runNs, System.nanoTime());
                }
                target.idle(target.poll(), Long.MAX_VALUE);
            }
        } catch (final RuntimeException ex) {
            failure = "a client failed: " + ex;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        BackgroundThread.join(thread, JOIN_MS);
    }
}
