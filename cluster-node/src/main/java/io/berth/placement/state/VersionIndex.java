package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

import java.util.function.IntUnaryOperator;

/** Links functions to their deployment rows, versions and aliases. Derived from the tables. */
public final class VersionIndex {
    /** Each function's aliases in index order, so that the order survives a snapshot load. */
    public final IndexList aliasesOf;

    private final PlacementState state;
    private final IndexList versionsOf;
    private final FunctionTable functions;
    private final DeploymentTable deployments;
    private final AliasTable aliases;

    VersionIndex(final PlacementState state) {
        this.state = state;
        functions = state.functions;
        deployments = state.deployments;
        aliases = state.aliases;
        versionsOf =
                new IndexList(
                        functions,
                        FunctionTable.VERSION_HEAD,
                        FunctionTable.VERSION_TAIL,
                        functions,
                        FunctionTable.VERSION_PREVIOUS,
                        FunctionTable.VERSION_NEXT);
        aliasesOf =
                new IndexList(
                        functions,
                        FunctionTable.ALIAS_HEAD,
                        FunctionTable.ALIAS_TAIL,
                        aliases,
                        AliasTable.PREVIOUS,
                        AliasTable.NEXT);
    }

    /** Returns the function's row in {@link DeploymentTable}, creating it if necessary. */
    public int deployment(final int function) {
        if (functions.get(function, FunctionTable.DEPLOYMENT) == NONE) {
            final int row = deployments.allocate();
            deployments.set(row, DeploymentTable.FUNCTION, function);
            functions.set(function, FunctionTable.DEPLOYMENT, row);
        }
        return functions.get(function, FunctionTable.DEPLOYMENT);
    }

    /** Returns whether {@link #deployment} would leave the state as it is. */
    public boolean hasDeployment(final int function) {
        return functions.get(function, FunctionTable.DEPLOYMENT) != NONE;
    }

    /** Returns the digest of the function's document, or "". It never changes the state. */
    public String document(final int function) {
        final int row = functions.get(function, FunctionTable.DEPLOYMENT);
        return row == NONE ? "" : deployments.get(row, DeploymentTable.DOCUMENT);
    }

    /** Returns the version number, or 0 if the function is not a published version. */
    public int number(final int function) {
        return functions.isVersion(function)
                ? deployments.get(deployment(function), DeploymentTable.NUMBER)
                : 0;
    }

    /** Returns the live version with this number (the function itself for 0), or -1. */
    public int find(final int base, final int number) {
        int version = base;
        while (version != NONE && number(version) != number) {
            version = nextLive(version);
        }
        return version;
    }

    /** Like {@link FunctionTable#nextVersion}, but skips deleted versions. */
    public int nextLive(final int function) {
        int next = functions.nextVersion(function);
        while (next != NONE && functions.get(next, FunctionTable.DELETED) == 1) {
            next = functions.nextVersion(next);
        }
        return next;
    }

    /** Returns the newest version, or the function itself if it has no versions. */
    public int newest(final int base) {
        int newest = base;
        while (nextLive(newest) != NONE) {
            newest = nextLive(newest);
        }
        return newest;
    }

    /** The alias of this name, or -1. */
    public int findAlias(final int base, final String name) {
        int alias = aliasesOf.first(base);
        while (alias != NONE && !aliases.get(alias, AliasTable.NAME).equals(name)) {
            alias = aliasesOf.next(alias);
        }
        return alias;
    }

    /** Registers a new function record as the newest version of {@code base}. */
    public void addVersion(final int base, final int version, final int number) {
        deployments.set(deployment(base), DeploymentTable.NUMBER, number);
        deployments.set(deployment(version), DeploymentTable.NUMBER, number);
        deployments.set(deployment(version), DeploymentTable.BASE, base);
        link(base, version);
    }

    private void link(final int base, final int version) {
        functions.set(version, FunctionTable.BASE, base);
        functions.addToBase(
                version,
                FunctionTable.VERSIONS_IN_FLIGHT,
                functions.get(version, FunctionTable.IN_FLIGHT));
        insert(versionsOf, base, version, this::number);
    }

