package io.berth.worker.protocol;

import io.berth.schemas.payload.BookingRefusedEncoder;
import io.berth.schemas.payload.BooleanType;
import io.berth.schemas.payload.MessageHeaderEncoder;
import io.berth.schemas.payload.PayloadWantedEncoder;
import io.berth.schemas.payload.RefuseReason;
import io.berth.schemas.payload.RunDecoder;
import io.berth.schemas.payload.RunRefusedEncoder;
import io.berth.schemas.payload.RunState;
import io.berth.schemas.payload.RunStatusEncoder;
import io.berth.schemas.protocol.WorkerEventKind;
import io.berth.wire.BookingMark;
import io.berth.wire.Crc32c;
import io.berth.wire.PayloadLimits;
import java.util.function.LongSupplier;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Decides whether a Run message starts a run, is refused, or is a duplicate that gets the earlier
 * response (rules 22, 39, 40). A token whose run has started is never reported to the balancer as
 * refused, even if the lease has expired since.
 */
final class RunAdmission {
    /**
     * Limits the responses queued under back pressure. If one is dropped, the caller resends its
     * Run.
     */
    private static final int MAX_WAITING = 256;

    private static final int TRIES_PER_POLL = 16;

    /** Must be a power of two. */
    private static final int REMEMBERED_REFUSALS = 1_024;

    final PayloadReceiver arrivals;
    final Successors successors;
    private final Registration registration;
    private final PlacementVerifier verifier;
    private final EventSender events;
    private final ResultStore results;
    private final HeldSandboxes table;
    private final SandboxSupervisor supervisor;
    private final BookingEnds bookings;

    /** A direct-mapped cache of tokens that were reported as refused and belong to no slot. */
    private final long[] refusedUnknown = new long[REMEMBERED_REFUSALS];

    private final Crc32c crc = new Crc32c();
    private final MutableDirectBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final RunStatusEncoder status = new RunStatusEncoder();
    private final PayloadWantedEncoder wanted = new PayloadWantedEncoder();
    private final RunRefusedEncoder refused = new RunRefusedEncoder();
    private final BookingRefusedEncoder bookingRefused = new BookingRefusedEncoder();

    private final WaitingAnswer[] waiting = new WaitingAnswer[MAX_WAITING];
    private int waitingHead;
    private int waitingCount;

    RunAdmission(
            final Registration registration,
            final PlacementVerifier verifier,
            final EventSender events,
            final ResultStore results,
            final HeldSandboxes table,
            final SandboxSupervisor supervisor,
            final BookingEnds bookings,
            final LongSupplier random) {
        this.registration = registration;
        this.verifier = verifier;
        this.events = events;
        this.results = results;
        successors = new Successors(registration, this, supervisor, results);
        this.table = table;
        this.supervisor = supervisor;
        this.bookings = bookings;
        arrivals = new PayloadReceiver(registration, table, supervisor, this, random);
    }

    void onRun(final long nowNs, final long replyTo, final RunDecoder run, final RunInput input) {
        if (isMalformed(run, input)) {
            registration.counts.malformed++;
            refuse(replyTo, run, RefuseReason.MALFORMED);
            return;
        }
        final RunSlot slot = table.slot(run.sandboxId(), run.sandboxSlot());
        if (isOfItsBooking(run, slot) && slot.booking.placement.isOf(run)) {
            onBookedRun(nowNs, replyTo, run, input, slot);
            return;
        }
        if (!verifier.verify(run)) {
            registration.counts.badMac++;
            refuse(replyTo, run, RefuseReason.BAD_MAC);
            return;
        }
        if (answerKept(replyTo, run)) {
            return;
        }
        if (run.workerId() != registration.workerId
                || run.incarnation() != registration.incarnation) {
            // The token holds no slot of this incarnation, so the balancer needs no event.
            refuse(replyTo, run, RefuseReason.WRONG_WORKER);
            return;
        }
        registration.tokenSeen(run.token());
        if (isOfItsBooking(run, slot)) {
            slot.booking.placement.remember(run); // the placement may be signed with a new key
            onBookedRun(nowNs, replyTo, run, input, slot);
            return;
        }
        if (slot != null && answerRepeat(replyTo, run, slot)) {
            return;
        }
        final RefuseReason refusal = refusalFor(nowNs, run, slot);
        if (refusal == RefuseReason.NONE) {
            admit(nowNs, replyTo, run, input, slot);
        } else {
            refuseToAll(replyTo, run, slot, refusal);
        }
    }

