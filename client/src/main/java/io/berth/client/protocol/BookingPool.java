package io.berth.client.protocol;

import org.agrona.collections.Long2ObjectHashMap;

/**
 * Bookings by function, last used first, and the calls that wait for one, by priority, then first
 * come. It stays empty where the settings want no bookings.
 */
final class BookingPool {
    /** A function that is called again so soon is worth a booking, in ns. */
    private static final long SOON_NS = 100_000_000L;

    private static final int PRIORITIES = 3;

    private final boolean isOn;
    private final int mostFunctions;
    private final Long2ObjectHashMap<Line> lines = new Long2ObjectHashMap<>();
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
        private int waiting;
        private int held;
        private int asking;

        /** The least urgent of the open requests. */
        private int askedPriority;

        /** When there was last no request more than calls. */
        private long neededNs = Long.MIN_VALUE;

        /** Requests wait for long: for a limit, or for room on the workers. */
        private boolean isFull;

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
            return waiting > 0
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
            waiting++;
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
            waiting--;
            if (call.state == Call.State.HELD) {
                held--;
            }
        }

        /** The call is about to change its state. */
        void onMove(final Call call, final Call.State to) {
            switch (to) {
                case FREE, RESOLVING, BACKOFF -> remove(call);
                case HELD -> held++;
                default -> held -= call.state == Call.State.HELD ? 1 : 0;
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

        void startAsking(final RequestSlot slot, final int priority) {
            askedPriority = asking == 0 ? priority : Math.max(askedPriority, priority);
            slot.line = this;
            slot.isAsking = true;
            asking++;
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
            asking--;
            isFull &= asking > 0 || held > 0;
            return asking < needed() ? firstHeld() : null;
        }

        private int needed() {
            return isFull ? 1 : waiting;
        }

        /**
         * A request was placed at once.
         *
         * @return whether it is news that there is room.
         */
        boolean hasRoom() {
            final boolean wasFull = isFull;
            isFull = false;
            return wasFull;
        }

        /**
         * @return the call that waits first without a request; null: none.
         */
        Call firstHeld() {
            if (held == 0) {
                return null;
            }
            for (final Call head : first) {
                for (Call call = head; call != null; call = call.behind) {
                    if (call.state == Call.State.HELD) {
                        return call;
                    }
                }
            }
            return null;
        }

        /**
         * @return whether the balancer may serve an open request later than one of the call's own.
         */
        boolean isUrgent(final Call call) {
            return call.request.priority() < askedPriority;
        }

        /**
         * @return whether no call that waits needs another request.
         */
        boolean isCovered(final long nowNs) {
            if (asking <= waiting) {
                neededNs = nowNs;
            }
            return asking >= needed();
        }

        /**
         * A request has no placement, and no call, since then.
         *
         * @param isQueued whether the balancer has said that it waits.
         * @return whether it is of use.
         */
        boolean isOfUse(final long sinceNs, final boolean isQueued) {
            final boolean wereAllNeeded = asking <= waiting || neededNs > sinceNs;
            isFull |= wereAllNeeded && isQueued;
            return wereAllNeeded && asking <= Math.max(1, needed());
        }

        // ---- idle bookings

        void addIdle(final long nowNs, final RequestSlot slot) {
            slot.idleSinceNs = nowNs;
            slot.usedBefore = lastUsed;
            lastUsed = slot;
            idle++;
        }

        /**
         * @return the booking that was used last, null: none is idle.
         */
        RequestSlot lastUsed() {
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
        }
    }
}
