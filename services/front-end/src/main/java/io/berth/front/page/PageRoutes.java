package io.berth.front.page;

import io.berth.catalog.SiteCatalog;
import io.berth.concurrent.TenantPool;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.control.RecentCalls;
import io.berth.control.front.FrontEndHealth;
import io.berth.control.requests.HttpQuery;
import io.berth.front.host.Hosts;
import io.berth.front.http.Request;
import io.berth.front.http.Response;
import io.berth.front.http.Routes;
import io.berth.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Serves the web console. The tenant always comes from the user's key, never a parameter. */
public final class PageRoutes {
    private static final int THREADS = 4;
    private static final int LIMIT_MS = 3_000;

    private final AnyNode nodes;
    private final Function<String, List<String>> names;
    private final NodeSurvey survey;
    private final StoreMembers members;
    private final SiteCatalog sites;
    private final Hosts hosts;

    // Separate pools, so that an unresponsive worker delays neither overviews nor deployments.
    private final TenantPool forNodes = new TenantPool("berth-front-page", THREADS);
    private final TenantPool forWorkers = new TenantPool("berth-front-activity", THREADS);

    /** Lists the members of the event store for a tenant, as JSON. It may block. */
    public interface StoreMembers {
        List<?> of(String tenant) throws IOException;
    }

    /** The event store's members and a tenant's front ends, without their addresses. */
    record Services(List<?> members, List<FrontEndHealth> frontEnds) {}

    /** {@code names} lists all functions of a tenant; it may block. */
    public PageRoutes(
            final AnyNode nodes,
            final Function<String, List<String>> names,
            final StoreMembers members,
            final SiteCatalog sites,
            final Hosts hosts) {
        this.sites = sites;
        this.hosts = hosts;
        this.names = names;
        this.nodes = nodes;
        survey = new NodeSurvey(nodes);
        this.members = members;
    }

    public void addTo(final Routes routes) {
        share(routes, "/page/overview", forNodes, this::overview);
        share(
                routes,
                "/page/names",
                forNodes,
                (tenant, any) -> Json.bytes(Map.of("names", names.apply(tenant))));
        share(routes, "/page/calls", forNodes, this::calls);
        share(routes, "/page/nodes", forWorkers, (tenant, any) -> Json.bytes(survey.ask(tenant)));
        share(
                routes,
                "/page/services",
                forWorkers,
                (tenant, any) ->
                        Json.bytes(new Services(members.of(tenant), survey.frontEnds(tenant))));
        share(routes, "/page/activity", forWorkers, this::activity);
        routes.addBlocking("GET", "/page/sites", forNodes::of, this::sites).forPage();

        routes.addWithOwnThread("GET", "/", request -> PageFiles.get("index.html")).open();
        routes.addWithOwnThread(
                        "GET",
                        "/page/manual/search",
                        request -> Manual.search(Objects.toString(request.query("q"), "")))
                .open();
        routes.addWithOwnThread("GET", "/page/manual/*", request -> Manual.get(request.rest()))
                .open();
        routes.addWithOwnThread(
                        "GET", "/page/{file}", request -> PageFiles.get(request.parameter("file")))
                .open();
    }

    /** Makes the console show the platform's views. Call it before {@link #addTo}. */
    public static void announcePlatform(final Routes routes) {
        final byte[] script = "export const hasPlatform = true;\n".getBytes(StandardCharsets.UTF_8);
        routes.add(
                        "GET",
                        "/page/platform.js",
                        request ->
                                CompletableFuture.completedFuture(
                                        PageFiles.respond("text/javascript", script)))
                .open();
    }

    private static void share(
            final Routes routes,
            final String path,
            final TenantPool threads,
            final SharedQuery.Source source) {
        routes.add("GET", path, new SharedQuery(threads, source)).forPage();
    }

    private byte[] overview(final String tenant, final String function) throws IOException {
        return nodes.ask(
                ControlChannel.request("/tenant", "tenant", tenant, "function", function),
                null,
                LIMIT_MS);
    }

    private byte[] calls(final String tenant, final String function) throws IOException {
        final String request =
                ControlChannel.request(RecentCalls.PATH, "tenant", tenant, "function", function);
        return Json.bytes(
                CallList.of(
                        ControlJson.read(nodes.ask(request, null, LIMIT_MS), RecentCalls.class)));
    }

    private byte[] activity(final String tenant, final String function) throws IOException {
        return Json.bytes(
                ActivitySummary.of(
                        new HttpQuery(tenant, function).askForCalls(nodes), !function.isEmpty()));
    }

    private Response sites(final Request request) {
        final String tenant = request.tenant();
        try {
            return SharedQuery.respond(
                    Json.bytes(
                            SiteList.of(
                                    sites.list(tenant).values(),
                                    Objects.toString(request.query("function"), ""),
                                    site -> hosts.urlsOf(request, tenant, site))));
        } catch (final IOException ex) {
            throw SharedQuery.errorOf(ex);
        }
    }
}
