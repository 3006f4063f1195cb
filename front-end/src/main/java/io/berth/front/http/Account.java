package io.berth.front.http;

/**
 * One tenant's shares of a server. Safe from any thread.
 *
 * @param requests that wait for their response, with or without a connection.
 * @param uploadThreshold requests get half of the memory: to refuse one does no harm, but to drop a
 *     result does.
 */
record Account(
        String tenant,
        Shares.Share connections,
        Shares.Share requests,
        Shares.Share bodyBytes,
        long uploadThreshold) {
    /** Bodies up to this are bounded by their number, so small calls go on beside large ones. */
    private static final int SMALL_BODY = 8 << 10;

    /** Takes memory for a request body that grows, and returns whether there was some. */
    boolean reserveUpload(final int oldLength, final int newLength) {
        return bodyBytes.tryTake(counted(newLength) - counted(oldLength), uploadThreshold);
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
