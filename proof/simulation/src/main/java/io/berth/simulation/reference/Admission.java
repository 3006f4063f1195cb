package io.berth.simulation.reference;

import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.reference.NaiveRecords.Request;
import io.berth.simulation.reference.NaiveState.Limit;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.LiveTenant;
import io.berth.simulation.view.StateView;
import java.util.List;
import java.util.Set;

/** Checks that the state machine was right to reject or to queue a new invocation. */
final class Admission {
    private static final long MS = 1_000_000L;
    private static final long RETRY_CONCURRENCY_NS = 50 * MS;
    private static final long RETRY_NS = 100 * MS;
    private static final long BRIEFLY_NS = 50 * MS;
    private static final Set<String> ANSWERS = Set.of("placed", "waiting", "rejected");

    private final NaiveCluster cell;
    private StateView before;
    private StateView after;
    private Function refusedForRoom;

    Admission(final NaiveCluster cell) {
        this.cell = cell;
    }

    void begin(final StateView stateBefore, final StateView stateAfter) {
        before = stateBefore;
        after = stateAfter;
        refusedForRoom = null;
    }

    /** Returns the function rejected for lack of capacity, which may cause evictions, or null. */
    Function refusedForRoom() {
        return refusedForRoom;
    }

    void admit(
            final Invocation invocation,
            final Request request,
            final boolean mayWait,
            final List<Call> said) {
        final Call answer = answerTo(invocation, said);
        final Function function = invocation.function;
        if (answer.name().equals("rejected")) {
            final String reason = answer.argument("reason").toString();
            if (function == null || function.deleted) {
                checkThat(
                        reason.equals("UNKNOWN_FUNCTION") && answer.number("retryAfterNs") == 0,
                        "its function is unknown",
                        answer);
            } else {
                checkRejection(invocation, request, mayWait, answer, said);
            }
            cell.end(invocation.client, invocation.slot, request, "rejected " + reason);
            return;
        }
        checkThat(function != null && !function.deleted, "its function is unknown", answer);
        checkThat(!function.isOff(), "it waits though its function is disabled", answer);
        checkThat(
                request.payloadLength <= cell.settings.maxPayloadLength(),
                "its payload is too large",
                answer);
        checkThat(
                cell.open.size() < cell.settings.maxInvocations(),
                "too many invocations are open",
                answer);
        if (answer.name().equals("waiting")) {
            checkWaits(invocation, mayWait, answer, said);
            if (cell.lacksOnlyStartSlot(function)
                    && cell.isBelowLimits(function)
                    && cell.warm(function).isEmpty()
                    && !isStartable(function)) {
                cell.count.accept(LoadEvent.START_SLOT_WAITS);
            }
            if (!mayWait && isOnlyBooked(function, said)) {
                invocation.brieflyUntilNs = cell.nowNs + BRIEFLY_NS;
            }
            cell.say(invocation.client, invocation.slot, invocation.sequence, "waiting");
        }
        invocation.id = answer.number("invocationId");
        cell.enqueue(invocation, request);
    }

    private static Call answerTo(final Invocation invocation, final List<Call> said) {
        for (final Call answer : said) {
            if (ANSWERS.contains(answer.name()) && isAbout(answer, invocation)) {
                return answer;
            }
        }
        throw new CheckFailure(
                "request "
                        + invocation.sequence
                        + " in slot "
                        + invocation.slot
                        + " of client "
                        + invocation.client.id
                        + " received no response");
    }

    private static boolean isAbout(final Call message, final Invocation invocation) {
        return message.number("clientId") == invocation.client.id
                && message.number("requestSlot") == invocation.slot
                && message.number("sequence") == invocation.sequence;
    }

    private void checkWaits(
            final Invocation invocation,
            final boolean mayWait,
            final Call answer,
            final List<Call> said) {
        final Function function = invocation.function;
        // An invocation that is queued behind others may still be placed in the same entry.
        final boolean isPlaced =
                said.stream().anyMatch(m -> m.name().equals("placed") && isAbout(m, invocation));
        checkThat(
                isPlaced || after.load().isHeld(function.id) || !isWarm(function, said),
                "it waits though a warm sandbox is free",
                answer);
        checkThat(
                cell.queued(function.tenant) < function.tenant.maxQueued,
                "the tenant's queue is over-full",
                answer);
        checkThat(
                function.queued() < function.settings.maxQueued(),
                "the function's queue is over-full",
                answer);
        checkThat(
                mayWait || isWithinLimits(invocation) || mayRecall(invocation),
                "it waits over a limit without mayWait",
                answer);
    }

