package io.berth.simulation.model;

import java.util.PriorityQueue;

/** The simulated clock and its event queue. Simultaneous events run in scheduling order. */
public final class VirtualTime {
    /** One millisecond in nanoseconds. */
    public static final long MS = 1_000_000L;

    /** One second in nanoseconds. */
    public static final long SECOND = 1_000 * MS;

    private record Event(long timeNs, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(final Event other) {
            final int byTime = Long.compare(timeNs, other.timeNs);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long nowNs;
    private long issued;

    /** Returns the time since the simulation started. Simulated processes use their own clocks. */
    public long nowNs() {
        return nowNs;
    }

    public void after(final long delayNs, final Runnable action) {
        at(nowNs + Math.max(0, delayNs), action);
    }

    /** Schedules {@code action} for the given time, or for now if that time has passed. */
    public void at(final long timeNs, final Runnable action) {
        events.add(new Event(Math.max(nowNs, timeNs), issued++, action));
    }

    /** Advances to the next event and runs it. Returns false if there is none. */
    public boolean step() {
        final Event event = events.poll();
        if (event == null) {
            return false;
        }
        nowNs = event.timeNs;
        event.action.run();
        return true;
    }
}
