package io.berth.history;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of checking a history.
 *
 * @param dropped the records that processes failed to write; any make the history incomplete.
 * @param clients the number of client processes that recorded.
 * @param workers the number of worker processes that recorded.
 * @param answered the calls that have an outcome.
 * @param orphans the calls whose client died before their outcome.
 * @param runs the runs that started.
 * @param ended the runs that finished.
 * @param lost the runs whose worker died before they finished.
 * @param unrecordedRuns the runs whose callers do not record.
 * @param openRuns the runs still in progress at the end of the history.
 * @param latestEndNs the greatest delay from a call's deadline to its outcome.
 * @param byPromise the number of violations of each promise.
 * @param kept the first violations, with their descriptions.
 */
public record HistoryReport(
        long records,
        long dropped,
        long clients,
        long workers,
        long calls,
        long answered,
        long orphans,
        long runs,
        long ended,
        long lost,
        long unrecordedRuns,
        long openRuns,
        long sandboxesStarted,
        long sandboxesStopped,
        long latestEndNs,
        long violations,
        Map<Promise, Long> byPromise,
        List<HistoryViolation> kept) {

    /** Returns whether there are no violations and no records were dropped. */
    public boolean holds() {
        return violations == 0 && isComplete();
    }

    /** Returns whether every process wrote all its records. */
    public boolean isComplete() {
        return dropped == 0;
    }

    /** Returns a one-line summary. */
    public String toText() {
        final StringBuilder text = new StringBuilder("history: ");
        text.append(calls).append(" calls, ").append(runs).append(" runs checked, ");
        text.append(violations).append(" violations");
        if (!byPromise.isEmpty()) {
            text.append(' ').append(byPromise);
        }
        if (!isComplete()) {
            text.append("; incomplete: ").append(dropped).append(" records were dropped");
        }
        if (workers == 0) {
            text.append("; no worker recorded, so runs were not checked");
        }
        return text.toString();
    }

    /** Returns the summary, followed by the first violation if there is one. */
    public String complaint() {
        return kept.isEmpty() ? toText() : toText() + "; first: " + kept.get(0);
    }

    /** Returns the fields for the JSON report. */
    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("records", records);
        map.put("dropped", dropped);
        map.put("clients", clients);
        map.put("workers", workers);
        map.put("calls", calls);
        map.put("answered", answered);
        map.put("orphans", orphans);
        map.put("runs", runs);
        map.put("ended", ended);
        map.put("lost", lost);
        map.put("unrecordedRuns", unrecordedRuns);
        map.put("openRuns", openRuns);
        map.put("sandboxesStarted", sandboxesStarted);
        map.put("sandboxesStopped", sandboxesStopped);
        map.put("latestEndUs", latestEndNs / 1_000);
        map.put("violations", violations);
        final Map<String, Object> promises = new LinkedHashMap<>();
        byPromise.forEach((promise, count) -> promises.put(promise.name(), count));
        map.put("byPromise", promises);
        map.put("first", kept.stream().map(HistoryViolation::toString).toList());
        return map;
    }
}
