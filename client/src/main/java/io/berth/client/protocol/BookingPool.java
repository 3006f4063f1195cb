package io.berth.client.protocol;

import io.berth.wire.CpuLoad;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Tracks each function's idle bookings (most recently used first) and the calls that wait for one
 * (by priority, then in order of arrival). It stays empty if bookings are disabled.
 */
final class BookingPool {
    /** A function that is called twice within this time is worth a booking. */
    private static final long SOON_NS = 100_000_000L;

    private static final int PRIORITIES = 3;

    /** The maximum number of idle bookings whose workers' loads are compared for one call. */
    private static final int MAX_COMPARED = 16;

    /** The maximum number of workers whose load is tracked; the map is cleared when it is full. */
    private static final int MAX_WORKERS = 16_384;

    /** Unused queues of tenant IDs are dropped when there are this many, or twice the used ones. */
    private static final int MIN_TENANT_LINES = 1_024;

    private record TenantLine(long functionId, String tenantId) {}

    private final boolean isOn;
    private final int mostFunctions;
    private final Supplier<WorkerPresence> presences;
    private final Long2ObjectHashMap<Line> lines = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<WorkerLoad> loads = new Long2ObjectHashMap<>();

    /** The queues of calls with a tenant ID, whose bookings serve no other ID (rule 74). */
    private final Map<TenantLine, Line> tenantLines = new HashMap<>();

    private int mostTenantLines = MIN_TENANT_LINES;
    private int idle;

    /** The payload limit that the leader's pulses name, or -1. */
    int payloadLimit = -1;

    BookingPool(final ClientSettings settings, final Supplier<WorkerPresence> presences) {
        this.presences = presences;
        isOn = settings.bookings();
        mostFunctions = settings.maxFunctions();
    }

    /**
     * Returns the booking queue of the call's function, or null if the call must run without a
     * booking. A function is booked for one zone at a time: the cluster does not recall a client's
     * booking for a booking request of the same client, so one zone would starve the others.
     */
    Line lineOf(final long nowNs, final Call call) {
        if (!isOn || !call.request.mayBook()) {
            return null;
        }
        if (call.request.hasTenantId()) {
            return tenantLineOf(nowNs, call);
        }
        final Line known = lines.get(call.functionId);
        if (known != null && known.zone == call.request.zone()) {
            return known;
        }
        if (known != null && known.isInUse(nowNs)) {
            return null;
        }
        if (known == null && lines.size() >= mostFunctions) {
            // A line with waiting calls must still receive its advice.
            lines.values().removeIf(other -> other.backlog() == 0 && other.window.standing == 0);
        }
        final Line line = new Line(nowNs, call.functionId, call.request.zone());
        lines.put(call.functionId, line);
        return line;
    }

    private Line tenantLineOf(final long nowNs, final Call call) {
        final TenantLine key =
                new TenantLine(call.functionId, call.request.attributes().tenantId());
        Line line = tenantLines.get(key);
        if (line == null) {
            if (tenantLines.size() >= mostTenantLines) {
                tenantLines.values().removeIf(other -> other.backlog() + other.window.inUse == 0);
                mostTenantLines = Math.max(MIN_TENANT_LINES, 2 * tenantLines.size());
            }
            line = new Line(nowNs, call.functionId, call.request.zone());
            line.isOfTenantId = true;
            line.window.turnOff();
            tenantLines.put(key, line);
        }
        return line.zone == call.request.zone() ? line : null;
    }

    /** Returns the function's booking queue, or null. */
    Line find(final long functionId) {
        return lines.get(functionId);
    }

    /** Whether a booking that this client holds could run the call. */
    boolean canServe(final long nowNs, final Call call) {
        final Line line = lineOf(nowNs, call);
        return line != null && line.window.inUse > line.window.unplaced && line.isForBooking(call);
    }

    /** Returns the load record that all bookings on this worker share. */
    WorkerLoad loadOf(final long workerId) {
        WorkerLoad load = loads.get(workerId);
        if (load == null) {
            if (loads.size() >= MAX_WORKERS) {
                loads.clear();
            }
            load = new WorkerLoad(presences.get());
            loads.put(workerId, load);
        }
        return load;
    }

    /**
     * Applies the cluster's payload limit, which may be lower than a length it accepted earlier.
     */
    void limitPayloads(final long length) {
        for (final Line line : lines.values()) {
            line.longestPayload = (int) Math.min(line.longestPayload, length);
        }
    }

    /** Returns null if no placement has named this worker. */
    WorkerPresence presenceOf(final long workerId) {
        final WorkerLoad load = loads.get(workerId);
        return load == null ? null : load.presence;
    }

    /** Returns the number of idle bookings of all functions. */
    int idle() {
        return idle;
    }

    /**
     * The idle bookings and the unplaced calls of one function in one preferred zone. Each waiting
     * call is covered by an open request that may return a booking, unless the {@link SlotWindow}
     * is full. When the function has no free capacity, a single request covers all of them.
     */
    final class Line {
        final int zone;

