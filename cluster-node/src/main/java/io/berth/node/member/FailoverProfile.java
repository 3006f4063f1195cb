package io.berth.node.member;

/**
 * Presets for how quickly a silent leader is replaced, in milliseconds
 * (docs/internals/decisions/nodes.md). A pause longer than the heartbeat timeout causes a needless
 * election.
 */
public enum FailoverProfile {
    /** A new leader within about 0.7 s of its silence. */
    DEFAULT(50, 500, 100, 20),

    /**
     * A new leader within about 0.35 s of its silence; for machines without pauses above 150 ms.
     */
    FAST(25, 200, 50, 10),
    /**
     * A new leader within about 3.2 s of its silence; for machines that pause or lack CPU. Ballots
     * are timed as in DEFAULT, so that nodes can switch between the two one at a time.
     */
    PATIENT(50, 3_000, 100, 20);

    final long heartbeatIntervalMs;
    final long heartbeatTimeoutMs;
    final long electionTimeoutMs;
    final long statusIntervalMs;

    FailoverProfile(
            final long heartbeatIntervalMs,
            final long heartbeatTimeoutMs,
            final long electionTimeoutMs,
            final long statusIntervalMs) {
        this.heartbeatIntervalMs = heartbeatIntervalMs;
        this.heartbeatTimeoutMs = heartbeatTimeoutMs;
        this.electionTimeoutMs = electionTimeoutMs;
        this.statusIntervalMs = statusIntervalMs;
    }
}
