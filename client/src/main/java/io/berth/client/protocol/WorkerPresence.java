package io.berth.client.protocol;

/**
 * When a client has last heard from one worker, and for how long it has pinged it in vain (rule
 * 75).
 */
final class WorkerPresence {
    /** A run is sent only to a worker that has responded within this time. */
    static final long FRESH_NS = 750_000_000L;

    private static final long NEVER_HEARD = Long.MIN_VALUE;
    private static final long PING_INTERVAL_NS = 250_000_000L;
    private static final long PONG_LIMIT_NS = 500_000_000L;

    /** A handshake may take much longer than a ping. */
    private static final long CONNECT_LIMIT_NS = 2_000_000_000L;

    private final ClientOutput output;
    private final Alarm alarm;
    private long heardNs = NEVER_HEARD;

    /** The first attempt to ping since the worker was heard, and the first that was sent. */
    private long askedNs = Alarm.NEVER;

    private long pingedNs = Alarm.NEVER;
    private long nextPingNs = Long.MIN_VALUE;

    /** Where the last ping went. */
    private String endpoint = "";

    private String workerName = "";

    /** Whether calls should go to other workers. */
    boolean isSilent;

    /** Whether the leader has confirmed a long silence. */
    boolean isLost;

    long nextQueryNs = Long.MIN_VALUE;

    WorkerPresence(final ClientOutput output, final Alarm alarm) {
        this.output = output;
        this.alarm = alarm;
    }

    void onHeard(final long nowNs) {
        heardNs = nowNs;
        if (askedNs != Alarm.NEVER) {
            askedNs = Alarm.NEVER;
            pingedNs = Alarm.NEVER;
            nextPingNs = Long.MIN_VALUE;
            isSilent = false;
            isLost = false;
            alarm.at(nowNs); // Runs may have waited for this.
        }
    }

    /** Records a run that the transport has accepted. A new connection is itself a sign of life. */
    void onRunSent(final long nowNs, final Placement placement) {
        if (heardNs == NEVER_HEARD) {
            onHeard(nowNs);
        }
        check(nowNs, placement);
    }

    boolean isNew() {
        return heardNs == NEVER_HEARD;
    }

    boolean isFresh(final long nowNs) {
        return nowNs < heardNs + FRESH_NS;
    }

    /** Whether the transport has accepted a ping that is still unanswered. */
    boolean isPinged() {
        return pingedNs != Alarm.NEVER;
    }

    boolean wasPingedOn(final WorkerOrigin connection) {
        return connection.leadsTo(endpoint, workerName);
    }

    /** Returns since when the worker has not responded, or {@link Alarm#NEVER}. */
    long askedNs() {
        return askedNs;
    }

    /**
     * Returns whether the worker has responded lately. Otherwise it pings the worker, if that is
     * due.
     */
    boolean check(final long nowNs, final Placement placement) {
        if (!isFresh(nowNs) && (nowNs >= nextPingNs || !isPinged())) {
            ping(nowNs, placement);
        }
        final boolean isFresh = isFresh(nowNs);
        alarm.at(isFresh ? heardNs + FRESH_NS : nextPingNs);
        return isFresh;
    }

    private void ping(final long nowNs, final Placement placement) {
        endpoint = placement.endpoint;
        workerName = placement.workerName;
        final PingResult result = output.sendPing(placement);
        if (result == PingResult.UNSUPPORTED) {
            onHeard(nowNs);
            return;
        }
        askedNs = Math.min(askedNs, nowNs);
        pingedNs = result == PingResult.SENT ? Math.min(pingedNs, nowNs) : pingedNs;
        nextPingNs = nowNs + PING_INTERVAL_NS;
        isSilent |=
                isPinged()
                        ? nowNs - pingedNs >= PONG_LIMIT_NS
                        : nowNs - askedNs >= CONNECT_LIMIT_NS;
    }
}
