package io.berth.client;

/**
 * Calls that wait inside a client for one of its bookings. They have no invocation ids yet.
 *
 * @param calls the total for all functions, which the client reports once a second.
 */
public record HeldCallsInfo(long clientId, int calls) {}
