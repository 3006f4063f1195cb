package io.berth.proof.failover;

/**
 * The consecutive phases of an election after an injected fault, in milliseconds.
 *
 * @param detectMs until the first node started an election.
 * @param canvassMs from then until a node became a candidate.
 * @param ballotMs from then until that node won.
 * @param joinMs from then until a follower had joined its log and it became leader.
 * @param node the new leader.
 */
public record ElectionPhases(
        long detectMs, long canvassMs, long ballotMs, long joinMs, int node, long term) {
    /** Returns the time from the fault until a node led in a newer term. */
    public long electionMs() {
        return detectMs + canvassMs + ballotMs + joinMs;
    }

    /** Builds the phases from timestamps. A missed timestamp (0) is replaced by the next one. */
    static ElectionPhases of(
            final long strikeNs,
            final long begunNs,
            final long candidateNs,
            final long wonNs,
            final long leadsNs,
            final int node,
            final long term) {
        final long won = wonNs == 0 ? leadsNs : Math.min(wonNs, leadsNs);
        final long candidate = candidateNs == 0 ? won : Math.min(candidateNs, won);
        final long begun = begunNs == 0 ? candidate : Math.min(begunNs, candidate);
        final long detectMs = ms(begun - strikeNs);
        final long canvassMs = ms(candidate - strikeNs) - detectMs;
        final long ballotMs = ms(won - strikeNs) - detectMs - canvassMs;
        return new ElectionPhases(
                detectMs,
                canvassMs,
                ballotMs,
                ms(leadsNs - strikeNs) - detectMs - canvassMs - ballotMs,
                node,
                term);
    }

    private static long ms(final long ns) {
        return Math.max(0, ns) / 1_000_000;
    }
}
