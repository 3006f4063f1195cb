package io.berth.registry.node;

import io.berth.concurrent.BackgroundThread;
import io.berth.errors.Errors;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Runs the registry's regular tasks once a second on one thread. Each does its work only on the
 * leader.
 */
public final class LeaderDuties implements AutoCloseable {
    private static final long PERIOD_MS = 1_000;

    private final OwnNode node;
    private final Map<String, Duty> duties;
    private final Map<String, String> reported = new HashMap<>();
    private final BackgroundThread thread = new BackgroundThread("berth-registry", 0, this::run);

    /** A task that must not block for long. */
    public interface Duty {
        void run(boolean leads) throws IOException;
    }

    /** Starts the thread. Each duty has the words with which the log begins its failure. */
    public LeaderDuties(final OwnNode node, final Map<String, Duty> duties) {
        this.node = node;
        this.duties = duties;
        thread.start();
    }

    private void run() {
        while (!thread.pause(PERIOD_MS)) {
            final boolean leads = leads();
            duties.forEach((failure, duty) -> run(failure, duty, leads));
        }
    }

    private boolean leads() {
        try {
            return node.leads();
        } catch (final IOException busy) {
            return false;
        }
    }

    private void run(final String failure, final Duty duty, final boolean leads) {
        try {
            duty.run(leads);
            reported.remove(failure);
        } catch (final IOException | RuntimeException ex) {
            if (!thread.isStopped()
                    && !Errors.reason(ex).equals(reported.put(failure, Errors.reason(ex)))) {
                node.log().accept("warning: " + failure + ": " + Errors.reason(ex));
            }
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
