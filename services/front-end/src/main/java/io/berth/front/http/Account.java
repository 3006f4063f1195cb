package io.berth.front.http;

import io.berth.concurrent.TenantShares;

/**
 * One tenant's shares of the server's connections, requests and body memory. Thread-safe.
 *
 * @param requests the share of requests awaiting a response, even if their connection has closed.
 * @param uploadThreshold the memory use at which uploads are limited. It is half of the memory,
 *     because rejecting a request is harmless but dropping a result is not.
 */
record Account(
        String tenant,
        TenantShares.Share connections,
        TenantShares.Share requests,
        TenantShares.Share bodyBytes,
        long uploadThreshold,
        RejectionPace rejections) {
    /** Bodies up to this size are not counted, so large calls can't block small ones. */
    private static final int SMALL_BODY = 8 << 10;

    /** Reserves memory for a growing request body. Returns false if none is available. */
    boolean reserveUpload(final int oldLength, final int newLength) {
        return bodyBytes.tryTake(counted(newLength) - counted(oldLength), uploadThreshold);
    }

    /** Counts a 429 response, and returns whether to delay it. */
    boolean delaysRejection() {
        return rejections.delays(System.nanoTime(), requests.held());
    }

    boolean reserveResponse(final int length) {
        return bodyBytes.tryTake(counted(length));
    }

    void releaseBody(final int length) {
        bodyBytes.release(counted(length));
    }

    private static int counted(final int length) {
        return length > SMALL_BODY ? length : 0;
    }
}
