package io.berth.ops.routes;

import io.berth.aws.FunctionName;
import io.berth.catalog.ServerFunctions;
import io.berth.catalog.SiteCatalog;
import io.berth.catalog.TenantIsolationMode;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.HelpCommand;
import io.berth.ops.cli.HostOptions;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.cli.Subcommands;
import io.berth.routes.HostNames;
import io.berth.routes.HttpRoute;
import io.berth.routes.KeySource;
import io.berth.routes.Site;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth routes …}. */
@Command(
        name = "routes",
        description = {
            "Sends HTTP requests to functions by host, method and path. Without a command, it lists the routes.",
            "A site is a set of routes, which front ends serve at the host SITE.TENANT.DOMAIN."
        },
        synopsisSubcommandLabel = "COMMAND")
@Subcommands({
    RoutesCommand.AddCommand.class,
    RoutesCommand.ListCommand.class,
    RoutesCommand.DeleteCommand.class,
    RoutesCommand.HostsCommand.class,
    HelpCommand.class
})
public final class RoutesCommand {
    /** A command that reads or changes the sites of a cluster. */
    abstract static class SiteCommand extends ReportingCommand {
        @Option(
                names = "--tenant",
                paramLabel = "TENANT",
                order = 0,
                description =
                        "Tenant that owns the site and its functions (default: default, or all in a list).")
        String tenant;

        @Mixin ConnectOptions connection;
        @Mixin private HostOptions hosts;

        @Override
        protected boolean jsonReplacesText() {
            return true;
        }

        final SiteEditor editor(final AdminSession cell) {
            return new SiteEditor(cell.sites(), output);
        }

        /** Returns once the front ends serve the change, so that the next request sees it. */
        final SiteEditor.Change change(final Function<AdminSession, SiteEditor.Change> edit) {
            hosts.check(connection, output);
            nameCell(connection.name());
            try (AdminSession cell = connection.connect()) {
                final SiteEditor.Change change = edit.apply(cell);
                Await.until(SiteCatalog.PROPAGATION, change::isEmpty);
                return change;
            }
        }

        final SiteReport reportOf(final String owner, final Site site) {
            return new SiteReport(owner, site, hosts.urlOf(connection, owner, site.name()));
        }
    }

    @Command(
            name = "add",
            description = {
                "Adds a route to a site, or replaces the route that takes the same requests. The first route creates the site.",
                "A path may have parameters, as in /items/{id}, and may end in one that takes the rest, as in /{proxy+}. The method ANY takes every method, and the route '$default' takes the requests that match no other."
            })
    static final class AddCommand extends SiteCommand {
        @Parameters(index = "0", paramLabel = "SITE", description = SiteName.HELP)
        private String site;

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "METHOD PATH FUNCTION",
                hideParamSyntax = true,
                description = "The requests, and their function as NAME or NAME:ALIAS.")
        private List<String> words;

        @Mixin private RouteOptions options;

        @Override
        protected void execute() {
            final SiteName name = SiteName.parse(site, tenant);
            final RouteOptions.Wanted wanted = options.wanted(name, words);
            final SiteEditor.Change change =
                    change(
                            cell -> {
                                wanted.route()
                                        .functions()
                                        .forEach(
                                                function ->
                                                        checkExists(cell, name.tenant(), function));
                                checkTenantIsolation(cell, name.tenant(), wanted.route());
                                final SiteEditor.Change added =
                                        editor(cell)
                                                .add(
                                                        name,
                                                        wanted.to(
                                                                takesHttp(
                                                                        cell,
                                                                        name.tenant(),
                                                                        wanted.route()
                                                                                .function())));
                                if (added.before().routes().isEmpty() && isHostOfUrl(cell, name)) {
                                    output.tell(
                                            "warning: the site takes this host from the URL of function "
                                                    + name.name()
                                                    + ", which keeps its other addresses");
                                }
                                return added;
                            });
            final SiteReport report = reportOf(name.tenant(), change.after());
            final HttpRoute route = wanted.route();
            warnOfMissingClaims(change.after(), route);
            out.printf(
                    "route %s to %s is %s at %s%n",
                    route.key(),
                    route.function(),
                    change.before().routes().equals(change.after().routes())
                            ? "unchanged"
                            : change.removed().isEmpty() ? "added" : "replaced",
                    report.url());
            writeJson(report.json());
        }

        private boolean takesHttp(
                final AdminSession cell, final String owner, final String function) {
            return ServerFunctions.takesHttp(cell.catalog(output::warn), owner, function);
        }

        private boolean isHostOfUrl(final AdminSession cell, final SiteName name) {
            return cell.findFunction(name.tenant(), name.name()) != null
                    && cell.catalog(output::warn)
                            .read(new FunctionName(name.tenant(), name.name()))
                            .url()
                            .hasNamedHost();
        }

        private void checkTenantIsolation(
                final AdminSession cell, final String owner, final HttpRoute route) {
            final TenantIsolationMode mode = cell.catalog(output::warn).tenantIsolation;
            Checks.check(
                    route.tenantId() == null
                            || mode.isOnFor(
                                    new FunctionName(owner, route.function().split(":", 2)[0])),
                    "--tenant-id needs a function in tenant isolation mode: create the function with --tenant-isolation, or omit --tenant-id");
            route.functions().stream()
                    .map(function -> function.split(":", 2)[0])
                    .distinct()
                    .filter(route::usesWithoutTenantId)
                    .filter(function -> mode.isOnFor(new FunctionName(owner, function)))
                    .forEach(function -> output.warn(TenantIsolationMode.failsRoutes(function)));
        }

