package io.berth.front.repeat;

/**
 * The newest requests of which this front end knows that no attempt has run. Most repeats follow a
 * throttled attempt, and they need no look. Any thread.
 */
final class Refusals {
    private static final int PLACES = 1 << 16;

    private final long[] requests = new long[PLACES];
    private final int[] attempts = new int[PLACES];

    /** No attempt up to this one has run, or ever will. */
    synchronized void add(final long request, final int attempt) {
        requests[placeOf(request)] = request;
        attempts[placeOf(request)] = attempt;
    }

    /** Whether that holds of all before this attempt. It is said once. */
    synchronized boolean take(final long request, final int attempt) {
        final int place = placeOf(request);
        if (requests[place] != request || attempts[place] != attempt - 1) {
            return false;
        }
        attempts[place] = 0;
        return true;
    }

    private static int placeOf(final long request) {
        return (int) (request % PLACES);
    }
}
