package io.berth.bench.latency;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A command for a load generator: how to send operations, and for how long.
 *
 * @param ratePerS the operations per second in an open loop, otherwise 0.
 * @param window the number of outstanding operations in window mode, otherwise 0.
 * @param durationNs how long new operations are sent.
 */
public record Load(Mode mode, long ratePerS, int window, long durationNs) {
    private static final Pattern TEXT =
            Pattern.compile("closed (\\d+)ns|open (\\d+)/s (\\d+)ns|window (\\d+) (\\d+)ns");

    /** How the load generator paces operations. */
    public enum Mode {
        /** Closed loop: each operation starts when the previous one has finished. */
        CLOSED,
        /** Open loop: operations start at a constant rate, regardless of responses. */
        OPEN,
        /** A constant number of operations is kept outstanding. */
        WINDOW;

        /** Returns the name used in reports. */
        public String label() {
            return name().toLowerCase(java.util.Locale.ROOT);
        }
    }

    public Load {
        final boolean valid =
                durationNs > 0
                        && (mode == Mode.OPEN) == ratePerS > 0
                        && (mode == Mode.WINDOW) == window > 0
                        && ratePerS <= 10_000_000
                        && window <= OperationDriver.MAX_OUTSTANDING;
        if (!valid) {
            throw new IllegalArgumentException(
                    mode + " " + ratePerS + "/s " + window + " for " + durationNs + " ns");
        }
    }

    public static Load closed(final long durationNs) {
        return new Load(Mode.CLOSED, 0, 0, durationNs);
    }

    public static Load open(final long ratePerS, final long durationNs) {
        return new Load(Mode.OPEN, ratePerS, 0, durationNs);
    }

    public static Load window(final int window, final long durationNs) {
        return new Load(Mode.WINDOW, 0, window, durationNs);
    }

    /** Returns this load with a different duration. */
    public Load lasting(final long otherDurationNs) {
        return new Load(mode, ratePerS, window, otherDurationNs);
    }

    /** Formats this load as a line for {@link #parse}. */
    public String format() {
        return switch (mode) {
            case CLOSED -> "closed " + durationNs + "ns";
            case OPEN -> "open " + ratePerS + "/s " + durationNs + "ns";
            case WINDOW -> "window " + window + " " + durationNs + "ns";
        };
    }

    /** Parses the output of {@link #format}; throws for anything else. */
    public static Load parse(final String line) {
        final Matcher matcher = TEXT.matcher(line);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("not a load: " + line);
        }
        try {
            if (matcher.group(1) != null) {
                return closed(Long.parseLong(matcher.group(1)));
            }
            return matcher.group(2) != null
                    ? open(Long.parseLong(matcher.group(2)), Long.parseLong(matcher.group(3)))
                    : window(Integer.parseInt(matcher.group(4)), Long.parseLong(matcher.group(5)));
        } catch (final NumberFormatException ex) {
            throw new IllegalArgumentException("not a load: " + line, ex);
        }
    }
}
