package io.berth.client;

/**
 * Calls that wait in a client for one of its bookings. They are no invocations yet.
 *
 * @param calls over all functions, as the client last told; it does once a second.
 */
public record HeldCallsInfo(long clientId, int calls) {}
