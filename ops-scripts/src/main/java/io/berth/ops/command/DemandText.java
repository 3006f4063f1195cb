package io.berth.ops.command;

import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.node.control.TenantRoute;
import io.berth.placement.view.FunctionDemand;
import io.berth.text.PlainText;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Shows a function's demand, the slots that it should have, and what caps them. */
final class DemandText {
    private static final int LIMIT_MS = 1_000;

    private record Response(List<FunctionDemand> demand) {}

    private DemandText() {}

    /** Prints the demand and adds it to the report, if the function has any. */
    static void add(
            final AnyNode nodes,
            final String tenant,
            final String function,
            final Map<String, Object> report,
            final PrintStream out) {
        final List<FunctionDemand> demand;
        try {
            demand =
                    ControlJson.read(
                                    nodes.ask(
                                            ControlChannel.request(
                                                    TenantRoute.PATH,
                                                    "tenant",
                                                    tenant,
                                                    "function",
                                                    function),
                                            null,
                                            LIMIT_MS),
                                    Response.class)
                            .demand();
        } catch (final IOException unavailable) {
            // A caller's key may not ask, and TCP may be closed.
            return;
        }
        if (!demand.isEmpty()) {
            out.printf("%nDemand%n");
            demand.forEach(one -> out.println("  " + PlainText.printable(line(one))));
            if (demand.stream().anyMatch(one -> one.backlog() > 0)) {
                out.println(
                        "  Most waiting calls are in front ends or clients, so the figures above omit them.");
            }
            report.put("demand", demand);
        }
    }

    static String line(final FunctionDemand demand) {
        final String cap =
                switch (demand.cappedBy()) {
                    case NONE -> "";
                    case NO_CPU -> "its share of the CPU";
                    case FUNCTION_CONCURRENCY -> "its reserved concurrency";
                    case TENANT_CONCURRENCY, UNRESERVED_CONCURRENCY ->
                            "its tenant's concurrency limit";
                    case TENANT_MEMORY -> "its tenant's memory quota";
                    case NO_CAPACITY, FAIR_SHARE -> "the workers' memory";
                    default -> demand.cappedBy().name();
                };
        return String.format(
                Locale.ROOT,
                "%s: %d calls/s need %.2f cores; %d running, %d waiting; slots: %d%s",
                demand.name(),
                demand.callsPerSecond(),
                demand.millicores() / 1e3,
                demand.running(),
                demand.backlog(),
                demand.slots(),
                cap.isEmpty() ? "" : " of " + demand.wantedSlots() + " wanted, capped by " + cap);
    }
}
