package io.berth.worker.protocol;

import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.WorkerWelcomeDecoder;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** What all parts of the protocol know of this worker's place with the balancer. */
final class Registration {
    /** An idle worker asks the leader more often than this, however long its lease is raised. */
    private static final long HEARD_NS = 1_000_000_000L;

    final WorkerSettings settings;
    final WorkerOutput output;
    final WorkerObserver observer;
    final WorkerCounts counts = new WorkerCounts();
    final Lease lease = new Lease();

    /** Each message to the balancer is made here, and sent before the next one. */
    final MutableDirectBuffer buffer = new ExpandableArrayBuffer();

    final MessageHeaderEncoder header = new MessageHeaderEncoder();

    AttemptGate gate = AttemptGate.OPEN;
    RegistrationState state = RegistrationState.DISCONNECTED;
    long workerId;
    long registrationEpoch;
    long incarnation;
    long cellEpoch;
    long lastCommandApplied;
    long highestTokenSeen;

    /** A command was applied, or repeated, that no message has confirmed yet. */
    boolean confirmDue;

    long confirmDueNs;

    /** Takes nothing new. */
    boolean draining;

    /** Something waits for a leader to be heard. */
    boolean wantsLeader;

    Registration(
            final WorkerSettings settings,
            final WorkerOutput output,
            final WorkerObserver observer) {
        this.settings = settings;
        this.output = output;
        this.observer = observer;
    }

    /** Sends the message in the buffer to the balancer. @return whether it was handed over. */
    boolean send(final int encodedLength) {
        return output.sendToBalancer(buffer, MessageHeaderEncoder.ENCODED_LENGTH + encodedLength);
    }

    boolean hearsLeader(final long nowNs) {
        return state == RegistrationState.REGISTERED && lease.isAnsweredWithin(nowNs, HEARD_NS);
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
     * @return time until a pulse may be due; not above 0: at any moment.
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

    /** A message with a number, carrying the last command applied, was sent. */
    void numberedSent(final long nowNs, final long lastEventInMessage) {
        lease.sent(nowNs, lastEventInMessage);
        confirmDue = false;
    }
}
