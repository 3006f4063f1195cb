package io.berth.front.http;

/**
 * The limits that bound a server's memory use.
 *
 * @param connections the maximum number of open connections.
 * @param bodyBytes the total memory for large request and response bodies.
 * @param idleNs how long the server waits for a client to send or read before it disconnects.
 */
public record HttpLimits(int connections, long bodyBytes, long idleNs) {}
