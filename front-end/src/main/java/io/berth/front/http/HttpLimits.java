package io.berth.front.http;

/**
 * What bounds the memory of a server.
 *
 * @param connections open at a time.
 * @param bodyBytes of all larger requests and answers together.
 * @param idleNs a peer that neither sends nor reads for so long, while it is its turn, is cut off.
 */
public record HttpLimits(int connections, long bodyBytes, long idleNs) {}
