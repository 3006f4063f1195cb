package io.berth.rollout;

import io.berth.client.FunctionVersions;
import io.berth.errors.Failure;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** An alias that a rollout changes only for as long as nobody else has changed it. One thread. */
final class OwnedAlias {
    private static final int MAX_CONFLICTS = 20;

    /** Somebody else has changed or deleted the alias. */
    static final class TakenOver extends RuntimeException {}

    private final RolloutCluster cluster;
    private final long functionId;
    private final Qualifier original;

    /** The route that was last confirmed, and those of later requests whose outcome is unknown. */
    private final Set<Route> ours = new LinkedHashSet<>();

    OwnedAlias(final RolloutCluster cluster, final FunctionVersions read, final String name) {
        this.cluster = cluster;
        functionId = read.functionId();
        original = read.find(name);
        ours.add(original.route());
    }

    /** Returns the routes that the alias may have now. None means that it was deleted. */
    List<Route> possibleRoutes() {
        return List.copyOf(ours);
    }

    /**
     * Reads the function, and throws {@link TakenOver} unless the alias is as this class left it.
     */
    FunctionVersions check() {
        final FunctionVersions read = cluster.versions();
        final Qualifier now = read.find(original.name());
        if (now == null
                || read.functionId() != functionId
                || now.madeAtRevision() != original.madeAtRevision()
                || !ours.contains(now.route())) {
            ours.clear();
            Optional.ofNullable(now).ifPresent(alias -> ours.add(alias.route()));
            throw new TakenOver();
        }
        return read;
    }

    /**
     * Sets the route. It does so even if the alias has that route, because the new revision stops
     * any earlier request that is still on its way.
     */
    void set(final Route route) {
        for (int i = 0; i < MAX_CONFLICTS; i++) {
            final FunctionVersions read = check();
            final boolean isNew = ours.add(route);
            if (cluster.setAlias(read, original.name(), route)) {
                ours.retainAll(Set.of(route));
                return;
            }
            if (isNew) {
                ours.remove(route);
            }
        }
        throw new Failure(
                "cannot set alias "
                        + original.name()
                        + ": the function is being changed all the time");
    }
}