    /** Handles a Run under a booking that has already started (rules 45, 49 and 65). */
    private void onBookedRun(
            final long nowNs,
            final long replyTo,
            final RunDecoder run,
            final RunInput input,
            final RunSlot slot) {
        final Booking booking = slot.booking;
        final long number = run.sequence();
        if (booking.state != Booking.State.OVER) {
            results.acknowledgeBefore(
                    run.token(), isPipelined(run) ? number - PayloadLimits.SUCCESSORS : number);
        }
        if (number > booking.lastRun) {
            onNewRun(nowNs, replyTo, run, input, slot);
        } else if (answerKept(replyTo, run)) {
            return;
        } else if (number == booking.lastRun && slot.isRunBooked()) {
            answerRunning(replyTo, run, slot);
        } else {
            refuse(replyTo, run, RefuseReason.STALE);
        }
    }

    /** While runs wait, a later one gets no verdict, which would apply to them too. */
    private void onNewRun(
            final long nowNs,
            final long replyTo,
            final RunDecoder run,
            final RunInput input,
            final RunSlot slot) {
        if (run.sequence() <= slot.booking.returnedRun || !Successors.waitFor(slot)) {
            onTurn(nowNs, replyTo, run, input, slot);
        } else if (isPipelined(run) && mayWait(input)) {
            successors.add(nowNs, replyTo, run, input, slot);
        }
    }

    /** Starts, queues, refuses or returns a run that has no waiting run before it. */
    void onTurn(
            final long nowNs,
            final long replyTo,
            final RunDecoder run,
            final RunInput input,
            final RunSlot slot) {
        final Booking booking = slot.booking;
        if (run.sequence() <= booking.returnedRun
                || isPipelined(run) && !mayFollow(run, input, slot)) {
            giveBack(replyTo, run, booking);
            return;
        }
        if (isPipelined(run) && slot.isRunning()) {
            successors.add(nowNs, replyTo, run, input, slot);
            return;
        }

        final RefuseReason refusal = refusalFor(nowNs, run, slot);
        if (refusal == RefuseReason.NONE) {

            admit(nowNs, replyTo, run, input, slot);
        } else {
            bookings.end(booking);
            refuseBooked(replyTo, run, refusal, booking.lastRun);
        }
    }

    /** A caller takes results in order, so none may overtake one that is delayed. */
    private boolean mayFollow(final RunDecoder run, final RunInput input, final RunSlot slot) {
        final KeptResult previous = results.find(run.token(), slot.booking.lastRun);
        return (previous == null || !previous.unsent)
                && run.sequence() == slot.booking.lastRun + 1
                && slot.output.undelivered == 0
                && mayWait(input);
    }

    private static boolean mayWait(final RunInput input) {
        return !input.isAwaited() && input.payloadLength() <= PayloadLimits.PIPELINED;
    }

    private static boolean isPipelined(final RunDecoder run) {
        return run.isPipelined() == BooleanType.TRUE;
    }

    void giveBack(final long replyTo, final RunDecoder run, final Booking booking) {
        booking.returnedRun = Math.max(booking.returnedRun, run.sequence());
        send(replyTo, status(run, RunState.RETURNED));
    }

    /** Starts an accepted run, provided that its payload has arrived and result memory allows. */
    private void admit(
            final long nowNs,
            final long replyTo,
            final RunDecoder run,
            final RunInput input,
            final RunSlot slot) {
        if (results.deliveries.holdsBack(slot) && !input.isTransferred()) {
            return; // the caller will resend the Run
        }
        if (input.isAwaited()) {
            send(replyTo, wanted(arrivals.open(nowNs, replyTo, slot, input.open, run)));
            return;
        }
        prepare(replyTo, input, slot);
        supervisor.begin(nowNs, slot, replyTo, run, input);
        arrivals.end(slot);
    }

    /** Prepares the slot for the output of its next run. */
    void prepare(final long replyTo, final RunInput input, final RunSlot slot) {
        final boolean takesChunks = input.open != null || registration.output.takesChunks(replyTo);
        slot.output.begin(input, takesChunks, registration.settings.maxPayloadLength());
    }

    /** Whether a run under the same booking has already started in this slot. */
    private static boolean isOfItsBooking(final RunDecoder run, final RunSlot slot) {
        return slot != null && slot.booking.token == run.token();
    }

