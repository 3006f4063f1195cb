package io.berth.client.protocol;

import io.berth.schemas.protocol.MessageHeaderEncoder;
import java.util.function.LongSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** The state that all parts of the client protocol share. */
final class ClientCore {
    private static final int BUFFER_LENGTH = 2048;

    final ClientSettings settings;
    final ClientOutput output;
    final ClientCounters counters = new ClientCounters();
    final Alarm alarm = new Alarm();
    final Jitter jitter;
    final SlotTable slots;
    final CallTable calls;
    final BookingPool bookings;
    final FunctionNames functions;
    final ClientSession session;
    final Uploads uploads;
    final Downloads downloads;
    final DemandReports reports = new DemandReports(this);
    final Pipelines pipelines = new Pipelines(this);
    final PulseWatch leader = new PulseWatch(this);
    final StandingRequests standing = new StandingRequests(this);

    /** The encoding buffer for messages to the cluster; send each before encoding the next. */
    final MutableDirectBuffer buffer = new ExpandableArrayBuffer(BUFFER_LENGTH);

    final MessageHeaderEncoder header = new MessageHeaderEncoder();

    ClientCore(
            final ClientSettings settings, final ClientOutput output, final LongSupplier entropy) {
        this.settings = settings;
        this.output = output;
        jitter = new Jitter(entropy.getAsLong());
        slots = new SlotTable(settings.slotsWanted());
        calls = new CallTable(settings.slotsWanted() + Math.max(1, settings.maxQueuedCalls()));
        bookings = new BookingPool(settings, () -> new WorkerPresence(output, alarm));
        functions = new FunctionNames(settings.maxFunctions());
        session = new ClientSession(this, entropy);
        uploads = new Uploads(output);
        downloads = new Downloads(output, settings);
    }

    long nextWakeNs() {
        if (session.state == ClientSession.State.CLOSED) {
            return alarm.earliestNs();
        }
        final long transfersNs = Math.min(uploads.nextWakeNs(), downloads.nextWakeNs());
        final long standingNs = Math.min(leader.nextWakeNs(), standing.nextWakeNs());
        return Math.min(
                Math.min(alarm.earliestNs(), reports.nextWakeNs()),
                Math.min(transfersNs, standingNs));
    }

    /** Lets the next held call of each kind try for a request, unless open requests cover it. */
    void requestNext(final BookingPool.Line line) {
        if (session.knowsAdvice()) {
            requestNext(line, line.impatient);
            requestNext(line, line.patient);
        }
    }

    private void requestNext(final BookingPool.Line line, final RequestCover cover) {
        if (cover.hasHeld() && cover.lacksRequests()) {
            calls.move(line.nextHeld(cover), Call.State.QUEUED);
        }
    }

    /**
     * Whether too many calls wait. Held calls may take the place of the requests that they save.
     */
    boolean isQueueOverfull() {
        return calls.waiting()
                > settings.maxQueuedCalls() + (session.knowsAdvice() ? slots.free() : 0);
    }

    /**
     * Whether the call's rejection may end with a worker's stall, and should be repeated (rule 75).
     */
    boolean mayOutlastStall(final long nowNs, final Call call) {
        final Rejection rejection = call.outcome.rejection;
        final BookingPool.Line line = bookings.find(call.functionId);
        return (nowNs < call.patientUntilNs || line != null && nowNs < line.patientUntilNs)
                && (rejection.retryAfterNs > 0
                        || rejection.reason == EndReason.NO_LABELLED_WORKER
                        || rejection.reason == EndReason.NO_SERVER);
    }

    /** Records the invocation id that the cluster assigned to the call, and reports a new one. */
    void named(final Call call, final long invocationId) {
        if (call.outcome.invocationId != invocationId) {
            call.outcome.invocationId = invocationId;
            call.outcome.rejection.clear();
            output.invocationKnown(call.callId, call.attachment, invocationId);
        }
    }

    /** Sends the buffered message and expects a response. Returns false if it was not sent. */
    boolean ask(final int encodedLength) {
        return send(encodedLength, true);
    }

    /** Sends the buffered message, which has no response. Returns false if it was not sent. */
    boolean tell(final int encodedLength) {
        return send(encodedLength, false);
    }

    private boolean send(final int encodedLength, final boolean isQuestion) {
        return output.sendToBalancer(
                buffer, MessageHeaderEncoder.ENCODED_LENGTH + encodedLength, isQuestion);
    }
}
