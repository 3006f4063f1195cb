package io.berth.proof.demo;

import io.berth.history.Promise;
import io.berth.ops.output.Machine;
import io.berth.proof.harness.Soundness;
import io.berth.proof.load.LatencySummary;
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
 * @param probes the empty calls beside the replay, which are not part of them either.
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
        OutageReport outage,
        ProbeReport probes,
        ColdStarts coldStarts) {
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
                .addTo(
                        new FailedChecks()
                                .none(lost(), "invocations are lost")
                                .none(probes.failed(), "empty calls have failed"))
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
        map.put("probes", probes.toMap());
        map.put("coldStartWaits", coldStarts.toMap());
        return map;
    }

    /** Prints the report, which fits a terminal of 100 columns and 24 lines. */
    public void print(final PrintStream out) {
        out.println();
        line(out, "LATENCY", "%9s %9s", "p50", "p99");
        latency(
                out,
                "bare round trip",
                probes.roundTrip(),
                "one UDP datagram over loopback, and one back");
        latency(
                out,
                "warm call",
                probes.warmCall(),
                "an empty function on a worker, and its result");
        latency(
                out,
                "decision",
                probes.decision(),
                "a placement, replicated to a majority of " + nodes + " nodes");
        latency(
                out,
                "cold start",
                coldStarts.later(),
                coldStarts.later().count() + " calls waited for a simulated start");
        latency(
                out,
                "  in the first " + ColdStarts.OPENING_S + " s",
                coldStarts.opening(),
                coldStarts.opening().count() + " queued, as all functions began without a sandbox");
        if (probes.kill() != null) {
            line(
                    out,
                    "KILLED LEADER",
                    "decisions paused for %d ms, and warm calls for %d ms",
                    probes.kill().decisionGapMs(),
                    probes.kill().warmGapMs());
            final String[] legend = {
                "x  logged call", ".  warm call", "*  both", "worst of each 50 ms"
            };
            int row = 0;
            for (final String text : probes.kill().plot().lines()) {
                out.println(row < legend.length ? "%-74s%s".formatted(text, legend[row]) : text);
                row++;
            }
        }
        if (outage.lengthMs() > 0) {
            line(
                    out,
                    "NO NODE FOR " + outage.lengthMs() / 1_000 + " s",
                    "%d of %d warm calls were served; %d of %d cold ones were rejected",
                    outage.warmServed(),
                    outage.warmCalls(),
                    outage.coldRefused(),
                    outage.coldCalls());
        }
        printChecks(out);
    }

    private void printChecks(final PrintStream out) {
        line(
                out,
                "REPLAY",
                "%d of %d calls completed, %.1f %% of them warm; %d rejected%s, %d failed",
                tally.completed(),
                invocations,
                100 * tally.warmRate(),
                tally.rejected(),
                tally.rejected() == 0 ? "" : " " + tally.rejectedByReason(),
                tally.functionErrors());
        line(out, "worker load", "%s", evenness.loadsText());
        line(out, "imbalance", "%s", evenness.unevenText());
        line(
                out,
                "lost",
                "%d (%d without a response, %d with an unknown outcome)",
                lost(),
                unanswered(),
                tally.lostEnds());
        line(
                out,
                "ran twice",
                "%d; slots granted twice: %d",
                soundness.history().byPromise().getOrDefault(Promise.AT_MOST_ONCE, 0L),
                soundness.doubleGranted());
        line(out, "checked", "%s", soundness.history().toText());
        line(
                out,
                "state digests",
                soundness.digestsEqual()
                        ? "equal on all nodes"
                        : "not confirmed equal on all nodes");
        line(out, "machine", "%s", Machine.describe());
    }

    private static void latency(
            final PrintStream out,
            final String name,
            final LatencySummary latencies,
            final String what) {
        if (latencies.count() > 0) {
            line(
                    out,
                    name,
                    "%9s %9s   %s",
                    time(latencies.percentileUs(50)),
                    time(latencies.percentileUs(99)),
                    what);
        }
    }

    private static String time(final long us) {
        return us < 1_000
                ? us + " us"
                : String.format(Locale.ROOT, us < 10_000 ? "%.1f ms" : "%.0f ms", us / 1e3);
    }

    /** Prints a line, which is indented unless its name is a heading in capitals. */
    private static void line(
            final PrintStream out, final String name, final String format, final Object... values) {
        out.printf(
                "%-20s%s%n",
                Character.isUpperCase(name.charAt(0)) ? name : "  " + name,
                String.format(Locale.ROOT, format, values));
    }
}
