package io.berth.events.billing;

import io.berth.concurrent.BackgroundThread;
import io.berth.events.EventStoreException;
import io.berth.events.Outcome;
import io.berth.events.usage.UsageReport;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** Sends a ledger's reports to the event store on its own thread, until each is acknowledged. */
public final class UsageReporter implements AutoCloseable {
    private static final long RETRY_MS = 250;
    private static final long REFUSED_RETRY_MS = 10_000;
    private static final long CLOSE_MS = 2_000;

    private final UsageLedger ledger;
    private final Consumer<UsageReport> store;
    private final Consumer<String> log;
    private final Semaphore news = new Semaphore(0);
    private final BackgroundThread thread =
            new BackgroundThread("berth-usage-reporter", CLOSE_MS, this::run);
    private volatile boolean isClosing;
    private volatile boolean hasStore = true;
    private String lastWarning = "";

    /** Starts the thread. {@code store} behaves like {@link io.berth.events.UsageClient#report}. */
    public UsageReporter(
            final UsageLedger ledger,
            final Consumer<UsageReport> store,
            final Consumer<String> log) {
        this.ledger = ledger;
        this.store = store;
        this.log = log;
        thread.start();
    }

    public void wake() {
        news.release();
    }

    /** Returns false while the nodes know of no event store. */
    public boolean hasStore() {
        return hasStore;
    }

    private void run() {
        while (true) {
            Thread.interrupted(); // A function in this JVM can interrupt any thread.
            final boolean isLast = isClosing;
            news.drainPermits();
            final long retryMs = sendAll();
            if (isLast) {
                return;
            }
            if (retryMs > 0) {
                thread.pause(retryMs);
            } else if (!isClosing) {
                news.acquireUninterruptibly();
            }
        }
    }

    /** Returns when to try again, or 0 if everything was sent. */
    private long sendAll() {
        for (UsageReport report = ledger.next(); report != null; report = ledger.next()) {
            try {
                store.accept(report);
                hasStore = true;
                lastWarning = "";
            } catch (final IllegalArgumentException invalid) {
                warn(
                        "warning: usage is not counted, because the event store refuses it: "
                                + invalid.getMessage());
            } catch (final EventStoreException failure) {
                hasStore = failure.outcome() != Outcome.NO_STORE;
                if (failure.outcome() == Outcome.NOT_ALLOWED) {
                    warn("warning: usage cannot be reported: " + failure.getMessage());
                }
                return hasStore && failure.outcome() != Outcome.NOT_ALLOWED
                        ? RETRY_MS
                        : REFUSED_RETRY_MS;
            }
            ledger.acknowledge(report);
        }
        return 0;
    }

    private void warn(final String warning) {
        if (!warning.equals(lastWarning)) {
            log.accept(warning);
        }
        lastWarning = warning;
    }

    /** Makes one more attempt, and waits briefly for it. */
    @Override
    public void close() {
        isClosing = true;
        wake();
        thread.close();
    }
}
