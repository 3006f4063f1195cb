package io.berth.simulation.check;

import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import io.berth.simulation.ends.LoggedEnd;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.RequestKey;
import io.berth.simulation.view.OpenInvocation;
import io.berth.simulation.view.StateView;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that a retried request gets the same response, and that a request's outcome is final. */
public final class AnswerChecker {
    /** Reasons that reject a single message and do not decide the outcome of the request. */
    private static final Set<RejectReason> OF_MESSAGE =
            EnumSet.of(
                    RejectReason.ID_REUSED,
                    RejectReason.STALE_SEQUENCE,
                    RejectReason.BAD_SLOT,
                    RejectReason.NOT_INITIALISED,
                    RejectReason.INVALID_ARGUMENT,
                    RejectReason.MALFORMED,
                    RejectReason.INTERNAL,
                    RejectReason.UNKNOWN_CLIENT);

    /** Outcomes that only a worker's event can cause. */
    private static final Set<InvocationState> OF_WORKERS =
            EnumSet.of(
                    InvocationState.COMPLETED, InvocationState.FAILED, InvocationState.TIMED_OUT);

    /** The two outcomes that are possible after a worker reports the end of a booking. */
    private static final String OF_BOOKING = "COMPLETED or CANCELLED";

    private static final class Answers {
        private long invocationId;
        private long token;
        private Call placement;
        private InvocationState end;
        private String endText;

        /** The first {@code bookingOver} message for the request, or null. */
        private Call over;
    }

    private final Map<RequestKey, Answers> answers = new HashMap<>();

    /**
     * Returns the request's outcome in the Raft log. OPEN also covers a request whose outcome was
     * never sent, because a newer request replaced it or its client was gone.
     */
    LoggedEnd endOf(final RequestKey request) {
        final Answers known = answers.get(request);
        if (known == null) {
            return LoggedEnd.ABSENT;
        }
        return known.end == null ? LoggedEnd.OPEN : LoggedEnd.valueOf(known.end.name());
    }

    /** Returns the ID of the invocation that the request created, or 0 if none is known. */
    long invocationOf(final RequestKey request) {
        final Answers known = answers.get(request);
        return known == null ? 0 : known.invocationId;
    }

    public void onStep(final Step step) {
        if (step.is("beginWorkerEvents")) {
            takeEnds(step);
        }
        for (final Call output : step.outputs()) {
            switch (output.name()) {
                case "placed" -> onPlaced(output);
                case "waiting" -> onWaiting(output);
                case "rejected" -> onRejected(output);
                case "ended" -> onEnded(output);
                case "bookingOver" -> onBookingOver(output);
                default -> {}
            }
        }
        for (final OpenInvocation one : step.after().open().values()) {
            checkOpen(one, step);
        }
    }

    private void checkOpen(final OpenInvocation one, final Step step) {
        final StateView state = step.after();
        // An entry that runs out of steps leaves deadlines to the next one (rule 9).
        final long dueNs = (state.isAtRest() ? state : step.before()).clusterTimeNs();
        if (one.state() == InvocationState.QUEUED && one.deadlineNs() <= dueNs) {
            throw new CheckFailure(
                    "a call waits past its deadline, or has no deadline, at "
                            + state.clusterTimeNs()
                            + ": "
                            + one);
        }
        if (one.isQueued() && one.clientId() == 0) {
            throw new CheckFailure("a call waits though no client wants it: " + one);
        }
        if (one.state() == InvocationState.PLACED && !state.held().containsKey(one.token())) {
            throw new CheckFailure("a call is placed but holds no slot: " + one);
        }
        final Answers known = one.clientId() == 0 ? null : answersTo(one.request());
        if (known != null && known.end != null) {
            throw new CheckFailure("a call is still open after it " + known.endText + ": " + one);
        }
    }

    /** Records outcomes from worker events, since not all of them are sent to the client. */
    private void takeEnds(final Step step) {
        final List<Call> entry = step.entry();
        final long applied = KnownFleet.lastEventApplied(step);
        long number = step.command().number("firstEventNumber");
        final Set<Long> settled = new HashSet<>();
        for (final Call event : entry.subList(1, entry.size() - 1)) {
            final String kind = event.argument("kind").toString();
            final InvocationState end = endOf(kind);
            final long token = event.number("token");
            if (number++ <= applied && end != null && settled.add(token)) {
                takeEnd(token, end, kind.equals("BOOKING_ENDED") ? OF_BOOKING : end.name(), step);
            }
        }
    }

