package io.berth.events.member;

import io.berth.control.ControlRequest;
import io.berth.events.Outcome;
import io.berth.events.state.Command;
import io.berth.events.usage.UsageReport;
import io.berth.events.wire.Operation;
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

    private List<Outcome> report(final ControlRequest request) throws IOException {
        final UsageReport report = LeaderRoutes.body(request, UsageReport.class);
        request.requireWorker(report.worker());
        final List<Outcome> outcomes = routes.change(List.of(new Command.ReportUsage(report)));
        if (outcomes.contains(Outcome.CONFLICT)) {
            throw new IllegalArgumentException(
                    "the report is more than 48 hours from the store's time; check the hosts' clocks");
        }
        return outcomes;
    }
}
