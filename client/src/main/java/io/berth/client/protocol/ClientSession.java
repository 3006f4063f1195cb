package io.berth.client.protocol;

import io.berth.schemas.protocol.ClientHelloEncoder;
import io.berth.schemas.protocol.ClientWelcomeDecoder;
import java.util.function.LongSupplier;

/**
 * The client's identity at the balancer and its current cluster session: Hello, terms, egress
 * numbers, resync times.
 */
final class ClientSession {
    enum State {
        DISCONNECTED,
        /** Connected, Hello to be answered. */
        HELLO,
        READY,
        /** The balancer refuses this client; nothing more is asked on this session. */
        REFUSED,
        CLOSED
    }

    private static final int BOOKINGS_LEVEL = 2;
    private static final int LOAD_LEVEL = 3;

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
    private int featureLevel;
    EndReason refusal = EndReason.NONE;

    /** Why there is no session, where that is known. */
    EndReason unconnected = EndReason.NONE;

    /** What to do where that is NOT_ALLOWED. */
    String advice = "";

    private long helloAtNs = Alarm.NEVER;
    private long helloDelayNs;
    long resyncAtNs = Alarm.NEVER;

    /** No resync for a gap in the numbers before this: gaps come in crowds where all is slow. */
    private long gapResyncFromNs = Long.MIN_VALUE;

    private long gapPauseNs;

    /** The oldest question that nothing has been heard after; NEVER: there is none. */
    private long unansweredSinceNs = Alarm.NEVER;

    ClientSession(final ClientCore core, final LongSupplier entropy) {
        this.core = core;
        this.entropy = entropy;
        newNonce();
    }

    boolean isReady() {
        return state == State.READY;
    }

    /**
     * @return whether the cell knows bookings; an older one rejects a request for one.
     */
    boolean knowsBookings() {
        return featureLevel >= BOOKINGS_LEVEL;
    }

    /** Whether the balancer counts the requests that cover held calls against the limits. */
    boolean countsHeldCalls() {
        return featureLevel >= LOAD_LEVEL;
    }

    /** An operator may raise the level while a session lasts. */
    void onFeatureLevel(final int level) {
        featureLevel = Math.max(featureLevel, level);
    }

    /** Something was sent that the balancer answers. */
    void asked(final long nowNs) {
        if (unansweredSinceNs == Alarm.NEVER) {
            unansweredSinceNs = nowNs;
        }
    }

    /**
     * @return whether nobody answers: there is no session, or nothing was heard for as long as an
     *     answer may take before it is asked for again.
     */
    boolean isUnanswered(final long nowNs) {
        return !isReady()
                || unansweredSinceNs != Alarm.NEVER
                        && nowNs - unansweredSinceNs >= core.settings.resendNs();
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
        // Only the leader that opened the session and later ones can speak on it, and those of a
        // cell that was restored count from further back than what was seen before (rule 2).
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

    /** The client id is of no use any more: a new one is asked for. */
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

    /**
     * @return whether a message of this term may be believed; a gap in the numbers asks for a
     *     resync (rule 5).
     */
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
        unansweredSinceNs = Alarm.NEVER;
        return true;
    }

    /**
     * Answers that were lost are asked for at once; where gaps go on, with doubling pauses: who
     * drops answers has too much to say as it is.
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

    void onWelcome(final ClientWelcomeDecoder message) {
        clientId = message.clientId();
        secretHigh = message.secretHigh();
        secretLow = message.secretLow();
        clientGraceNs = message.clientGraceNs();
        featureLevel = message.featureLevel();
        cellEpoch = Math.max(cellEpoch, message.cellEpoch());
        helloAtNs = Alarm.NEVER;
        refusal = EndReason.NONE;
        state = State.READY;
    }

    /** Hello again after this time. */
    void retryHello(final long nowNs, final long afterNs) {
        helloAtNs = Alarm.after(nowNs, afterNs + core.jitter.upTo(afterNs / 4));
    }

    void refuse(final EndReason reason) {
        state = State.REFUSED;
        refusal = reason;
        helloAtNs = Alarm.NEVER;
    }

    /** Sends Hello when it is due. @return messages sent, -1: the transport took none. */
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
        } else if (state == State.READY) {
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