        private final Call[] first = new Call[PRIORITIES];
        private final Call[] last = new Call[PRIORITIES];
        final RequestCover patient = new RequestCover(true);
        final RequestCover impatient = new RequestCover(false);
        final SlotWindow window = new SlotWindow();
        final DemandMeter meter;
        final long functionId;

        long reportAtNs = Alarm.NEVER;
        long reportedNs = Long.MIN_VALUE;
        long reportIntervalNs = DemandReports.SHORTEST_INTERVAL_NS;
        final Overload overload = new Overload();
        boolean awaitsTrim;

        /** Whether the queue is that of one tenant ID, for which the leader gives no advice. */
        boolean isOfTenantId;

        /** Whether the function has had a booking, and may get a standing one. */
        boolean wantsStanding;

        /** Whether {@link StandingRequests} has listed the function. */
        boolean lacksStanding;

        long noSuccessorBeforeNs = Long.MIN_VALUE;

        /** Until then, the slots that calls have left on a silent worker may cause rejections. */
        long patientUntilNs = Long.MIN_VALUE;

        /** The moving average of the durations of runs under a backlog. */
        long meanRunNs;

        /**
         * The bookings that have run brief calls, in the order in which they are offered
         * successors.
         */
        final ArrayDeque<RequestSlot> briefSlots = new ArrayDeque<>(0);

        /** Whether several calls like the latest one could wait behind a slot's run. */
        boolean mayQueue;

        /** The CPU that one call needs, in millicores, as last reported. */
        int cpuShare;

        /** When this function last received a booking. */
        long bookedNs = Long.MIN_VALUE;

        private RequestSlot lastUsed;
        private int ownIdle;
        private boolean isHot;
        long calledNs = Alarm.NEVER;

        /** The longest payload that the cluster has accepted, in bytes. */
        int longestPayload = -1;

        private Line(final long nowNs, final long functionId, final int zone) {
            this.functionId = functionId;
            this.zone = zone;
            meter = new DemandMeter(nowNs);
        }

        int backlog() {
            return patient.backlog() + impatient.backlog();
        }

        /** Returns by how much the running calls and those that may not wait exceed the limit. */
        long aboveLimit(final long nowNs) {
            return window.aboveLimit(nowNs, impatient.backlog());
        }

        boolean isBusy() {
            return isHot || window.inUse > 1;
        }

        boolean hasHeld() {
            return patient.hasHeld() || impatient.hasHeld();
        }

        private boolean isInUse(final long nowNs) {
            return patient.hasWaiting()
                    || impatient.hasWaiting()
                    || lastUsed != null
                    || calledNs != Alarm.NEVER && nowNs - calledNs < BookedRuns.UNUSED_NS;
        }

        // ---- calls

        /** Records a call, booked or not, to detect functions that are called often. */
        void called(final long nowNs) {
            isHot = calledNs != Alarm.NEVER && nowNs - calledNs <= SOON_NS;
            calledNs = nowNs;
            meter.onCall();
        }

        /** Appends the call to the queue of its priority. */
        void add(final Call call) {
            final int priority = call.request.priority();
            final Call before = last[priority];
            last[priority] = call;
            if (before == null) {
                first[priority] = call;
            } else {
                before.behind = call;
            }
            call.ahead = before;
            enter(call);
        }

        /** Returns a call whose run never started to the head of the queue. */
        void addFirst(final Call call) {
            final int priority = call.request.priority();
            final Call after = first[priority];
            first[priority] = call;
            if (after == null) {
                last[priority] = call;
            } else {
                after.ahead = call;
            }
            call.behind = after;
            enter(call);
        }

        private void enter(final Call call) {
            call.line = this;
            coverOf(call).waitingChanged(1);
        }

        /** Records that the cluster has placed or queued a request with this payload length. */
        void onAccepted(final int payloadLength) {
            longestPayload = Math.max(longestPayload, payloadLength);
        }

        /**
         * Whether the call may run under a booking. Without the leader's pulses, a payload longer
         * than any accepted so far needs its own request.
         */
        boolean isForBooking(final Call call) {
            return call.request.payloadLength()
                    <= (payloadLimit < 0 ? longestPayload : payloadLimit);
        }

        /** Removes a call that has been placed or is no longer waiting. */
        void remove(final Call call) {
            final int priority = call.request.priority();
            if (call.ahead == null) {
                first[priority] = call.behind;
            } else {
                call.ahead.behind = call.behind;
            }
            if (call.behind == null) {
                last[priority] = call.ahead;
            } else {
                call.behind.ahead = call.ahead;
            }
            call.ahead = null;
            call.behind = null;
            call.line = null;
            coverOf(call).waitingChanged(-1);
            if (call.state == Call.State.HELD) {
                coverOf(call).heldChanged(-1);
            }
        }

