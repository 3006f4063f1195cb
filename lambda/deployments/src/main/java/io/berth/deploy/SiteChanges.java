package io.berth.deploy;

import io.berth.catalog.ServerFunctions;
import io.berth.catalog.SiteCatalog;
import io.berth.routes.ApiKind;
import io.berth.routes.Authorizer;
import io.berth.routes.HttpRoute;
import io.berth.routes.Overlaps;
import io.berth.routes.PayloadFormat;
import io.berth.routes.Site;
import io.berth.templates.FunctionSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Plans an application's sites. They share one step, which switches all of them at once. */
final class SiteChanges {
    private final Plan plan;
    private final List<Site> wanted;
    private boolean isSwitched;

    SiteChanges(final Plan plan) {
        this.plan = plan;
        // A template has no format for attached servers, so the function decides.
        final Set<String> passed =
                plan.wanted.sites().stream()
                        .flatMap(site -> site.routes().stream())
                        .map(HttpRoute::function)
                        .distinct()
                        .filter(this::takesHttp)
                        .collect(Collectors.toSet());
        wanted =
                plan.wanted.sites().stream()
                        .map(site -> site.passingHttpTo(passed::contains))
                        .toList();
    }

    private boolean takesHttp(final String function) {
        return plan.cluster != null
                && !hasCode(function)
                && ServerFunctions.takesHttp(plan.cluster.catalog, plan.cluster.tenant, function);
    }

    private boolean hasCode(final String function) {
        return plan.wanted.functions().stream()
                .map(FunctionSpec::name)
                .anyMatch(function.split(":", 2)[0]::equals);
    }

    void plan() throws IOException {
        final SortedMap<String, Site> live =
                plan.cluster == null
                        ? new TreeMap<>()
                        : plan.cluster.sites.list(plan.cluster.tenant);
        for (final Site site : wanted) {
            plan.attempt(null, resourceOf(site), () -> plan(site, live.get(site.name())));
        }
        for (final Site site : live.values()) {
            if (isOwn(site) && wanted.stream().noneMatch(one -> one.name().equals(site.name()))) {
                plan.delete(Plan.Phase.SITES, resourceOf(site), this::switchAll);
            }
        }
        live.values().removeIf(this::isOwn);
        wanted.forEach(site -> live.put(site.name(), site));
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
            final String label = FunctionSpec.Url.labelOf(function.name(), url.alias(), url.id());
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
        for (final HttpRoute route : site.routes()) {
            if (route.format() == PayloadFormat.HTTP && hasCode(route.function())) {
                throw new IllegalArgumentException(
                        "the format http of route "
                                + route.key()
                                + " is for attached servers: write 1.0 or 2.0");
            }
        }
        if (plan.cluster != null && !site.equals(now)) {
            Overlaps.warningAbout(site).ifPresent(plan.cluster.notices);
        }
        if (now == null) {
            plan.create(Plan.Phase.SITES, resourceOf(site), "", this::switchAll);
            return;
        }
        plan.update(Plan.Phase.SITES, resourceOf(site), differences(now, site), this::switchAll);
    }

    static Differences differences(final Site now, final Site wanted) {
        final Differences differences =
                new Differences()
                        .value("API", now.api(), wanted.api())
                        .value("region", now.region(), wanted.region())
                        .keys("route", routesOf(now), routesOf(wanted))
                        .value(
                                "hosts",
                                String.join(" ", now.hosts()),
                                String.join(" ", wanted.hosts()))
                        .name("stage", now.stage(), wanted.stage());
        final Map<String, Authorizer> protections =
                now.routes().stream()
                        .collect(Collectors.toMap(HttpRoute::shape, HttpRoute::authorizer));
        for (final HttpRoute route : wanted.routes()) {
            if (protections.get(route.shape()) instanceof Authorizer.Closed) {
                differences.name(
                        "route %s was closed and is now %s"
                                .formatted(
                                        route.key(),
                                        route.isPublic()
                                                ? "public"
                                                : "open with " + route.authorizer()),
                        true,
                        route.authorizer() instanceof Authorizer.Closed);
            }
        }
        final List<String> before = rulesOf(now);
        final List<String> after = rulesOf(wanted);
        if (now.contract() != wanted.contract()) {
            before.forEach(
                    rule ->
                            differences.name(
                                    rule.formatted("no longer"), true, after.contains(rule)));
            after.forEach(
                    rule -> differences.name(rule.formatted("now"), before.contains(rule), true));
        }
        return differences;
    }

    /**
     * Lists what the site's contract means for its routes, with a place for "now" or "no longer".
     */
    private static List<String> rulesOf(final Site site) {
        final List<String> rules = new ArrayList<>();
        final boolean hasCors = site.routes().stream().anyMatch(route -> route.cors() != null);
        if (site.contract() == ApiKind.REST) {
            rules.add("response headers that differ only in case are %s all sent");
            if (hasCors) {
                rules.add("functions %s need to return their own CORS headers");
                rules.add("a preflight request %s gets a fixed response with status 200");
            }
            if (site.routes().stream()
                    .anyMatch(route -> route.authorizer() instanceof Authorizer.Lambda)) {
                rules.add("the authorizer's context %s has integrationLatency");
            }
        } else if (site.contract() == ApiKind.HTTP) {
            if (site.routes().stream().anyMatch(route -> route.format() == PayloadFormat.V2)) {
                rules.add("events in format 2.0 %s omit headers.cookie");
                if (!site.stagePath().isEmpty()) {
                    rules.add("rawPath %s starts with " + site.stagePath());
                }
            }
            if (site.routes().stream().anyMatch(SiteChanges::usesFormat1)) {
                rules.add("format 1.0 %s has the fields and statuses of an HTTP API");
            }
            if (hasCors) {
                rules.add("the CORS headers of functions are %s all replaced");
                rules.add("a preflight request for a path without a route %s gets status 204");
            }
        }
        return rules;
    }

    private static boolean usesFormat1(final HttpRoute route) {
        return route.format() == PayloadFormat.V1
                || route.authorizer() instanceof final Authorizer.Lambda lambda
                        && lambda.style() == Authorizer.Style.REQUEST_V1;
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
                    wanted.forEach(site -> requireOwn(sites.put(site.name(), site)));
                });
        isSwitched = true;
    }
}
