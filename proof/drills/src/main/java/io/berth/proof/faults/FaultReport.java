package io.berth.proof.faults;

import io.berth.simulation.FaultKind;
import io.berth.simulation.SweepTotals;
import io.berth.simulation.model.LoadEvent;
import io.berth.wire.Drafts;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The summary of a simulation over many seeds, as text and as JSON. */
public final class FaultReport {
    private static final double NS_PER_SECOND = 1e9;
    private static final long SECONDS_PER_HOUR = 3_600;

    /** A seed that failed. {@code history} is the file with its minimised history, or null. */
    public record Failed(long seed, long entry, String reason, String history) {}

    private final SweepTotals totals;
    private final List<Failed> failures;
    private final long wallNs;

    public FaultReport(final SweepTotals totals, final List<Failed> failures, final long wallNs) {
        this.totals = totals;
        this.failures = List.copyOf(failures);
        this.wallNs = Math.max(1, wallNs);
    }

    /** Returns the progress line for a running sweep. */
    public static String progress(final SweepTotals totals, final long wallNs) {
        return text(
                "%,d seeds, %,d entries checked (%,.0f per second), %,d seeds failed",
                totals.seeds(),
                totals.entries(),
                totals.entries() * NS_PER_SECOND / Math.max(1, wallNs),
                totals.failed());
    }

    public void print(final PrintStream out) {
        line(out, "seeds", "%,d, of which %,d failed", totals.seeds(), totals.failed());
        line(
                out,
                "entries",
                "%,d checked, %,.0f per second; %,.1f s",
                totals.entries(),
                entriesPerSecond(),
                wallNs / NS_PER_SECOND);
        line(
                out,
                "calls",
                "%,d: %,d ran, %,d not run, %,d unknown; %,d function runs started",
                totals.calls(),
                totals.ran(),
                totals.notRun(),
                totals.unknown(),
                totals.begun());
        line(
                out,
                "bookings",
                "%,d granted, %,d booked runs; %,d recalls, %,d withdrawn",
                totals.bookings().granted(),
                totals.bookings().runs(),
                totals.bookings().recalls(),
                totals.bookings().withdrawn());
        line(
                out,
                "simulated",
                "%,d hours in %,d leadership terms",
                totals.simulatedNs() / (long) NS_PER_SECOND / SECONDS_PER_HOUR,
                totals.terms());
        line(
                out,
                "snapshots",
                "%,d loaded, of which %,d were taken during a sweep and %,d during a report",
                totals.loads(),
                totals.loadsAmidWork(),
                totals.loadsAmidReports());
        out.println("load");
        for (final LoadEvent event : LoadEvent.values()) {
            out.println(text("  %,11d %s", totals.load().getOrDefault(event, 0L), event.text()));
        }
        out.println("faults");
        for (final FaultKind kind : FaultKind.values()) {
            final long count = totals.faults().getOrDefault(kind, 0L);
            out.println(text("  %,11d %s", count, kind.text()));
        }
        out.println("operator commands");
        totals.commands().forEach((name, count) -> out.println(text("  %,11d %s", count, name)));
        final List<String> never = never();
        line(
                out,
                "never hit",
                "%s",
                never.isEmpty()
                        ? "none: every fault and command occurred"
                        : String.join(", ", never));
    }

    /** Returns the faults and operator commands that occurred in no seed. */
    private List<String> never() {
        return Stream.concat(
                        Stream.of(FaultKind.values())
                                .filter(kind -> totals.faults().getOrDefault(kind, 0L) == 0)
                                .map(FaultKind::name),
                        totals.commands().keySet().stream()
                                .filter(name -> totals.commands().get(name) == 0))
                .toList();
    }

    private static void line(
            final PrintStream out, final String name, final String format, final Object... values) {
        out.println(text("%-10s ", name) + text(format, values));
    }

    private static String text(final String format, final Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    private double entriesPerSecond() {
        return totals.entries() * NS_PER_SECOND / wallNs;
    }

    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("seeds", totals.seeds());
        map.put("failedSeeds", totals.failed());
        map.put("entries", totals.entries());
        map.put("entriesPerSecond", Math.round(entriesPerSecond()));
        map.put("calls", totals.calls());
        map.put("ran", totals.ran());
        map.put("notRun", totals.notRun());
        map.put("unknown", totals.unknown());
        map.put("begun", totals.begun());
        map.put("terms", totals.terms());
        map.put("loads", totals.loads());
        map.put("loadsAmidSweeps", totals.loadsAmidWork());
        map.put("loadsAmidReports", totals.loadsAmidReports());
        map.put("simulatedSeconds", totals.simulatedNs() / (long) NS_PER_SECOND);
        map.put("wallSeconds", wallNs / NS_PER_SECOND);
        final Map<String, Object> faults = new LinkedHashMap<>();
        for (final FaultKind kind : FaultKind.values()) {
            faults.put(kind.name(), totals.faults().getOrDefault(kind, 0L));
        }
        map.put("faults", faults);
        map.put("bookings", Drafts.values(totals.bookings()));
        final Map<String, Object> load = new LinkedHashMap<>();
        for (final LoadEvent event : LoadEvent.values()) {
            load.put(event.name(), totals.load().getOrDefault(event, 0L));
        }
        map.put("load", load);
        map.put("commands", totals.commands());
        map.put("leftOut", never());
        map.put("failures", failures.stream().map(Drafts::values).toList());
        return map;
    }
}
