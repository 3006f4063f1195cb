package io.berth.ops.functions;

import io.berth.client.FunctionVersions;
import io.berth.control.activity.CallStats;
import io.berth.control.requests.HttpStats;
import io.berth.ops.command.VersionText;
import io.berth.rollout.Comparison;
import io.berth.rollout.Rollout;
import io.berth.rollout.RolloutPlan;
import io.berth.text.PlainText;
import io.berth.wire.Drafts;
import io.berth.wire.Route;
import java.io.PrintStream;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints the progress of a rollout, and builds its report. */
public final class RolloutText implements Rollout.Listener {
    private static final double QUANTILE = 0.95;

    private final FunctionVersions function;
    private final RolloutPlan plan;
    private final PrintStream out;

    public RolloutText(
            final FunctionVersions function, final RolloutPlan plan, final PrintStream out) {
        this.function = function;
        this.plan = plan;
        this.out = out;
    }

    void begin() {
        out.printf(
                "rolling %s from version %s to %s, in steps of at least %s%n",
                title(), plan.oldVersion(), plan.newVersion(), PlainText.duration(plan.stepTime()));
        out.println(
                "Ctrl-C rolls back. If this command is killed, the weights stay as they are; "
                        + remedy());
    }

    @Override
    public void onShift(final Route route) {
        if (route.secondVersion() != 0) {
            out.println(title() + " goes to version " + VersionText.of(route));
        }
    }

    @Override
    public void onStepEnd(final Rollout.Step step) {
        out.println(
                line(plan.oldVersion(), step.figures().before())
                        + ending(step.figures().ofOld().http()));
        out.println(
                line(plan.newVersion(), step.figures().after())
                        + ending(step.figures().ofNew().http()));
    }

    @Override
    public void onWarning(final String warning) {
        out.println("warning: " + PlainText.printable(warning));
    }

    private static String ending(final HttpStats http) {
        return http.requests() == 0
                ? ""
                : "; %s HTTP requests, %s with 4xx, %s with 5xx, p95 %s ms"
                        .formatted(
                                http.requests(),
                                http.clientErrors(),
                                http.serverErrors(),
                                PlainText.number(p95Ms(http.asCalls())));
    }

    private static String line(final int version, final CallStats stats) {
        return "  version %s: %s calls, %s failed%s"
                .formatted(
                        version,
                        Comparison.calls(stats),
                        Comparison.failures(stats),
                        stats.invocations() == 0
                                ? ""
                                : ", p95 " + PlainText.number(p95Ms(stats)) + " ms");
    }

    /** Prints the outcome and the state of the alias, and returns the report. */
    public Map<String, Object> end(final Rollout.Result result) {
        final String state =
                result.routes().isEmpty()
                        ? title() + " was deleted"
                        : result.routes().stream()
                                .map(VersionText::of)
                                .collect(
                                        Collectors.joining(
                                                ", or to ", title() + " goes to version ", ""));
        final String reason = PlainText.printable(result.reason());
        out.println(
                switch (result.outcome()) {
                    case PROMOTED -> "promoted: " + state;
                    case ROLLED_BACK ->
                            "rolled back version %s: %s%n%s"
                                    .formatted(plan.newVersion(), reason, state);
                    case ABANDONED -> "stopped: %s%n%s".formatted(reason, state);
                    case STRANDED -> "stopped: %s%n%s; %s".formatted(reason, state, remedy());
                });

        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("tenant", function.tenant());
        report.put("name", function.name());
        report.put("alias", plan.alias());
        report.put("from", plan.oldVersion());
        report.put("to", plan.newVersion());
        report.put("outcome", result.outcome());
        report.put("reason", result.reason().isEmpty() ? null : result.reason());
        report.put("routes", result.routes().stream().map(Drafts::values).toList());
        report.put("steps", result.steps().stream().map(RolloutText::report).toList());
        return report;
    }

    private static Map<String, Object> report(final Rollout.Step step) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("percent", step.weight() * 100.0 / Route.ALL);
        report.put("passed", step.passed());
        report.put("tookMs", step.took().toMillis());
        report.put("old", report(step.figures().before(), step.figures().ofOld().http()));
        report.put("new", report(step.figures().after(), step.figures().ofNew().http()));
        return report;
    }

    private static Map<String, Object> report(final CallStats stats, final HttpStats http) {
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("calls", Comparison.calls(stats));
        report.put("failed", Comparison.failures(stats));
        report.put("coldStarts", stats.coldStarts());
        report.put("p95Ms", stats.invocations() == 0 ? null : p95Ms(stats));
        report.put("httpRequests", http.requests());
        report.put("http4xx", http.clientErrors());
        report.put("http5xx", http.serverErrors());
        report.put("httpP95Ms", http.requests() == 0 ? null : p95Ms(http.asCalls()));
        return report;
    }

    private static double p95Ms(final CallStats stats) {
        return stats.quantileNs(QUANTILE) / 1e6;
    }

    private String title() {
        return function.tenant() + '/' + function.name() + ':' + plan.alias();
    }

    private String remedy() {
        return "to roll back, run 'berth functions rollback "
                + title()
                + " --to "
                + plan.oldVersion()
                + "'";
    }
}