        private void warnOfMissingClaims(final Site added, final HttpRoute route) {
            if (Stream.of(route.stickyKey(), route.tenantId())
                            .anyMatch(one -> one != null && one.place() == KeySource.Place.CLAIM)
                    && added.routes().stream()
                            .anyMatch(one -> one.shape().equals(route.shape()) && one.isPublic())) {
                output.tell(
                        "warning: a public route has no claims, so its requests have no key or tenant ID; add an authorizer");
            }
        }

        private static void checkExists(
                final AdminSession cell, final String owner, final String function) {
            if (cell.findFunction(owner, function) == null
                    && cell.ownerOf(owner, function) == null) {
                throw new Failure(
                        AdminSession.noFunction(owner, function)
                                + (function.contains(":")
                                        ? ": see 'berth functions versions'"
                                        : ": see 'berth functions list'"));
            }
        }
    }

    @Command(name = "list", description = "Lists the routes of all sites, or of one site.")
    static final class ListCommand extends SiteCommand {
        @Parameters(index = "0", arity = "0..1", paramLabel = "SITE", description = SiteName.HELP)
        private String site;

        @Override
        protected void execute() {
            final SiteName only = site == null ? null : SiteName.parse(site, tenant);
            final List<SiteReport> reports = new ArrayList<>();
            try (AdminSession cell = connection.connect()) {
                final SiteEditor editor = editor(cell);
                if (only != null) {
                    reports.add(reportOf(only.tenant(), editor.find(only)));
                } else {
                    for (final String owner : cell.tenantsOr(tenant)) {
                        editor.list(owner)
                                .values()
                                .forEach(one -> reports.add(reportOf(owner, one)));
                    }
                }
            }
            if (reports.isEmpty()) {
                out.println("no routes; 'berth routes add' and 'berth deploy' create them");
            }
            for (int i = 0; i < reports.size(); i++) {
                out.print(i == 0 ? "" : System.lineSeparator());
                reports.get(i).print(out);
            }
            writeJson(Map.of("sites", reports.stream().map(SiteReport::json).toList()));
        }
    }

    @Command(
            name = "delete",
            description =
                    "Deletes a route, or with --all a whole site. The last route takes its site with it.")
    static final class DeleteCommand extends SiteCommand {
        @Parameters(index = "0", paramLabel = "SITE", description = SiteName.HELP)
        private String site;

        @Parameters(
                index = "1..*",
                arity = "0..*",
                paramLabel = "[METHOD PATH]",
                hideParamSyntax = true,
                description = "The route to delete. Write the default route as ANY '$default'.")
        private List<String> words;

        @Option(names = "--all", description = "Delete the site with all its routes.")
        private boolean isAll;

        @Override
        protected void execute() {
            // A shell drops an unquoted $default, which must not delete every route.
            Checks.check(
                    isAll == (words == null),
                    "name one route by its method and path, or give --all to delete the site");
            final SiteName name = SiteName.parse(site, tenant);
            final RouteKey key = words == null ? null : RouteKey.parse(words);
            final SiteEditor.Change change = change(cell -> editor(cell).delete(name, key));
            final boolean isGone = change.after().routes().isEmpty();
            if (isGone) {
                out.println("site " + name + " is deleted, with these routes:");
                SiteReport.print(change.removed(), out);
            } else {
                out.println("route " + key + " of site " + name + " is deleted");
            }
            writeJson(
                    Map.of(
                            "tenant",
                            name.tenant(),
                            "name",
                            name.name(),
                            "siteDeleted",
                            isGone,
                            "deletedRoutes",
                            change.removed().stream().map(SiteReport::json).toList()));
        }
    }

    @Command(
            name = "hosts",
            description =
                    "Shows and changes the custom hosts of a site. An operator must also assign such a host to the tenant.")
    static final class HostsCommand extends SiteCommand {
        @Parameters(index = "0", paramLabel = "SITE", description = SiteName.HELP)
        private String site;

        @Option(
                names = "--add",
                split = ",",
                paramLabel = "HOST",
                description = "A host to add, such as shop.example.com; repeatable.")
        private List<String> added = new ArrayList<>();

        @Option(
                names = "--remove",
                split = ",",
                paramLabel = "HOST",
                description = "A host to remove; repeatable.")
        private List<String> removed = new ArrayList<>();

        @Override
        protected void execute() {
            final SiteName name = SiteName.parse(site, tenant);
            final SiteReport report = reportOf(name.tenant(), apply(name));
            out.println(report.url());
            report.site().hosts().forEach(out::println);
            if (!report.site().hosts().isEmpty()) {
                output.tell(
                        ("berth: a custom host is served once an operator assigns it to the tenant: with 'berth domains assign', or in the file that the front ends' berth.front.hosts names,"
                                        + " with a line such as '%s = %s'; a line that begins with '*.' assigns all hosts below a domain")
                                .formatted(
                                        added.isEmpty()
                                                ? report.site().hosts().get(0)
                                                : HostNames.custom(added.get(0)),
                                        name.tenant()));
            }
            writeJson(report.json());
        }

        private Site apply(final SiteName name) {
            if (added.isEmpty() && removed.isEmpty()) {
                try (AdminSession cell = connection.connect()) {
                    return editor(cell).find(name);
                }
            }
            return change(cell -> editor(cell).changeHosts(name, added, removed)).after();
        }
    }
}
