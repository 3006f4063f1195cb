package io.berth.history;

/**
 * A violation of a {@link Promise} found in a history.
 *
 * @param timeNs the time of the record that shows the violation.
 * @param text a one-line description with the call, token, slot and process, where known.
 */
public record HistoryViolation(Promise promise, long timeNs, String text) {
    @Override
    public String toString() {
        return promise + " at " + timeNs + ": " + text;
    }
}