        /** Updates the queue and its counts before the call changes state. */
        void onMove(final Call call, final Call.State to) {
            switch (to) {
                case FREE, RESOLVING, BACKOFF -> remove(call);
                case HELD -> coverOf(call).heldChanged(1);
                default -> coverOf(call).heldChanged(call.state == Call.State.HELD ? -1 : 0);
            }
        }

        /** Returns the next waiting call that can still start, or null if there is none. */
        Call next(final long nowNs) {
            final boolean isNewestFirst = overload.isOn(nowNs);
            for (final Call head : isNewestFirst ? last : first) {
                for (Call call = head;
                        call != null;
                        call = isNewestFirst ? call.ahead : call.behind) {
                    if (nowNs < call.beginByNs && isForBooking(call)) {
                        return call;
                    }
                }
            }
            return null;
        }

        // ---- requests that may return a booking

        /**
         * Whether a new request should ask for a booking, which pays off for frequent calls. A call
         * that cannot use an idle booking does not ask, so that the cluster may recall that
         * booking.
         */
        boolean wantsBooking() {
            return (isHot || hasHeld()) && lastUsed == null;
        }

        RequestCover coverOf(final Call call) {
            return call.request.mayWait() ? patient : impatient;
        }

        /** Counts the slot's request as one that may return a booking. */
        void startAsking(final RequestSlot slot, final Call call) {
            slot.line = this;
            slot.isAsking = true;
            slot.cover = coverOf(call);
            slot.cover.requestOpened(call.request.priority());
        }

        /**
         * Stops counting a request that was placed or has finished. Returns a held call that now
         * needs its own request, or null.
         */
        Call stopAsking(final RequestSlot slot) {
            if (!slot.isAsking) {
                return null;
            }
            slot.isAsking = false;
            return slot.cover.requestClosed() ? nextHeld(slot.cover) : null;
        }

        /** Returns the held call of this cover that would be served next, or null. */
        Call nextHeld(final RequestCover cover) {
            if (!cover.hasHeld()) {
                return null;
            }
            final boolean isNewestFirst = overload.isOn(calledNs);
            for (final Call head : isNewestFirst ? last : first) {
                for (Call call = head;
                        call != null;
                        call = isNewestFirst ? call.ahead : call.behind) {
                    if (call.state == Call.State.HELD && coverOf(call) == cover) {
                        return call;
                    }
                }
            }
            return null;
        }

        /** Returns the held call of this cover that would be served last, or null. */
        Call lastHeld(final RequestCover cover) {
            for (int priority = PRIORITIES - 1; priority >= 0; priority--) {
                for (Call call = last[priority]; call != null; call = call.ahead) {
                    if (call.state == Call.State.HELD && coverOf(call) == cover) {
                        return call;
                    }
                }
            }
            return null;
        }

        // ---- idle bookings

        void addIdle(final long nowNs, final RequestSlot slot) {
            slot.idleSinceNs = nowNs;
            slot.usedBefore = lastUsed;
            lastUsed = slot;
            idle++;
            window.idle++;
            ownIdle += slot.isOwn ? 1 : 0;
        }

        /**
         * Returns the most recently used idle booking, preferably on the worker in this process, if
         * its worker has a free core, else the booking on the least loaded worker (rule 56), or
         * null if none is idle.
         */
        RequestSlot bestIdle() {
            RequestSlot best = preferredIdle();
            int lowest = best == null ? 0 : best.load.slowdown();
            RequestSlot other = lastUsed;
            for (int i = 0; i < MAX_COMPARED && !CpuLoad.isFree(lowest) && other != null; i++) {
                if (CpuLoad.isClearlyLower(other.load.slowdown(), lowest)) {
                    best = other;
                    lowest = other.load.slowdown();
                }
                other = other.usedBefore;
            }
            return best;
        }

        /** Returns the most recently used idle booking on this home, or null. */
        RequestSlot idleOn(final HomeSet set, final HomeSet.Home home) {
            RequestSlot slot = lastUsed;
            while (slot != null && set.of(slot.placement.sandboxId) != home) {
                slot = slot.usedBefore;
            }
            return slot;
        }

        private RequestSlot preferredIdle() {
            RequestSlot slot = lastUsed;
            for (int i = 0; i < MAX_COMPARED && slot != null && ownIdle > 0; i++) {
                if (slot.isOwn) {
                    return slot;
                }
                slot = slot.usedBefore;
            }
            return lastUsed;
        }

        void removeIdle(final RequestSlot slot) {
            if (slot == lastUsed) {
                lastUsed = slot.usedBefore;
            } else {
                RequestSlot after = lastUsed;
                while (after.usedBefore != slot) {
                    after = after.usedBefore;
                }
                after.usedBefore = slot.usedBefore;
            }
            slot.usedBefore = null;
            idle--;
            window.idle--;
            ownIdle -= slot.isOwn ? 1 : 0;
        }
    }
}
