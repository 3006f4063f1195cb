package io.berth.client.protocol;

/**
 * Limits retries to a share of all calls, so that retries do not amplify an overload. It is a token
 * bucket that counts thousandths of a retry.
 */
final class RetryBudget {
    private static final long ONE = 1_000;

    private final long perCall;
    private final long most;
    private long available;

    RetryBudget(final int percent, final int burst) {
        perCall = percent * ONE / 100;
        most = burst * ONE;
        available = most;
    }

    void onCall() {
        available = Math.min(most, available + perCall);
    }

    boolean hasRoom() {
        return available >= ONE;
    }

    void onRetry() {
        available -= ONE;
    }
}
