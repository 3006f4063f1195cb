package io.berth.events.member;

import io.berth.control.ControlRequest;
import io.berth.events.Outcome;
import io.berth.events.state.Command;
import io.berth.events.usage.UsageReport;
import io.berth.events.wire.Operation;
import io.berth.wire.Grant;
import java.io.IOException;
import java.util.List;

/** The routes of the usage history. */
final class UsageRoutes {
    private final LeaderRoutes routes;

    UsageRoutes(final LeaderRoutes routes) {
        this.routes = routes;
    }

    void add() {
        routes.add(Operation.REPORT_USAGE, this::report);
        routes.add(
                Operation.USAGE,
                request -> {
                    final String tenant = LeaderRoutes.ownTenant(request);
                    final long fromMs = request.number("from");
                    final long toMs = request.number("to");
                    final String cursor = request.parameter("cursor");
                    return routes.look(
                            leader -> leader.view.usage().read(tenant, fromMs, toMs, cursor));
                });
        routes.add(
                Operation.USAGE_GAPS,
                request -> {
                    LeaderRoutes.ownTenant(request);
                    final long fromMs = request.number("from");
                    final long toMs = request.number("to");
                    return routes.look(
                            leader ->
                                    leader.view
                                            .usage()
                                            .gaps(fromMs, toMs, leader.clock().wallMs()));
                });
    }

    /**
     * A front end reports under its key's name, and only for that key's tenants. Other totals are
     * dropped, because a refusal would hold up all its usage once its key has lost a tenant.
     */
    private static UsageReport admitted(final ControlRequest request) throws IOException {
        final UsageReport report = LeaderRoutes.body(request, UsageReport.class);
        final Grant key = request.grant();
        if (key == null || !key.isFrontEnd()) {
            request.requireWorker(report.worker());
            return report;
        }
        return new UsageReport(
                report.meter(),
                key.name(),
                report.hourMs(),
                report.takenMs(),
                report.end(),
                report.totals().stream().filter(total -> key.covers(total.tenant())).toList());
    }

    private List<Outcome> report(final ControlRequest request) throws IOException {
        final UsageReport report = admitted(request);
        final List<Outcome> outcomes = routes.change(List.of(new Command.ReportUsage(report)));
        if (outcomes.contains(Outcome.CONFLICT)) {
            throw new IllegalArgumentException(
                    "the report is more than 48 hours from the store's time; check the hosts' clocks");
        }
        return outcomes;
    }
}
