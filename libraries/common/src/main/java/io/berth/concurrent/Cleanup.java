package io.berth.concurrent;

/** Runs a cleanup action once: on close, or when the JVM shuts down (Ctrl-C, SIGTERM). */
public final class Cleanup implements AutoCloseable {
    private final Runnable action;
    private final Thread hook;
    private boolean done;

    public Cleanup(final String name, final Runnable action) {
        this.action = action;
        hook = new Thread(this::runOnce, name);
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Cancels the cleanup. */
    public synchronized void keep() {
        done = true;
    }

    /** Runs the action under the lock, so that a second caller waits until it has finished. */
    private synchronized void runOnce() {
        if (!done) {
            done = true;
            action.run();
        }
    }

    @Override
    public void close() {
        runOnce();
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (final IllegalStateException ignored) {
            // The JVM is already shutting down, and the hook has nothing left to do.
        }
    }
}
