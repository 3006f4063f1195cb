package io.berth.events.filter;

/**
 * Limits the time and memory that filtering one record takes. A step takes about 10 ns or 2 bytes.
 */
final class FilterBudget {
    private long steps = 10_000_000;

    /** The record is too costly to filter. */
    static final class Exhausted extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    void spend(final long more) {
        steps -= more;
        if (steps < 0) {
            throw new Exhausted();
        }
    }
}
