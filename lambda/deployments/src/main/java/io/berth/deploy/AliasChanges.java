package io.berth.deploy;

import io.berth.catalog.AliasEditor;
import io.berth.catalog.Change;
import io.berth.catalog.StoredFunction;
import io.berth.client.FunctionSettings;
import io.berth.functions.LambdaCatalog;
import io.berth.manifest.Manifest;
import io.berth.templates.FunctionSpec;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Plans the aliases of one function, with their versions and provisioned concurrency. */
final class AliasChanges {
    /** How many of the versions that the application has published are kept. */
    private static final int KEPT_VERSIONS = 3;

    private final Plan plan;
    private final AppCluster cluster;
    private final FunctionSpec spec;
    private final StoredFunction live;
    private final Manifest manifest;

    /** {@code live} is null for a new function, and {@code manifest} is the wanted one. */
    AliasChanges(
            final Plan plan,
            final FunctionSpec spec,
            final StoredFunction live,
            final Manifest manifest) {
        this.plan = plan;
        this.spec = spec;
        this.live = live;
        this.manifest = manifest;
        cluster = plan.cluster;
    }

    /** Returns whether an alias gets other code. */
    boolean plan() {
        boolean movesAny = false;
        boolean publishes = false;
        for (final FunctionSpec.Alias alias : spec.aliases()) {
            final Qualifier now = live == null ? null : live.versions().find(alias.name());
            if (now == null) {
                publishes |= alias.publishes();
                plan.create(
                        Plan.Phase.ALIASES,
                        resourceOf(alias.name()),
                        "",
                        () -> point(alias, alias.provisionedConcurrency()));
                continue;
            }
            final boolean moves = !runs(now.route(), alias);
            final boolean isGradual =
                    moves
                            && alias.shift() != null
                            && alias.publishes()
                            && now.route().version() != 0;
            if (isGradual) {
                plan.moves.add(
                        new AliasRollouts.Move(
                                spec.name(), alias.name(), alias.shift(), this::publish));
            }
            // The template's value would undo the current step of a schedule.
            final boolean keepsProvisioned =
                    alias.publishes() && cluster.isScheduled(spec.name(), alias.name());
            plan.update(
                    isGradual ? Plan.Phase.ROLLOUTS : Plan.Phase.ALIASES,
                    resourceOf(alias.name()),
                    new Differences()
                            .name("version", moves, false)
                            .value(
                                    "provisioned concurrency",
                                    now.provisioned(),
                                    keepsProvisioned
                                            ? now.provisioned()
                                            : alias.provisionedConcurrency()),
                    () -> point(alias, keepsProvisioned ? null : alias.provisionedConcurrency()));
            movesAny |= moves;
            publishes |= moves && alias.publishes();
        }
        if (publishes && live != null) {
            plan.aliases.add(this);
            if (live.versions().versions().size() > Qualifier.MAX_VERSIONS && addsVersion()) {
                throw new IllegalArgumentException(
                        "it has %s versions, which is the limit: remove some with 'berth functions delete %s:VERSION'"
                                .formatted(Qualifier.MAX_VERSIONS, cluster.titleOf(spec.name())));
            }
        }
        for (final String name : plan.dropped(this::aliasesIn)) {
            if (live != null && live.versions().find(name) != null) {
                plan.delete(
                        Plan.Phase.OLD_ALIASES,
                        resourceOf(name),
                        () -> cluster.catalog.delete(live.as(name).name()));
            }
        }
        return movesAny;
    }

    private Stream<String> aliasesIn(final Release release) {
        return release.functions().stream()
                .filter(one -> one.name().equals(spec.name()))
                .flatMap(one -> one.aliases().stream())
                .map(FunctionSpec.Alias::name);
    }

    private Plan.Resource resourceOf(final String alias) {
        return new Plan.Resource("alias", spec.name() + ':' + alias);
    }

    /** Returns whether all calls on this route run what the release asks for. */
    private boolean runs(final Route route, final FunctionSpec.Alias alias) {
        if (!alias.publishes() || route.version() == 0 || route.secondVersion() != 0) {
            return !alias.publishes() && route.version() == 0;
        }
        return isWanted(route.version());
    }

    private boolean addsVersion() {
        final List<Qualifier> versions = live.versions().versions();
        return versions.size() == 1
                || !isWanted(versions.get(versions.size() - 1).route().version());
    }

    private boolean isWanted(final int number) {
        final FunctionSettings version =
                cluster.catalog.describe(live.asVersion(number)).settings();
        return version.code().equals(manifest.digest())
                && version.memoryMb() == spec.memoryMb()
                && version.timeoutNs() == TimeUnit.SECONDS.toNanos(spec.timeoutS());
    }

    /** A null number of sandboxes stays as it is. */
    private void point(final FunctionSpec.Alias alias, final Integer sandboxes) {
        final int version = alias.publishes() ? publish() : 0;
        new AliasEditor(cluster.catalog, cluster.nameOf(spec.name()))
                .set(alias.name(), Route.to(version), sandboxes);
    }

    /** Returns the newest version, which is new only if the function differs from the last. */
    private int publish() {
        return cluster.catalog.change(cluster.nameOf(spec.name()), this::publication);
    }

    /** A retained version is not marked as the application's, so no later release deletes it. */
    private Change publication(final StoredFunction now) {
        if (!spec.retainsVersions()) {
            LambdaCatalog.of(cluster.catalog)
                    .nextVersion(now)
                    .ifPresent(next -> next.setApplication(plan.application));
        }
        return Change.PUBLISH;
    }

    /** Returns the deletions of the old versions that have no alias and no provisioned sandbox. */
    Stream<Plan.Change> oldVersions() {
        if (spec.retainsVersions()) {
            return Stream.empty();
        }
        final List<StoredFunction> own =
                live.versions().versions().stream()
                        .skip(1)
                        .map(one -> live.as(one.name()))
                        .filter(one -> one.application().equals(plan.application))
                        .toList();
        final int kept = addsVersion() ? KEPT_VERSIONS - 1 : KEPT_VERSIONS;
        return own.stream()
                .limit(Math.max(0, own.size() - kept))
                .filter(old -> !isInUse(old))
                .map(old -> old.qualifier().name())
                .map(
                        number ->
                                new Plan.Change(
                                        Plan.Phase.OLD_VERSIONS,
                                        Plan.Action.DELETE,
                                        new Plan.Resource(
                                                "version", Release.qualified(spec.name(), number)),
                                        List.of(),
                                        () -> deleteVersion(number)));
    }

    private static boolean isInUse(final StoredFunction version) {
        return !version.versions().aliasesOf(version.qualifier().route().version()).isEmpty()
                || version.qualifier().provisioned() > 0;
    }

    private void deleteVersion(final String number) {
        final StoredFunction old = cluster.function(spec.name()).as(number);
        if (old.exists() && !isInUse(old) && cluster.isIdle(old)) {
            cluster.catalog.delete(old.name());
        } else if (old.exists()) {
            cluster.notices.accept(
                    "version %s of %s is in use, so it is kept".formatted(number, spec.name()));
        }
    }
}
