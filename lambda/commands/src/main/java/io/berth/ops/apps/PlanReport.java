package io.berth.ops.apps;

import io.berth.deploy.AliasRollouts;
import io.berth.deploy.Plan;
import io.berth.templates.Application;
import io.berth.templates.TrafficShift;
import io.berth.text.PlainText;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Prints the sections of a deployment's plan, and the verdict that follows from them. */
record PlanReport(AppReport report, Application application, Plan plan, CodePacks packs) {
    static final String NOTHING = "the template defines nothing that Berth can deploy";

    /**
     * @param unchecked what only a deployment can find out, or null unless this is a dry run.
     */
    void print(final String tenant, final Safeguards safeguards, final List<String> unchecked) {
        report.json.put("compared", plan.cluster != null);
        report.changes(plan);
        report.section("Builds", packs.builds());
        report.json.put("builds", packs.builds());
        if (!safeguards.skipsRollouts) {
            report.section(
                    "Rollouts (--step-time shortens them, and --no-rollout skips them)",
                    plan.moves().stream().map(move -> lineOf(move, safeguards.stepTime)).toList());
        }
        report.routes(plan.wanted);
        report.omissions(
                Stream.concat(application.omissions().stream(), plan.omissions().stream())
                        .toList());
        report.missing(application.missing());
        report.missingSecrets(tenant, plan);
        report.section("Code that is not ready", packs.problems());
        // While values are missing, their placeholders would show up as obstacles.
        report.obstacles(application.missing().isEmpty() ? plan.obstacles() : List.of());
        if (unchecked != null) {
            report.section("Not checked", unchecked);
            report.json.put("unchecked", unchecked);
        }
        report.json.put("codeProblems", packs.problems());
        report.json.put("warnings", packs.warnings());
    }

    private static String lineOf(final AliasRollouts.Move move, final Duration stepTime) {
        final TrafficShift shift = move.shift();
        return "%s:%s: %s of the calls for %s%s, then all"
                .formatted(
                        move.function(),
                        move.alias(),
                        shift.percents().stream()
                                .map(percent -> percent + "%")
                                .collect(Collectors.joining(", ")),
                        PlainText.duration(stepTime == null ? shift.stepTime() : stepTime),
                        shift.percents().size() > 1 ? " each" : "");
    }

    /** {@code isDeployed} says whether the application has a release, which may be emptied. */
    void printVerdict(final boolean isDeployed) {
        final boolean hasNoFault =
                application.missing().isEmpty()
                        && packs.problems().isEmpty()
                        && plan.obstacles().isEmpty();
        final boolean isEmpty = plan.changes().isEmpty() && !isDeployed;
        final boolean isDeployable = hasNoFault && !isEmpty;
        final boolean isComplete =
                isDeployable && application.isComplete() && plan.omissions().isEmpty();
        report.json.put("complete", isComplete);
        report.json.put("deployable", isDeployable);
        report.line("");
        if (isEmpty && plan.obstacles().isEmpty()) {
            report.line("The plan cannot be deployed: " + NOTHING + '.');
        } else if (!isDeployable) {
            report.line("The plan is not complete, and cannot be deployed as it is.");
        } else if (!isComplete) {
            report.line(
                    "The plan is not complete: it can be deployed, but without what is left out.");
        } else if (!packs.warnings().isEmpty()) {
            report.line("The plan can be deployed, but its code may not work: see the warnings.");
        } else {
            report.line("The plan is complete.");
        }
    }
}
