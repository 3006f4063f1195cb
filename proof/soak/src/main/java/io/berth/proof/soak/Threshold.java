package io.berth.proof.soak;

import io.berth.errors.UserError;
import io.berth.ops.cli.DurationConverter;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall.Route;
import io.berth.proof.load.LoadTally;
import io.berth.schemas.protocol.PlacementKind;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/**
 * A limit on a percentile of a soak test's latencies, written like {@code booked:p99.9=2ms}.
 *
 * @param calls the row of the report that it applies to, or {@code decision}.
 */
public record Threshold(String calls, String percentile, Duration limit) {
    private static final Pattern FORM =
            Pattern.compile(
                    "(?:(all|warm|cold|queued|booked|logged|decision)\\s*:\\s*)?(max|p\\d{1,2}(?:\\.\\d{1,4})?)\\s*=\\s*(.+)");

    /** Reads a threshold, or throws {@link UserError}. */
    public static Threshold parse(final String text) {
        final Matcher parts =
                FORM.matcher(
                        text.strip().toLowerCase(Locale.ROOT).replaceFirst("p99(9+)\\b", "p99.$1"));
        if (!parts.matches()) {
            throw new UserError(
                    "--threshold: '"
                            + text
                            + "' is not of the form p99=5ms, max=1s or booked:p99.9=2ms");
        }
        try {
            return new Threshold(
                    parts.group(1) == null ? "all" : parts.group(1),
                    parts.group(2),
                    new DurationConverter().convert(parts.group(3)));
        } catch (final TypeConversionException ex) {
            throw new UserError("--threshold: " + ex.getMessage(), ex);
        }
    }

    /** Returns whether it needs to know how the calls were placed, which HTTP does not tell. */
    public boolean needsRoutes() {
        return calls.matches("booked|logged|decision");
    }

    /**
     * A threshold without any call to judge fails, so that a mistake in it cannot pass unnoticed.
     */
    boolean holds(final LoadTally tally) {
        return latencies(tally).count() > 0 && measuredUs(tally) * 1_000 <= limit.toNanos();
    }

    String toText(final LoadTally tally) {
        final String what =
                percentile
                        + " of "
                        + ("decision".equals(calls) ? "the decisions" : calls + " calls");
        return latencies(tally).count() == 0
                ? what + " is unknown, because there were none"
                : String.format(
                        Locale.ROOT,
                        "%s is %.3f ms, %s the threshold of %.3f ms",
                        what,
                        measuredUs(tally) / 1e3,
                        holds(tally) ? "within" : "above",
                        limit.toNanos() / 1e6);
    }

    Map<String, Object> toMap(final LoadTally tally) {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("calls", calls);
        map.put("percentile", percentile);
        map.put("limitUs", limit.toNanos() / 1_000);
        map.put("measuredUs", latencies(tally).count() == 0 ? null : measuredUs(tally));
        map.put("holds", holds(tally));
        return map;
    }

    private long measuredUs(final LoadTally tally) {
        return "max".equals(percentile)
                ? latencies(tally).maxUs()
                : latencies(tally).percentileUs(Double.parseDouble(percentile.substring(1)));
    }

    private LatencySummary latencies(final LoadTally tally) {
        return switch (calls) {
            case "all" -> tally.total();
            case "decision" -> tally.decision();
            case "booked", "logged" -> tally.total(Route.valueOf(calls.toUpperCase(Locale.ROOT)));
            default -> tally.total(PlacementKind.valueOf(calls.toUpperCase(Locale.ROOT)));
        };
    }
}