    private boolean isMalformed(final RunDecoder run, final RunInput input) {
        return !isWhole(run, input.open == null ? 0 : input.open.transferLength())
                || run.token() == 0
                || run.timeoutNs() <= 0
                || isBooked(run) && run.sequence() <= 0;
    }

    private static boolean isBooked(final RunDecoder run) {
        return BookingMark.isBooking(run.payloadLength());
    }

    /** Whether the payload is complete and intact, or will arrive entirely in chunks (rule 22). */
    private boolean isWhole(final RunDecoder run, final long inChunks) {
        final int length = run.bodyLength();
        final int start = run.limit() + RunDecoder.bodyHeaderLength();
        return (inChunks == 0 || length == 0 && inChunks > PayloadLimits.INLINE)
                && length + inChunks <= registration.settings.maxPayloadLength()
                && (length + inChunks == run.payloadLength() || isBooked(run))
                && crc.compute(run.buffer(), start, length) == run.checksum();
    }

    private boolean answerKept(final long replyTo, final RunDecoder run) {
        final KeptResult kept = results.find(run.token(), isBooked(run) ? run.sequence() : 0);
        if (kept == null || kept.invocationId != run.invocationId()) {
            return false;
        }
        registration.counts.repeats++;
        kept.replyTo = replyTo;
        results.reply(kept);
        return true;
    }

    /**
     * @return whether the token had already started or been refused, and got that response.
     */
    private boolean answerRepeat(final long replyTo, final RunDecoder run, final RunSlot slot) {
        if (slot.runningToken == run.token()) {
            answerRunning(replyTo, run, slot);
            return true;
        }
        if (slot.isHeld() && run.token() > slot.lastToken) {
            registration.counts.doubleGranted++;
        }
        if (slot.lastToken == run.token()) {
            registration.counts.repeats++;
            if (isBooked(run)) { // no run has started under this booking
                send(replyTo, bookingRefused(run, slot.lastRefusal, 0));
                return true;
            }
            // NONE means that the run finished and its result is no longer kept
            answer(
                    replyTo,
                    run,
                    slot.lastRefusal == RefuseReason.NONE ? RefuseReason.STALE : slot.lastRefusal);
            return true;
        }
        return false;
    }

    private void answerRunning(final long replyTo, final RunDecoder run, final RunSlot slot) {
        registration.counts.repeats++;
        slot.replyTo = replyTo;
        if (slot.output.parts != null) {
            slot.output.parts.offerTo(replyTo);
        }
        answer(replyTo, run, RefuseReason.NONE);
    }

    private RefuseReason refusalFor(final long nowNs, final RunDecoder run, final RunSlot slot) {
        if (!registration.lease.allows(nowNs, run.payloadLength())) {
            registration.counts.leaseOver++;
            return RefuseReason.LEASE_OVER;
        }
        if (registration.draining) {
            return RefuseReason.DRAINING;
        }
        if (slot == null || !slot.sandbox.takesRuns()) {
            return RefuseReason.UNKNOWN_SANDBOX;
        }
        if (run.token() < slot.lastToken) {
            return RefuseReason.STALE;
        }
        if (!isOfItsBooking(run, slot)) {
            return slot.isHeld() ? RefuseReason.BUSY : RefuseReason.NONE;
        }
        if (slot.booking.state == Booking.State.OVER) {
            return RefuseReason.REVOKED;
        }
        return slot.isRunning() ? RefuseReason.BUSY : RefuseReason.NONE;
    }

    /** Sends a refusal to the caller, and to the balancer if the token may hold the slot. */
    private void refuseToAll(
            final long replyTo,
            final RunDecoder run,
            final RunSlot slot,
            final RefuseReason reason) {
        if (slot == null) {
            refusedUnknown(run, reason);
        } else if (run.token() > slot.lastToken) {
            slot.lastToken = run.token(); // the refusal is permanent
            slot.lastRefusal = reason;
            refusedEvent(run, reason);
            if (isBooked(run)) {
                refuseBooked(replyTo, run, reason, 0);
                return;
            }
        }
        refuse(replyTo, run, reason);
    }

    /**
     * Reports a refusal for an unknown slot once, so that a retrying caller fills neither the Raft
     * log nor memory. A token evicted from the cache is reported again, which is harmless.
     */
    private void refusedUnknown(final RunDecoder run, final RefuseReason reason) {
        final int place = (int) (run.token() & (REMEMBERED_REFUSALS - 1));
        if (refusedUnknown[place] == run.token()) {
            return;
        }
        if (events.pending() >= registration.settings.maxPendingEvents()) {
            registration.counts.eventsDropped++; // the placement will expire instead
        } else {
            refusedUnknown[place] = run.token();
            refusedEvent(run, reason);
        }
    }

