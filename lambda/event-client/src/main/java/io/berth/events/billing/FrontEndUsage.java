package io.berth.events.billing;

import io.berth.concurrent.Await;
import io.berth.control.activity.Increment;
import io.berth.events.usage.UsageReport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Reports the requests that a front end has sent to attached servers itself. Unlike a worker, it
 * keeps its ledger only in memory, because a front end has no directory of its own and runs beside
 * its successor during a restart. Not thread-safe.
 */
public final class FrontEndUsage {
    /** Outlasts an election in the store, and fits into the time that systemd allows for a stop. */
    private static final Duration LAST_ATTEMPTS = Duration.ofMillis(2_500);

    private static final long HEARTBEAT_NS =
            TimeUnit.MILLISECONDS.toNanos(UsageReport.HEARTBEAT_MS);

    private final UsageLedger ledger = new UsageLedger(UsageReport.FRONT_END, List.of());
    private final Consumer<UsageReport> store;
    private final Consumer<String> log;

    /** Null until the first request, so that a front end without servers never leaves a gap. */
    private UsageReporter reporter;

    private long addedNs;

    /** {@code store} behaves like {@link io.berth.events.UsageClient#report}. */
    public FrontEndUsage(final Consumer<UsageReport> store, final Consumer<String> log) {
        this.store = store;
        this.log = log;
    }

    /** Takes a batch, which may be empty. The last one blocks until it is reported or given up. */
    public void add(final List<Increment> batch, final boolean isLast) {
        if (reporter == null) {
            if (batch.isEmpty()) {
                return;
            }
            reporter = new UsageReporter(ledger, store, log);
        }
        final long nowNs = System.nanoTime();
        if (!batch.isEmpty() || nowNs - addedNs >= HEARTBEAT_NS) {
            addedNs = nowNs;
            ledger.add(batch, System.currentTimeMillis());
            reporter.wake();
        }
        if (isLast) {
            finish();
        }
    }

    private void finish() {
        ledger.complete();
        reporter.wake();
        Await.until(LAST_ATTEMPTS, () -> ledger.next() == null || !reporter.hasStore());
        reporter.close();
        if (reporter.hasStore()
                && ledger.outstanding().stream().anyMatch(report -> !report.totals().isEmpty())) {
            log.accept(
                    "warning: 'berth usage' may lack the last requests to attached servers, because the event store has not acknowledged them");
        }
    }
}
