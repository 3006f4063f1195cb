package io.berth.front.http;

/** What the access log says of a request that the front end passes to a server itself. */
public final class PassRecord {
    /** The time for which it waited for a slot. */
    public long queuedNs;

    /** The URL of the server that got it, or null. */
    public String server;

    /** Why it failed or its response was cut off, or null. */
    public String reason;

    public long requestBytes;
    public long responseBytes;

    /** The time until its response ended. */
    public long totalNs;
}
