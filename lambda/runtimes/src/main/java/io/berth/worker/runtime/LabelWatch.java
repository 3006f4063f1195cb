package io.berth.worker.runtime;

import io.berth.concurrent.BackgroundThread;
import io.berth.manifest.FunctionRuntime;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Notices when an installed runtime or a default layer changes the worker's labels. */
public final class LabelWatch implements AutoCloseable {
    private static final long INTERVAL_MS = 1_000;

    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(BackgroundThread.daemons("berth-labels"));
    private final RuntimeSettings settings;
    private final String own;
    private final Consumer<List<String>> listener;
    private List<String> known;
    private Map<FunctionRuntime, Offer> checked;

    /**
     * @param own the operator's labels.
     * @param known the result of {@link RuntimeSettings#labelsToTry} that the worker uses now.
     * @param listener receives each new result, on the watch's thread.
     */
    public LabelWatch(
            final RuntimeSettings settings,
            final String own,
            final List<String> known,
            final Consumer<List<String>> listener) {
        this.settings = settings;
        this.own = own;
        this.known = known;
        this.listener = listener;
        timer.scheduleWithFixedDelay(this::check, INTERVAL_MS, INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    private void check() {
        try {
            // Most checks find nothing new, and choosing the labels would cost them ten times as
            // much.
            final Map<FunctionRuntime, Offer> offers = settings.offers();
            if (offers.equals(checked)) {
                return;
            }
            final List<String> lists = settings.labelsToTry(own, warning -> {});
            checked = offers;
            if (!lists.equals(known)) {
                known = lists;
                listener.accept(lists);
            }
        } catch (final UncheckedIOException ignored) {
            // The next check reads the directory again.
        }
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
