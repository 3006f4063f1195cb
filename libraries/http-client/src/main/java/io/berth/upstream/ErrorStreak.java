package io.berth.upstream;

import java.util.concurrent.TimeUnit;

/**
 * Tells a server that fails every request from one that fails some. The more errors in a row a
 * server has recently recovered from, the more it takes to report it.
 */
public final class ErrorStreak {
    private static final int FIRST_LIMIT = 3;
    private static final int HIGHEST_LIMIT = 100;
    private static final long FORGOTTEN_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private int errors;
    private int limit = FIRST_LIMIT;
    private long errorNs;
    private long reportNs;
    private int reports;
    private boolean hasSucceeded;

    public void onSuccess() {
        if (errors > 0) {
            limit =
                    Math.min(
                            HIGHEST_LIMIT,
                            Math.max(limit, FIRST_LIMIT + 3 * Math.min(errors, limit)));
        }
        errors = 0;
        reports = 0;
        hasSucceeded = true;
    }

    /** Counts an error, and returns whether to report the server now. */
    public boolean onError(final long nowNs) {
        if (errors == 0 && nowNs - errorNs > FORGOTTEN_NS) {
            limit = FIRST_LIMIT;
        }
        errorNs = nowNs;
        errors = Math.min(errors + 1, HIGHEST_LIMIT);
        if (errors < limit || reports > 0 && nowNs - reportNs < REPORT_INTERVAL_NS) {
            return false;
        }
        reports = Math.min(reports + 1, 2);
        reportNs = nowNs;
        return true;
    }

    /** Returns whether a good response came between the latest report and the one before it. */
    public boolean hasRespondedWell() {
        return hasSucceeded && reports == 1;
    }
}
