package io.berth.client.protocol;

import io.berth.wire.CpuLoad;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Bookings by function, last used first, and the calls that wait for one, by priority, then first
 * come. It stays empty where the settings want no bookings.
 */
final class BookingPool {
    /** A function that is called again so soon is worth a booking, in ns. */
    private static final long SOON_NS = 100_000_000L;

    private static final int PRIORITIES = 3;

    /** Idle bookings that are compared by the load of their workers. */
    private static final int MAX_COMPARED = 16;

    /** Workers whose load is remembered; beyond that, the record starts again. */
    private static final int MAX_WORKERS = 16_384;

    private final boolean isOn;
    private final int mostFunctions;
    private final Long2ObjectHashMap<Line> lines = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<WorkerLoad> loads = new Long2ObjectHashMap<>();
    private int idle;

    BookingPool(final ClientSettings settings) {
        isOn = settings.bookings();
        mostFunctions = settings.maxFunctions();
    }

    /**
     * A function is booked for one zone at a time. The balancer recalls no booking for a request of
     * the same client that may book, so those of one zone would starve the calls of another.
     *
     * @return the line of the call's function; null: the call runs under no booking.
     */
    Line lineOf(final long nowNs, final Call call) {
        if (!isOn || !call.request.mayBook()) {
            return null;
        }
        final Line known = lines.get(call.functionId);
        if (known != null && known.zone == call.request.zone()) {
            return known;
        }
        if (known != null && known.isInUse(nowNs)) {
            return null;
        }
        if (known == null && lines.size() >= mostFunctions) {
            lines.clear(); // what is under way keeps its line, and ends with it
        }
        final Line line = new Line(call.request.zone());
        lines.put(call.functionId, line);
        return line;
    }

    /** The record of a worker's load, which all bookings on that worker share. */
    WorkerLoad loadOf(final long workerId) {
        WorkerLoad load = loads.get(workerId);
        if (load == null) {
            if (loads.size() >= MAX_WORKERS) {
                loads.clear();
            }
            load = new WorkerLoad();
            loads.put(workerId, load);
        }
        return load;
    }

    /** The cell takes no longer payloads than this, whatever it took before. */
    void limitPayloads(final long length) {
        for (final Line line : lines.values()) {
            line.longestPayload = (int) Math.min(line.longestPayload, length);
        }
    }

    /**
     * @return bookings of all functions under which nothing runs.
     */
    int idle() {
        return idle;
    }

    /**
     * One function, of calls that prefer the same zone: its idle bookings, and its calls that have
     * no placement. For each of these a request is open that may bring a booking, its own or a
     * spare one. Where it is full a single request asks for all of them.
     */
    final class Line {
        private final int zone;

        private final Call[] first = new Call[PRIORITIES];
        private final Call[] last = new Call[PRIORITIES];
        private final RequestCover patient = new RequestCover(true);
        private final RequestCover impatient = new RequestCover(false);

        /** Millicores that one call needs, as last reported. */
        int cpuShare;

        /** When it last got a booking. */
        long bookedNs = Long.MIN_VALUE;

        private RequestSlot lastUsed;
        private boolean isHot;
        private long calledNs = Alarm.NEVER;

        /** The longest payload that the balancer has accepted, in bytes. */
        private int longestPayload = -1;

        private Line(final int zone) {
            this.zone = zone;
        }

        private boolean isInUse(final long nowNs) {
            return patient.hasWaiting()
                    || impatient.hasWaiting()
                    || lastUsed != null
                    || calledNs != Alarm.NEVER && nowNs - calledNs < BookedRuns.UNUSED_NS;
        }

        // ---- calls

        /** The function is called, whichever way the call will run. */
        void called(final long nowNs) {
            isHot = calledNs != Alarm.NEVER && nowNs - calledNs <= SOON_NS;
            calledNs = nowNs;
        }

        /** The call waits behind those that came before it. */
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

        /** The call had its turn, did not begin, and waits once more. */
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

        /** The balancer has placed or queued a request for a payload of this length. */
        void onAccepted(final int payloadLength) {
            longestPayload = Math.max(longestPayload, payloadLength);
        }

        /**
         * @return whether the call may run under a booking; the balancer refuses payloads that are
         *     too long, so it is asked for each that is longer than those before.
         */
        boolean isForBooking(final Call call) {
            return call.request.payloadLength() <= longestPayload;
        }

        /** The call has a placement, or does not wait any more. */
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

        /** The call is about to change its state. */
        void onMove(final Call call, final Call.State to) {
            switch (to) {
                case FREE, RESOLVING, BACKOFF -> remove(call);
                case HELD -> coverOf(call).heldChanged(1);
                default -> coverOf(call).heldChanged(call.state == Call.State.HELD ? -1 : 0);
            }
        }

        /**
         * @return the call that is to run next, null: none waits that may still begin.
         */
        Call next(final long nowNs) {
            for (final Call head : first) {
                for (Call call = head; call != null; call = call.behind) {
                    if (nowNs < call.beginByNs && isForBooking(call)) {
                        return call;
                    }
                }
            }
            return null;
        }

        // ---- requests that may bring a booking

        /**
         * @return whether a request should ask for a booking: the function is called often. One
         *     that can't use an idle booking does not, so that the balancer may recall that.
         */
        boolean wantsBooking() {
            return isHot && lastUsed == null;
        }

        RequestCover coverOf(final Call call) {
            return call.request.mayWait() ? patient : impatient;
        }

        /** The request in the slot, made for this call, may bring a booking. */
        void startAsking(final RequestSlot slot, final Call call) {
            slot.line = this;
            slot.isAsking = true;
            slot.cover = coverOf(call);
            slot.cover.requestOpened(call.request.priority());
        }

        /**
         * The request has a placement, or is over.
         *
         * @return a call that relied on it, and is to have a request of its own; null: none.
         */
        Call stopAsking(final RequestSlot slot) {
            if (!slot.isAsking) {
                return null;
            }
            slot.isAsking = false;
            return slot.cover.requestClosed() ? firstHeld(slot.cover) : null;
        }

        /**
         * @return the call of this kind that waits first without a request; null: none.
         */
        Call firstHeld(final RequestCover cover) {
            if (!cover.hasHeld()) {
                return null;
            }
            for (final Call head : first) {
                for (Call call = head; call != null; call = call.behind) {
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
        }

        /**
         * The idle booking that was used last if its worker has a free core, else the one on the
         * least loaded worker (rule 56); null if none is idle.
         */
        RequestSlot bestIdle() {
            RequestSlot best = lastUsed;
            int lowest = best == null ? 0 : best.load.slowdown();
            RequestSlot other = best;
            for (int i = 1;
                    i < MAX_COMPARED && !CpuLoad.isFree(lowest) && other.usedBefore != null;
                    i++) {
                other = other.usedBefore;
                if (CpuLoad.isClearlyLower(other.load.slowdown(), lowest)) {
                    best = other;
                    lowest = other.load.slowdown();
                }
            }
            return best;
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
        }
    }
}
