package io.berth.client.protocol;

import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.protocol.LeaderPulseDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.wire.BookingMark;

/**
 * Asks the leader for a pulse every second, if the client has standing bookings. The pulse's egress
 * number reveals lost messages, so idle bookings and aliases need no checks of their own.
 */
final class PulseWatch {
    private static final long INTERVAL_NS = 1_000_000_000L;

    /** Missed pulses are counted instead of time, so that a pause of this process is no outage. */
    private static final int MAX_MISSED = 5;

    private final ClientCore core;

    private final LeaderPulseDecoder pulse = new LeaderPulseDecoder();
    private long dueNs = Long.MIN_VALUE;
    private long cellEpoch;
    private long lastChange = -1;

    /** Other threads read this. */
    volatile LeaderContact contact = LeaderContact.NONE;

    volatile boolean isCutOff;

    PulseWatch(final ClientCore core) {
        this.core = core;
    }

    boolean hasPolicy() {
        return contact.outageNs() > 0;
    }

    /**
     * Forgets the policy, because the cluster refuses this client's key or has lost the feature.
     */
    void forget() {
        contact =
                new LeaderContact(
                        contact.heardNs(),
                        contact.generation(),
                        0,
                        contact.cellEpoch(),
                        contact.lastChange());
        core.bookings.payloadLimit = -1;
    }

    /**
     * Only a leader ends a lasting booking, so such a refusal shows that this client alone is cut
     * off.
     */
    void onRefusal(final RequestSlot slot, final RefuseReason reason) {
        if (core.session.isAway
                && BookingMark.isLasting(slot.placement.payloadLength)
                && (reason == RefuseReason.REVOKED || reason == RefuseReason.STALE)) {
            isCutOff = true;
        }
    }

    void onResponse() {
        if (isCutOff) {
            isCutOff = false;
        }
    }

    /** Whether an outage has outlasted the policy, so that no booking will serve a waiting call. */
    boolean isPolicyOver(final long nowNs) {
        return core.session.isAway && !contact.isWithinPolicy(nowNs);
    }

    /** A new session learns of changes, and of the end of an outage, only from its first pulse. */
    void onWelcome() {
        dueNs = Long.MIN_VALUE;
    }

    long nextWakeNs() {
        return core.settings.standingBookings() && core.session.knowsAdvice() ? dueNs : Alarm.NEVER;
    }

    int poll(final long nowNs) {
        if (nowNs < nextWakeNs()) {
            return 0;
        }
        final ClientSession session = core.session;
        dueNs = nowNs + INTERVAL_NS;
        session.isAway = ++session.missedPulses > MAX_MISSED && hasPolicy();
        if (isPolicyOver(nowNs)) {
            core.alarm.at(nowNs);
        }
        if (session.state == ClientSession.State.READY) {

            session.asked(nowNs);
            core.reports.askForPulse();
        }
        return 1;
    }

    void onPulse(final long nowNs, final MessageHeaderDecoder header) {
        pulse.wrapAndApplyHeader(header.buffer(), header.offset(), header);
        if (core.session.accept(nowNs, pulse.term(), pulse.egressNumber())
                && core.settings.standingBookings()) {
            final boolean isSame =
                    cellEpoch == core.session.cellEpoch && lastChange == pulse.lastChange();
            onResponse();
            cellEpoch = core.session.cellEpoch;
            lastChange = pulse.lastChange();
            contact =
                    new LeaderContact(
                            nowNs,
                            contact.generation() + (isSame ? 0 : 1),
                            pulse.outageNs(),
                            cellEpoch,
                            lastChange);
            core.bookings.payloadLimit = hasPolicy() ? pulse.maxPayloadLength() : -1;
        }
        core.session.arm(core.alarm);
    }
}
