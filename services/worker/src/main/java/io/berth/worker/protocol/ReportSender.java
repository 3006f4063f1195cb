package io.berth.worker.protocol;

import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.protocol.WorkerReportEncoder;
import java.util.ArrayList;

/**
 * Sends reports of all the worker's slots (rule 27). A report is a snapshot, tagged with the
 * command and event numbers of that moment, and is sent in chunks as back pressure allows.
 */
final class ReportSender {
    /** What a slot held at the moment of the report. */
    private static final class ReportedSlot {
        private long sandboxId;
        private int index;
        private long lastToken;
        private long runningToken;
        private SandboxState state;
    }

    /** The maximum number of slots in one chunk (rule 27). */
    private static final int MAX_SLOTS = 24;

    private final Registration registration;
    private final EventSender events;
    private final HeldSandboxes table;

    private final WorkerReportEncoder message = new WorkerReportEncoder();

    /** The slots of the latest report, followed by spare entries for reuse. */
    private final ArrayList<ReportedSlot> slots = new ArrayList<>();

    private int count;

    private long reportId;
    private long lastCommandApplied;
    private long lastEventSent;
    private int nextChunk;
    private boolean wanted;
    private boolean sending;
    private long takenNs;

    ReportSender(
            final Registration registration, final EventSender events, final HeldSandboxes table) {
        this.registration = registration;
        this.events = events;
        this.table = table;
    }

    void request() {
        wanted = true;
    }

    /** Restarts the report interval and discards any report of the previous registration. */
    void registered(final long nowNs, final boolean resumed) {
        sending = false;
        wanted = resumed;
        takenNs = nowNs;
    }

    void abandon() {
        sending = false;
        wanted = false;
    }

    /** No event may be sent while this is true, because a report's chunks must be contiguous. */
    boolean isSending() {
        return sending;
    }

    int poll(final long nowNs) {
        if (!sending) {
            final boolean due =
                    wanted || nowNs - takenNs >= registration.settings.reportIntervalNs();
            if (!due || !events.allSent()) {
                return 0;
            }
            take(nowNs);
        }
        int sent = 0;
        while (sending && sendChunk()) {
            sent++;
        }
        return sent;
    }

    private void take(final long nowNs) {
        wanted = false;
        sending = true;
        takenNs = nowNs;
        reportId++;
        nextChunk = 0;
        count = 0;
        lastCommandApplied = registration.lastCommandApplied;
        lastEventSent = events.lastAdded();
        for (int i = 0, size = table.size(); i < size; i++) {
            final Sandbox sandbox = table.at(i);
            final SandboxState state = sandbox.state();
            for (final RunSlot slot : sandbox.slots) {
                if (slot.index == 0 || slot.lastToken != 0) {
                    add(slot, state);
                }
            }
        }
        registration.counts.reports++;
    }

    private void add(final RunSlot slot, final SandboxState state) {
        if (count == slots.size()) {
            slots.add(new ReportedSlot());
        }
        final ReportedSlot reported = slots.get(count++);
        reported.sandboxId = slot.sandbox.id;
        reported.index = slot.index;
        reported.lastToken = slot.lastToken;
        reported.runningToken = slot.heldToken();
        reported.state = state;
    }

    private boolean sendChunk() {
        final int first = nextChunk * MAX_SLOTS;
        final boolean last = first + MAX_SLOTS >= count;
        final int end = Math.min(count, first + MAX_SLOTS);
        final WorkerReportEncoder.SlotsEncoder group =
                message.wrapAndApplyHeader(registration.buffer, 0, registration.header)
                        .workerId(registration.workerId)
                        .registrationEpoch(registration.registrationEpoch)
                        .reportId(reportId)
                        .lastCommandApplied(lastCommandApplied)
                        .lastEventSent(lastEventSent)
                        .chunk(nextChunk)
                        .last(last ? BooleanType.TRUE : BooleanType.FALSE)
                        .slotsCount(end - first);
        for (int i = first; i < end; i++) {
            final ReportedSlot slot = slots.get(i);
            group.next()
                    .sandboxId(slot.sandboxId)
                    .lastToken(slot.lastToken)
                    .runningToken(slot.runningToken)
                    .sandboxSlot(slot.index)
                    .state(slot.state);
        }
        final boolean sent = registration.send(message.encodedLength());
        if (sent) {
            nextChunk++;
            sending = !last;
        }
        return sent;
    }
}