    private void takeEnd(
            final long token, final InvocationState end, final String text, final Step step) {
        for (final OpenInvocation before : step.before().open().values()) {
            final boolean ended =
                    before.token() == token
                            && before.state() == InvocationState.PLACED
                            && before.clientId() != 0
                            && !step.after().open().containsKey(before.invocationId());
            if (ended) {
                end(before.request(), before.invocationId(), end, text);
            }
        }
    }

    private static InvocationState endOf(final String kind) {
        return switch (kind) {
            case "COMPLETED", "BOOKING_ENDED" -> InvocationState.COMPLETED;
            case "FAILED" -> InvocationState.FAILED;
            case "TIMED_OUT", "BOOKING_TIMED_OUT" -> InvocationState.TIMED_OUT;
            case "STUCK" -> InvocationState.LOST;
            default -> null;
        };
    }

    private void onPlaced(final Call output) {
        final RequestKey request = RequestKey.of(output);
        final Answers known = answersTo(request);
        checkStillOpen(known, output);
        checkInvocation(known, output);
        final long token = output.number("token");
        if (token < known.token) {
            throw new CheckFailure(
                    "an older placement was sent after token " + known.token + ": " + output);
        }
        // The worker's load may change between responses and is not part of the placement.
        final Call placement =
                essenceOf(output).with("cpuShare", 0).with("availableCpu", 0).with("cpuDemand", 0L);
        if (token == known.token && !placement.equals(known.placement)) {
            throw new CheckFailure(
                    "two different placements have the same token: "
                            + known.placement
                            + " and "
                            + placement);
        }
        known.token = token;
        known.placement = placement;
    }

    /** Clears the session and feature level, which may differ in a repeated response. */
    private static Call essenceOf(final Call output) {
        return output.with("sessionId", 0L).with("level", 0);
    }

    private void onWaiting(final Call output) {
        final Answers known = answersTo(RequestKey.of(output));
        checkStillOpen(known, output);
        checkInvocation(known, output);
    }

    private void onRejected(final Call output) {
        final RejectReason reason = output.argument("reason");
        if (!OF_MESSAGE.contains(reason)) {
            end(RequestKey.of(output), 0, InvocationState.REJECTED, "REJECTED " + reason);
        }
    }

    private void onEnded(final Call output) {
        final InvocationState end = output.argument("end");
        if (OF_WORKERS.contains(end) && answersTo(RequestKey.of(output)).end == null) {
            throw new CheckFailure(
                    "an outcome was sent to the client without an event of its worker: " + output);
        }
        end(RequestKey.of(output), output.number("invocationId"), end, end.name());
    }

    /** Checks that the message never changes and lacks the last run only if the outcome is LOST. */
    private void onBookingOver(final Call output) {
        final RequestKey request = RequestKey.of(output);
        final InvocationState end = output.argument("end");
        final Answers known = answersTo(request);
        final Call over = essenceOf(output);
        if (known.over != null && !known.over.equals(over)) {
            throw new CheckFailure(
                    "a booking was reported as ended with " + known.over + " and then " + over);
        }
        known.over = over;
        if ((end == InvocationState.LOST) != (output.number("lastRun") < 0)) {
            throw new CheckFailure("a booking ended without reporting its last run: " + output);
        }
        end(request, output.number("invocationId"), end, end.name());
    }

    private void end(
            final RequestKey request,
            final long invocationId,
            final InvocationState end,
            final String text) {
        final Answers known = answersTo(request);
        final boolean isSame =
                text.equals(known.endText)
                        || OF_BOOKING.equals(known.endText) && OF_BOOKING.contains(text);
        if (known.end != null && !isSame) {
            throw new CheckFailure(request + " ended " + known.endText + " and then " + text);
        }
        if (invocationId != 0 && known.invocationId != 0 && invocationId != known.invocationId) {
            throw new CheckFailure(
                    request
                            + " was invocation "
                            + known.invocationId
                            + " and ends as "
                            + invocationId);
        }
        known.end = end;
        known.endText = text;
    }

    private static void checkStillOpen(final Answers known, final Call output) {
        if (known.end != null) {
            throw new CheckFailure(
                    "a request received another response after it "
                            + known.endText
                            + ": "
                            + output);
        }
    }

    private static void checkInvocation(final Answers known, final Call output) {
        final long invocationId = output.number("invocationId");
        if (known.invocationId != 0 && known.invocationId != invocationId) {
            throw new CheckFailure(
                    "a request has a second invocation besides "
                            + known.invocationId
                            + ": "
                            + output);
        }
        known.invocationId = invocationId;
    }

    private Answers answersTo(final RequestKey request) {
        return answers.computeIfAbsent(request, key -> new Answers());
    }
}
