package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.message.VersionMessages.FunctionRoute;
import io.berth.placement.state.AliasTable;
import io.berth.placement.state.DeploymentTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.VersionIndex;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;

/**
 * Manages aliases, which point to one version of a function or split calls between two. Clients
 * choose the version for each call, because booked calls bypass the Raft log.
 */
public final class Aliases {
    private final PlacementCore core;
    private final PlacementState state;
    private final VersionIndex index;
    private final AliasTable aliases;

    Aliases(final PlacementCore core) {
        this.core = core;
        state = core.state;
        index = state.versions;
        aliases = state.aliases;
    }

    /** Returns the base function named before the last colon, or -1. */
    private int baseOf(final String tenant, final String qualified) {
        final int colon = qualified == null ? -1 : qualified.lastIndexOf(':');
        final int base =
                colon < 0 ? NONE : core.functionService.find(tenant, qualified.substring(0, colon));
        return base == NONE || state.functions.isVersion(base) ? NONE : base;
    }

    /** Returns the alias with the qualified name NAME:ALIAS, or -1. */
    int find(final String tenant, final String qualified) {
        final int base = baseOf(tenant, qualified);
        return base == NONE
                ? NONE
                : index.findAlias(base, qualified.substring(qualified.lastIndexOf(':') + 1));
    }

    /** Resolves a function name, optionally qualified by a version or alias, to its route. */
    public FunctionRoute resolve(final String tenant, final String name) {
        final FunctionRoute answer = new FunctionRoute();
        final int alias = find(tenant, name);
        int function = core.functionService.find(tenant, name);
        if (alias != NONE) {
            final int base = aliases.get(alias, AliasTable.FUNCTION);
            final Route route = route(alias);
            function = index.find(base, route.version());
            answer.aliasOf = state.functionId(base);
            if (route.secondVersion() != 0) {
                answer.secondFunctionId = state.functionId(index.find(base, route.secondVersion()));
                answer.secondVersion = route.secondVersion();
                answer.secondWeight = route.secondWeight();
            }
        } else if (function == NONE && name != null && name.endsWith(':' + Qualifier.LATEST)) {
            function = baseOf(tenant, name);
        }
        answer.reason = core.operators.reasonOf(function);
        if (function != NONE) {
            answer.functionId = state.functionId(function);
            answer.version = index.number(function);
        }
        return answer;
    }

    private Route route(final int alias) {
        return new Route(
                aliases.get(alias, AliasTable.VERSION),
                aliases.get(alias, AliasTable.SECOND_VERSION),
                aliases.get(alias, AliasTable.SECOND_WEIGHT));
    }

    /**
     * Returns the rollback route: the last version that received all calls. The route is invalid if
     * that version receives all calls now.
     */
    private Route former(final int alias) {
        final Route former = Route.to(aliases.get(alias, AliasTable.FORMER_VERSION));
        return former.equals(route(alias)) ? Route.to(NONE) : former;
    }

    /** Returns the version to which the alias would roll back, or -1. */
    int rollbackTarget(final int alias) {
        final Route former = former(alias);
        return mayTake(alias, former)
                ? index.find(aliases.get(alias, AliasTable.FUNCTION), former.version())
                : NONE;
    }

    public Qualifier describe(final int alias) {
        return new Qualifier(
                aliases.get(alias, AliasTable.NAME),
                route(alias),
                aliases.get(alias, AliasTable.PROVISIONED),
                aliases.get(alias, AliasTable.CHANGED_AT_NS),
                aliases.get(alias, AliasTable.MADE_AT_REVISION),
                mayTake(alias, former(alias)));
    }

    RejectReason create(final int base, final String name, final Route route) {
        if (!Qualifier.isAlias(name)
                || !exists(base, route)
                || core.versions.isNameTaken(base, name)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        int count = 0;
        for (int a = index.aliasesOf.first(base); a != NONE; a = index.aliasesOf.next(a)) {
            count++;
        }
        if (count >= Qualifier.MAX_ALIASES || aliases.isFull()) {
            return RejectReason.TOO_MANY_FUNCTIONS;
        }
        final int alias = aliases.allocate();
        aliases.set(alias, AliasTable.FUNCTION, base);
        aliases.set(alias, AliasTable.NAME, name);
        aliases.set(alias, AliasTable.VERSION, NONE);
        aliases.set(
                alias,
                AliasTable.MADE_AT_REVISION,
                state.deployments.get(index.deployment(base), DeploymentTable.REVISION));
        index.addAlias(alias);
        return point(alias, route);
    }

    RejectReason point(final int alias, final Route route) {
        if (!mayTake(alias, route)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        final Route before = route(alias);
        if (!route.equals(before)) {
            // Rolling back a gradual traffic shift returns to the version before the shift.
            if (before.secondVersion() == 0) {
                final boolean beginsShared = before.version() == NONE && route.secondVersion() != 0;
                aliases.set(
                        alias,
                        AliasTable.FORMER_VERSION,
                        (beginsShared ? route : before).version());
            }
            aliases.set(alias, AliasTable.VERSION, route.version());
            aliases.set(alias, AliasTable.SECOND_VERSION, route.secondVersion());
            aliases.set(alias, AliasTable.SECOND_WEIGHT, route.secondWeight());
            aliases.set(alias, AliasTable.CHANGED_AT_NS, state.time.timestampNs());
            tellClients(alias);
        }
        return RejectReason.NONE;
    }

    RejectReason rollBack(final int alias) {
        return point(alias, former(alias));
    }

    private boolean mayTake(final int alias, final Route route) {
        return exists(aliases.get(alias, AliasTable.FUNCTION), route)
                && (route.version() != 0 || aliases.get(alias, AliasTable.PROVISIONED) == 0);
    }

    private boolean exists(final int base, final Route route) {
        return route.isValid()
                && index.find(base, route.version()) != NONE
                && index.find(base, route.secondVersion()) != NONE;
    }

    RejectReason provision(final int alias, final int sandboxes) {
        final RejectReason reason =
                sandboxes > 0 && aliases.get(alias, AliasTable.VERSION) == 0
                        ? RejectReason.INVALID_ARGUMENT
                        : core.versions.refusalOf(
                                aliases.get(alias, AliasTable.FUNCTION),
                                aliases.get(alias, AliasTable.PROVISIONED),
                                sandboxes);
        if (reason == RejectReason.NONE) {
            aliases.set(alias, AliasTable.PROVISIONED, sandboxes);
        }
        return reason;
    }

    /** Returns the provisioned concurrency that aliases contribute to this version. */
    int provisioned(final int base, final int number) {
        int sum = 0;
        for (int a = index.aliasesOf.first(base); a != NONE; a = index.aliasesOf.next(a)) {
            sum += route(a).share(number, aliases.get(a, AliasTable.PROVISIONED));
        }
        return sum;
    }

    /** Returns whether an alias points to this version. */
    boolean leadTo(final int function) {
        final int base = state.functions.baseOf(function);
        for (int a = index.aliasesOf.first(base); a != NONE; a = index.aliasesOf.next(a)) {
            if (route(a).names(index.number(function))) {
                return true;
            }
        }
        return false;
    }

    RejectReason delete(final int alias) {
        tellClients(alias);
        index.aliasesOf.remove(aliases.get(alias, AliasTable.FUNCTION), alias);
        aliases.free(alias);
        return RejectReason.NONE;
    }

    private void tellClients(final int alias) {
        core.output.routesChanged(state.functionId(aliases.get(alias, AliasTable.FUNCTION)));
    }
}
