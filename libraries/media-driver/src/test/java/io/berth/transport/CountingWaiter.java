package io.berth.transport;

/** Counts its waits, and returns from each at once. */
final class CountingWaiter implements Waiter {
    int waits;

    @Override
    public void await(final long longestNs) {
        waits++;
    }

    @Override
    public void wake() {}
}