    /** Queued calls count as in flight; if bookings exist, only for a client that holds calls. */
    private boolean isWithinLimits(final Invocation invocation) {
        final Function function = invocation.function;
        final long ending =
                cell.bookings(function).filter(one -> one.isToEnd() || mayBeEnded(one)).count();
        return cell.isBelowLimits(function)
                && (invocation.holdsCalls
                        ? function.queued() < cell.grantable(function) + ending
                        : function.queued() < cell.grantable(function)
                                || cell.bookings(function).findAny().isPresent());
    }

    private boolean isSurelyWithinLimits(final Invocation invocation) {
        final Function function = invocation.function;
        return invocation.holdsCalls
                ? function.queued()
                        < cell.grantable(function)
                                + cell.bookings(function).filter(Invocation::isToEnd).count()
                : cell.bookings(function).findAny().isPresent();
    }

    /** Returns whether the state machine may have revoked the booking earlier in this entry. */
    private boolean mayBeEnded(final Invocation booking) {
        return booking.isChosen
                && (!booking.box.worker.isConnected()
                        || cell.hasOutput("revokeToken", "token", booking.token));
    }

    /** A request that may book cannot recall a booking of its own client and function. */
    private boolean mayRecall(final Invocation invocation) {
        return cell.open.values().stream()
                .filter(one -> one.isBooking() && one.function.tenant == invocation.function.tenant)
                .anyMatch(
                        one ->
                                !invocation.mayBook
                                        || one.client != invocation.client
                                        || one.function != invocation.function);
    }

    /** Returns whether a call of the function can be served only when a booking ends. */
    private boolean isOnlyBooked(final Function function, final List<Call> said) {
        return !cell.isBelowLimits(function)
                || function.boxes.stream().noneMatch(Box::isOfUse)
                        && !cell.lacksOnlyStartSlot(function)
                        && !cell.shares.waitsForRoom(function)
                        && said.stream()
                                .noneMatch(
                                        one ->
                                                one.name().equals("startSandbox")
                                                        && one.number("functionId") == function.id);
    }

    /** Returns whether the queue is empty and a sandbox is free that no other tenant can claim. */
    private boolean isWarm(final Function function, final List<Call> said) {
        return function.queued() == 0
                && cell.isBelowLimits(function)
                && cell.grantable(function) > cell.queued(function.tenant)
                && !isLeavingRoom(function)
                && cell.warm(function).stream().anyMatch(box -> isFree(box, said));
    }

    /** Returns whether the sandbox was pooled before the entry and is not stopped by the entry. */
    private boolean isFree(final Box box, final List<Call> said) {
        final LiveSandbox known = before.sandboxes().get(box.id);
        return known != null
                && known.pooled()
                && !(after.sandboxes().containsKey(box.id)
                        && after.sandboxes().get(box.id).retiring())
                && said.stream()
                        .noneMatch(
                                one ->
                                        one.name().equals("stopSandbox")
                                                && one.number("sandboxId") == box.id);
    }

    /** Returns whether the tenant has used up its round while some tenant waits for capacity. */
    private boolean isLeavingRoom(final Function function) {
        return isLeavingRoom(function, before) || isLeavingRoom(function, after);
    }

    private static boolean isLeavingRoom(final Function function, final StateView state) {
        final LiveTenant tenant = state.tenants().get(function.tenant.name);
        return tenant != null
                && tenant.deficitMb() <= 0
                && state.tenants().values().stream().anyMatch(LiveTenant::backlogged);
    }

    private void checkRejection(
            final Invocation invocation,
            final Request request,
            final boolean mayWait,
            final Call answer,
            final List<Call> said) {
        final Function function = invocation.function;
        final String reason = answer.argument("reason").toString();
        final boolean isBelow = cell.isBelowLimits(function);
        checkThat(
                function.isOff()
                        || cell.open.size() >= cell.settings.maxInvocations()
                        || request.payloadLength > cell.settings.maxPayloadLength()
                        || !isWarm(function, said),
                "it is rejected though a warm sandbox is free",
                answer);
        final boolean isExpected =
                function.boxes.stream()
                        .anyMatch(b -> b.is(SandboxState.STARTING) || b.is(SandboxState.BUSY));
        final boolean isAlone = !mayWait && isBelow && !isExpected;
        final long queued = function.queued();
        final long ofTenant = cell.queued(function.tenant);
        switch (reason) {
            case "FUNCTION_DISABLED" -> checkLimit(answer, cell.limit(function), 0);
            case "PAYLOAD_TOO_LARGE" ->
                    checkThat(
                            request.payloadLength > cell.settings.maxPayloadLength(),
                            "its payload is within the limit",
                            answer);
            case "TOO_MANY_INVOCATIONS" ->
                    checkLimit(
                            answer,
                            new Limit(reason, 0, cell.open.size(), cell.settings.maxInvocations()),
                            RETRY_NS);
            case "TENANT_CONCURRENCY", "FUNCTION_CONCURRENCY", "UNRESERVED_CONCURRENCY" -> {
                checkThat(!mayWait, "it is rejected though it may wait", answer);
                checkThat(
                        !isBelow || !isSurelyWithinLimits(invocation),
                        "a slot is available once bookings are discounted",
                        answer);
                checkLimit(
                        answer, cell.limit(function, isBelow ? queued : 0), RETRY_CONCURRENCY_NS);
            }
            case "QUEUE_FULL" ->
                    checkLimit(
                            answer,
                            new Limit(reason, function.id, queued, function.settings.maxQueued()),
                            RETRY_NS);
            case "TENANT_QUEUE_FULL" ->
                    checkLimit(
                            answer,
                            new Limit(
                                    reason,
                                    function.tenant.index,
                                    ofTenant,
                                    function.tenant.maxQueued),
                            RETRY_NS);
            default -> {
                checkThat(isAlone, "it may wait, is over a limit or can expect a sandbox", answer);
                checkNoStart(function, reason, answer);
            }
        }
    }

