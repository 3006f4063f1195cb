package io.berth.ops.apps;

import io.berth.ops.cli.Checks;
import java.time.Duration;
import picocli.CommandLine.Option;

/** The options that decide how carefully a release gets its traffic. */
final class Safeguards {
    private static final Duration SHORTEST_STEP_TIME = Duration.ofSeconds(2);

    @Option(
            names = "--no-start-check",
            description = "Do not start the changed functions before they get traffic.")
    boolean skipsStartCheck;

    @Option(
            names = "--no-rollout",
            description =
                    "Move all traffic at once, whatever the template's DeploymentPreference says. --watch implies this.")
    boolean skipsRollouts;

    @Option(
            names = "--step-time",
            paramLabel = "DURATION",
            description =
                    "The duration of each step of a rollout (default: from the DeploymentPreference).")
    Duration stepTime;

    void check() {
        Checks.check(
                stepTime == null || stepTime.compareTo(SHORTEST_STEP_TIME) >= 0,
                "--step-time is at least 2s");
    }
}
