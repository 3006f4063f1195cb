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

    /** What {@code berth explain} takes, or null until it has a slot or is refused one. */
    public String id;

    /** These three are null unless its pool knows them. */
    public String team;

    public String model;
    public Tokens tokens;

    /** What a model server reports of a request. The cached tokens are a part of the prompt's. */
    public record Tokens(long prompt, long cached, long completion) {
        public static final Tokens NONE = new Tokens(0, 0, 0);
    }
}
