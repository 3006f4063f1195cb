package io.berth.invoker;

/**
 * A thread-safe cache of requests for which no attempt has run. Most retries follow a throttled
 * attempt, and a hit here saves them the query to all workers.
 */
final class Refusals {
    private static final int PLACES = 1 << 16;

    private final long[] requests = new long[PLACES];
    private final int[] attempts = new int[PLACES];

    /** Records that no attempt up to and including this one has run or ever will. */
    synchronized void add(final long request, final int attempt) {
        requests[placeOf(request)] = request;
        attempts[placeOf(request)] = attempt;
    }

    /** Returns whether all earlier attempts are known not to have run, and consumes the record. */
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
