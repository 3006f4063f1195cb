package io.berth.client.protocol;

/**
 * Event counters of {@link ClientProtocol}. Only its thread writes them; other threads may read
 * slightly stale values.
 */
public final class ClientCounters {
    long calls;
    long ended;
    long lowerTermDropped;
    long egressGaps;
    long resyncs;
    long invokesResent;
    long runsResent;
    long pipelined;
    long retries;
    long releases;
    long refusals;
    long newerPlacements;
    long clientIdsLost;
    long ignored;

    public long calls() {
        return calls;
    }

    public long ended() {
        return ended;
    }

    /** Returns the number of messages dropped because they came from a previous leader. */
    public long lowerTermDropped() {
        return lowerTermDropped;
    }

    public long egressGaps() {
        return egressGaps;
    }

    public long resyncs() {
        return resyncs;
    }

    public long invokesResent() {
        return invokesResent;
    }

    public long runsResent() {
        return runsResent;
    }

    public long retries() {
        return retries;
    }

    /** Returns the number of placements released because no call needed them any more. */
    public long releases() {
        return releases;
    }

    /** Returns the number of payloads that workers refused. */
    public long refusals() {
        return refusals;
    }

    /** Returns the number of placements that replaced an older one for the same request. */
    public long newerPlacements() {
        return newerPlacements;
    }

    /** Returns how often the cluster no longer knew this client's id. */
    public long clientIdsLost() {
        return clientIdsLost;
    }

    /** Returns the number of messages that matched no open request, or not its current phase. */
    public long ignored() {
        return ignored;
    }

    /** Returns the number of runs that were sent before the result of the previous run. */
    public long pipelined() {
        return pipelined;
    }
}