    /** Adds an alias to its function's list. Its FUNCTION column must be set. */
    public void addAlias(final int alias) {
        insert(aliasesOf, aliases.get(alias, AliasTable.FUNCTION), alias, index -> index);
    }

    private static void insert(
            final IndexList list, final int owner, final int item, final IntUnaryOperator key) {
        int before = list.last(owner);
        while (before != NONE && key.applyAsInt(before) > key.applyAsInt(item)) {
            before = list.previous(before);
        }
        if (before == NONE) {
            list.addFirst(owner, item);
        } else {
            list.addAfter(owner, before, item);
        }
    }

    /** Unlinks the function and frees its deployment row, before its record is freed. */
    public void forget(final int function) {
        if (functions.isVersion(function) && !functions.isPartition(function)) {
            versionsOf.remove(functions.baseOf(function), function);
        }
        if (functions.get(function, FunctionTable.DEPLOYMENT) != NONE) {
            deployments.free(deployment(function));
        }
    }

    /** Rebuilds the index after a snapshot load. Returns false if the records are inconsistent. */
    boolean rebuild() {
        for (int row = 0; row < deployments.highWater(); row++) {
            if (deployments.isLive(row) && !restore(row)) {
                return false;
            }
        }
        for (int alias = 0; alias < aliases.highWater(); alias++) {
            if (aliases.isLive(alias)) {
                if (!leadsSomewhere(alias)) {
                    return false;
                }
                addAlias(alias);
            }
        }
        return true;
    }

    private boolean restore(final int row) {
        final int function = deployments.get(row, DeploymentTable.FUNCTION);
        final int base = deployments.get(row, DeploymentTable.BASE);
        if (!functions.isLive(function)
                || functions.get(function, FunctionTable.DEPLOYMENT) != NONE) {
            return false;
        }
        functions.set(function, FunctionTable.DEPLOYMENT, row);
        if (base != NONE) {
            if (base == function || !isBase(base) || functions.sharesLimit(function)) {
                return false;
            }
            link(base, function);
        }
        return true;
    }

    private boolean isBase(final int function) {
        return functions.isLive(function) && !functions.isVersion(function);
    }

    private boolean leadsSomewhere(final int alias) {
        final int base = aliases.get(alias, AliasTable.FUNCTION);
        return isBase(base)
                && functions.get(base, FunctionTable.DELETED) == 0
                && find(base, aliases.get(alias, AliasTable.VERSION)) != NONE
                && find(base, aliases.get(alias, AliasTable.SECOND_VERSION)) != NONE;
    }

    /** Part of {@link StateInvariants}. */
    void check() {
        for (int f = 0; f < functions.highWater(); f++) {
            if (isBase(f)) {
                int inFlight = 0;
                int ending = 0;
                for (int v = versionsOf.first(f); v != NONE; v = versionsOf.next(v)) {
                    inFlight += functions.get(v, FunctionTable.IN_FLIGHT);
                    ending += functions.get(v, FunctionTable.ENDING);
                }
                for (int p = state.partitions.first(f); p != NONE; p = state.partitions.next(p)) {
                    inFlight += functions.get(p, FunctionTable.IN_FLIGHT);
                    ending += functions.get(p, FunctionTable.ENDING);
                }
                StateInvariants.equal(
                        "slots of versions",
                        functions,
                        f,
                        FunctionTable.VERSIONS_IN_FLIGHT,
                        inFlight);
                StateInvariants.equal(
                        "ending bookings of versions",
                        functions,
                        f,
                        FunctionTable.VERSIONS_ENDING,
                        ending);
            }
        }
        for (int alias = 0; alias < aliases.highWater(); alias++) {
            StateInvariants.holds(
                    !aliases.isLive(alias) || leadsSomewhere(alias), "no version for alias", alias);
        }
    }
}
