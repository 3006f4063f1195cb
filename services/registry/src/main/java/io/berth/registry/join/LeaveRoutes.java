package io.berth.registry.join;

import io.berth.catalog.Admin;
import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.control.Fields;
import io.berth.node.control.ControlServer;
import io.berth.registry.node.OwnNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/**
 * Takes the steps of a {@link Departure} for the worker or front end whose key has signed the
 * request.
 */
public final class LeaveRoutes {
    /** Takes {@code deadlineMs}, and drains the key's worker. */
    public static final String DRAIN = "/leave/drain";

    /** Returns a {@link Departure.Remainder}. */
    public static final String REMAINDER = "/leave/remainder";

    /** Revokes the key, and returns {@link Departure.Keys}. */
    public static final String REVOKE = "/leave/revoke";

    private final OwnNode node;

    public LeaveRoutes(final OwnNode node) {
        this.node = node;
    }

    public void addTo(final ControlServer control) {
        control.route(DRAIN, this::drain);
        control.route(REMAINDER, request -> request.answerJson(remainder(departure(request))));
        control.route(REVOKE, this::revoke);
    }

    private Departure departure(final ControlRequest request) throws ControlException {
        final Departure departure = Departure.ofKey(request.grant());
        departure.requireNoNode(node.configuration().ingress());
        return departure;
    }

    private void drain(final ControlRequest request) throws IOException {
        final Departure departure = departure(request);
        final Duration deadline = Duration.ofMillis(request.number("deadlineMs"));
        node.withLeader(
                (leader, documents) -> {
                    departure.drain(Admin.of(leader), deadline);
                    return deadline;
                });
        request.answer(new Fields());
    }

    /** Reads this node's own state, since a session for each of many polls would cost too much. */
    private Departure.Remainder remainder(final Departure departure) throws IOException {
        if (!departure.roles().contains(HostRole.WORKER)) {
            return Departure.Remainder.NONE;
        }
        return node.context()
                .window()
                .look(
                        journal ->
                                Optional.ofNullable(
                                        journal.directory().holdingsOf(departure.worker())))
                .map(
                        held ->
                                new Departure.Remainder(
                                        held.isDrained(), held.sandboxes(), held.busy()))
                .orElse(Departure.Remainder.NONE);
    }

    private void revoke(final ControlRequest request) throws IOException {
        final Departure departure = departure(request);
        request.answerJson(
                node.withLeader((leader, documents) -> departure.revoke(Admin.of(leader), null)));
        node.log().accept("%s has left as %s".formatted(departure.host(), departure.roles()));
    }
}
