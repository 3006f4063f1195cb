package io.berth.proof.soak;

import io.berth.ops.output.Machine;
import io.berth.proof.failover.FailoverReport;
import io.berth.proof.failover.FailoverRound;
import io.berth.proof.load.LoadInterval;
import io.berth.proof.load.LoadTally;
import io.berth.proof.output.FailedChecks;
import io.berth.proof.watch.ResourceWatch;
import io.berth.schemas.protocol.PlacementKind;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of a soak test, excluding the warm-up.
 *
 * @param invocations the number of scheduled calls.
 * @param elections the number of elections, including those during the warm-up.
 * @param damagedResults completed calls whose result differed from their payload.
 * @param startNs the {@link System#nanoTime()} at which the warm-up ended.
 * @param end the failovers and snapshots, and the cluster's final state.
 */
public record SoakResult(
        SoakSettings settings,
        LoadTally tally,
        int invocations,
        long elections,
        int damagedResults,
        List<LoadInterval> intervals,
        List<LoadInterval> minutes,
        long startNs,
        ResourceWatch watch,
        SoakMaintenance.End end,
        SoakTail tail) {
    private static final String NODES = "node-";
    private static final double HUNDRED = 100.0;
    private static final double MB = 1 << 20;

    /** Returns the times of the injected node faults, in seconds after the warm-up. */
    List<Double> strikesS() {
        return end.rounds().stream().map(round -> (round.strikeNs() - startNs) / 1e9).toList();
    }

    private int unanswered() {
        return invocations - tally.ended();
    }

    private double completedPercent() {
        return HUNDRED * tally.completed() / Math.max(1, invocations);
    }

    /** Share of the placed calls that waited for a sandbox to start, in percent. */
    private double coldPercent() {
        return tally.placed() == 0
                ? 0
                : HUNDRED * tally.placed(PlacementKind.COLD) / tally.placed();
    }

    /** Returns whether all checks passed and at least this share of the calls completed. */
    public boolean holds(final double minCompletedPercent) {
        return failedChecks(minCompletedPercent).isEmpty();
    }

    /** Returns the failed checks as one line. */
    public String complaint(final double minCompletedPercent) {
        return "the soak failed: " + failedChecks(minCompletedPercent).toText();
    }

    private FailedChecks failedChecks(final double minCompletedPercent) {
        final boolean judgesCollections = settings.maintenance().noCollections();
        final FailedChecks failedChecks =
                new FailedChecks()
                        .unless(
                                unanswered() == 0
                                        && tally.lostEnds() == 0
                                        && completedPercent() >= minCompletedPercent,
                                callsText(minCompletedPercent))
                        .none(damagedResults, "results differed from their payloads");
        end.soundness()
                .addTo(failedChecks)
                .none(
                        judgesCollections ? watch.collections(NODES) : 0,
                        "garbage collections in nodes")
                .unless(
                        !judgesCollections || watch.knowsCollections(NODES),
                        "the nodes' garbage collections could not be counted");
        settings.thresholds()
                .forEach(
                        threshold ->
                                failedChecks.unless(
                                        threshold.holds(tally), threshold.toText(tally)));
        watch.growing().forEach(growth -> failedChecks.unless(false, growth.toString()));
        watch.faults().forEach(fault -> failedChecks.unless(false, fault));
        return failedChecks;
    }

    private String callsText(final double minCompletedPercent) {
        return String.format(
                Locale.ROOT,
                "%d unanswered, %d lost, %.2f %% completed (%.2f %% required), rejected %s, %d function errors",
                unanswered(),
                tally.lostEnds(),
                completedPercent(),
                minCompletedPercent,
                tally.rejectedByReason(),
                tally.functionErrors());
    }

    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("machine", Machine.describe());
        map.put("ratePerSecond", settings.rate());
        map.put("durationSeconds", settings.length().toSeconds());
        map.put("warmUpSeconds", settings.warmUp().toSeconds());
        map.put("functions", settings.schedule().mix().functions());
        map.put("coldFunctions", settings.schedule().mix().coldFunctions());
        map.put("tenants", settings.tenants());
        map.put("payloadBytes", settings.payloadBytes());
        map.put("seed", settings.seed());
        map.put("runTimeUs", settings.schedule().runNs() / 1_000);
        if (settings.script() != null) {
            map.put("runtime", settings.script().name().toLowerCase(Locale.ROOT));
        }
        if (settings.own() != null) {
            map.put("function", settings.own().name());
            map.put("payloads", settings.own().payloads().size());
        }
        map.put("invocations", invocations);
        map.put("completed", tally.completed());
        map.put("functionErrors", tally.functionErrors());
        map.put("rejectedByReason", tally.rejectedByReason());
        map.put("unanswered", unanswered());
        map.put("lostEnds", tally.lostEnds());
        map.put("elections", elections);
        map.put("warmRate", tally.warmRate());
        map.put("coldStarts", tally.placed(PlacementKind.COLD));
        map.put("coldPercent", coldPercent());
        map.put("coldPercentWanted", HUNDRED * settings.schedule().mix().coldRatio());
        map.put("damagedResults", damagedResults);
        map.putAll(tally.latencies());
        map.put("slowCalls", tail.toMap(tally.total()));
        map.put(
                "thresholds",
                settings.thresholds().stream().map(threshold -> threshold.toMap(tally)).toList());
        map.put("minutes", minutes.stream().map(LoadInterval::toMap).toList());
        map.put("watch", watch.toMap());
        map.put("strikes", end.rounds().stream().map(FailoverRound::toMap).toList());
        map.put("unexplainedElections", end.elections() < 0 ? null : end.unexplainedElections());
        map.put("digestsEqual", end.soundness().digestsEqual());
        map.put("doubleGranted", end.soundness().doubleGranted());
        map.put("snapshots", end.snapshots());
        map.put("purgedSegments", end.purgedSegments());
        if (end.soundness().history() != null) {
            map.put("history", end.soundness().history().toMap());
        }
        return map;
    }

    public void print(final PrintStream out) {
        out.printf(
                "%d invocations: %d completed, %d rejected %s, %d function errors, %d unanswered, %d lost; %d elections%n",
                invocations,
                tally.completed(),
                tally.rejected(),
                tally.rejectedByReason(),
                tally.functionErrors(),
                unanswered(),
                tally.lostEnds(),
                elections);
        if (settings.own() != null) {
            out.println("the calls went to " + settings.own().destination());
            if (tally.functionErrors() > 0) {
                out.println(
                        "calls have failed: 'berth invoke' or curl shows the response to one; --payload sets the input, and --path a server's path");
            }
        }
        tally.printLatencies(out, 1);
        if (settings.isOverHttp()) {
            out.println(
                    "over HTTP, PLACEMENT is the time to the first byte of the body, and booked calls look like logged ones");
        }
        tail.print(tally.total(), out);
        settings.thresholds().forEach(threshold -> out.println(threshold.toText(tally)));
        printRest(out);
        if (end.soundness().history() != null) {
            out.println(end.soundness().history().toText());
        }
        out.println(
                "latencies count from each call's scheduled start; TOTAL includes"
                        + " the run time; "
                        + Machine.describe());
    }

    private void printRest(final PrintStream out) {
        if (settings.own() == null) {
            out.printf(
                    Locale.ROOT,
                    "cold starts: %.2f %% of the placed calls (target: at least %.2f"
                            + " %%); seed %d%n",
                    coldPercent(),
                    HUNDRED * settings.schedule().mix().coldRatio(),
                    settings.seed());
        }
        if (!end.rounds().isEmpty()) {
            FailoverReport.printRounds(end.rounds(), out);
        }
        if (end.elections() >= 0) {
            out.printf(
                    "slots granted twice %d, state digests %s, %s %d,"
                            + " snapshots %d, log segments purged %d%n",
                    end.soundness().doubleGranted(),
                    end.soundness().digestsEqual() == null
                            ? "not compared (a node is down)"
                            : end.soundness().digestsEqual() ? "equal" : "not confirmed equal",
                    // On a cluster that others use too, an operator may have stepped a leader down.
                    settings.own() == null ? "unexpected elections" : "elections by others",
                    end.unexplainedElections(),
                    end.snapshots(),
                    end.purgedSegments());
            printLogGrowth(out);
        }
        watch.print(out);
    }

    private void printLogGrowth(final PrintStream out) {
        final double perHour = watch.logPerHour(NODES + 0);
        final double callsPerHour = tally.ended() * 3_600.0 / settings.length().toSeconds();
        if (end.snapshots() == 0 && callsPerHour > 0 && perHour > 0) {
            out.printf(
                    Locale.ROOT,
                    "Raft log growth per node: %.0f bytes per call, %.0f MB per hour;"
                            + " nodes purge old entries after each snapshot%n",
                    perHour / callsPerHour,
                    perHour / MB);
        }
    }

    public void writeHistograms(final Path file) {
        tally.writeHistograms(file);
    }
}
