package io.berth.node.roster;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlChannel;
import io.berth.control.Fields;
import io.berth.control.NodeListWatch;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.Roster;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * What one member knows of replaced hosts. Members only fetch reports from each other's addresses,
 * so nobody can push a roster on them.
 *
 * @param generation that of the reporting host.
 * @param enforced see {@link io.berth.node.member.RosterFile}. It is empty while the member may not
 *     vote.
 */
public record RosterReport(int id, int generation, String ingress, Roster roster, Roster enforced) {
    /** The parameter with the weight of the asking member's roster. */
    static final String WEIGHT = "weight";

    private static final int RESPONSE_MS = 2_000;
    private static final Executor THREADS =
            Executors.newCachedThreadPool(BackgroundThread.daemons("berth-roster-request"));

    /** Asks the other members concurrently, and returns the reports of those that respond. */
    public static List<RosterReport> ofOthers(final NodeConfiguration asking) {
        final Roster own = asking.memberList().roster();
        final List<CompletableFuture<Optional<RosterReport>>> responses =
                asking.members().stream()
                        .filter(member -> member.id() != asking.nodeId())
                        .map(
                                member ->
                                        CompletableFuture.supplyAsync(
                                                () -> of(member, own), THREADS))
                        .toList();
        return responses.stream()
                .flatMap(response -> response.join().stream())
                .filter(report -> report.knows(asking.self()))
                .toList();
    }

    /** Returns nothing if that member does not respond. */
    public static Optional<RosterReport> of(final MemberEndpoints member, final Roster own) {
        try {
            final Fields fields =
                    new ControlChannel(member.ingress(), () -> null)
                            .ask(
                                    ControlChannel.request(
                                            NodeListWatch.PATH, WEIGHT, own.weight()),
                                    null,
                                    RESPONSE_MS);
            return Optional.of(
                            new RosterReport(
                                    (int) fields.number("node"),
                                    (int) fields.number("generation"),
                                    fields.text("ingress"),
                                    Roster.parse(fields.text("roster")),
                                    Roster.parse(fields.text("enforced"))))
                    .filter(report -> report.id == member.id());
        } catch (final IOException | IllegalArgumentException silent) {
            return Optional.empty();
        }
    }

    /** Merges the reports' rosters into another. */
    public static Roster merge(final Roster own, final List<RosterReport> reports) {
        return reports.stream().map(RosterReport::roster).reduce(own, Roster::merge);
    }

    /** Returns whether the report is from a host that this roster has not replaced. */
    public boolean isCurrentIn(final Roster known) {
        return generation >= known.generationOf(id);
    }

    /** Returns whether a current host knows of all these replacements. */
    public boolean confirms(final Roster known) {
        return isCurrentIn(known) && roster.covers(known);
    }

    /** A dead member's address may since have been given to a member of another cluster. */
    private boolean knows(final MemberEndpoints asking) {
        return List.of(ingress.split(","))
                .contains(asking.id() + "=" + roster.applyTo(asking).ingress());
    }

    Fields toFields() {
        return new Fields()
                .with("node", id)
                .with("generation", generation)
                .with("ingress", ingress)
                .with("roster", roster)
                .with("enforced", enforced);
    }
}
