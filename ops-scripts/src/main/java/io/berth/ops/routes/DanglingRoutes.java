package io.berth.ops.routes;

import io.berth.catalog.SiteCatalog;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.cli.Output;
import io.berth.routes.Site;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Warns about the routes that name a deleted function. */
public final class DanglingRoutes {
    private static final int MAX_NAMED = 5;

    private DanglingRoutes() {}

    /** The function's name may have a qualifier. Never throws, since the function is gone. */
    public static void warn(
            final SiteCatalog catalog,
            final String tenant,
            final String function,
            final Output output) {
        final List<String> routes = new ArrayList<>();
        try {
            for (final Site site : catalog.list(tenant).values()) {
                site.routes().stream()
                        .filter(route -> route.uses(function))
                        .forEach(route -> routes.add(route.key() + " of site " + site.name()));
            }
        } catch (final IOException | Failure ex) {
            output.tell(
                    "warning: cannot check whether routes use the function: " + Errors.reason(ex));
        }
        if (!routes.isEmpty()) {
            output.tell(
                    "warning: these routes use the function, and fail until it exists again: "
                            + String.join(
                                    ", ", routes.subList(0, Math.min(routes.size(), MAX_NAMED)))
                            + (routes.size() > MAX_NAMED
                                    ? " and " + (routes.size() - MAX_NAMED) + " more"
                                    : "")
                            + "; 'berth routes delete' removes a route");
        }
    }
}
