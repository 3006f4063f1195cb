package io.berth.proof.harness;

import io.berth.errors.Failure;
import io.berth.ops.local.LocalCluster;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs drills one after another, on separate clusters or on a shared cluster. Any thread may call
 * {@link #close()} to abort the running drill.
 */
public final class DrillRunner implements AutoCloseable {
    private final DrillSettings settings;
    private final Consumer<String> progress;
    private final LocalCluster shared;
    private DrillContext current;
    private boolean closed;

    /** Creates a runner that starts a new cluster for every drill. */
    public DrillRunner(final DrillSettings settings, final Consumer<String> progress) {
        this(settings, progress, null);
    }

    /** {@code shared} is a running cluster for drills that need no special cluster, or null. */
    public DrillRunner(
            final DrillSettings settings,
            final Consumer<String> progress,
            final LocalCluster shared) {
        this.settings = settings;
        this.progress = progress;
        this.shared = shared;
    }

    /** Runs one drill and cleans up after it. */
    public DrillReport run(final Drill drill) {
        final Optional<String> reason = drill.obstacle().get();
        if (reason.isPresent()) {
            return DrillReport.skipped(drill.name(), reason.get(), settings.seed());
        }
        final long startNs = System.nanoTime();
        try (DrillContext ctx = begin(drill)) {
            try {
                drill.body().accept(ctx);
                ctx.checkSoundness();
            } catch (final Failure ex) {
                ctx.violation(ex.getMessage());
            }
            return ctx.report(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs));
        }
    }

    private synchronized DrillContext begin(final Drill drill) {
        if (closed) {
            throw new Failure("stopped");
        }
        current = new DrillContext(settings, drill.name(), shared, progress);
        return current;
    }

    @Override
    public void close() {
        final DrillContext running;
        synchronized (this) {
            closed = true;
            running = current;
        }
        if (running != null) {
            running.close();
        }
    }
}
