package io.berth.deploy;

import io.berth.catalog.SiteCatalog;
import io.berth.routes.HostNames;
import io.berth.routes.HttpRoute;
import io.berth.routes.Overlaps;
import io.berth.routes.Site;
import io.berth.templates.FunctionSpec;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Plans an application's sites. They share one step, which switches all of them at once. */
final class SiteChanges {
    private final Plan plan;
    private boolean isSwitched;

    SiteChanges(final Plan plan) {
        this.plan = plan;
    }

    void plan() throws IOException {
        final SortedMap<String, Site> live =
                plan.cluster == null
                        ? new TreeMap<>()
                        : plan.cluster.sites.list(plan.cluster.tenant);
        for (final Site site : plan.wanted.sites()) {
            plan.attempt(null, resourceOf(site), () -> plan(site, live.get(site.name())));
        }
        for (final Site site : live.values()) {
            if (isOwn(site)
                    && plan.wanted.sites().stream()
                            .noneMatch(one -> one.name().equals(site.name()))) {
                plan.delete(Plan.Phase.SITES, resourceOf(site), this::switchAll);
            }
        }
        live.values().removeIf(this::isOwn);
        plan.wanted.sites().forEach(site -> live.put(site.name(), site));
        for (final FunctionSpec function : plan.wanted.functions()) {
            plan.attempt(
                    function.position(),
                    new Plan.Resource("URL", function.name()),
                    () -> requireFreeHosts(function, live.keySet()));
        }
        plan.attempt(
                null,
                new Plan.Resource("application", plan.application),
                () -> SiteCatalog.check(live.values()));
    }

    /** A site would be served instead of a function URL with the same host. */
    private static void requireFreeHosts(final FunctionSpec function, final Set<String> sites) {
        for (final FunctionSpec.Url url : function.urls()) {
            final String label = HostNames.labelOfFunction(function.name(), url.alias());
            if (sites.contains(label)) {
                throw new IllegalArgumentException(
                        "its host is that of the site "
                                + label
                                + ": rename the function, or give the site's application another --name");
            }
        }
    }

    private static Plan.Resource resourceOf(final Site site) {
        return new Plan.Resource("site", site.name());
    }

    private boolean isOwn(final Site site) {
        return site.application().equals(plan.application);
    }

    private void requireOwn(final Site now) {
        if (now != null && !isOwn(now)) {
            throw plan.notOwn(now.application(), "berth routes delete " + now.name() + " --all");
        }
    }

    private void plan(final Site site, final Site now) {
        requireOwn(now);
        if (plan.cluster != null && !site.equals(now)) {
            Overlaps.warningAbout(site).ifPresent(plan.cluster.notices);
        }
        if (now == null) {
            plan.create(Plan.Phase.SITES, resourceOf(site), "", this::switchAll);
            return;
        }
        plan.update(
                Plan.Phase.SITES,
                resourceOf(site),
                new Differences()
                        .value("API", now.api(), site.api())
                        .keys("route", routesOf(now), routesOf(site))
                        .value(
                                "hosts",
                                String.join(" ", now.hosts()),
                                String.join(" ", site.hosts()))
                        .name("stage", now.stage(), site.stage()),
                this::switchAll);
    }

    private static Map<String, HttpRoute> routesOf(final Site site) {
        return site.routes().stream().collect(Collectors.toMap(HttpRoute::key, route -> route));
    }

    private void switchAll() throws IOException {
        if (isSwitched) {
            return;
        }
        plan.cluster.sites.change(
                plan.cluster.tenant,
                "set-application-routes:" + plan.application,
                sites -> {
                    sites.values().removeIf(this::isOwn);
                    plan.wanted.sites().forEach(site -> requireOwn(sites.put(site.name(), site)));
                });
        isSwitched = true;
    }
}
