package io.berth.simulation.check;

import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.protocol.RejectReason;
import io.berth.simulation.Call;
import io.berth.simulation.RequestKey;
import io.berth.simulation.Step;
import io.berth.simulation.ends.LoggedEnd;
import io.berth.simulation.view.OpenInvocation;
import io.berth.simulation.view.StateView;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the log answered to each request: the same request gets the same answer, and an end is the
 * last one.
 */
final class AnswerChecker {
    /** Rejections of a message, which say nothing of the request itself. */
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

    /** Ends that only a worker gives. */
    private static final Set<InvocationState> OF_WORKERS =
            EnumSet.of(
                    InvocationState.COMPLETED, InvocationState.FAILED, InvocationState.TIMED_OUT);

    /** What the last word of a worker leaves open. */
    private static final String OF_BOOKING = "COMPLETED or CANCELLED";

    private static final class Answers {
        private long invocationId;
        private long token;
        private Call placement;
        private InvocationState end;
        private String endText;

        /** How a booking ended, as it was told first. */
        private Call over;
    }

    private final Map<RequestKey, Answers> answers = new HashMap<>();

    /**
     * How the request ended in the log. OPEN where the log has had it and told nobody how it ended:
     * a newer request took its place, or its client was gone.
     */
    LoggedEnd endOf(final RequestKey request) {
        final Answers known = answers.get(request);
        if (known == null) {
            return LoggedEnd.ABSENT;
        }
        return known.end == null ? LoggedEnd.OPEN : LoggedEnd.valueOf(known.end.name());
    }

    /** The invocation that the request made, 0: none is known. */
    long invocationOf(final RequestKey request) {
        final Answers known = answers.get(request);
        return known == null ? 0 : known.invocationId;
    }

    void onStep(final Step step) {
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
            checkOpen(one, step.after());
        }
    }

    private void checkOpen(final OpenInvocation one, final StateView state) {
        if (one.state() == InvocationState.QUEUED && one.deadlineNs() <= state.clusterTimeNs()) {
            throw new CheckFailure(
                    "waits past its deadline, or without one, at "
                            + state.clusterTimeNs()
                            + ": "
                            + one);
        }
        if (one.isQueued() && one.clientId() == 0) {
            throw new CheckFailure("waits though nobody wants it: " + one);
        }
        if (one.state() == InvocationState.PLACED && !state.held().containsKey(one.token())) {
            throw new CheckFailure("placed without a slot: " + one);
        }
        final Answers known = one.clientId() == 0 ? null : answersTo(one.request());
        if (known != null && known.end != null) {
            throw new CheckFailure("open after it " + known.endText + ": " + one);
        }
    }

    /** An end by an event of a worker is not always told; the log has it all the same. */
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
            throw new CheckFailure("an older placement after token " + known.token + ": " + output);
        }
        // The load of the worker is as of each answer, and no part of the placement.
        final Call placement =
                essenceOf(output).with("cpuShare", 0).with("availableCpu", 0).with("cpuDemand", 0L);
        if (token == known.token && !placement.equals(known.placement)) {
            throw new CheckFailure(
                    "another placement with the same token: "
                            + known.placement
                            + " and "
                            + placement);
        }
        known.token = token;
        known.placement = placement;
    }

    /** A repeated answer may go to another session, and at a higher feature level. */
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
            throw new CheckFailure("told without an event of its worker: " + output);
        }
        end(RequestKey.of(output), output.number("invocationId"), end, end.name());
    }

    /** Always the same; the last run is not known of what was lost, and of nothing else. */
    private void onBookingOver(final Call output) {
        final RequestKey request = RequestKey.of(output);
        final InvocationState end = output.argument("end");
        final Answers known = answersTo(request);
        final Call over = essenceOf(output);
        if (known.over != null && !known.over.equals(over)) {
            throw new CheckFailure("a booking was over as " + known.over + " and then " + over);
        }
        known.over = over;
        if ((end == InvocationState.LOST) != (output.number("lastRun") < 0)) {
            throw new CheckFailure("a booking is over without its last run: " + output);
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
            throw new CheckFailure("answered after it " + known.endText + ": " + output);
        }
    }

    private static void checkInvocation(final Answers known, final Call output) {
        final long invocationId = output.number("invocationId");
        if (known.invocationId != 0 && known.invocationId != invocationId) {
            throw new CheckFailure(
                    "another invocation for the same request than "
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
