package io.berth.front.directory;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.SiteCatalog;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.StoredUrl;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.front.gateway.GatewayErrors;
import io.berth.front.gateway.ServedSite;
import io.berth.front.host.HostContent;
import io.berth.front.host.TenantHost;
import io.berth.front.http.LambdaError;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.url.FunctionUrl;
import io.berth.routes.HostNames;
import io.berth.routes.Site;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Asks the cluster what a host serves: a site, or else a function URL. Blocking and thread-safe.
 */
final class HostFinder {
    private static final int MAX_REMEMBERED = 4_096;

    private final Catalog catalog;
    private final FunctionPages lists;
    private final SiteCatalog sites;
    private final PoolDirectory pools;
    private final LeaderWatch leader;
    private final Map<String, Sites> byTenant = new ConcurrentHashMap<>();

    /** The function last found for a host, which saves listing the tenant's functions. */
    private final Map<TenantHost, FunctionName> functions =
            Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumSize(MAX_REMEMBERED)
                    .<TenantHost, FunctionName>build()
                    .asMap();

    /** The sites of one version of a tenant's document, by name and by custom host. */
    private record Sites(
            String digest, Map<String, ServedSite> byName, Map<String, ServedSite> byHost) {}

    HostFinder(
            final Catalog catalog,
            final FunctionPages lists,
            final SiteCatalog sites,
            final PoolDirectory pools,
            final LeaderWatch leader) {
        this.pools = pools;
        this.catalog = catalog;
        this.lists = lists;
        this.sites = sites;
        this.leader = leader;
    }

    /** Returns null if the host serves nothing. */
    HostContent find(final TenantHost host) {
        try {
            return contentOf(host);
        } catch (final LambdaError | Failure | UserError failure) {
            final LambdaError ex = LambdaError.of(failure);
            // The caller is an application's visitor, to whom the API's errors mean nothing.
            if (ex.status() == 403) {
                throw GatewayErrors.of(
                        404,
                        "This front end does not serve the tenant '"
                                + host.tenant()
                                + "': check the name, or let its key own the tenant with 'berth keys add'");
            }
            final String cause = leader.isAway() ? ": " + LeaderWatch.AWAY : "";
            throw ex.status() == 500 ? GatewayErrors.of(503, "Service Unavailable" + cause) : ex;
        }
    }

    private HostContent contentOf(final TenantHost host) {
        final Sites all = sitesOf(host.tenant());
        final ServedSite site =
                host.label() == null ? all.byHost.get(host.name()) : all.byName.get(host.label());
        if (site != null) {
            return new HostContent.OfSite(site);
        }
        return host.label() == null ? null : urlOf(host);
    }

    private Sites sitesOf(final String tenant) {
        final PoolDirectory.Snapshot document = pools.read(tenant);
        final String digest = document.digest();
        final Sites before = byTenant.getOrDefault(tenant, new Sites("", Map.of(), Map.of()));
        if (before.digest.equals(digest)) {
            return before;
        }
        final Sites now = new Sites(digest, new HashMap<>(), new HashMap<>());
        try {
            for (final Site site : sites.listAt(tenant, digest).values()) {
                final ServedSite former = before.byName.get(site.name());
                final ServedSite served =
                        former != null && former.site().equals(site)
                                ? former.with(document.pools())
                                : new ServedSite(tenant, site).with(document.pools());
                now.byName.put(site.name(), served);
                site.hosts().forEach(name -> now.byHost.putIfAbsent(name, served));
            }
        } catch (final IOException ex) {
            throw LambdaError.service("The front end could not read the routes from the nodes.");
        }
        byTenant.put(tenant, now);
        return now;
    }

    private HostContent urlOf(final TenantHost host) {
        final FunctionName last = functions.get(host);
        final HostContent same = last == null ? null : urlAt(host, catalog.read(last));
        if (same != null) {
            return same;
        }
        functions.remove(host);
        for (final String name :
                lists.names(host.tenant()).stream()
                        .filter(one -> HostNames.mayBeOfFunction(host.label(), one))
                        .sorted()
                        .toList()) {
            final StoredFunction function = catalog.read(new FunctionName(host.tenant(), name));
            for (final StoredFunction one : function.withAliases()) {
                final HostContent content = urlAt(host, one);
                if (content != null) {
                    functions.put(host, one.name());
                    return content;
                }
            }
        }
        return null;
    }

    /** Returns the function's URL if it has one at this host, and otherwise null. */
    private HostContent urlAt(final TenantHost host, final StoredFunction function) {
        final StoredUrl url = function.url();
        final boolean isByName = host.label().equals(url.namedLabel());
        final boolean isGuessed = isByName && url.isSecret();
        if (!url.exists()
                || !isByName && !host.label().equals(url.secretLabel())
                || isGuessed && !host.isLocal()) {
            return null;
        }
        return new HostContent.OfUrl(
                new FunctionUrl(function.name(), url.id()),
                FunctionDirectory.entryOf(catalog, pools, function).settings(),
                isGuessed);
    }
}
