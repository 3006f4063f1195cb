package io.berth.client.protocol;

import io.berth.schemas.protocol.HeldCallsEncoder;

/**
 * Reports to the cluster how many calls this client holds without a request, so that operators see
 * them. It reports once a second while there are any, and once more when none are left.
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

    /** Must be called each time the alarm is cleared. Holding a call sets the alarm. */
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
