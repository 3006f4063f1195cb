package io.berth.ops.apps;

import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.client.FunctionVersions;
import io.berth.code.Manifest;
import io.berth.ops.events.ConfigCleanup;
import io.berth.templates.FunctionSpec;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.io.IOException;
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

    AliasChanges(final Plan plan, final FunctionSpec spec) {
        this.plan = plan;
        this.spec = spec;
        cluster = plan.cluster;
    }

    /** {@code live} is null for a new function. */
    void plan(final AppCluster.Live live, final Manifest manifest) {
        for (final FunctionSpec.Alias alias : spec.aliases()) {
            final Qualifier now = live == null ? null : live.versions().find(alias.name());
            if (now == null) {
                plan.create(Plan.Phase.ALIASES, resourceOf(alias.name()), "", () -> point(alias));
            } else {
                plan.update(
                        Plan.Phase.ALIASES,
                        resourceOf(alias.name()),
                        new Differences()
                                .name(
                                        "version",
                                        runs(live.versions(), now.route(), alias, manifest),
                                        true)
                                .value(
                                        "provisioned concurrency",
                                        now.provisioned(),
                                        alias.provisionedConcurrency()),
                        () -> point(alias));
            }
        }
        for (final String name : plan.dropped(this::aliasesIn)) {
            if (live != null && live.versions().find(name) != null) {
                plan.delete(Plan.Phase.OLD_ALIASES, resourceOf(name), () -> delete(name));
            }
        }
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
    private boolean runs(
            final FunctionVersions read,
            final Route route,
            final FunctionSpec.Alias alias,
            final Manifest manifest) {
        if (!alias.publishes() || route.version() == 0 || route.secondVersion() != 0) {
            return !alias.publishes() && route.version() == 0;
        }
        final FunctionSettings version =
                cluster.cell
                        .describeFunction(cluster.tenant, read.nameOf(route.version()))
                        .settings();
        return version.code().equals(manifest.digest())
                && version.memoryMb() == spec.memoryMb()
                && version.timeoutNs() == TimeUnit.SECONDS.toNanos(spec.timeoutS());
    }

    private void point(final FunctionSpec.Alias alias) throws IOException {
        final Route route = Route.to(alias.publishes() ? publish() : 0);
        if (route.version() == 0 && read().find(alias.name()) != null) {
            // An alias with provisioned sandboxes cannot point at $LATEST.
            provision(alias);
        }
        final FunctionVersions read = read();
        cluster.cell.handovers().beforeAlias(read, alias.name(), route);
        cluster.cell.changeVersions(
                "set it", versions -> versions.setAlias(read, alias.name(), route));
        provision(alias);
        prune();
    }

    private FunctionVersions read() {
        return cluster.cell.versions(cluster.tenant, spec.name());
    }

    private void provision(final FunctionSpec.Alias alias) {
        final FunctionVersions read = read();
        final Qualifier now = read.find(alias.name());
        if (now != null && now.provisioned() != alias.provisionedConcurrency()) {
            cluster.cell.changeVersions(
                    "provision it",
                    versions -> versions.provision(read, now, alias.provisionedConcurrency()));
        }
    }

    private int publish() throws IOException {
        final AppCluster.Live live = cluster.function(spec.name());
        final int next = live.versions().nextVersion();
        live.notes().setApplication(next, plan.application);
        final FunctionVersions marked = live.notes().store();
        final int version =
                cluster.cell.changeVersions(
                        "publish a version", versions -> versions.publish(marked));
        if (version != next) {
            // No version was created. Storing the notes again drops the unused mark.
            final FunctionVersions unmarked = cluster.function(spec.name()).notes().store();
            cluster.cell.changeVersions(
                    "publish a version", versions -> versions.setDocument(unmarked));
        }
        return version;
    }

    /** Deletes the application's old versions, apart from those that are still in use. */
    private void prune() throws IOException {
        final AppCluster.Live live = cluster.function(spec.name());
        final List<Qualifier> own =
                live.versions().versions().stream()
                        .skip(1)
                        .filter(
                                one ->
                                        live.notes()
                                                .application(one.route().version())
                                                .equals(plan.application))
                        .toList();
        for (final Qualifier old : own.subList(0, Math.max(0, own.size() - KEPT_VERSIONS))) {
            final String name = live.versions().nameOf(old.route().version());
            if (live.versions().aliasesOf(old.route().version()).isEmpty()
                    && old.provisioned() == 0
                    && isIdle(cluster, name)) {
                cluster.cell.deleteFunction(cluster.tenant, name);
            }
        }
    }

    private void delete(final String alias) throws IOException {
        cluster.cell.deleteFunction(cluster.tenant, spec.name() + ':' + alias);
        ConfigCleanup.run(
                cluster.connection.handle(),
                cluster.tenant,
                spec.name() + ':' + alias,
                cluster.output);
    }

    /** Returns whether a function or version has no running or queued call, and no booking. */
    static boolean isIdle(final AppCluster cluster, final String name) {
        final FunctionInfo info = cluster.cell.findFunction(cluster.tenant, name);
        return info == null || info.inFlight() == 0 && info.queued() == 0;
    }
}