    /** Checks the rejection of a function that has no sandbox and cannot start one. */
    private void checkNoStart(final Function function, final String reason, final Call answer) {
        switch (reason) {
            case "START_FAILED" -> {
                final long leftNs = function.backoffUntilNs - cell.nowNs;
                checkThat(
                        leftNs > 0 && leftNs == answer.number("retryAfterNs"),
                        "the back-off time is wrong",
                        answer);
            }
            case "SCALE_UP_RATE" -> {
                checkThat(
                        !function.scaleUp.hasOneForSure(cell.nowNs),
                        "the scale-up bucket is not empty",
                        answer);
                if (function.scaleUp.isKnown()) {
                    final long size = function.scaleUp.size();
                    checkLimit(
                            answer,
                            new Limit(
                                    reason,
                                    function.id,
                                    size - function.scaleUp.tokens(cell.nowNs),
                                    size),
                            function.scaleUp.untilNextNs(cell.nowNs));
                }
            }
            case "NO_LABELLED_WORKER" ->
                    checkThat(
                            cell.workers.values().stream()
                                    .noneMatch(w -> !w.isDead() && cell.carriesLabels(w, function)),
                            "there is a worker with the labels",
                            answer);
            case "TOO_MANY_SANDBOXES" -> {
                refusedForRoom = function;
                checkLimit(
                        answer,
                        new Limit(reason, 0, cell.boxes.size(), cell.settings.maxSandboxes()),
                        RETRY_NS);
            }
            case "NO_CAPACITY" -> {
                refusedForRoom = function;
                checkThat(
                        !cell.lacksOnlyStartSlot(function), "only a start slot is missing", answer);
                checkThat(
                        !cell.shares.waitsForRoom(function) || hasUnorderedStop(),
                        "its tenant is within its fair share",
                        answer);
                checkThat(
                        isLeavingRoom(function) || !isStartable(function),
                        "a new sandbox fits on a worker",
                        answer);
            }
            default -> checkThat(false, "the reason is unknown", answer);
        }
    }

    /** Returns whether a start fits, ignoring suspect workers if a healthy one can evict. */
    private boolean isStartable(final Function function) {
        return cell.workers.values().stream()
                .filter(w -> cell.fits(w, function))
                .anyMatch(
                        w -> !cell.isSuspect(w, function) || !cell.mayMakeRoomOnHealthy(function));
    }

    private void checkLimit(final Call answer, final Limit limit, final long retryAfterNs) {
        checkThat(
                limit.reason().equals(answer.argument("reason").toString())
                        && limit.owner() == answer.number("limitOwnerId")
                        && limit.current() == answer.number("limitCurrent")
                        && limit.allowed() == answer.number("limitAllowed")
                        && limit.current() >= limit.allowed()
                        && retryAfterNs == answer.number("retryAfterNs"),
                limit + ", retry after " + retryAfterNs + " ns",
                answer);
    }

    /** Fails only if no sweep is pending, since its progress before the command is unknown. */
    private void checkThat(final boolean right, final String wrong, final Call answer) {
        if (!right && before.isAtRest() && after.isAtRest()) {
            throw new CheckFailure("a request is answered wrongly, " + wrong + ": " + answer);
        }
    }

    /** Returns whether the state machine stopped a sandbox at an unknown point in this entry. */
    private boolean hasUnorderedStop() {
        return cell.boxes.values().stream()
                .anyMatch(box -> box.isOfUse() && cell.realState(box) == SandboxState.STOPPING);
    }
}
