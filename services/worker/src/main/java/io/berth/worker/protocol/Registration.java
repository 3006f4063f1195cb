package io.berth.worker.protocol;

import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.WorkerWelcomeDecoder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** The worker's registration with the balancer: state shared by all parts of the protocol. */
final class Registration {
    /** The feature level below which no leader of this release serves. */
    private static final int OLDEST_SERVED = 5;

    /** An idle worker contacts the leader more often than this, even with a longer lease. */
    private static final long HEARD_NS = 1_000_000_000L;

    final WorkerSettings settings;
    final WorkerOutput output;
    final WorkerObserver observer;
    final WorkerCounts counts = new WorkerCounts();
    final Lease lease = new Lease();
    final SessionWatch watch;

    /** The shared buffer for messages to the balancer; each is sent before the next is encoded. */
    final MutableDirectBuffer buffer = new ExpandableArrayBuffer();

    final MessageHeaderEncoder header = new MessageHeaderEncoder();

    AttemptGate gate = AttemptGate.OPEN;
    CallMeter meter = CallMeter.NONE;
    RegistrationState state = RegistrationState.DISCONNECTED;
    long workerId;
    long registrationEpoch;
    long incarnation;
    long cellEpoch;
    long lastCommandApplied;
    long highestTokenSeen;

    /** The cluster's feature level, or 0 if the leader has not named it. */
    int featureLevel;

    /** Whether a new or duplicate command has yet to be acknowledged. */
    boolean confirmDue;

    long confirmDueNs;

    /** Whether the worker refuses new work. */
    boolean draining;

    /** Whether a decision is waiting for a response from a leader. */
    boolean wantsLeader;

    Registration(
            final WorkerSettings settings,
            final WorkerOutput output,
            final WorkerObserver observer) {
        this.settings = settings;
        this.output = output;
        this.observer = observer;
        watch = new SessionWatch(output);
    }

    /**
     * Sends the message in the buffer to the balancer.
     *
     * @return whether the transport accepted it.
     */
    boolean send(final int encodedLength) {
        return output.sendToBalancer(buffer, MessageHeaderEncoder.ENCODED_LENGTH + encodedLength);
    }

    boolean hearsLeader(final long nowNs) {
        return state == RegistrationState.REGISTERED && lease.isAnsweredWithin(nowNs, HEARD_NS);
    }

    /** Like {@link #hearsLeader}, but also true while the next pulse is not yet due. */
    boolean expectsLeader(final long nowNs) {
        return hearsLeader(nowNs)
                || state == RegistrationState.REGISTERED
                        && lease.isAnsweredWithin(nowNs, lease.pulseIntervalNs());
    }

    /** Seeks another session if the leader has not responded for too long. */
    void watchSession(final long nowNs) {
        // With a long berth.cell.lease, an idle worker itself is silent for many seconds.
        final long limitNs =
                Math.max(
                        settings.unansweredNs(),
                        lease.pulseIntervalNs() + settings.unansweredNs() / 2);
        if (lease.isForsaken(nowNs) || nowNs - lease.answeredSendNs() >= limitNs) {
            watch.onSilence(nowNs);
        }
    }

    /** Returns the state for observers, to whom a silent session is as good as none. */
    RegistrationState shownState() {
        return state == RegistrationState.REGISTERED && watch.isSeeking()
                ? RegistrationState.DISCONNECTED
                : state;
    }

    void welcomed(final WorkerWelcomeDecoder message) {
        workerId = message.workerId();
        registrationEpoch = message.registrationEpoch();
        cellEpoch = message.cellEpoch();
        gate.onWelcome(workerId, cellEpoch, registrationEpoch);
    }

    void tokenSeen(final long token) {
        if (token > highestTokenSeen) {
            highestTokenSeen = token;
        }
    }

    /**
     * @return the time until a pulse may be due; 0 or less if it may be due now.
     */
    long untilPulseNs(final long nowNs) {
        return confirmDue || wantsLeader ? 0 : lease.untilPulseNs(nowNs);
    }

    boolean isPulseDue(final long nowNs) {
        return lease.wantsPulse(nowNs)
                || (confirmDue && nowNs - confirmDueNs >= 0)
                || (wantsLeader && !lease.hasSentWithin(nowNs, settings.resendNs()));
    }

    void commandTaken(final long nowNs) {
        if (!confirmDue) {
            confirmDue = true;
            confirmDueNs = nowNs + settings.confirmNs();
        }
    }

    /** Records that a numbered message was sent, which also acknowledges the applied commands. */
    void numberedSent(final long nowNs, final long lastEventInMessage) {
        lease.sent(nowNs, lastEventInMessage);
        confirmDue = false;
    }

    /** Whether the leader has named a level at which it reads offers and replacements. */
    boolean isLevelKnown() {
        return featureLevel >= OLDEST_SERVED;
    }
}
