package io.berth.proof.simulate;

import io.berth.ops.output.Machine;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import io.berth.proof.trace.CpuMix;
import io.berth.proof.trace.HotFunctions;
import io.berth.proof.trace.Trace;
import java.io.PrintStream;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** What {@code berth simulate} prints: what was assumed, and the figures of each run. */
public final class DayReport {
    private static final double NS_PER_MS = 1e6;
    private static final double NS_PER_S = 1e9;
    private static final double NS_PER_MIN = 60e9;
    private static final double HUNDRED = 100;

    private DayReport() {}

    /** Prints the assumptions that the simulation adds to the trace. */
    public static void printAssumptions(
            final PrintStream out, final Trace trace, final DaySettings settings) {
        final int minutes = settings.minutes();
        final long invocations =
                trace.functions().stream()
                        .mapToLong(function -> function.invocations(0, minutes))
                        .sum();
        out.printf(
                "simulating %d minutes of %s: %d invocations of %d functions%n",
                minutes, trace.source(), invocations, trace.functions().size());
        if (HotFunctions.isSourceOf(trace)) {
            out.println("  " + HotFunctions.DESCRIPTION);
        }
        out.printf(
                "  arrivals are random (Poisson) at the trace's rate for each"
                        + " minute;%n  run times are sampled from the trace's percentiles,"
                        + " with linear interpolation; seed %d%n",
                settings.seed());
        out.println(
                "  a sandbox takes the average memory of its application; "
                        + trace.guessed()
                        + " functions without memory data use the median of all applications");
        if (trace.leftOut() > 0) {
            out.println("  " + trace.leftOut() + " functions without run times are skipped");
        }
        out.printf(
                Locale.ROOT,
                "  %d workers of %d MB in %d zones (%.0f GB); a sandbox starts in"
                        + " %.3f s and stops immediately%n",
                settings.workers(),
                settings.memoryMb(),
                settings.zones(),
                settings.fleetMb() / DayResult.MB_PER_GB,
                settings.startUpNs() / NS_PER_S);
        out.printf(
                Locale.ROOT,
                "  fixed keep-alive is %.1f min; greedy-dual and lru keep sandboxes"
                        + " until memory runs low%n  an invocation waits at most %.1f s, in a"
                        + " queue of up to %d per function; no concurrency limits apply%n",
                settings.keepAliveNs() / NS_PER_MIN,
                settings.deadlineNs() / NS_PER_S,
                settings.maxQueued());
        printCpus(out, trace, settings);
        printCallers(out, settings.callers());
    }

    private static void printCpus(
            final PrintStream out, final Trace trace, final DaySettings settings) {
        final CpuSettings cpus = settings.cpus();
        out.println("  CPU use is assigned at random: " + CpuMix.DESCRIPTION);
        out.printf(
                Locale.ROOT,
                "  a worker has %s cores, shared equally; a cold start uses %.3f s"
                        + " of CPU; the trace needs %.0f %% of the CPUs%n",
                cpus.cores().stream().map(String::valueOf).collect(Collectors.joining(" or ")),
                settings.startCpuNs() / NS_PER_S,
                HUNDRED * settings.cpuUseOf(trace));
        if (cpus.crowdedWorkers() > 0) {
            out.printf(
                    "  other programs take %d %% of the cores of the first %d workers%n",
                    cpus.crowdedByPercent(), cpus.crowdedWorkers());
        }
        if (cpus.slowWorkers() > 0) {
            out.printf(
                    "  the cores of the last %d workers have %d %% of the normal speed%n",
                    cpus.slowWorkers(), cpus.slowSpeedPercent());
        }
        out.printf(
                Locale.ROOT,
                "  slowdown is response time / time on a free core, measured after the first %.0f s%n",
                settings.warmUpNs() / NS_PER_S);
    }

    private static void printCallers(final PrintStream out, final CallerSettings callers) {
        if (callers.hasRealTiming()) {
            out.printf(
                    Locale.ROOT,
                    "  %d clients use bookings; a message takes %.1f ms to a worker and %.1f ms to the balancer%n",
                    callers.clients(),
                    Timeline.DIRECT_DELAY_NS / NS_PER_MS,
                    Timeline.LOG_DELAY_NS / NS_PER_MS);
        } else {
            out.println("  every call goes through the balancer, and messages take no time");
        }
        if (callers.callers() > 0) {
            out.printf(
                    "  closed loop: %d callers each call again after a response; the"
                            + " trace only sets the mix of functions%n",
                    callers.callers());
        }
        if (callers.standingBookings()) {
            out.println("  the clients keep standing bookings");
        }
        if (!callers.mayWait()) {
            out.println("  calls do not set mayWait");
        }
    }

    public static void printResults(final PrintStream out, final List<DayResult> results) {
        TextTable.of(results)
                .column("policy", result -> result.policies().placement().label())
                .column("keep-alive", result -> result.policies().keepAlive().label())
                .column("warm %", result -> ReportText.decimal(3, HUNDRED * result.warmRate()))
                .column("cold starts", DayResult::coldStarts)
                .column(
                        "q3 cold %",
                        one -> ReportText.tenths(HUNDRED * one.coldShareOfFunctions(75)))
                .column("p50 ms", result -> ReportText.tenths(result.waitedMs(50)))
                .column("p99 ms", result -> ReportText.tenths(result.waitedMs(99)))
                .column("max ms", result -> ReportText.tenths(result.waitedMsMax()))
                .column("rejected", DayResult::rejected)
                .column("idle GB-h", result -> ReportText.tenths(result.idleGbHours()))
                .column("use %", result -> ReportText.decimal(2, HUNDRED * result.workerUse()))
                .column("wall s", result -> ReportText.tenths(result.wallSeconds()))
                .print(out);
        printLoad(out, results);
        for (final DayResult result : results) {
            out.printf(
                    Locale.ROOT,
                    "%s: %d invocations, %d completed, %d queued for a busy sandbox, %d"
                            + " sandboxes started, peak memory %.1f GB%n",
                    result.policies().label(),
                    result.invocations(),
                    result.completed(),
                    result.queuedPlacements(),
                    result.started(),
                    result.highestHeldMb() / DayResult.MB_PER_GB);
            if (result.rejected() > 0) {
                out.println("  rejected: " + new TreeMap<>(result.rejectedByReason()));
            }
        }
        out.println("machine: " + Machine.describe());
    }

    private static void printLoad(final PrintStream out, final List<DayResult> results) {
        TextTable.of(results)
                .column("policy", result -> result.policies().placement().label())
                .column("keep-alive", result -> result.policies().keepAlive().label())
                .column("slowdown p50", one -> ReportText.decimal(2, one.load().slowdown().p50()))
                .column("p99", one -> ReportText.decimal(2, one.load().slowdown().p99()))
                .column("run p99", one -> ReportText.decimal(2, one.load().runSlowdown().p99()))
                .column("started", DayResult::started)
                .column("booked %", one -> ReportText.tenths(HUNDRED * one.bookedRate()))
                .column("calls/s", one -> ReportText.tenths(one.load().callsPerSecond()))
                .column("CPU %", one -> ReportText.tenths(HUNDRED * one.load().cpuUse()))
                .column("by worker", one -> range(one.load().cpuUseByWorker()))
                .print(out);
    }

    private static String range(final List<Double> parts) {
        return Math.round(HUNDRED * Collections.min(parts))
                + " to "
                + Math.round(HUNDRED * Collections.max(parts));
    }
}
