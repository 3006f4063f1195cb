package io.berth.client.protocol;

import io.berth.migration.LevelRule;
import io.berth.schemas.protocol.ClientHelloEncoder;
import io.berth.schemas.protocol.ClientWelcomeDecoder;
import java.util.function.LongSupplier;

/**
 * The client's identity in the cluster and its current session: the Hello handshake, leadership
 * terms, egress numbers and resync timers.
 */
final class ClientSession {
    enum State {
        DISCONNECTED,
        /** Connected, and waiting for the response to Hello. */
        HELLO,
        READY,
        /** The cluster rejected this client, which sends no more requests on this session. */
        REFUSED,
        CLOSED
    }

    /** A worker that lost its session together with this client has a new one within this time. */
    private static final long WORKERS_LAG_NS = 5_000_000_000L;

    private final ClientCore core;
    private final LongSupplier entropy;
    private final ClientHelloEncoder hello = new ClientHelloEncoder();

    State state = State.DISCONNECTED;
    long sessionId;
    long clientId;
    private long nonceHigh;
    private long nonceLow;
    private long secretHigh;
    private long secretLow;
    long highestTerm = Long.MIN_VALUE;
    private long nextEgressNumber = 1;
    long highestToken;
    long cellEpoch;
    long clientGraceNs;
    int featureLevel;
    EndReason refusal = EndReason.NONE;

    /** Why there is no session, or NONE if the reason is unknown. */
    EndReason unconnected = EndReason.NONE;

    /** The remedy to show to the user when {@code unconnected} is NOT_ALLOWED. */
    String advice = "";

    private long helloAtNs = Alarm.NEVER;
    private long helloDelayNs;
    private long workersDueNs = Long.MIN_VALUE;
    long resyncAtNs = Alarm.NEVER;

    /** The earliest next resync after an egress gap. Under overload, gaps come in bursts. */
    private long gapResyncFromNs = Long.MIN_VALUE;

    private long gapPauseNs;

    /** When the oldest request since the last response was sent, or NEVER. */
    private long unansweredSinceNs = Alarm.NEVER;

    /** The pulses that were due since the leader's last message. */
    int missedPulses;

    /** Whether the leader has been silent for so long that only pulses are worth requesting. */
    boolean isAway;

    ClientSession(final ClientCore core, final LongSupplier entropy) {
        this.core = core;
        this.entropy = entropy;
        newNonce();
    }

    boolean isReady() {
        return state == State.READY && !isAway;
    }

    /** Whether the cluster supports bookings. */
    boolean knowsBookings() {
        return LevelRule.BOOKINGS.appliesAt(featureLevel);
    }

    /** Whether the cluster counts the requests that cover held calls against the limits. */
    boolean countsHeldCalls() {
        return LevelRule.HELD_CALLS.appliesAt(featureLevel);
    }

    /** Whether the leader responds to Demand with the number of slots to hold. */
    boolean knowsAdvice() {
        return LevelRule.DEMAND.appliesAt(featureLevel);
    }

    /** Whether the cluster lists homes and takes tenant IDs. */
    boolean knowsHomes() {
        return LevelRule.STICKY_KEYS.appliesAt(featureLevel);
    }

    boolean knowsSilentWorkers() {
        return LevelRule.WORKER_QUERIES.appliesAt(featureLevel);
    }

    boolean knowsOwnWorkers() {
        return LevelRule.OWN_WORKERS.appliesAt(featureLevel);
    }

    /** Tracks the feature level, which an operator may raise during a session. */
    void onFeatureLevel(final int level) {
        featureLevel = Math.max(featureLevel, level);
    }

    /** Records that a message was sent to which the cluster must respond. */
    void asked(final long nowNs) {
        if (unansweredSinceNs == Alarm.NEVER) {
            unansweredSinceNs = nowNs;
        }
    }

    /** Whether there is no session, or a response has been overdue for the resend interval. */
    boolean isUnanswered(final long nowNs) {
        return !isReady()
                || unansweredSinceNs != Alarm.NEVER
                        && nowNs - unansweredSinceNs >= core.settings.resendNs();
    }

    /** Whether this session has replaced another so recently that workers may still be away. */
    boolean expectsWorkers(final long nowNs) {
        return nowNs < workersDueNs;
    }

    String notAllowed() {
        if (state == State.REFUSED && refusal == EndReason.NOT_ALLOWED) {
            return "a worker key cannot invoke functions: use a caller key";
        }
        return unconnected == EndReason.NOT_ALLOWED ? advice : "";
    }

    void onConnected(final long nowNs, final long newSessionId) {
        sessionId = newSessionId;
        unconnected = EndReason.NONE;
        // Forget the term: a restored cluster may be in a lower term than the client has seen, and
        // no earlier leader can send on this session anyway (rule 2).
        highestTerm = Long.MIN_VALUE;
        nextEgressNumber = 1;
        resyncAtNs = Alarm.NEVER;
        sayHello(nowNs);
    }

    void onLost() {
        state = State.DISCONNECTED;
        helloAtNs = Alarm.NEVER;
        resyncAtNs = Alarm.NEVER;
    }

