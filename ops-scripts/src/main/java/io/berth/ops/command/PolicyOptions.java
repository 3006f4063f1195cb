package io.berth.ops.command;

import io.berth.client.PolicySettings;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.MegabytesConverter;
import io.berth.ops.output.Choices;
import io.berth.schemas.protocol.KeepAlivePolicy;
import io.berth.schemas.protocol.PlacementPolicy;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Option;

/** The options of {@code berth policy set} for placement and scheduling. */
public final class PolicyOptions extends SettingOptions {
    private static final Duration SHORTEST = Duration.ofMillis(1);
    private static final Duration LONGEST_PERIOD = Duration.ofHours(1);

    @Option(
            names = "--placement",
            paramLabel = "P",
            completionCandidates = Placements.class,
            description = "How a worker is chosen for a new sandbox: ${COMPLETION-CANDIDATES}.")
    private String placement;

    @Option(
            names = "--keep-alive",
            paramLabel = "K",
            completionCandidates = KeepAlives.class,
            description = "How long idle sandboxes are kept: ${COMPLETION-CANDIDATES}.")
    private String keepAlive;

    @Option(
            names = "--best-of",
            paramLabel = "K",
            description = "Number of workers to compare when placing a new sandbox, 1 to 64.")
    private Integer bestOf;

    @Option(
            names = "--high-load",
            paramLabel = "PERMILLE",
            description =
                    "For hybrid placement: the cluster load above which the least loaded worker is preferred, 0 to 1000.")
    private Integer highLoad;

    @Option(
            names = "--unreserved-floor",
            paramLabel = "N",
            description = "The part of a tenant's concurrency that functions cannot reserve.")
    private Long unreservedFloor;

    @Option(
            names = "--scale-up",
            paramLabel = "N",
            description =
                    "Maximum number of sandboxes that a function may start per period, 1 to 1000000.")
    private Long scaleUp;

    @Option(
            names = "--scale-up-period",
            paramLabel = "DURATION",
            description = "The period of --scale-up, 1ms to 1h.")
    private Duration scaleUpPeriod;

    @Option(
            names = "--provision",
            paramLabel = "N",
            description =
                    "Maximum number of provisioned sandboxes started for a function per period, 1 to 1000000.")
    private Long provision;

    @Option(
            names = "--provision-period",
            paramLabel = "DURATION",
            description = "The period of --provision, 1ms to 1h.")
    private Duration provisionPeriod;

    @Option(
            names = "--quantum",
            paramLabel = "MB",
            converter = MegabytesConverter.OfLong.class,
            description =
                    "Freed memory that a tenant of weight 1 may take in each scheduling round, 1 to 1048576 MB.")
    private Long quantum;

    @Option(
            names = "--standing-queue",
            paramLabel = "DURATION",
            description =
                    "Serve a queue newest first once an invocation has waited in it for longer than this, 1ms to 24h.")
    private Duration standingQueue;

    @Option(
            names = "--suspect-after",
            paramLabel = "N",
            description =
                    "Number of consecutive failed sandbox starts after which a worker is suspect, 1 to 255.")
    private Integer suspectAfter;

    @Option(
            names = "--suspect-for",
            paramLabel = "DURATION",
            description = "How long a suspect worker is avoided, 1ms to 24h.")
    private Duration suspectFor;

    void check() {
        placement();
        keepAlive();
        Checks.range("--best-of", bestOf, 1, 64);
        Checks.range("--high-load", highLoad, 0, 1_000);
        Checks.range("--unreserved-floor", unreservedFloor, 0, Integer.MAX_VALUE);
        Checks.range("--scale-up", scaleUp, 1, 1_000_000);
        Checks.range("--provision", provision, 1, 1_000_000);
        Checks.range("--quantum", quantum, 1, 1 << 20);
        Checks.range("--suspect-after", suspectAfter, 1, 255);
        period("--scale-up-period", scaleUpPeriod, LONGEST_PERIOD, "1h");
        period("--provision-period", provisionPeriod, LONGEST_PERIOD, "1h");
        period("--standing-queue", standingQueue, Duration.ofHours(24), "24h");
        period("--suspect-for", suspectFor, Duration.ofHours(24), "24h");
    }

    private static void period(
            final String option,
            final Duration value,
            final Duration longest,
            final String longestText) {
        Checks.check(
                value == null || value.compareTo(SHORTEST) >= 0 && value.compareTo(longest) <= 0,
                option + " is 1ms to " + longestText);
    }

    private PlacementPolicy placement() {
        return choice("--placement", placement, PlacementPolicy.class);
    }

    private KeepAlivePolicy keepAlive() {
        return choice("--keep-alive", keepAlive, KeepAlivePolicy.class);
    }

    /** Returns the constant with this name, or null if the name is null. */
    private static <E extends Enum<E>> E choice(
            final String option, final String name, final Class<E> type) {
        return name == null
                ? null
                : Choices.find(type, name)
                        .orElseThrow(
                                () ->
                                        new UserError(
                                                String.format(
                                                        "%s is one of %s, not '%s'",
                                                        option, Choices.names(type), name)));
    }

    /** Returns the current settings with the given options applied. */
    PolicySettings changed(final PolicySettings now) {
        return now.with(
                s -> {
                    s.placement = given(placement(), s.placement);
                    s.keepAlive = given(keepAlive(), s.keepAlive);
                    s.bestOf = given(bestOf, s.bestOf);
                    s.highLoadPermille = given(highLoad, s.highLoadPermille);
                    s.unreservedFloor = given(unreservedFloor, s.unreservedFloor);
                    s.scaleUpSize = given(scaleUp, s.scaleUpSize);
                    s.scaleUpPeriodNs = ns(scaleUpPeriod, s.scaleUpPeriodNs);
                    s.provisionSize = given(provision, s.provisionSize);
                    s.provisionPeriodNs = ns(provisionPeriod, s.provisionPeriodNs);
                    s.quantumMb = given(quantum, s.quantumMb);
                    s.standingQueueNs = ns(standingQueue, s.standingQueueNs);
                    s.suspectFailures = given(suspectAfter, s.suspectFailures);
                    s.suspectNs = ns(suspectFor, s.suspectNs);
                });
    }

    /** The placement policies, as listed in the help. */
    public static final class Placements implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of(Choices.either(PlacementPolicy.class)).iterator();
        }
    }

    /** The keep-alive policies, as listed in the help. */
    public static final class KeepAlives implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return List.of(Choices.either(KeepAlivePolicy.class)).iterator();
        }
    }
}
