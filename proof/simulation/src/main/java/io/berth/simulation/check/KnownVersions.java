package io.berth.simulation.check;

import io.berth.placement.PlacementCommands.FunctionSettings;
import io.berth.schemas.protocol.FunctionAction;
import io.berth.simulation.check.KnownLimits.Function;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Tracks a function's versions and aliases from the changes confirmed to operators. */
public final class KnownVersions {
    private final Function base;

    /** The existing versions by number; 0 is the function's latest revision. */
    private final TreeMap<Integer, Function> versions = new TreeMap<>();

    /** The route of each version and alias, by its name. */
    private final Map<String, Route> routes = new HashMap<>(Map.of(Qualifier.LATEST, Route.to(0)));

    private final Map<String, Integer> provisioned = new HashMap<>();

    /** The route that a rollback would restore, by alias. */
    private final Map<String, Route> waysBack = new HashMap<>();

    private Function former;
    private int lastNumber;

    public KnownVersions(final Function base) {
        this.base = base;
        versions.put(0, base);
    }

    public Function get(final int number) {
        if (!versions.containsKey(number)) {
            throw new CheckFailure(base.settings().name() + " has no version " + number);
        }
        return versions.get(number);
    }

    public Stream<Function> live() {
        return versions.values().stream();
    }

    /** Returns the route of a version or alias, or null if it does not exist. */
    public Route route(final String qualifier) {
        return routes.get(qualifier);
    }

    /** Applies new settings. A changed deployment count makes the old ones the rollback target. */
    public void deploy(final FunctionSettings settings, final int deployments, final int slots) {
        if (base.settings() != null && deployments != base.version()) {
            former = new Function(base, base.settings());
        }
        base.set(settings, deployments, slots);
        follow();
    }

    public void onChange(final Call change, final Call result) {
        final String alias = change.argument("alias");
        final Route route = change.argument("route");
        final String name = alias.isEmpty() ? Qualifier.nameOf(route.version()) : alias;
        switch (change.<FunctionAction>argument("action")) {
            case PUBLISH -> publish();
            case SET_ALIAS -> point(alias, route);
            case PROVISION -> provisioned.put(name, change.argument("provisioned"));
            case ROLL_BACK -> {
                if (alias.isEmpty()) {
                    rollBack(route.version() == 0 ? former : get(route.version()));
                } else {
                    point(alias, waysBack.get(alias));
                }
            }
            case DELETE -> {
                routes.remove(name);
                provisioned.remove(name);
                if (alias.isEmpty()) {
                    delete(route.version());
                }
            }
            default -> {}
        }
        DescriptionChecker.check(
                result.number("version") == versions.lastKey(), result, versions.keySet());
        follow();
    }

    private void publish() {
        if (versions.size() == 1 || !runsTheSame(versions.lastEntry().getValue())) {
            versions.put(++lastNumber, new Function(base, base.settings()));
            routes.put(Qualifier.nameOf(lastNumber), Route.to(lastNumber));
        }
    }

    private void point(final String alias, final Route route) {
        final Route before = routes.put(alias, route);
        if (before == null) {
            waysBack.put(alias, Route.to(route.version()));
        } else if (before.secondVersion() == 0 && !before.equals(route)) {
            waysBack.put(alias, before);
        }
    }

    private void rollBack(final Function to) {
        deploy(
                withLimits(to.settings(), "", base.provisioned()),
                base.version() + (runsTheSame(to) ? 0 : 1),
                to.perSandbox());
    }

    private void delete(final int number) {
        if (routes.values().stream().anyMatch(route -> route.names(number))) {
            throw new CheckFailure(
                    "a version was deleted while an alias points to it: "
                            + get(number).settings().name());
        }
        versions.remove(number).delete();
    }

    private boolean runsTheSame(final Function other) {
        return sandboxOf(other).equals(sandboxOf(base));
    }

    private static List<Object> sandboxOf(final Function function) {
        final FunctionSettings s = function.settings();
        return List.of(
                s.code(),
                s.timeoutNs(),
                s.expectedStartUpNs(),
                s.memoryMb(),
                KnownFleet.labels(s.labels()),
                function.perSandbox());
    }

    /** Gives each version the function's limits and its share of provisioned concurrency. */
    private void follow() {
        for (final int number : versions.tailMap(1).keySet()) {
            int sandboxes = 0;
            for (final Map.Entry<String, Integer> each : provisioned.entrySet()) {
                sandboxes += routes.get(each.getKey()).share(number, each.getValue());
            }
            final Function version = get(number);
            version.set(
                    withLimits(version.settings(), ":" + number, sandboxes),
                    1,
                    version.perSandbox());
        }
    }

    private FunctionSettings withLimits(
            final FunctionSettings runs, final String suffix, final int sandboxes) {
        final FunctionSettings limits = base.settings();
        return new FunctionSettings(
                limits.tenant(),
                limits.name() + suffix,
                runs.kind(),
                runs.code(),
                runs.timeoutNs(),
                limits.keepAliveNs(),
                runs.expectedStartUpNs(),
                runs.memoryMb(),
                limits.reservedConcurrency(),
                limits.maxQueued(),
                sandboxes,
                limits.scaleUpSize(),
                runs.labels());
    }
}
