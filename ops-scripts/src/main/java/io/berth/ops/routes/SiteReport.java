package io.berth.ops.routes;

import io.berth.ops.output.TextTable;
import io.berth.routes.HttpRoute;
import io.berth.routes.Site;
import io.berth.routes.SiteJson;
import io.berth.text.PlainText;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Presents a site as text and as JSON. */
record SiteReport(String tenant, Site site, String url) {
    void print(final PrintStream out) {
        out.println(
                PlainText.printable(
                        "site "
                                + tenant
                                + '/'
                                + site.name()
                                + " at "
                                + url
                                + (site.application().isEmpty()
                                        ? ""
                                        : ", of the application " + site.application())));
        out.println("kind of API: " + site.api());
        if (!site.hosts().isEmpty()) {
            out.println("custom hosts: " + String.join(", ", site.hosts()));
        }
        print(site.routes(), out);
    }

    static void print(final List<HttpRoute> routes, final PrintStream out) {
        TextTable.of(routes)
                .column("METHOD", HttpRoute::method)
                .column("PATH", HttpRoute::path)
                .column("FUNCTION", HttpRoute::function)
                .column(
                        "FORMAT",
                        route ->
                                route.format()
                                        + (route.isStreamed() ? " streamed" : "")
                                        + (route.stickyKey() == null
                                                ? ""
                                                : ", key " + route.stickyKey())
                                        + (route.tenantId() == null
                                                ? ""
                                                : ", tenant ID " + route.tenantId()))
                .column("ACCESS", route -> PlainText.printable(route.authorizer().toString()))
                .column(
                        "CORS ORIGINS",
                        route ->
                                route.cors() == null
                                        ? "-"
                                        : String.join(",", route.cors().origins()))
                .print(out);
    }

    Map<String, Object> json() {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("tenant", tenant);
        report.put("name", site.name());
        report.put("url", url);
        report.put("application", site.application());
        report.put("api", site.api().toString());
        report.put("hosts", site.hosts());
        report.put("routes", site.routes().stream().map(SiteReport::json).toList());
        return report;
    }

    static Map<String, Object> json(final HttpRoute route) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("method", route.method());
        report.put("path", route.path());
        report.put("function", route.function());
        report.put("format", route.format().toString());
        report.put("authorizer", SiteJson.of(route.authorizer()));
        report.put("cors", route.cors() == null ? null : route.cors().toJson());
        report.put("streamed", route.isStreamed());
        if (route.stickyKey() != null) {
            report.put("key", route.stickyKey().toString());
        }
        if (route.tenantId() != null) {
            report.put("tenantId", route.tenantId().toString());
        }
        return report;
    }
}
