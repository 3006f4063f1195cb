package io.berth.catalog;

import io.berth.aws.FunctionName;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;

/**
 * Changes to a function's aliases that take two log entries. If the second is rejected, the first
 * is undone.
 */
public record AliasEditor(Catalog catalog, FunctionName function) {
    public static final int MAX_PROVISIONED = 1_000_000;

    /** Returns a version or alias, or throws. */
    public static Qualifier find(final FunctionVersions read, final String qualifier) {
        final Qualifier found = read.find(qualifier);
        if (found == null) {
            final String kind = Qualifier.isAlias(qualifier) ? "alias" : "published version";
            throw new Failure(
                    Failure.Kind.NOT_FOUND,
                    "%s/%s has no %s %s: see 'berth functions versions'"
                            .formatted(read.tenant(), read.name(), kind, qualifier));
        }
        return found;
    }

    /**
     * Publishes the function as it was read, points the alias at that version, and returns its
     * number.
     */
    public int publishAs(final FunctionVersions before, final String alias) {
        checkRoom(before, alias);
        final int version = catalog.apply(before, Change.PUBLISH);
        final Change undo =
                version == before.nextVersion()
                        ? deletion(Qualifier.nameOf(version))
                        : Change.NOTES;
        finishOrUndo(
                new Change.SetAlias(alias, Route.to(version)),
                undo,
                before.nameOf(version) + " was published");
        return version;
    }

    /** Creates or changes an alias. A null route or number of sandboxes stays as it is. */
    public void set(final String alias, final Route wanted, final Integer sandboxes) {
        final FunctionVersions read = catalog.read(function).existing().versions();
        final Qualifier former = wanted == null ? find(read, alias) : read.find(alias);
        final Route route = wanted == null ? former.route() : wanted;
        final int had = former == null ? 0 : former.provisioned();
        final int provisioned = sandboxes == null ? had : sandboxes;
        find(read, Qualifier.nameOf(route.version()));
        find(read, Qualifier.nameOf(route.secondVersion()));
        checkRoom(read, alias);
        if (route.version() == 0 && provisioned > 0) {
            throw new UserError(
                    "an alias with provisioned concurrency must point at published versions: name one, or give --provisioned 0");
        }
        if (provisioned > had) {
            catalog.tenantIsolation.requireOff(function, TenantIsolationMode.PROVISIONED);
        }
        final Change point = new Change.SetAlias(alias, route);
        if (wanted == null || provisioned == had) {
            catalog.apply(read, wanted == null ? provision(alias, provisioned) : point);
        } else if (provisioned == 0) {
            // An alias with provisioned sandboxes cannot point at $LATEST.
            catalog.apply(read, provision(alias, 0));
            finishOrUndo(point, provision(alias, had), "its provisioned sandboxes were removed");
        } else {
            checkLimit(read, provisioned - had);
            catalog.apply(read, point);
            finishOrUndo(
                    provision(alias, provisioned),
                    former == null ? deletion(alias) : new Change.SetAlias(alias, former.route()),
                    "the alias was set");
        }
    }

    private static Change provision(final String alias, final int sandboxes) {
        return (cluster, read) -> cluster.provision(read, find(read, alias), sandboxes);
    }

    private static Change deletion(final String qualifier) {
        return (cluster, read) -> cluster.delete(read, find(read, qualifier));
    }

    private void checkRoom(final FunctionVersions read, final String alias) {
        if (read.find(alias) == null && catalog.find(function.withQualifier(alias)) != null) {
            throw new Failure(
                    Failure.Kind.CONFLICT,
                    "%s/%s:%s is a function: give the alias another name"
                            .formatted(read.tenant(), read.name(), alias));
        }
        if (read.find(alias) == null && read.aliases().size() >= Qualifier.MAX_ALIASES) {
            throw new ChangeRejected(function, RejectReason.TOO_MANY_FUNCTIONS);
        }
    }

    private void checkLimit(final FunctionVersions read, final int more) {
        final long reserved =
                catalog.describe(catalog.read(function)).settings().reservedConcurrency();
        final long limit =
                reserved != FunctionSettings.NONE_RESERVED
                        ? reserved
                        : catalog.admin
                                .ask(client -> client.describeTenant(read.tenant()))
                                .concurrencyLimit();
        final long all = more + read.qualifiers().stream().mapToLong(Qualifier::provisioned).sum();
        if (more > 0 && all > Math.min(MAX_PROVISIONED, limit)) {
            throw new ChangeRejected(function, RejectReason.PROVISIONED_TOO_HIGH);
        }
    }

    /** After a timeout or a concurrent change, the first step stays, and the error says so. */
    private void finishOrUndo(final Change second, final Change undo, final String firstDone) {
        final FunctionVersions read = catalog.read(function).versions();
        try {
            catalog.apply(read, second);
        } catch (final Failure ex) {
            throw ex instanceof ChangeRejected && isUndone(read, undo)
                    ? ex
                    : new Failure(ex.getMessage() + "; however, " + firstDone, ex);
        }
    }

    private boolean isUndone(final FunctionVersions read, final Change undo) {
        try {
            catalog.apply(read, undo);
            return true;
        } catch (final Failure ex) {
            return false;
        }
    }
}
