package io.berth.proof.demo;

import io.berth.ops.output.Machine;
import io.berth.proof.harness.Soundness;
import io.berth.proof.load.LoadTally;
import io.berth.proof.output.FailedChecks;
import io.berth.schemas.protocol.PlacementKind;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/**
 * The result of a demo. The keys of {@link #toMap()} must stay stable.
 *
 * @param invocations the number of invocations sent.
 * @param tally the outcomes of the finished invocations.
 * @param failoverGapMs the longest time around the kill in which calls waited but none was placed.
 * @param soundness the checks of the cluster at the end.
 * @param evenness how evenly the workers' modelled CPUs were loaded.
 * @param outage the calls without any node, which are not part of the replay's counts.
 */
public record DemoReport(
        int invocations,
        LoadTally tally,
        int leaderKills,
        long failoverGapMs,
        Soundness soundness,
        int nodes,
        int workers,
        Evenness evenness,
        OutageReport outage) {
    private static final double LEAST_COMPLETED = 0.995;

    private int unanswered() {
        return invocations - tally.ended();
    }

    /** Returns the number of invocations without a known outcome. */
    public int lost() {
        return unanswered() + tally.lostEnds();
    }

    /**
     * Returns whether no call was lost, no slot was granted twice, the nodes' digests are equal,
     * the history satisfies every guarantee, and enough calls completed.
     */
    public boolean holds() {
        return failedChecks().isEmpty();
    }

    /** Returns the failed checks as one line. */
    public String complaint() {
        return failedChecks().toText();
    }

    private FailedChecks failedChecks() {
        return soundness
                .addTo(new FailedChecks().none(lost(), "invocations are lost"))
                .unless(
                        invocations > 0 && tally.completed() >= LEAST_COMPLETED * invocations,
                        "only %s of %s invocations completed"
                                .formatted(tally.completed(), invocations))
                .unless(
                        outage.warmServed() >= LEAST_COMPLETED * outage.warmCalls(),
                        "only %s of %s warm calls were served without nodes"
                                .formatted(outage.warmServed(), outage.warmCalls()));
    }

    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("invocations", invocations);
        map.put("completed", tally.completed());
        map.put("rejectedByReason", tally.rejectedByReason());
        map.put("unanswered", unanswered());
        map.put("lostEnds", tally.lostEnds());
        map.put("lost", lost());
        map.put("doubleGranted", soundness.doubleGranted());
        map.put("warmRate", Math.round(tally.warmRate() * 1e4) / 1e4);
        map.put("coldStarts", tally.placed(PlacementKind.COLD));
        map.put("latencyUs", tally.total().toMap());
        map.put("placementLatencyUs", tally.placement().toMap());
        map.put("leaderKills", leaderKills);
        map.put("failoverGapMs", failoverGapMs);
        map.put("digestsEqual", soundness.digestsEqual());
        map.put("nodes", nodes);
        map.put("workers", workers);
        map.put("modelledLoad", evenness.toMap());
        map.put("outage", outage);
        return map;
    }

    public void print(final PrintStream out) {
        out.println();
        line(out, "invocations", "%d on %d nodes and %d workers", invocations, nodes, workers);
        line(
                out,
                "completed",
                "%d (%.2f %%)",
                tally.completed(),
                100.0 * tally.completed() / Math.max(1, invocations));
        line(out, "rejected", "%s", tally.rejected() == 0 ? "0" : tally.rejectedByReason());
        if (tally.functionErrors() > 0) {
            line(out, "function errors", "%d", tally.functionErrors());
        }
        line(
                out,
                "lost",
                "%d (%d without a response, %d with an unknown outcome)",
                lost(),
                unanswered(),
                tally.lostEnds());
        line(out, "granted twice", "%d", soundness.doubleGranted());
        line(
                out,
                "warm calls",
                "%.1f %%, %d cold starts",
                100 * tally.warmRate(),
                tally.placed(PlacementKind.COLD));
        line(
                out,
                "time to place",
                "%s  (p50 / p99 / p99.9 / max, from each call's scheduled start)",
                tally.placement().toText());
        line(out, "total latency", "%s  (run time included)", tally.total().toText());
        line(out, "worker load", "%s", evenness.loadsText());
        line(out, "imbalance", "%s", evenness.unevenText());
        line(
                out,
                "leader kills",
                leaderKills == 0 ? "0" : "%d; placements paused for %d ms",
                leaderKills,
                failoverGapMs);
        printOutage(out);
        line(
                out,
                "state digests",
                soundness.digestsEqual()
                        ? "equal on all nodes"
                        : "not confirmed equal on all nodes");
        out.println("  " + soundness.history().toText());
        line(out, "machine", "%s", Machine.describe());
    }

    private void printOutage(final PrintStream out) {
        if (outage.lengthMs() > 0) {
            line(
                    out,
                    "without nodes",
                    "%d of %d further calls of warm functions were served in %d s",
                    outage.warmServed(),
                    outage.warmCalls(),
                    outage.lengthMs() / 1_000);
            line(
                    out,
                    "",
                    "%d of %d calls of a cold function were refused: a cold start needs a leader",
                    outage.coldRefused(),
                    outage.coldCalls());
        }
    }

    private static void line(
            final PrintStream out, final String name, final String format, final Object... values) {
        out.printf("  %-16s %s%n", name, String.format(Locale.ROOT, format, values));
    }
}