    /** Discards a client id that is no longer valid and requests a new one. */
    void forgetClientId(final long nowNs) {
        clientId = 0;
        secretHigh = 0;
        secretLow = 0;
        newNonce();
        if (state != State.DISCONNECTED && state != State.CLOSED) {
            sayHello(nowNs);
        }
    }

    void onNewLeader(final long nowNs, final long term) {
        if (term > highestTerm) {
            highestTerm = term;
            nextEgressNumber = 1;
            if (state == State.HELLO) {
                helloAtNs =
                        Math.min(
                                helloAtNs,
                                nowNs + core.jitter.upTo(core.settings.leaderChangeJitterNs()));
            }
            resyncAtNs = nowNs + core.jitter.upTo(core.settings.leaderChangeJitterNs());
        }
    }

    /** Whether to accept a message of this term. An egress gap schedules a resync (rule 5). */
    boolean accept(final long nowNs, final long term, final long egressNumber) {
        if (state == State.DISCONNECTED || state == State.CLOSED) {
            core.counters.ignored++;
            return false;
        }
        if (term < highestTerm) {
            core.counters.lowerTermDropped++;
            return false;
        }
        if (term > highestTerm) {
            final boolean first = highestTerm == Long.MIN_VALUE;
            onNewLeader(nowNs, term);
            if (first) {
                resyncAtNs = Alarm.NEVER;
            }
        }
        if (egressNumber > nextEgressNumber) {
            core.counters.egressGaps++;
            askForGap(nowNs);
        }
        nextEgressNumber = Math.max(nextEgressNumber, egressNumber + 1);
        missedPulses = 0;
        if (isAway) {
            isAway = false;
            resyncAtNs = nowNs;
        }
        unansweredSinceNs = Alarm.NEVER;
        return true;
    }

    /**
     * Schedules a resync for lost responses: immediately at first, then with exponential backoff,
     * because a leader that drops responses is already overloaded.
     */
    private void askForGap(final long nowNs) {
        if (resyncAtNs != Alarm.NEVER) {
            return;
        }
        final boolean isCalm = nowNs >= gapResyncFromNs + core.settings.resendMaxNs();
        gapPauseNs =
                isCalm
                        ? core.settings.resendNs()
                        : Math.min(2 * gapPauseNs, core.settings.resendMaxNs());
        resyncAtNs = Math.max(nowNs, gapResyncFromNs);
        gapResyncFromNs = resyncAtNs + core.jitter.around(gapPauseNs);
    }

    boolean isOwnNonce(final long high, final long low) {
        return high == nonceHigh && low == nonceLow;
    }

    void onWelcome(final long nowNs, final ClientWelcomeDecoder message) {
        if (clientGraceNs != 0) { // Only an earlier welcome has set it.
            workersDueNs = nowNs + WORKERS_LAG_NS;
        }
        clientId = message.clientId();
        secretHigh = message.secretHigh();
        secretLow = message.secretLow();
        clientGraceNs = message.clientGraceNs();
        featureLevel = message.featureLevel();
        if (!knowsAdvice()) {
            core.leader.forget();
        }
        cellEpoch = Math.max(cellEpoch, message.cellEpoch());
        helloAtNs = Alarm.NEVER;
        refusal = EndReason.NONE;
        state = State.READY;
    }

    /** Schedules another Hello after this delay, plus jitter. */
    void retryHello(final long nowNs, final long afterNs) {
        helloAtNs = Alarm.after(nowNs, afterNs + core.jitter.upTo(afterNs / 4));
    }

    void refuse(final EndReason reason) {
        state = State.REFUSED;
        refusal = reason;
        helloAtNs = Alarm.NEVER;
    }

    /** Sends Hello if it is due. Returns the number sent, or -1 if the transport refused it. */
    int poll(final long nowNs) {
        if (state != State.HELLO || nowNs < helloAtNs) {
            return 0;
        }
        hello.wrapAndApplyHeader(core.buffer, 0, core.header)
                .nonceHigh(nonceHigh)
                .nonceLow(nonceLow)
                .clientId(clientId)
                .secretHigh(secretHigh)
                .secretLow(secretLow)
                .highestTokenSeen(highestToken)
                .cellEpochSeen(cellEpoch)
                .slotsWanted(core.settings.slotsWanted());
        if (!core.ask(hello.encodedLength())) {
            return -1;
        }
        helloAtNs = nowNs + core.jitter.around(helloDelayNs);
        helloDelayNs = Math.min(2 * helloDelayNs, core.settings.resendMaxNs());
        return 1;
    }

    void arm(final Alarm alarm) {
        if (state == State.HELLO) {
            alarm.at(helloAtNs);
        } else if (isReady()) {
            alarm.at(resyncAtNs);
        }
    }

    private void sayHello(final long nowNs) {
        state = State.HELLO;
        helloAtNs = nowNs;
        helloDelayNs = core.settings.resendNs();
    }

    private void newNonce() {
        nonceHigh = entropy.getAsLong();
        nonceLow = entropy.getAsLong();
    }
}
