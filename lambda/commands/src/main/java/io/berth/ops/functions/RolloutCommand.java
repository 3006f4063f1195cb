package io.berth.ops.functions;

import io.berth.catalog.AliasEditor;
import io.berth.client.ClusterHandle;
import io.berth.client.FunctionVersions;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Failure;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ConnectOptions;
import io.berth.ops.cli.FunctionOptions;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.command.VersionText;
import io.berth.rollout.Rollout;
import io.berth.rollout.RolloutPlan;
import io.berth.rollout.RolloutRule;
import io.berth.text.PlainText;
import io.berth.wire.Qualifier;
import io.berth.wire.Route;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code berth functions rollout}. */
@Command(
        name = "rollout",
        description = {
            "Shifts an alias to a published version in steps, and rolls back if that version fails more often or is slower than the old one.",
            "Ctrl-C and SIGTERM roll back too. If the command is killed or cannot reach the cluster, the alias keeps the weights of the current step. Exits with 1 unless the version gets all calls."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  berth functions rollout hello --alias live --to 2",
            "  berth functions rollout shop/cart --alias live --to 7 --steps 1,10,50 --step-time 5m"
        })
public final class RolloutCommand extends ReportingCommand {
    private static final Duration USUAL_STEP_TIME = Duration.ofMinutes(1);
    private static final Duration SHORTEST_STEP_TIME = Duration.ofSeconds(2);
    private static final int MAX_SLOWDOWN = 1_000_000;

    @Mixin private FunctionOptions function;

    @Option(
            names = "--alias",
            required = true,
            paramLabel = "ALIAS",
            description = "The alias to shift.")
    private String alias;

    @Option(
            names = "--to",
            required = true,
            paramLabel = "VERSION",
            description = "The published version that is to get all calls.")
    private String to;

    @Option(
            names = "--steps",
            paramLabel = "PERCENT,…",
            defaultValue = "5,25,50",
            description =
                    "The new version's share in each step before it gets all calls (default: ${DEFAULT-VALUE}).")
    private String steps;

    @Option(
            names = "--step-time",
            paramLabel = "DURATION",
            description =
                    "Shortest duration of a step (default: 1m, or twice the new version's timeout if that is longer).")
    private Duration stepTime;

    @Option(
            names = "--max-wait",
            paramLabel = "DURATION",
            defaultValue = "30m",
            description =
                    "How much longer a step waits for enough calls before it rolls back (default: ${DEFAULT-VALUE}).")
    private Duration maxWait;

    @Option(
            names = "--error-margin",
            paramLabel = "PERCENT",
            defaultValue = "2",
            description =
                    "Percentage points by which the error rate may rise. Half the margin needs twice the calls or more (default: ${DEFAULT-VALUE}).")
    private String errorMargin;

    @Option(
            names = "--slowdown",
            paramLabel = "FACTOR",
            defaultValue = "2",
            description =
                    "A call is slow if it takes this many times the old version's 95th percentile (default: ${DEFAULT-VALUE}).")
    private double slowdown;

    @Mixin private ConnectOptions connection;

    private int newVersion;
    private List<Integer> weights;
    private RolloutRule rule;

    @Override
    protected void execute() {
        check();
        nameCell(connection.name());
        function.resolve(connection);
        final ClusterHandle handle = connection.handle();
        try (ConnectedCluster cluster =
                new ConnectedCluster(
                        () -> AdminSession.connect(handle, connection.timeout()),
                        connection.anyNode(),
                        function.tenant(),
                        function.name())) {
            final FunctionVersions read = cluster.versions();
            final RolloutPlan plan = plan(cluster, read);
            final RolloutText text = new RolloutText(read, plan, out);
            if (plan.oldVersion() == newVersion) {
                writeJson(
                        text.end(
                                new Rollout.Result(
                                        Rollout.Outcome.PROMOTED,
                                        "",
                                        List.of(Route.to(newVersion)),
                                        List.of())));
            } else if (!run(new Rollout(cluster, read, plan, text), text)) {
                throw new Failure("version " + newVersion + " was not promoted");
            }
        }
    }

    private void check() {
        VersionText.checkAlias(alias);
        Checks.check(
                to.strip().matches("(?i)v?[1-9][0-9]{0,8}"),
                "--to must be the number of a published version: see 'berth functions versions'");
        newVersion = VersionText.route(List.of(to)).version();
        final List<Integer> given =
                Stream.of(steps.strip().split("[\\s,]+"))
                        .map(step -> VersionText.weight("--steps", step))
                        .toList();
        weights = given.stream().filter(weight -> weight < Route.ALL).toList();
        Checks.check(
                !weights.isEmpty() && given.equals(given.stream().distinct().sorted().toList()),
                "--steps must rise and start below 100, as in 5,25,50");
        Checks.check(
                stepTime == null || stepTime.compareTo(SHORTEST_STEP_TIME) >= 0,
                "--step-time is at least 2s");
        Checks.check(
                slowdown >= 1 && slowdown <= MAX_SLOWDOWN, "--slowdown is 1 to " + MAX_SLOWDOWN);
        final int margin = VersionText.weight("--error-margin", errorMargin);
        Checks.check(margin <= Route.ALL / 2, "--error-margin is at most 50");
        rule = new RolloutRule((double) margin / Route.ALL, slowdown);
    }

    private RolloutPlan plan(final ConnectedCluster cluster, final FunctionVersions read) {
        if (!read.exists()) {
            throw new Failure(
                    AdminSession.noFunction(read.tenant(), read.name())
                            + (read.name().contains(":")
                                    ? ": give its name without an alias or version"
                                    : ""));
        }
        AliasEditor.find(read, Qualifier.nameOf(newVersion));
        final Route route = AliasEditor.find(read, alias).route();
        if (route.version() == 0 || route.secondVersion() != 0 && !route.names(newVersion)) {
            throw new Failure(
                    VersionText.line(read, alias)
                            + ": first point it at one published version with 'berth functions alias'");
        }
        final int oldVersion =
                route.version() == newVersion && route.secondVersion() != 0
                        ? route.secondVersion()
                        : route.version();

        // A call that hangs counts only when it times out, so a step must outlast the timeout.
        final Duration timeout = cluster.timeoutOf(read, newVersion);
        if (stepTime == null) {
            stepTime = Collections.max(List.of(USUAL_STEP_TIME, timeout.multipliedBy(2)));
        } else if (stepTime.compareTo(timeout) < 0) {
            output.tell(
                    "berth: --step-time is shorter than the timeout of "
                            + PlainText.duration(timeout)
                            + ", so calls that hang may go unnoticed");
        }
        return new RolloutPlan(alias, oldVersion, newVersion, weights, stepTime, maxWait, rule);
    }

    /** On a signal, the JVM waits until this thread has rolled back and reported. */
    private boolean run(final Rollout rollout, final RolloutText text) {
        final CompletableFuture<Void> reported = new CompletableFuture<>();
        final Cleanup onSignal =
                new Cleanup(
                        "berth-rollout-shutdown",
                        () -> {
                            rollout.interrupt();
                            reported.join();
                        });
        try {
            text.begin();
            final Rollout.Result result = rollout.run();
            writeJson(text.end(result));
            return result.outcome() == Rollout.Outcome.PROMOTED;
        } finally {
            reported.complete(null);
            onSignal.close();
        }
    }
}
