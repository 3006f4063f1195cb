package io.berth.worker.billing;

import io.berth.control.activity.Increment;
import io.berth.events.billing.UsageLedger;
import io.berth.events.billing.UsageReporter;
import io.berth.events.usage.UsageReport;
import io.berth.worker.usage.Metering;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Enters a worker's counts in its ledger, and has them reported. Runs on the metering thread. */
public final class UsageRecorder implements Metering.Sink {
    /** A new local cluster announces its event store only after its workers have started. */
    private static final long FIRST_HEARTBEAT_MS = 5_000;

    private final String worker;
    private final UsageFile file;
    private final Consumer<UsageReport> store;
    private final Consumer<String> log;
    private UsageLedger ledger;
    private UsageReporter reporter;

    /**
     * @param file keeps what the event store has not acknowledged.
     * @param store behaves like {@link io.berth.events.UsageClient#report}.
     */
    public UsageRecorder(
            final String worker,
            final Path file,
            final Consumer<UsageReport> store,
            final Consumer<String> log) {
        this.worker = worker;
        this.file = new UsageFile(file, log);
        this.store = store;
        this.log = log;
    }

    @Override
    public long add(final List<Increment> batch, final boolean isLast) {
        if (ledger == null) {
            ledger = new UsageLedger(worker, file.read(worker));
            // If the worker is killed before its first report, the file still reveals the gap.
            ledger.add(batch, System.currentTimeMillis());
            file.write(ledger.outstanding());
            return FIRST_HEARTBEAT_MS;
        }
        if (reporter == null && !(isLast && batch.isEmpty())) {
            reporter = new UsageReporter(ledger, store, log);
        }
        ledger.add(batch, System.currentTimeMillis());
        if (isLast) {
            finish();
        } else {
            reporter.wake();
            // Without calls or a store, the file only has to follow the heartbeats.
            if (reporter.hasStore() || batch.isEmpty()) {
                file.write(ledger.outstanding());
            }
        }
        return UsageReport.HEARTBEAT_MS;
    }

    private void finish() {
        ledger.complete();
        file.write(ledger.outstanding());
        if (reporter != null) {
            reporter.close();
            file.write(ledger.outstanding());
        }
    }
}
