package io.berth.events.dispatch;

import io.berth.events.InvokeConfig;
import io.berth.events.NewEvent;
import io.berth.events.Outcome;
import io.berth.events.Target;
import io.berth.events.state.Command;
import io.berth.events.state.Event;
import io.berth.events.state.EventMachine;
import io.berth.events.state.EventView;
import io.berth.events.state.Header;
import io.berth.events.state.RunResult;
import io.berth.requests.FunctionCapacity;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.LongSupplier;

/**
 * Runs the events that are due. Tenants take turns, and so do the functions of each. A call is made
 * only after its Begin is committed, so a new leader knows every call that may be open.
 */
public final class Dispatcher {
    public static final int MAX_OPEN = 1_000;
    public static final long MAX_OPEN_BYTES = 128 << 20;

    /** How long an idle function keeps its window. */
    private static final long IDLE_MS = 10_000;

    /** The interval at which limits are looked at again while they hold events back. */
    private static final long LIMITS_MS = 1_000;

    private final EventView view;
    private final EventLog log;
    private final Callees functions;
    private final LongSupplier clockMs;
    private final Shares shares = new Shares();
    private final Map<String, Shares.Tenant> tenants = new HashMap<>();
    private final Map<List<String>, Lane> lanes = new LinkedHashMap<>();
    private final Queue<Shares.Tenant> turns =
            new PriorityQueue<>(Comparator.comparingLong(tenant -> tenant.lastTurn));
    private boolean hasResumed;
    private long turn;
    private int open;
    private long openBytes;
    private long wakeMs;

    private record Call(Lane lane, Event event, int begin, int attempt, long openedMs) {}

    /**
     * Must be created after the leadership's {@link Command.TakeOver} has been applied.
     *
     * @param clockMs the store's time.
     */
    public Dispatcher(
            final EventMachine machine,
            final EventLog log,
            final Callees functions,
            final LongSupplier clockMs) {
        this.view = machine.view();
        this.log = log;
        this.functions = functions;
        this.clockMs = clockMs;
        machine.onWaiting(target -> laneOf(target).onWaiting());
        view.allQueues(0).forEach(queue -> laneOf(Target.of(queue.tenant(), queue.function())));
    }

    private Lane laneOf(final Target target) {
        return lanes.computeIfAbsent(
                List.of(target.tenant(), target.function()),
                key ->
                        new Lane(
                                Target.of(target.tenant(), target.function()),
                                tenants.computeIfAbsent(
                                        target.tenant(), name -> new Shares.Tenant())));
    }

    /**
     * Begins what it can. Call it after every entry and callback, and at the time that it returns.
     */
    public long poll() {
        final Header header = view.header();
        final long nowMs = clockMs.getAsLong();
        wakeMs = Long.MAX_VALUE;
        if (header.paused()) {
            return wakeMs;
        }
        if (!hasResumed) {
            hasResumed = true;
            view.running().forEach(event -> resume(event, nowMs));
        }
        takeTurns(findReady(nowMs), header.limits().sharePercent(), nowMs);
        return wakeMs;
    }

    /**
     * Returns whether resumed calls are open whose share is unknown, so that nothing may begin yet.
     */
    private boolean findReady(final long nowMs) {
        boolean isShareUnknown = false;
        for (final Iterator<Lane> all = lanes.values().iterator(); all.hasNext(); ) {
            final Lane lane = all.next();
            final boolean isReady = isReady(lane, nowMs);
            final FunctionCapacity capacity =
                    isReady || lane.open > 0 ? functions.capacity(lane.function) : null;
            isShareUnknown |=
                    capacity == null && lane.open > 0 && lane.capacity == FunctionCapacity.MISSING;
            if (capacity != null) {
                shares.update(lane, capacity, 0);
            }
            if (isReady && capacity != null) {
                if (lane.tenant.ready.isEmpty()) {
                    turns.add(lane.tenant);
                }
                lane.tenant.ready.add(lane);
            } else if (lane.open == 0
                    && nowMs - lane.usedMs > IDLE_MS
                    && lane.peek(view, nowMs) == null) {
                all.remove();
            }
        }
        return isShareUnknown;
    }

