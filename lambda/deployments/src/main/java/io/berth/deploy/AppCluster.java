package io.berth.deploy;

import io.berth.aws.FunctionName;
import io.berth.catalog.Catalog;
import io.berth.catalog.SiteCatalog;
import io.berth.catalog.StoredFunction;
import io.berth.client.FunctionInfo;
import io.berth.events.EventClient;
import io.berth.functions.LambdaCatalog;
import io.berth.functions.LayerCatalog;
import io.berth.functions.SecretCatalog;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** One tenant's part of a cluster, as a deployment uses it. For one thread. */
public final class AppCluster {
    public final String tenant;
    public final Catalog catalog;
    final Consumer<String> notices;
    final EventClient events;
    public final AppCatalog apps;
    public final SecretCatalog secrets;
    final LayerCatalog layers;
    final SiteCatalog sites;

    private final Set<String> warnings = new HashSet<>();
    private Set<String> scheduled;

    /** {@code notices} receives lines for the user. */
    public AppCluster(final Catalog catalog, final String tenant, final Consumer<String> notices) {
        this.catalog = catalog;
        this.tenant = tenant;
        this.notices = notices;
        events = LambdaCatalog.of(catalog).events.store;
        apps = new AppCatalog(catalog.storage, tenant);
        secrets = new SecretCatalog(catalog, tenant);
        layers = new LayerCatalog(catalog.storage);
        sites = new SiteCatalog(catalog.storage, false);
    }

    FunctionName nameOf(final String function) {
        return new FunctionName(tenant, function);
    }

    /** Returns the name by which commands find a function or a layer. */
    String titleOf(final String name) {
        return tenant.equals("default") ? name : tenant + '/' + name;
    }

    /** Reads a function, which need not exist. */
    StoredFunction function(final String name) {
        return catalog.read(nameOf(name));
    }

    /** Returns whether a function or version has no running or queued call, and no booking. */
    boolean isIdle(final StoredFunction version) {
        final FunctionInfo info = catalog.find(version.name());
        return info == null || info.inFlight() == 0 && info.queued() == 0;
    }

    /** Returns whether a schedule will set the alias's provisioned concurrency. */
    boolean isScheduled(final String function, final String alias) {
        if (scheduled == null) {
            scheduled = LambdaCatalog.of(catalog).events.provisionedBySchedule(tenant);
        }
        return scheduled.contains(Release.qualified(function, alias));
    }

    /** Reports a warning once, however many functions cause it. */
    void warn(final String warning) {
        if (warnings.add(warning)) {
            notices.accept("warning: " + warning);
        }
    }
}
