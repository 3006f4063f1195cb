package io.berth.simulation;

import io.berth.simulation.model.CheckFailure;
import java.util.List;

/** A failed seed: the violation, the entry at which it occurred and the last trace lines. */
public final class SimulationFailure extends RuntimeException {

    private static final int LEAST_KIND_LENGTH = 8;

    private final transient SimulationSettings settings;
    private final transient List<Act> acts;
    private final transient List<String> tail;
    private final String reason;
    private final long entries;
    private final long activeNs;
    private final long rollingDigest;

    SimulationFailure(
            final SimulationSettings settings,
            final long entries,
            final long activeNs,
            final long rollingDigest,
            final List<Act> acts,
            final List<String> tail,
            final Throwable cause) {
        super(message(settings, entries, tail, cause), cause);
        this.settings = settings;
        this.entries = entries;
        this.activeNs = activeNs;
        this.rollingDigest = rollingDigest;
        this.acts = List.copyOf(acts);
        this.tail = tail;
        reason = reasonOf(cause);
    }

    public long seed() {
        return settings.seed();
    }

    public SimulationSettings settings() {
        return settings;
    }

    /** Returns the number of entries applied before the failure. */
    public long entries() {
        return entries;
    }

    /** Returns how long actions must continue, in simulated time, to reproduce the failure. */
    public long activeNs() {
        return activeNs;
    }

    /** Returns the state machine's digest at the failure, which is equal in every replay. */
    public long rollingDigest() {
        return rollingDigest;
    }

    /** Returns the actions that were performed, in order. */
    public List<Act> acts() {
        return acts;
    }

    /** Returns a one-line description of the violation. */
    public String reason() {
        return reason;
    }

    /** Returns the last lines of the trace. */
    public List<String> tail() {
        return tail;
    }

    /** Identifies the failed check. Failures that differ only in numbers and names share a kind. */
    public String kind() {
        final StackTraceElement[] stack = getCause().getStackTrace();
        final String place =
                stack.length == 0
                        ? ""
                        : stack[0].getClassName().replaceAll(".*\\.", "")
                                + '.'
                                + stack[0].getMethodName();
        return place + ": " + kindOf(reason);
    }

    private static String kindOf(final String text) {
        final String plain = text.replaceAll("-?\\d+", "#");
        final int colon = plain.indexOf(':', LEAST_KIND_LENGTH);
        return colon < 0 ? plain : plain.substring(0, colon);
    }

    private static String reasonOf(final Throwable cause) {
        return cause instanceof CheckFailure ? cause.getMessage() : cause.toString();
    }

    private static String message(
            final SimulationSettings settings,
            final long entries,
            final List<String> tail,
            final Throwable cause) {
        return "seed "
                + settings.seed()
                + " fails at entry "
                + entries
                + ": "
                + reasonOf(cause)
                + "\nrun it again with -Dberth.seed="
                + settings.seed()
                + (settings.bookings() ? " -Dberth.bookings=true" : "")
                + ", or with: "
                + settings.commandLine()
                + "\nlast events:\n  "
                + String.join("\n  ", tail);
    }
}
