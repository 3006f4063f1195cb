package io.berth.proof.drill;

import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.DrillLoad;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The IDs of the workers and of a load's client, which must survive a node failure unchanged.
 *
 * @param workers the name, ID and incarnation of each worker.
 */
record FleetIds(Set<String> workers, long clientId) {
    static FleetIds of(final DrillContext ctx, final DrillLoad load) {
        return new FleetIds(
                ctx.operator().listWorkers().stream()
                        .map(
                                worker ->
                                        "%s %x %x"
                                                .formatted(
                                                        worker.name(),
                                                        worker.workerId(),
                                                        worker.incarnation()))
                        .collect(Collectors.toSet()),
                load.clientId());
    }

    void checkSame(final DrillContext ctx, final DrillLoad load) {
        final FleetIds now = of(ctx, load);
        ctx.check(
                now.equals(this),
                "clients and workers keep their IDs",
                "%s, not %s".formatted(now, this));
        final long lost = load.counters().clientIdsLost();
        ctx.check(lost == 0, "no client loses its ID", lost + " times");
    }
}
