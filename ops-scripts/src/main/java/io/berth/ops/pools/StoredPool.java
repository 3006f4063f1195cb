package io.berth.ops.pools;

import io.berth.aws.FunctionName;
import io.berth.catalog.Admin;
import io.berth.catalog.Catalog;
import io.berth.catalog.PoolCatalog;
import io.berth.catalog.SiteCatalog;
import io.berth.client.AdminReply;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.errors.UserError;
import io.berth.node.control.ServersRoute;
import io.berth.placement.view.PoolStatus;
import io.berth.placement.view.ServerStatus;
import io.berth.routes.HostNames;
import io.berth.routes.HttpRoute;
import io.berth.routes.Overlaps;
import io.berth.routes.Pool;
import io.berth.routes.Site;
import io.berth.wire.PoolSettings;
import io.berth.wire.ServerAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A pool as the cluster has it, and a change to it. The routes of applications are theirs, not the
 * pool's.
 */
public final class StoredPool {
    private final String tenant;
    private final String name;

    /** Null if there is no such function. */
    private final FunctionSettings function;

    private final ServersRoute.Answer balancer;
    private final String digest;
    private final StagedStorage storage;
    private final SortedMap<String, Site> sites;
    private final Pool front;

    /** Reads the pool. */
    public StoredPool(
            final Catalog catalog,
            final FunctionName pool,
            final Supplier<ServersRoute.Answer> servers)
            throws IOException {
        tenant = pool.tenant();
        name = pool.name();
        // Any later change of another apply has another digest, so that this one is refused.
        digest = catalog.storage.digest(tenant);
        function = Optional.ofNullable(catalog.find(pool)).map(FunctionInfo::settings).orElse(null);
        if (function != null && !function.takesHttp()) {
            throw new UserError(
                    "function %s/%s has no HTTP servers: choose another name, or delete it first"
                            .formatted(tenant, name));
        }
        balancer = servers.get();
        storage = new StagedStorage(catalog.storage, digest);
        sites = new SiteCatalog(storage, false).list(tenant);
        front = new PoolCatalog(storage).find(tenant, name);
    }

    public boolean exists() {
        return function != null;
    }

    /** Returns the pool with its largest site as the main one. It must exist. */
    public PoolSpec spec() {
        final String site =
                routesIn(sites).entrySet().stream()
                        .max(Comparator.comparingInt(one -> one.getValue().size()))
                        .map(Map.Entry::getKey)
                        .orElse(HostNames.labelOf(name));
        return specWith(site);
    }

    /** Returns the pool with the hosts of this site, or null if it does not exist. */
    public PoolSpec specWith(final String site) {
        if (function == null) {
            return null;
        }
        final List<PoolSettings.Server> servers = new ArrayList<>();
        balancer.servers().stream()
                .filter(one -> !one.detached() && one.settings().name().isEmpty())
                .forEach(one -> servers.add(serverOf(one, false)));
        balancer.pools()
                .forEach(pool -> pool.names().forEach(one -> servers.add(serverOf(one, true))));
        final List<PoolSettings.Team> teams =
                balancer.pools().stream()
                        .flatMap(pool -> pool.teams().stream())
                        .map(PoolStatus.Team::settings)
                        .toList();
        final Map<String, List<HttpRoute>> routes = routesIn(sites);
        return new PoolSpec(
                tenant,
                name,
                front,
                new PoolSettings(
                        function.timeoutNs(),
                        function.reservedConcurrency(),
                        function.maxQueued(),
                        servers,
                        teams),
                site,
                routes.containsKey(site) ? sites.get(site).hosts() : List.of(),
                routes);
    }

    private static PoolSettings.Server serverOf(final ServerStatus server, final boolean isName) {
        return PoolSpec.serverOf(
                new ServerAddress(server.address(), server.check(), server.settings()),
                server.slots(),
                Math.max(1, server.weight()),
                Objects.toString(server.models(), ""),
                isName);
    }

    private Map<String, List<HttpRoute>> routesIn(final SortedMap<String, Site> all) {
        final Map<String, List<HttpRoute>> routes = new TreeMap<>();
        all.values().stream()
                .filter(site -> site.application().isEmpty())
                .forEach(
                        site ->
                                routes.put(
                                        site.name(),
                                        site.routes().stream()
                                                .filter(route -> route.function().equals(name))
                                                .toList()));
        routes.values().removeIf(List::isEmpty);
        return routes;
    }

    /** Prepares the tenant's document for the file, and returns the pool as it would be. */
    public PoolSpec stage(final PoolFile file, final Consumer<String> warnings) throws IOException {
        final PoolSpec wanted = file.spec();
        final SiteCatalog catalog = new SiteCatalog(storage, false);
        try {
            catalog.change(
                    tenant,
                    "apply-pool",
                    all -> {
                        wanted.routes()
                                .keySet()
                                .forEach(site -> all.putIfAbsent(site, Site.empty(site)));
                        all.replaceAll((key, site) -> changed(site, file));
                    });
        } catch (final IllegalArgumentException ex) {
            throw file.errorAt(wanted.hosts().isEmpty() ? "routes" : "hosts", ex.getMessage());
        }
        new PoolCatalog(storage).put(tenant, name, wanted.front());
        final SortedMap<String, Site> after = catalog.list(tenant);
        after.values().stream()
                .filter(site -> !site.equals(sites.get(site.name())))
                .forEach(site -> Overlaps.warningAbout(site).ifPresent(warnings));
        return new PoolSpec(
                tenant,
                name,
                wanted.front(),
                wanted.balanced(),
                wanted.site(),
                wanted.routes().containsKey(wanted.site())
                        ? after.get(wanted.site()).hosts()
                        : List.of(),
                routesIn(after));
    }

    private Site changed(final Site site, final PoolFile file) {
        final List<HttpRoute> own = file.spec().routes().getOrDefault(site.name(), List.of());
        if (!site.application().isEmpty()) {
            if (!own.isEmpty()) {
                throw file.errorAt(
                        site.name() + ' ' + own.get(0).shape(),
                        "the site %s belongs to the application %s: choose another site"
                                .formatted(site.name(), site.application()));
            }
            return site;
        }
        final List<HttpRoute> others =
                site.routes().stream().filter(route -> !route.function().equals(name)).toList();
        final Set<String> shapes = own.stream().map(HttpRoute::shape).collect(Collectors.toSet());
        for (final HttpRoute other : others) {
            if (shapes.contains(other.shape())) {
                throw file.errorAt(
                        site.name() + ' ' + other.shape(),
                        "the site %s sends %s to the function %s: delete that route, or choose another site"
                                .formatted(site.name(), other.key(), other.function()));
            }
        }
        final Site routed = site.withRoutes(Stream.concat(others.stream(), own.stream()).toList());
        // Other functions may depend on the hosts of a site that they share.
        return site.name().equals(file.spec().site()) && !own.isEmpty()
                ? routed.withHosts(
                        Stream.concat(
                                        file.spec().hosts().stream(),
                                        others.isEmpty() ? Stream.empty() : site.hosts().stream())
                                .toList())
                : routed;
    }

    /** Makes the staged change in one log entry. The function must exist by now. */
    public AdminReply commit(final Admin admin, final PoolSettings balanced) throws IOException {
        storage.upload(tenant);
        return admin.change(
                client ->
                        client.servers()
                                .apply(tenant, name, balanced, digest, storage.digest(tenant)));
    }
}
