package io.berth.client;

/** The state's two digests at one Raft log entry, for comparison with each node's own. */
public record DigestMarkInfo(long term, long entries, long rollingDigest, long structuralDigest) {}
