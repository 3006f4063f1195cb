package io.berth.client.protocol;

import io.berth.schemas.protocol.HeldCallsEncoder;

/**
 * Tells the balancer, for operators, how many calls wait here without a request: once a second
 * while there are any, and once when there are none left.
 */
final class HeldCallsReport {
    private static final long INTERVAL_NS = 1_000_000_000L;

    private final ClientCore core;
    private final HeldCallsEncoder message = new HeldCallsEncoder();
    private long dueNs = Alarm.NEVER;
    private int told;

    HeldCallsReport(final ClientCore core) {
        this.core = core;
    }

    /** To be called whenever the alarm was cleared; a call that is held sets one. */
    void poll(final long nowNs) {
        if (!core.settings.bookings() || !core.session.isReady() || !core.session.knowsBookings()) {
            return;
        }
        if (nowNs >= dueNs) {
            dueNs = Alarm.NEVER;
            tell(count());
        }
        if (dueNs == Alarm.NEVER && (told > 0 || core.calls.waiting() > 0)) {
            dueNs = nowNs + INTERVAL_NS;
        }
        core.alarm.at(dueNs);
    }

    private int count() {
        int held = 0;
        for (int i = 0; i < core.calls.used(); i++) {
            held += core.calls.at(i).state == Call.State.HELD ? 1 : 0;
        }
        return held;
    }

    private void tell(final int held) {
        if (held > 0 || told > 0) {
            message.wrapAndApplyHeader(core.buffer, 0, core.header)
                    .clientId(core.session.clientId)
                    .calls(held);
            if (core.tell(message.encodedLength())) {
                told = held;
            }
        }
    }
}
