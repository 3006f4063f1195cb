package io.berth.proof.failover;

import io.berth.ops.output.Machine;
import io.berth.ops.output.ReportText;
import io.berth.ops.output.TextTable;
import io.berth.proof.harness.Soundness;
import io.berth.proof.load.LatencySummary;
import io.berth.proof.load.LoadCall;
import io.berth.proof.load.LoadTally;
import io.berth.proof.output.FailedChecks;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/**
 * The result of a failover measurement. The keys of {@link #toMap()} must stay stable.
 *
 * @param placement the time to placement of the calls after the warm-up.
 * @param open invocations that still had no outcome at the end.
 * @param soundness the checks of the cluster after every round and at the end.
 * @param warmLost sandboxes that were stopped or died during the rounds.
 * @param spuriousElections elections that no injected fault explains.
 * @param calmGapMs the longest time without a placement in the period without faults.
 * @param series placement latencies over time.
 * @param isOwnCluster whether the test started the cluster, and so knows its profile and its
 *     workers' counters.
 */
public record FailoverReport(
        FailoverSettings settings,
        List<FailoverRound> rounds,
        LoadTally tally,
        LatencySummary placement,
        int open,
        Soundness soundness,
        long warmLost,
        long spuriousElections,
        long calmGapMs,
        LatencySeries series,
        boolean isOwnCluster) {
    private static final int HUNDRED = 100;
    private static final int P99 = 99;

    /** Returns the number of invocations without a known outcome. */
    public long lost() {
        return (long) open + tally.lostEnds();
    }

    /** Returns this percentile of the rounds' gaps in milliseconds, or 0 without rounds. */
    public long gapMs(final int percent) {
        final long[] sorted = rounds.stream().mapToLong(FailoverRound::gapMs).sorted().toArray();
        if (sorted.length == 0) {
            return 0;
        }
        final int rank = (sorted.length * percent + HUNDRED - 1) / HUNDRED;
        return sorted[Math.max(0, rank - 1)];
    }

    /** Returns whether all checks passed. */
    public boolean holds() {
        return failedChecks().isEmpty();
    }

    /** Returns the failed checks as one line. */
    public String complaint() {
        return failedChecks().toText();
    }

    private FailedChecks failedChecks() {
        return soundness
                .addTo(
                        new FailedChecks()
                                .none(lost(), "invocations are lost")
                                .none(
                                        (long) tally.rejected() + tally.functionErrors(),
                                        "invocations did not run or failed"))
                .none(warmLost, "warm sandboxes were lost")
                .none(settings.strikes() == 0 ? spuriousElections : 0, "unexpected elections");
    }

    public Map<String, Object> toMap() {
        final Map<String, Object> gap = new LinkedHashMap<>();
        gap.put("p50", gapMs(HUNDRED / 2));
        gap.put("p99", gapMs(P99));
        gap.put("max", gapMs(HUNDRED));
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("rounds", rounds.stream().map(FailoverRound::toMap).toList());
        map.put("gapMs", gap);
        map.put("lost", lost());
        map.put("doubleGranted", isOwnCluster ? soundness.doubleGranted() : null);
        map.put("warmLost", isOwnCluster ? warmLost : null);
        map.put("digestsEqual", soundness.digestsEqual());
        map.put("spuriousElections", spuriousElections);
        return map;
    }

    public void print(final PrintStream out) {
        out.println();
        if (!rounds.isEmpty()) {
            printRounds(rounds, out);
            out.printf(
                    "%ngap p50 %d ms, p99 %d ms, max %d ms over %d rounds of %s, %s, %d/s%n",
                    gapMs(HUNDRED / 2),
                    gapMs(P99),
                    gapMs(HUNDRED),
                    rounds.size(),
                    settings.action(),
                    clusterText(),
                    settings.ratePerSecond());
        }
        if (!settings.calm().isZero()) {
            out.printf(
                    "no faults for %d s, %s, %d/s: longest gap %d ms%n",
                    settings.calm().toSeconds(),
                    clusterText(),
                    settings.ratePerSecond(),
                    calmGapMs);
        }
        out.printf(
                "invocations: %d completed, %d rejected %s, %d function errors, %d lost%n",
                tally.completed(),
                tally.rejected(),
                tally.rejectedByReason(),
                tally.functionErrors(),
                lost());
        if (isOwnCluster) {
            out.printf(
                    "slots granted twice %d, warm sandboxes lost %d, ",
                    soundness.doubleGranted(), warmLost);
        }
        out.printf(
                "state digests %s, unexpected elections %d%n",
                soundness.digestsEqual() ? "equal" : "not confirmed equal", spuriousElections);
        out.printf(
                "placement %s (p50 / p99 / p99.9 / max, from each call's scheduled start, after the warm-up)%n",
                placement.toText());
        if (tally.placement(LoadCall.Route.BOOKED).count() > 0) {
            out.printf(
                    Locale.ROOT,
                    "%.1f %% of the calls were booked, and needed no leader; --no-bookings measures the gap of logged calls%n",
                    100.0 * tally.placement(LoadCall.Route.BOOKED).count() / tally.placed());
        }
        if (soundness.history() != null) {
            out.println(soundness.history().toText());
        }
        out.println(Machine.describe());
    }

    private String clusterText() {
        return isOwnCluster ? "profile " + settings.failoverProfile() : "running cluster";
    }

    /** Prints a row per round. ELECTION is the sum of DETECT, CANVASS, BALLOT and JOIN. */
    public static void printRounds(final List<FailoverRound> rounds, final PrintStream out) {
        TextTable.of(rounds)
                .column("ROUND", FailoverRound::round)
                .column("STRUCK", round -> round.target() + " " + round.node())
                .column("GAP ms", FailoverRound::gapMs)
                .column("ELECTION", round -> phase(round, ElectionPhases::electionMs))
                .column("DETECT", round -> phase(round, ElectionPhases::detectMs))
                .column("CANVASS", round -> phase(round, ElectionPhases::canvassMs))
                .column("BALLOT", round -> phase(round, ElectionPhases::ballotMs))
                .column("JOIN", round -> phase(round, ElectionPhases::joinMs))
                .column("THEN PLACED", round -> ReportText.of(round.firstPlacementMs()))
                .column("CATCH-UP ms", FailoverRound::catchUpMs)
                .column("RESENT", FailoverRound::resent)
                .column("DIGESTS", round -> round.digestsEqual() ? "equal" : "not confirmed equal")
                .print(out);
    }

    private static Object phase(
            final FailoverRound round, final Function<ElectionPhases, Long> length) {
        return round.phases() == null ? "-" : length.apply(round.phases());
    }

    /** Returns a one-line summary for the plot's title. */
    String title() {
        if (rounds.isEmpty()) {
            return String.format(
                    Locale.ROOT,
                    "no faults for %d s, %s, %d calls/s: longest gap %d ms",
                    settings.calm().toSeconds(),
                    clusterText(),
                    settings.ratePerSecond(),
                    calmGapMs);
        }
        return String.format(
                Locale.ROOT,
                "%d x %s to a %s, %s, %d calls/s: gap p50 %d ms, max %d ms",
                rounds.size(),
                settings.action(),
                settings.target() == FailoverSettings.Target.ANY
                        ? "node"
                        : settings.target().name().toLowerCase(Locale.ROOT),
                clusterText(),
                settings.ratePerSecond(),
                gapMs(HUNDRED / 2),
                gapMs(HUNDRED));
    }
}
