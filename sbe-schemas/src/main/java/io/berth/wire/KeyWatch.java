package io.berth.wire;

import io.berth.concurrent.BackgroundThread;
import java.util.function.Consumer;

/** A background thread that reloads a key file when it changes. */
public final class KeyWatch implements AutoCloseable {
    private static final long INTERVAL_MS = 1_000;

    private final KeyFile keys;
    private final Consumer<String> log;
    private final BackgroundThread thread = new BackgroundThread("berth-keys", 0, this::run);

    private KeyWatch(final KeyFile keys, final Consumer<String> log) {
        this.keys = keys;
        this.log = log;
    }

    /** Starts watching. {@code log} gets a line for each reload, and if the file is unusable. */
    public static KeyWatch start(final KeyFile keys, final Consumer<String> log) {
        final KeyWatch watch = new KeyWatch(keys, log);
        watch.thread.start();
        return watch;
    }

    private void run() {
        while (!thread.pause(INTERVAL_MS)) {
            try {
                if (keys.refresh()) {
                    log.accept(
                            "berth.keys.file was read again: keys of "
                                    + keys.workers()
                                    + (keys.workers() == 1 ? " worker" : " workers"));
                }
            } catch (final IllegalArgumentException problem) {
                log.accept(
                        "berth.keys.file: "
                                + problem.getMessage()
                                + "; the previous keys stay in use");
            }
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
