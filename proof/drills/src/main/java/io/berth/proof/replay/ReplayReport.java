package io.berth.proof.replay;

import io.berth.ops.output.Machine;
import io.berth.proof.load.HistogramFile;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadTally;
import io.berth.proof.trace.ReplayPlan;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;

/**
 * The result of a replay. The keys of {@link #toMap()} must stay stable.
 *
 * @param lateness actual minus intended send times.
 * @param tookNs the time from the first intended start to the last outcome.
 */
public record ReplayReport(
        ReplayPlan plan,
        ReplayOptions options,
        ReplayTally tally,
        LatencySummary lateness,
        long tookNs,
        long elections) {
    private static final double LATENESS_PERCENT = 99.9;
    private static final double NS_PER_S = 1e9;

    private LoadTally ends() {
        return tally.ends();
    }

    private int unanswered() {
        return plan.size() - ends().ended();
    }

    private double completedPercent() {
        return plan.size() == 0 ? 100 : 100.0 * ends().completed() / plan.size();
    }

    private double ratePerS() {
        return plan.size() * NS_PER_S / plan.lengthNs();
    }

    /** Returns the highest number of invocations due in any one second of the replay. */
    private int busiestSecond() {
        final int[] counts = new int[(int) (plan.lengthNs() / 1_000_000_000L) + 1];
        int most = 0;
        for (int i = 0; i < plan.size(); i++) {
            most = Math.max(most, ++counts[(int) (plan.arrivalNs(i) / 1_000_000_000L)]);
        }
        return most;
    }

    /** Returns whether calls were sent too late for the replay to represent the trace's load. */
    boolean fellBehind() {
        return lateness.percentileUs(LATENESS_PERCENT) * 1_000 > options.mostLate().toNanos();
    }

    /** Returns whether the generator kept up, no call was lost, and enough calls completed. */
    public boolean holds() {
        return !fellBehind()
                && unanswered() == 0
                && ends().lostEnds() == 0
                && completedPercent() >= options.minCompletedPercent();
    }

    /** Returns a one-line explanation of a failed replay. */
    public String complaint() {
        return String.format(
                Locale.ROOT,
                "%s%d unanswered, %d lost, %.2f %% completed (%.2f %% required), rejected %s",
                fellBehind()
                        ? String.format(
                                Locale.ROOT,
                                "the generator itself fell behind: 0.1 %% of the calls were sent"
                                        + " more than %.1f ms late (limit %d ms); ",
                                lateness.percentileUs(LATENESS_PERCENT) / 1e3,
                                options.mostLate().toMillis())
                        : "",
                unanswered(),
                ends().lostEnds(),
                completedPercent(),
                options.minCompletedPercent(),
                ends().rejectedByReason());
    }

    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("machine", Machine.describe());
        map.put("fromMinute", plan.settings().fromMinute());
        map.put("toMinute", plan.settings().fromMinute() + plan.settings().minutes());
        map.put("speed", plan.settings().factor());
        map.put("seed", plan.settings().seed());
        map.put("functions", plan.functions().size());
        map.put("invocations", plan.size());
        map.put("plannedSeconds", plan.lengthNs() / NS_PER_S);
        map.put("tookSeconds", tookNs / NS_PER_S);
        map.put("ratePerS", ratePerS());
        map.put("busiestSecond", busiestSecond());
        map.put("cappedRuns", plan.cappedRuns());
        map.put("fellBehind", fellBehind());
        map.put("latenessUs", lateness.toMap());
        map.put("latenessBoundUs", options.mostLate().toNanos() / 1_000);
        map.put("completed", ends().completed());
        map.put("rejectedByReason", ends().rejectedByReason());
        map.put("functionErrors", ends().functionErrors());
        map.put("unanswered", unanswered());
        map.put("lostEnds", ends().lostEnds());
        map.put("elections", elections);
        map.put("warmRate", ends().warmRate());
        map.put("overheadUs", tally.overhead().toMap());
        map.putAll(ends().latencies());
        return map;
    }

    /** Prints the plan before the replay starts. */
    public static void describe(final ReplayPlan plan, final PrintStream out) {
        out.printf(
                Locale.ROOT,
                "trace minutes %d to %d at %d times the speed: %d invocations of %d"
                        + " functions of %d tenants in %.0f s, %.0f per second%n",
                plan.settings().fromMinute(),
                plan.settings().fromMinute() + plan.settings().minutes(),
                plan.settings().factor(),
                plan.size(),
                plan.functions().size(),
                new TreeSet<>(plan.functions().stream().map(f -> f.tenant()).toList()).size(),
                plan.lengthNs() / NS_PER_S,
                plan.size() * NS_PER_S / plan.lengthNs());
        out.printf(
                "  run times, start-up (%d ms of trace time) and keep-alive (%d s)"
                        + " are sped up like the arrivals,%n  so concurrency and the number"
                        + " of sandboxes match the trace%n",
                plan.settings().startUpMs(), plan.settings().keepAliveMs() / 1_000);
        out.printf(
                "  arrivals are random (Poisson) at the trace's rate for each"
                        + " minute; run times are sampled from the trace's%n  percentiles;"
                        + " seed %d; runs are capped at %d s of trace time, which shortened"
                        + " %d runs%n",
                plan.settings().seed(), plan.settings().runCapMs() / 1_000, plan.cappedRuns());
    }

    public void print(final PrintStream out) {
        out.printf(
                Locale.ROOT,
                "%d invocations in %.1f s (planned %.1f s), %.0f per second, %d in"
                        + " the busiest second; %d elections%n",
                plan.size(),
                tookNs / NS_PER_S,
                plan.lengthNs() / NS_PER_S,
                ratePerS(),
                busiestSecond(),
                elections);
        out.printf(
                "%d completed, %d rejected %s, %d function errors, %d unanswered, %d lost; warm rate %.4f%n",
                ends().completed(),
                ends().rejected(),
                ends().rejectedByReason(),
                ends().functionErrors(),
                unanswered(),
                ends().lostEnds(),
                ends().warmRate());
        ends().printLatencies(out, 0);
        out.println("latency excluding run time: " + tally.overhead().toText());
        out.println(
                "load generator delay:       "
                        + lateness.toText()
                        + (fellBehind() ? ": THE GENERATOR FELL BEHIND" : ""));
        if (!fellBehind() && lateness.maxUs() * 1_000 > options.mostLate().toNanos()) {
            out.printf(
                    Locale.ROOT,
                    "warning: some calls were sent up to %.1f ms late, but fewer than"
                            + " 0.1 %% were over %d ms late; latencies include this delay%n",
                    lateness.maxUs() / 1e3,
                    options.mostLate().toMillis());
        }
        out.println(
                "latencies are p50 / p99 / p99.9 / max from each call's scheduled start; "
                        + Machine.describe());
    }

    /** Draws what happened minute by minute. */
    public void plot(final Path file) {
        ReplayPlot.write(
                file,
                plan.settings().fromMinute(),
                tally.minutes().list(),
                String.format(
                        Locale.ROOT,
                        "%d invocations, %d times as fast",
                        plan.size(),
                        plan.settings().factor()));
    }

    /** Writes total latencies to {@code file}, and the other distributions to sibling files. */
    public void writeHistograms(final Path file) {
        ends().writeHistograms(file);
        HistogramFile.write(HistogramFile.beside(file, "overhead"), tally.overhead());
        HistogramFile.write(HistogramFile.beside(file, "lateness"), lateness);
    }
}
