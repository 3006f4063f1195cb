package io.berth.simulation.reference;

import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.PlacementKind;
import io.berth.schemas.protocol.SandboxState;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.LoadEvent;
import io.berth.simulation.reference.NaiveRecords.Box;
import io.berth.simulation.reference.NaiveRecords.Client;
import io.berth.simulation.reference.NaiveRecords.Function;
import io.berth.simulation.reference.NaiveRecords.Invocation;
import io.berth.simulation.reference.NaiveRecords.Slot;
import io.berth.simulation.reference.NaiveRecords.Worker;
import io.berth.simulation.reference.NaiveState.Late;
import io.berth.simulation.reference.NaiveState.Limit;
import io.berth.simulation.view.HeldSlot;
import io.berth.simulation.view.LiveSandbox;
import io.berth.simulation.view.LiveTenant;
import io.berth.simulation.view.LiveWorker;
import io.berth.simulation.view.OpenInvocation;
import io.berth.simulation.view.StateView;
import io.berth.wire.BookingMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Runs after each entry: checks the state machine's grants, starts and evictions, applies them to
 * the reference model, and then compares responses, commands, slots and invocations.
 */
final class Reconciler {
    private static final long LONGEST_BOOKING_NS = 30_000_000_000L;

    /** The reasons, other than concurrency limits, for which an invocation may stay queued. */
    private static final Set<String> CAUSES =
            Set.of(
                    "SCALE_UP_RATE",
                    "START_FAILED",
                    "NO_LABELLED_WORKER",
                    "NO_CAPACITY",
                    "NO_START_SLOT",
                    "NO_CPU",
                    "FAIR_SHARE",
                    "SANDBOX_EXPECTED");

    private final NaiveCluster cell;
    private final RecallFollower recalls;
    private final SharingFollower sharing;
    private final NaiveGate gate;
    private final MoveFollower moves;
    private final StartFollower starts;
    private final StopFollower stops;
    private final GrantFollower grants;

    /** The commands that show which bookings the state machine chose to end. */
    private final List<Call> toFollow = new ArrayList<>();

    /** Whether no sweep was pending before or after the entry, so all idle sandboxes are pooled. */
    private boolean isSettled;

    private boolean wasAtRest;

    Reconciler(final NaiveCluster cell, final NaiveGate gate, final MoveFollower moves) {
        this.cell = cell;
        this.gate = gate;
        this.moves = moves;
        recalls = new RecallFollower(cell);
        sharing = new SharingFollower(cell);
        starts = new StartFollower(cell, gate, moves);
        stops = new StopFollower(cell, moves);
        grants = new GrantFollower(cell, gate, moves);
    }

    long placements() {
        return grants.placements();
    }

    /** Resets the per-entry state. Call before each entry. */
    void begin() {
        isSettled = wasAtRest && cell.after.isAtRest();
        wasAtRest = cell.after.isAtRest();
        cell.load.isClear = isSettled && !hasUnorderedStart();
        cell.expected.clear();
        cell.perhaps.clear();
        cell.recalledFree.clear();
        cell.toServe.clear();
        toFollow.clear();
        sharing.beginEntry();
        recalls.beginEntry();
        moves.beginEntry();
        stops.beginEntry();
        cell.shares.beginEntry();
        cell.gone.clear();
        cell.late.clear();
    }

