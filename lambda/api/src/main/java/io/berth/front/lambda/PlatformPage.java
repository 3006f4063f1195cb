package io.berth.front.lambda;

import io.berth.catalog.TenantStorage;
import io.berth.concurrent.TenantPool;
import io.berth.control.AnyNode;
import io.berth.control.ControlJson;
import io.berth.front.http.LambdaError;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.front.page.PageRoutes;
import io.berth.front.page.SharedQuery;
import io.berth.json.Json;
import io.berth.logs.search.LogPage;
import io.berth.logs.search.LogQuery;
import java.io.IOException;
import java.util.Map;

/** Serves applications and logs to the web console. The tenant always comes from the user's key. */
final class PlatformPage {
    private static final int THREADS = 4;

    private final AnyNode nodes;
    private final ApplicationList applications;

    // Separate pools, so that an unresponsive worker does not delay the list of applications.
    private final TenantPool forApplications = new TenantPool("berth-front-applications", THREADS);
    private final TenantPool forLogs = new TenantPool("berth-front-logs", THREADS);

    /** The fields of a {@link LogQuery} that the web console supplies. */
    record Wanted(String function, String call, Map<String, Long> cursor) {}

    PlatformPage(final AnyNode nodes, final TenantStorage storage) {
        this.nodes = nodes;
        applications = new ApplicationList(storage);
    }

    void addTo(final Routes routes) {
        PageRoutes.announcePlatform(routes);
        routes.add(
                        "GET",
                        "/page/applications",
                        new SharedQuery(
                                forApplications,
                                (tenant, any) -> Json.bytes(applications.read(tenant))))
                .forPage();
        routes.addBlocking("POST", "/page/logs", forLogs::of, this::logs).forPage();
    }

    private Response logs(final Request request) {
        final Wanted wanted = wanted(request);
        final LogFilter filter = new LogFilter(request.query("text"), request.query("level"));
        final LogQuery query =
                new LogQuery(
                        request.tenant(),
                        wanted.function(),
                        wanted.call(),
                        0,
                        wanted.cursor(),
                        filter.linesToRead());
        try {
            final byte[] page = nodes.ask(LogQuery.PATH, Json.bytes(query), LogQuery.LIMIT_MS);
            return SharedQuery.respond(
                    Json.bytes(filter.apply(ControlJson.read(page, LogPage.class))));
        } catch (final IOException ex) {
            throw SharedQuery.errorOf(ex);
        }
    }

    private static Wanted wanted(final Request request) {
        try {
            return ControlJson.read(request.body(), Wanted.class);
        } catch (final IOException ex) {
            throw LambdaError.invalidContent("The body must have function, call and cursor.");
        }
    }
}
