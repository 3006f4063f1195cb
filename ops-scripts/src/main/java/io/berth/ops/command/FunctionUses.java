package io.berth.ops.command;

import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Output;
import io.berth.routes.HttpRoute;
import io.berth.routes.Site;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/** The sections of {@code berth functions describe} on a function's application and routes. */
final class FunctionUses {
    private FunctionUses() {}

    /**
     * One route, as the JSON report has it.
     *
     * @param function the function that the route calls, with its qualifier.
     * @param isAuthorizer whether the described function only authorises the route's requests.
     */
    record Route(String site, String route, String function, boolean isAuthorizer) {}

    /** Prints the sections and adds them to the report. The name may have a qualifier. */
    static void add(
            final AdminSession cell,
            final String tenant,
            final String name,
            final Map<String, Object> report,
            final Output output) {
        final String application;
        final List<Route> routes;
        try {
            application =
                    Platform.INSTALLED
                            .codeReports()
                            .applicationOf(cell, tenant, name.split(":")[0]);
            routes = routesOf(name, cell.sites().list(tenant).values());
        } catch (final IOException | Failure ex) {
            output.tell("berth: cannot read the application and routes: " + Errors.reason(ex));
            return;
        }
        report.put("application", application);
        report.put("routes", routes);
        if (!application.isEmpty()) {
            output.out().printf("%nApplication%n");
            FunctionText.row("name", application, output.out());
        }
        if (!routes.isEmpty()) {
            output.out().printf("%nHTTP routes%n");
        }
        for (final Route one : routes) {
            FunctionText.row(
                    "site " + one.site,
                    one.route
                            + (one.isAuthorizer ? ", as the authorizer of " : " to ")
                            + one.function,
                    output.out());
        }
    }

    static List<Route> routesOf(final String name, final Collection<Site> sites) {
        final List<Route> routes = new ArrayList<>();
        for (final Site site : sites) {
            for (final HttpRoute route : site.routes()) {
                if (route.uses(name)) {
                    final boolean isTarget = (route.function() + ':').startsWith(name + ':');
                    routes.add(new Route(site.name(), route.key(), route.function(), !isTarget));
                }
            }
        }
        return routes;
    }
}
