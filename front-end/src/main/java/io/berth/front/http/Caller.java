package io.berth.front.http;

/**
 * Who has sent a request.
 *
 * @param region that its client was set to; a cell has none, and says this one in ARNs.
 * @param accessKeyId empty where it has shown none.
 */
public record Caller(String tenant, String region, String accessKeyId) {
    public static final String DEFAULT_REGION = "us-east-1";
}