    /** Returns whether prewarming or an unannounced grant hides the order of a start. */
    private boolean hasUnorderedStart() {
        for (final Call start : cell.said) {
            if (start.name().equals("startSandbox")
                    && !cell.boxes.containsKey(start.number("sandboxId"))) {
                final Function function = cell.functions.get(start.number("functionId"));
                final boolean mayBeAhead =
                        function != null
                                && cell.policy.keepAlive() == KeepAlivePolicy.HISTOGRAM
                                && function.boxes.stream()
                                        .map(box -> cell.after.sandboxes().get(box.id))
                                        .noneMatch(real -> real != null && real.isUsable());
                if (mayBeAhead || grants.hasSilentGrant()) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Checks an entry; {@code refused} is the function rejected for lack of capacity, or null. */
    void reconcile(final List<Call> entry, final StateView state, final Function refused) {
        starts.begin();
        recalls.begin();
        gate.begin();
        final BooleanSupplier isRoomShort =
                () -> refused != null || cell.functions.values().stream().anyMatch(stops::isShort);
        sharing.followRetirements(isRoomShort);
        recalls.followStops(); // due stops precede the starts that replace them
        cell.shares.note();
        stops.follow(refused);
        cell.shares.note();
        final List<String> actual = followSaid(entry.get(0));
        grants.followUpTo(Long.MAX_VALUE, false, isSettled);
        final boolean isContended =
                state.tenants().values().stream().anyMatch(LiveTenant::backlogged);
        sharing.followRetirements(isRoomShort);
        if (isSettled && !isContended) {
            recalls.checkServed();
        }
        toFollow.forEach(recalls::follow);
        sharing.expectRevokes();
        recalls.followStops();
        stops.judge(isContended);
        starts.end();
        compareLines(actual);
        compareState(state);
        cell.load.compare(state.load());
        gate.checkHolds();
        if (cell.load.isClear && cell.load.isKnown()) {
            cell.count.accept(LoadEvent.JUDGED);
        }
        if (isSettled) {
            recalls.checkRecalled(state);
        }
    }

    /**
     * Applies grants and starts in order, as each changes the load. Returns the outputs as text.
     */
    private List<String> followSaid(final Call command) {
        final List<String> actual = new ArrayList<>();
        boolean isUnanswered = command.name().equals("invoke");
        for (final Call message : cell.said) {
            switch (message.name()) {
                case "placed" -> {
                    grants.followUpTo(
                            message.number("token"),
                            message.argument("kind") == PlacementKind.WARM,
                            isSettled);
                    actual.add(clientText(message));
                }
                case "waiting", "ended", "bookingOver", "notKnown" ->
                        actual.add(clientText(message));
                case "rejected" -> {
                    checkCause(message);
                    actual.add(clientText(message));
                }
                case "workerWelcome" ->
                        cell.workers.get(message.number("workerId")).lastCommandIssued =
                                message.number("lastCommandIssued");
                case "clientUnknown" -> actual.add("unknown client " + message.number("clientId"));
                case "workerUnknown" -> actual.add("unknown worker " + message.number("workerId"));
                case "longLease" -> actual.add(workerText(message, "lease ", "leaseNs"));
                case "workerAck" -> actual.add(workerText(message, "ack ", "lastEventApplied"));
                default -> {
                    if (message.has("commandNumber") && isNew(message)) {
                        onCommand(message, actual, isUnanswered);
                    } else if (message.name().equals("stopSandbox")) {
                        // A stop that was due just before a welcome appears as a retransmission.
                        cell.perhaps.add(workerText(message, "stop ", "sandboxId"));
                    } else if (message.name().equals("revokeToken") && !isToFollow(message)) {
                        recalls.followRepeatedRevoke(message);
                    }
                }
            }
            isUnanswered &= !message.name().equals("waiting") && !message.name().equals("placed");
        }
        return actual;
    }

    private void onCommand(
            final Call command, final List<String> actual, final boolean isForArrival) {
        switch (command.name()) {
            case "startSandbox" -> starts.follow(command, isForArrival);
            case "stopSandbox" -> {
                // An eviction may precede this entry's event that the sandbox has exited by itself.
                final String stop = workerText(command, "stop ", "sandboxId");
                if (!cell.gone.contains(command.number("sandboxId"))
                        || cell.expected.contains(stop)) {
                    actual.add(stop);
                }
            }
            case "revokeToken" -> {
                toFollow.add(command);
                actual.add(workerText(command, "revoke ", "token"));
            }
            case "recallBooking", "keepBooking" -> toFollow.add(command);
            case "cancelRun" -> actual.add(workerText(command, "cancel ", "token"));
            default -> throw new CheckFailure("no such command: " + command);
        }
    }

    /** Whether this entry has issued the revoke that it now retransmits for a WorkerResync. */
    private boolean isToFollow(final Call revoke) {
        return toFollow.stream()
                .anyMatch(
                        one ->
                                one.name().equals(revoke.name())
                                        && one.number("token") == revoke.number("token"));
    }

    private boolean isNew(final Call message) {
        final Worker worker = cell.workers.get(message.number("workerId"));
        if (worker == null || message.number("commandNumber") <= worker.lastCommandIssued) {
            return false;
        }
        worker.lastCommandIssued = message.number("commandNumber");
        return true;
    }

    // ---- outputs

    private static String clientText(final Call message) {
        final String what =
                switch (message.name()) {
                    case "placed" ->
                            "placed "
                                    + Long.toUnsignedString(message.number("token"))
                                    + bookingText(message.number("payloadLength"));
                    case "rejected" -> "rejected " + message.argument("reason");
                    case "ended" ->
                            "ended "
                                    + message.argument("end")
                                    + " "
                                    + Long.toUnsignedString(message.number("token"));
                    case "bookingOver" ->
                            "bookingOver "
                                    + message.argument("end")
                                    + " "
                                    + Long.toUnsignedString(message.number("token"))
                                    + " "
                                    + message.number("lastRun");
                    default -> message.name();
                };
        return "client "
                + message.number("clientId")
                + " "
                + message.number("requestSlot")
                + " "
                + message.number("sequence")
                + " "
                + what;
    }

    private static String bookingText(final long payloadLength) {
        if (!BookingMark.isBooking(payloadLength)) {
            return "";
        }
        final long durationNs = BookingMark.durationNs(payloadLength);
        check(
                durationNs > 0 && durationNs <= LONGEST_BOOKING_NS,
                "a booking's duration is out of range",
                durationNs);
        return " booked";
    }

    private static String workerText(final Call message, final String verb, final String what) {
        return "worker " + message.number("workerId") + " " + verb + message.number(what);
    }

    /** Checks the cause and the limit values in a DEADLINE rejection. */
    private void checkCause(final Call message) {
        final Late late =
                cell.late.get(message.number("clientId") + " " + message.number("requestSlot"));
        if (!isSettled
                || late == null
                || !message.argument("reason").toString().equals("DEADLINE")) {
            return;
        }
        final String cause = message.argument("cause").toString();
        final Limit limit =
                late.limit() == null && cause.equals("SCALE_UP_RATE") ? late.rate() : late.limit();
        final boolean isRight =
                limit == null
                        ? CAUSES.contains(cause)
                                && !(cause.equals("NO_LABELLED_WORKER") && late.areLabelsCarried())
                                && cause.equals("NO_CPU") == late.isHeld()
                        : cause.equals(limit.reason())
                                && message.number("limitOwnerId") == limit.owner()
                                && message.number("limitCurrent") == limit.current()
                                && message.number("limitAllowed") == limit.allowed();
        if (!isRight) {
            throw new CheckFailure(
                    "a timeout names the wrong cause, expected " + late + ": " + message);
        }
    }

    private void compareLines(final List<String> actual) {
        final List<String> missing = new ArrayList<>();
        for (final String line : cell.expected) {
            if (!actual.remove(line) && isAudible(line) && !cell.perhaps.contains(line)) {
                missing.add(line);
            }
        }
        actual.removeIf(line -> !isAudible(line));
        if (!missing.isEmpty() || !actual.isEmpty()) {
            throw new CheckFailure(
                    "the output differs from the reference model: missing "
                            + missing
                            + ", unexpected "
                            + actual);
        }
    }

    /**
     * Returns false for an output that is optional because its recipient left in this entry. That
     * applies to workers always, and to clients only while a sweep is pending.
     */
    private boolean isAudible(final String line) {
        final String[] words = line.split(" ");
        if (words[0].equals("worker")) {
            final Worker worker = cell.workers.get(Long.parseLong(words[1]));
            return worker != null && worker.isConnected();
        }
        if (words[0].equals("client") && !isSettled) {
            final Client client = cell.clients.get(Long.parseLong(words[1]));
            return client != null && client.hasSession();
        }
        return true;
    }

    static void check(final boolean isRight, final String wrong, final Object what) {
        if (!isRight) {
            throw new CheckFailure(wrong + ": " + what);
        }
    }

    // ---- the state

    private void compareState(final StateView state) {
        if (state.clusterTimeNs() != cell.nowNs) {
            throw new CheckFailure(
                    "cluster time is not " + cell.nowNs + ": " + state.clusterTimeNs());
        }
        for (final LiveWorker one : state.workers().values()) {
            final Worker worker = cell.workers.get(one.workerId());
            check(worker != null, "the reference model has no such worker", one);
            if (worker.state() != one.state()) {
                throw new CheckFailure(
                        "in the reference model the worker is " + worker.state() + ": " + one);
            }
        }
        check(
                state.workers().size() == cell.workers.size(),
                "workers are missing",
                cell.workers.keySet());
        for (final LiveSandbox one : state.sandboxes().values()) {
            final Box box = cell.boxes.get(one.sandboxId());
            check(box != null, "the reference model has no such sandbox", one);
            if (!box.is(one.state())
                    || box.version != one.functionVersion()
                    || box.is(SandboxState.BUSY) && box.isRetiring != one.retiring()) {
                throw new CheckFailure(
                        "in the reference model the sandbox is " + box.state + ": " + one);
            }
        }
        check(
                state.sandboxes().size() == cell.boxes.size(),
                "sandboxes are missing",
                cell.boxes.keySet());
        compareSlots(state);
        for (final OpenInvocation one : state.open().values()) {
            final Invocation invocation = cell.open.get(one.invocationId());
            check(
                    invocation != null && isSame(invocation, one),
                    "an open invocation differs from the reference model",
                    one);
        }
        check(
                state.open().size() == cell.open.size(),
                "invocations are missing",
                cell.open.keySet());
    }

    private void compareSlots(final StateView state) {
        int held = 0;
        for (final Box box : cell.boxes.values()) {
            for (final Slot slot : box.held.values()) {
                final HeldSlot real = state.held().get(slot.token);
                if (real == null
                        || real.sandboxId() != box.id
                        || real.sandboxSlot() != slot.number) {
                    throw new CheckFailure(
                            "a slot that should be held is free: "
                                    + box.id
                                    + " token "
                                    + slot.token);
                }
                held++;
            }
        }
        check(state.held().size() == held, "slots are held that should be free", state.held());
    }

    private static boolean isSame(final Invocation one, final OpenInvocation real) {
        final boolean isOwed = one.client != null;
        return one.placed != real.isQueued()
                && one.function.id == real.functionId()
                && one.token == real.token()
                && one.deadlineAtNs == real.deadlineNs()
                && (isOwed ? one.client.id : 0) == real.clientId()
                && (!isOwed || one.slot == real.requestSlot() && one.sequence == real.sequence());
    }
}
