package io.berth.ops.routes;

import io.berth.catalog.SiteCatalog;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.Output;
import io.berth.routes.Authorizer;
import io.berth.routes.HostNames;
import io.berth.routes.HttpRoute;
import io.berth.routes.Issuers;
import io.berth.routes.Overlaps;
import io.berth.routes.Site;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;

/** Reads and changes sites for a command, and tells the user about a change's side effects. */
final class SiteEditor {
    private static final int MAX_NOTE = 200;
    private static final String NO_PATTERN =
            "':' and '*' in a path match only themselves; a parameter is {name}, and the rest of a path {proxy+}";

    private final SiteCatalog catalog;
    private final Output output;

    /** A site before and after a change. A site without routes does not exist. */
    record Change(Site before, Site after) {
        boolean isEmpty() {
            return before.equals(after);
        }

        /** Returns the routes that were deleted or replaced. */
        List<HttpRoute> removed() {
            final Set<HttpRoute> kept = new HashSet<>(after.routes());
            return before.routes().stream().filter(route -> !kept.contains(route)).toList();
        }
    }

    SiteEditor(final SiteCatalog catalog, final Output output) {
        this.catalog = catalog;
        this.output = output;
    }

    SortedMap<String, Site> list(final String tenant) {
        try {
            return catalog.list(tenant);
        } catch (final IOException ex) {
            throw new Failure("cannot read the routes: " + Errors.reason(ex), ex);
        }
    }

    Site find(final SiteName name) {
        return Optional.ofNullable(list(name.tenant()).get(name.name())).orElseThrow(name::unknown);
    }

    /** Adds a route, or replaces the one that takes the same requests. */
    Change add(final SiteName name, final RouteOptions.Wanted wanted) {
        final HttpRoute route = wanted.route();
        final String shape = route.shape();
        final boolean looksLikePattern = looksLikePattern(route);
        final Change change =
                change(
                        name,
                        noteOf("add-route", name, route.key()),
                        site -> {
                            final Map<String, HttpRoute> routes = new HashMap<>();
                            site.routes().forEach(one -> routes.put(one.shape(), one));
                            routes.merge(shape, route, (old, unused) -> wanted.replacing(old));
                            return site.withRoutes(List.copyOf(routes.values()))
                                    .withApi(wanted.apiOf(site));
                        });
        if (!change.before().routes().isEmpty() && change.before().api() != change.after().api()) {
            output.tell(
                    "berth: the site's kind of API changes from %s to %s"
                            .formatted(change.before().api(), change.after().api()));
        }
        if (looksLikePattern) {
            output.tell("warning: " + NO_PATTERN);
        }
        Overlaps.warningAbout(change.after()).ifPresent(output::tell);
        Issuers.hintsFor(List.of(route)).forEach(hint -> output.tell("berth: " + hint));
        for (final HttpRoute old : change.before().routes()) {
            if (old.shape().equals(shape)
                    && wanted.keepsAuthorizer()
                    && !old.authorizer().equals(Authorizer.PUBLIC)) {
                output.tell(
                        "berth: the route keeps its protection, "
                                + old.authorizer()
                                + "; --auth none makes it public");
            }
        }
        return change;
    }

    /**
     * Returns whether the path has another router's pattern, and throws if the route is protected
     * as well.
     */
    static boolean looksLikePattern(final HttpRoute route) {
        final boolean looksLikePattern = route.path().matches(".*/(:\\w+|\\*)(/.*)?");
        Checks.check(
                !looksLikePattern || route.isPublic(),
                "the route would not protect the paths that it seems to, because " + NO_PATTERN);
        return looksLikePattern;
    }

    /** Deletes a route, or the whole site if the key is null. */
    Change delete(final SiteName name, final RouteKey key) {
        return change(
                name,
                key == null
                        ? noteOf("delete-site", name, "")
                        : noteOf("delete-route", name, key.toString()),
                site -> {
                    final List<HttpRoute> kept =
                            existing(name, site).routes().stream()
                                    .filter(one -> key != null && !key.matches(one))
                                    .toList();
                    if (kept.size() == site.routes().size()) {
                        throw new Failure(
                                "site %s has no route %s: see 'berth routes list %1$s'"
                                        .formatted(name, key));
                    }
                    final Change change = new Change(site, site.withRoutes(kept));
                    change.removed().forEach(route -> requireNoPublicHeir(route, change));
                    return change.after();
                });
    }

    private static void requireNoPublicHeir(final HttpRoute route, final Change change) {
        Overlaps.publicHeirOf(route, change.before(), change.after())
                .ifPresent(
                        heir -> {
                            throw new UserError(
                                    "without the protected route %s, its requests would reach %s through the public route %s: if you intend that, first add it again with --auth none"
                                            .formatted(route.key(), heir.function(), heir.key()));
                        });
    }

    Change changeHosts(final SiteName name, final List<String> added, final List<String> removed) {
        return change(
                name,
                noteOf("set-hosts", name, ""),
                site -> {
                    final List<String> hosts = new ArrayList<>(existing(name, site).hosts());
                    for (final String host :
                            removed.stream().map(HostNames::normalized).distinct().toList()) {
                        if (!hosts.remove(host)) {
                            throw new Failure(
                                    "site %s has no custom host %s: see 'berth routes hosts %1$s'"
                                            .formatted(name, host));
                        }
                    }
                    hosts.addAll(added);
                    return site.withHosts(hosts);
                });
    }

    /** The audit log takes short notes, and shows only some characters. */
    private static String noteOf(final String action, final SiteName name, final String route) {
        final String note =
                (action + ' ' + name.name() + ' ' + route)
                        .strip()
                        .replace(' ', ':')
                        .replaceAll("[^\\w:/.-]", "");
        return note.substring(0, Math.min(note.length(), MAX_NOTE));
    }

    private static Site existing(final SiteName name, final Site site) {
        if (site.routes().isEmpty()) {
            throw name.unknown();
        }
        return site;
    }

    private Change change(final SiteName name, final String note, final UnaryOperator<Site> edit) {
        final AtomicReference<Change> last = new AtomicReference<>();
        try {
            catalog.change(
                    name.tenant(),
                    note,
                    sites -> {
                        final Site before =
                                sites.getOrDefault(name.name(), Site.empty(name.name()));
                        last.set(new Change(before, edit.apply(before)));
                        sites.put(name.name(), last.get().after());
                    });
        } catch (final IllegalArgumentException ex) {
            throw new UserError(ex.getMessage(), ex);
        } catch (final IOException ex) {
            throw new Failure("cannot change site " + name + ": " + Errors.reason(ex), ex);
        }
        final Change change = last.get();
        if (!change.isEmpty() && !change.before().application().isEmpty()) {
            output.tell(
                    "warning: site %s belongs to the application %s, whose next deployment undoes this change"
                            .formatted(name, change.before().application()));
        }
        return change;
    }
}
