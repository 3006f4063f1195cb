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
 * What came of a demo. The keys of {@link #toMap()} are a contract.
 *
 * @param invocations invocations that were sent.
 * @param tally of those that have ended.
 * @param leaderKills leaders killed.
 * @param failoverGapMs longest time without a placement around the kill while placements were asked
 *     for.
 * @param soundness of the cell at the end.
 * @param nodes node processes.
 * @param workers worker processes.
 * @param evenness of the load on their modelled CPUs.
 */
public record DemoReport(
        int invocations,
        LoadTally tally,
        int leaderKills,
        long failoverGapMs,
        Soundness soundness,
        int nodes,
        int workers,
        Evenness evenness) {
    private static final double LEAST_COMPLETED = 0.995;

    private int unanswered() {
        return invocations - tally.ended();
    }

    /** Invocations without a certain end. */
    public int lost() {
        return unanswered() + tally.lostEnds();
    }

    /**
     * Whether nothing is lost, nothing was granted twice, the digests are equal, the history keeps
     * every promise and enough completed.
     */
    public boolean holds() {
        return failedChecks().isEmpty();
    }

    /** What does not hold, as one line. */
    public String complaint() {
        return failedChecks().toText();
    }

    private FailedChecks failedChecks() {
        return soundness
                .addTo(new FailedChecks().none(lost(), "invocations are lost"))
                .unless(
                        invocations > 0 && tally.completed() >= LEAST_COMPLETED * invocations,
                        "only %s of %s invocations completed"
                                .formatted(tally.completed(), invocations));
    }

    /** The JSON object. */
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
        return map;
    }

    /** Prints the result for people. */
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
                "%d (%d unanswered, %d lost outcomes)",
                lost(),
                unanswered(),
                tally.lostEnds());
        line(out, "granted twice", "%d", soundness.doubleGranted());
        line(
                out,
                "warm",
                "%.1f %%, %d cold starts",
                100 * tally.warmRate(),
                tally.placed(PlacementKind.COLD));
        line(
                out,
                "placement",
                "%s  (p50 / p99 / p99.9 / max, from the intended start)",
                tally.placement().toText());
        line(out, "total", "%s  (run time included)", tally.total().toText());
        line(out, "load", "%s", evenness.loadsText());
        line(out, "uneven", "%s", evenness.unevenText());
        line(
                out,
                "leader kills",
                leaderKills == 0 ? "0" : "%d, %d ms without a placement",
                leaderKills,
                failoverGapMs);
        line(
                out,
                "digests",
                soundness.digestsEqual()
                        ? "equal on all nodes"
                        : "not confirmed equal on all nodes");
        out.println("  " + soundness.history().toText());
        line(out, "machine", "%s", Machine.describe());
    }

    private static void line(
            final PrintStream out, final String name, final String format, final Object... values) {
        out.printf("  %-16s %s%n", name, String.format(Locale.ROOT, format, values));
    }
}
