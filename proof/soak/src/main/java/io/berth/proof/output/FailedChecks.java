package io.berth.proof.output;

import io.berth.history.HistoryReport;
import java.util.ArrayList;
import java.util.List;

/** Collects the messages of a measurement's failed checks. */
public final class FailedChecks {
    private final List<String> all = new ArrayList<>();

    /** Adds the failure "count what", such as "3 calls are lost", unless the count is 0. */
    public FailedChecks none(final long count, final String what) {
        return unless(count == 0, count + " " + what);
    }

    /** Adds {@code complaint} as a failure unless the condition holds. */
    public FailedChecks unless(final boolean holds, final String complaint) {
        if (!holds) {
            all.add(complaint);
        }
        return this;
    }

    /** Adds the history's violations. {@code history} is null if none was recorded. */
    public FailedChecks of(final HistoryReport history) {
        if (history != null && !history.holds()) {
            all.add(history.complaint());
        }
        return this;
    }

    public boolean isEmpty() {
        return all.isEmpty();
    }

    public String toText() {
        return String.join(", ", all);
    }
}
