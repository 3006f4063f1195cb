package io.berth.proof.failover;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The effects of one injected node fault.
 *
 * @param round the round's number, from 1.
 * @param target the role of the affected node: leader or follower.
 * @param gapMs the round's longest time in which calls waited but none was placed.
 * @param phases the phases of the election, or null if the node was a follower or the round was
 *     planned.
 * @param firstPlacementMs from the election to the first placement, or null without an election.
 * @param catchUpMs from restarting or resuming the node until it had the whole log.
 * @param resent requests that the client sent again.
 * @param digestsEqual whether all nodes had the same state afterwards, under load.
 * @param strikeNs the {@link System#nanoTime()} of the fault.
 */
public record FailoverRound(
        int round,
        String target,
        int node,
        String signal,
        long gapMs,
        ElectionPhases phases,
        Long firstPlacementMs,
        long catchUpMs,
        long resent,
        boolean digestsEqual,
        long strikeNs) {
    public boolean hasElection() {
        return "leader".equals(target);
    }

    /** Returns the JSON object, whose keys must stay stable. */
    public Map<String, Object> toMap() {
        final Map<String, Object> map = new LinkedHashMap<>();
        map.put("round", round);
        map.put("target", target);
        map.put("signal", signal);
        map.put("gapMs", gapMs);
        map.put("electionMs", phases == null ? null : phases.electionMs());
        map.put("catchUpMs", catchUpMs);
        map.put("resent", resent);
        return map;
    }
}
