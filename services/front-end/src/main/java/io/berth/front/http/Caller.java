package io.berth.front.http;

/**
 * The sender of a request.
 *
 * @param region the client's configured region, which is echoed in ARNs; a cluster has no region.
 * @param accessKeyId the ID of the access key, or empty if the request had none.
 */
public record Caller(String tenant, String region, String accessKeyId) {}