    private void refusedEvent(final RunDecoder run, final RefuseReason reason) {
        events.add(
                WorkerEventKind.REFUSED,
                run.sandboxId(),
                run.sandboxSlot(),
                run.token(),
                0,
                io.berth.schemas.protocol.RefuseReason.get(reason.value()));
    }

    private void refuse(final long replyTo, final RunDecoder run, final RefuseReason reason) {
        registration.counts.refused++;
        answer(replyTo, run, reason);
    }

    private void refuseBooked(
            final long replyTo,
            final RunDecoder run,
            final RefuseReason reason,
            final long lastRun) {
        registration.counts.refused++;
        send(replyTo, bookingRefused(run, reason, lastRun));
    }

    // ---- responses under back pressure

    /**
     * @param reason why the run is refused, or NONE to report that it is running.
     */
    private void answer(final long replyTo, final RunDecoder run, final RefuseReason reason) {
        send(
                replyTo,
                reason == RefuseReason.NONE ? status(run, RunState.RUNNING) : refused(run, reason));
    }

    private void send(final long replyTo, final int encodedLength) {
        results.sendBatch();
        final int length = MessageHeaderEncoder.ENCODED_LENGTH + encodedLength;
        if (!registration.output.sendToCaller(replyTo, buffer, length)
                && waitingCount < MAX_WAITING) {
            final int index = (waitingHead + waitingCount++) % MAX_WAITING;
            if (waiting[index] == null) {
                waiting[index] = new WaitingAnswer();
            }
            waiting[index].replyTo = replyTo;
            waiting[index].length = length;
            waiting[index].message.putBytes(0, buffer, 0, length);
        }
    }

    private int status(final RunDecoder run, final RunState state) {
        return status.wrapAndApplyHeader(buffer, 0, header)
                .invocationId(run.invocationId())
                .token(run.token())
                .sequence(run.sequence())
                .requestSlot(run.requestSlot())
                .state(state)
                .encodedLength();
    }

    private int wanted(final Arrival arrival) {
        return wanted.wrapAndApplyHeader(buffer, 0, header)
                .transferId(arrival.id)
                .token(arrival.run.token())
                .sequence(arrival.run.sequence())
                .received(arrival.window.received())
                .upTo(arrival.window.upTo())
                .requestSlot(arrival.run.requestSlot())
                .encodedLength();
    }

    private int refused(final RunDecoder run, final RefuseReason reason) {
        return refused.wrapAndApplyHeader(buffer, 0, header)
                .invocationId(run.invocationId())
                .token(run.token())
                .sequence(run.sequence())
                .requestSlot(run.requestSlot())
                .reason(reason)
                .encodedLength();
    }

    private int bookingRefused(
            final RunDecoder run, final RefuseReason reason, final long lastRun) {
        return bookingRefused
                .wrapAndApplyHeader(buffer, 0, header)
                .invocationId(run.invocationId())
                .token(run.token())
                .sequence(run.sequence())
                .lastRun(lastRun)
                .requestSlot(run.requestSlot())
                .reason(reason)
                .encodedLength();
    }

    boolean isAnswering() {
        return waitingCount > 0 || arrivals.isPressed() || results.deliveries.isPressed();
    }

    /** Whether payloads or results are under way in chunks. */
    boolean isTransferring() {
        return !arrivals.isEmpty() || !results.deliveries.isEmpty();
    }

    int poll(final long nowNs) {
        int work = successors.poll(nowNs) + arrivals.poll(nowNs);
        for (int tries = Math.min(waitingCount, TRIES_PER_POLL); tries > 0; tries--) {
            final WaitingAnswer answer = waiting[waitingHead];
            final int tail = (waitingHead + waitingCount) % MAX_WAITING;
            final boolean sent =
                    registration.output.sendToCaller(answer.replyTo, answer.message, answer.length);
            waiting[waitingHead] = waiting[tail];
            waitingHead = (waitingHead + 1) % MAX_WAITING;
            waiting[tail] = answer; // rotate, so an unreachable caller blocks no others
            if (sent) {
                waitingCount--;
                work++;
            }
        }
        return work;
    }

    /** A response that could not be sent yet. */
    private static final class WaitingAnswer {
        private final MutableDirectBuffer message = new ExpandableArrayBuffer();
        private long replyTo;
        private int length;
    }
}