    private boolean isReady(final Lane lane, final long nowMs) {
        final Event next = lane.peek(view, nowMs);
        final long atMs =
                next == null
                        ? Long.MAX_VALUE
                        : Math.max(next.dueMs(), lane.window.opensAtMs(lane.open));
        wakeMs = Math.min(wakeMs, atMs > nowMs ? atMs : nowMs + LIMITS_MS);
        return atMs <= nowMs;
    }

    private void takeTurns(final boolean isShareUnknown, final int sharePercent, final long nowMs) {
        boolean isClaimed = isShareUnknown;
        for (Shares.Tenant tenant = turns.poll(); tenant != null; tenant = turns.poll()) {
            final Lane lane = tenant.ready.remove();
            final Shares.Verdict verdict = shares.check(lane, sharePercent);
            isClaimed |= verdict == Shares.Verdict.CLAIMS_FLEET_MEMORY;
            if (isClaimed
                    || verdict == Shares.Verdict.CLAIMS_TENANT_MEMORY
                    || !hasRoomFor(tenant)) {
                tenant.ready.clear();
            } else if (verdict == Shares.Verdict.FITS) {
                tenant.lastTurn = ++turn;
                lane.lastTurn = turn;
                begin(lane, nowMs);
                if (isReady(lane, nowMs)) {
                    tenant.ready.add(lane);
                }
            }
            if (!tenant.ready.isEmpty()) {
                turns.add(tenant);
            }
        }
    }

    /** An eighth of the dispatcher's own limits is kept for tenants that have no call open. */
    private boolean hasRoomFor(final Shares.Tenant tenant) {
        final int eighths = tenant.open == 0 ? 8 : 7;
        return open < MAX_OPEN / 8 * eighths && openBytes < MAX_OPEN_BYTES / 8 * eighths;
    }

    private void begin(final Lane lane, final long nowMs) {
        final Event event = lane.take();
        final Call call = new Call(lane, event, event.begins() + 1, 1, nowMs);
        lane.beginning.add(event.number());
        open(call, new Command.Begin(event.number(), call.begin));
    }

    private void resume(final Event event, final long nowMs) {
        final Call call =
                new Call(laneOf(event.target()), event, event.begins(), event.attempt() + 1, nowMs);
        open(call, new Command.Resume(event.number(), call.begin, call.attempt));
    }

    private void open(final Call call, final Command permit) {
        call.lane.window.onOpen(call.lane.open, call.openedMs);
        count(call, 1);
        log.append(permit, outcome -> onPermit(call, outcome));
    }

    private void onPermit(final Call call, final Outcome outcome) {
        call.lane.beginning.remove(call.event.number());
        // The payload is gone if this member has already applied a later leader's End.
        final byte[] payload = outcome == Outcome.OK ? view.payload(call.event) : null;
        if (outcome != Outcome.OK || payload == null && !view.isRunning(call.event)) {
            call.lane.reset();
            count(call, -1);
        } else {
            functions.call(
                    call.event,
                    call.begin,
                    call.attempt,
                    payload,
                    result -> onResult(call, result));
        }
    }

    private void onResult(final Call call, final RunResult result) {
        if (result.kind() == RunResult.Kind.NOT_RUN) {
            call.lane.window.onRefusal(call.openedMs, clockMs.getAsLong());
        } else {
            call.lane.window.onRun(call.lane.open);
        }
        final boolean keepsBody =
                isForwarded(call.event.target(), result)
                        && result.body().length <= NewEvent.MAX_PAYLOAD;
        log.append(
                new Command.End(
                        call.event.number(),
                        call.begin,
                        call.attempt,
                        keepsBody ? result : result.brief()),
                outcome -> {});
        // The next Begin follows this End in the log, so it need not wait for it.
        count(call, -1);
    }

    private boolean isForwarded(final Target target, final RunResult result) {
        final InvokeConfig config = view.config(target);
        return result.kind() == RunResult.Kind.SUCCESS
                ? !config.onSuccess().isEmpty()
                : !config.onFailure().isEmpty() || !view.deadLetter(target).isEmpty();
    }

    private void count(final Call call, final int sign) {
        shares.update(call.lane, call.lane.capacity, sign);
        call.lane.usedMs = clockMs.getAsLong();
        open += sign;
        openBytes += sign * call.event.bytes();
    }
}
