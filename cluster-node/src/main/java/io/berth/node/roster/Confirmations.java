package io.berth.node.roster;

import io.berth.node.member.Roster;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The latest report of each other member, and what follows from them. Single-threaded.
 *
 * <p>An old host and its successor share an ID, so each could complete a different majority. The
 * successor therefore waits until a majority ignores both the old host and every member that might
 * still count its vote.
 */
final class Confirmations {
    private final int self;
    private final List<Integer> ids;
    private final Map<Integer, RosterReport> reports = new HashMap<>();

    Confirmations(final int self, final List<Integer> ids) {
        this.self = self;
        this.ids = ids;
    }

    void add(final List<RosterReport> latest) {
        latest.forEach(report -> reports.put(report.id(), report));
    }

    /** Returns the other members that have not confirmed the roster. */
    Set<Integer> missing(final Roster roster) {
        final Set<Integer> missing = new TreeSet<>(ids);
        missing.removeIf(
                id -> id == self || reports.containsKey(id) && reports.get(id).confirms(roster));
        return missing;
    }

    /**
     * Like {@link #missing}, but keeps an earlier run's verdict on members that have been silent
     * since.
     */
    Set<Integer> stillMissing(final Roster roster, final Set<Integer> suspended) {
        final Set<Integer> missing = missing(roster);
        missing.removeIf(id -> !reports.containsKey(id) && !suspended.contains(id));
        return missing;
    }

    /** Returns whether the group keeps a majority if it suspends the missing members. */
    boolean areMajority(final Roster roster) {
        return 2 * missing(roster).size() < ids.size();
    }

    /** Returns whether no earlier host of this member can be part of a majority any more. */
    boolean excludePredecessors(final Roster roster, final int generation) {
        final long enforcing =
                reports.values().stream()
                        .filter(
                                report ->
                                        report.isCurrentIn(roster)
                                                && report.enforced().generationOf(self)
                                                        >= generation)
                        .count();
        return generation == 0
                || roster.generationOf(self) == generation
                        && (2 * enforcing > ids.size() || missing(roster).isEmpty());
    }
}
