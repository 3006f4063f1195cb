package io.berth.front.directory;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.SiteCatalog;
import io.berth.catalog.StoredFunction;
import io.berth.catalog.StoredFunction.Recursion;
import io.berth.catalog.StoredUrl;
import io.berth.client.AdminClient;
import io.berth.client.FunctionInfo;
import io.berth.client.TenantInfo;
import io.berth.front.host.HostContent;
import io.berth.front.host.TenantHost;
import io.berth.front.host.Tenants;
import io.berth.front.invoke.RecursionPolicies;
import io.berth.front.lookup.LeaderWatch;
import io.berth.front.lookup.Lookups;
import io.berth.front.pool.ServedPool;
import io.berth.front.url.UrlDirectory;
import io.berth.front.url.UrlSettings;
import java.util.Set;
import java.util.stream.Collectors;

/** What calls need to know of the cluster. It connects only on the first request. Thread-safe. */
public final class FunctionDirectory {
    private final Catalog catalog;
    private final UrlDirectory urls;
    private final SiteCatalog sites;
    private final PoolDirectory pools;
    private final LeaderWatch leader;
    private final Lookups<TenantHost, HostContent> hosts;
    private final Tenants tenants;
    private final RecursionPolicies recursion;
    private final FunctionPages lists;

    public FunctionDirectory(final Catalog catalog, final LeaderWatch leader) {
        urls = new UrlDirectory(this::findUrl, leader);
        this.catalog = catalog;
        this.leader = leader;
        catalog.onChange(this::forget);
        lists = new FunctionPages(catalog);
        recursion = new RecursionPolicies(this::recursionOf, leader);
        sites = new SiteCatalog(catalog.storage, true);
        pools = new PoolDirectory(catalog.storage);
        tenants = new Tenants(this::tenantNames, leader);
        hosts =
                new Lookups<>(
                        "hosts",
                        TenantHost::tenant,
                        new HostFinder(catalog, lists, sites, pools, leader)::find,
                        leader);
    }

    private void forget(final FunctionName function) {
        urls.forget(function);
        hosts.forget(host -> host.tenant().equals(function.tenant()));
    }

    /** Brings all that calls depend on up to date; see {@link Lookups#refresh}. */
    public void refresh() {
        tenants.refresh();
        hosts.refresh();
        urls.refresh();
        recursion.refresh();
        // Without an outage policy, only a new request would have a host or a URL read again.
        if (leader.generation() == LeaderWatch.NO_GENERATION && !leader.isAway()) {
            pools.refresh();
        }
    }

    /** Returns the tenants' sites. */
    public SiteCatalog sites() {
        return sites;
    }

    private Set<String> tenantNames() {
        return catalog.admin.ask(AdminClient::listTenants).stream()
                .map(TenantInfo::name)
                .collect(Collectors.toSet());
    }

    /** Returns the cluster's tenants. */
    public Tenants tenants() {
        return tenants;
    }

    /** Returns what each host serves. */
    public Lookups<TenantHost, HostContent> hosts() {
        return hosts;
    }

    /** Returns the directory of function URLs. */
    public UrlDirectory urls() {
        return urls;
    }

    /** Returns the functions' settings for recursive loops. */
    public RecursionPolicies recursion() {
        return recursion;
    }

    public FunctionPages functions() {
        return lists;
    }

    private UrlDirectory.Entry findUrl(final FunctionName function) {
        return entryOf(catalog, pools, catalog.read(function));
    }

    /** Returns the ID and settings of the function's URL, or null if it has no URL. */
    static UrlDirectory.Entry entryOf(
            final Catalog catalog, final PoolDirectory pools, final StoredFunction function) {
        final StoredUrl url = function.url();
        if (!url.exists()) {
            return null;
        }
        final boolean takesHttp = takesHttp(catalog, function);
        final ServedPool pool =
                takesHttp
                        ? pools.read(function.name().tenant()).pools().get(function.name().name())
                        : null;
        return new UrlDirectory.Entry(
                url.id(),
                new UrlSettings(
                        url.isPublic(),
                        url.isStreamed(),
                        url.cors(),
                        takesHttp,
                        url.lacksPermission(),
                        pool));
    }

    private static boolean takesHttp(final Catalog catalog, final StoredFunction function) {
        final FunctionInfo latest = catalog.find(function.name().withQualifier(null));
        return latest != null && latest.settings().takesHttp();
    }

    /** Asks the cluster whether the function may run in a loop. Blocks. */
    public Recursion recursionOf(final FunctionName name) {
        final StoredFunction function = catalog.read(name).existing();
        return function.recursion();
    }
}
