package io.berth.proof.command;

import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.output.Choices;
import io.berth.programs.Subprocess;
import io.berth.proof.links.CallsPart;
import io.berth.proof.links.DecisionPart;
import io.berth.proof.links.FailoverPart;
import io.berth.proof.links.LinksBench;
import io.berth.proof.links.LossPart;
import io.berth.proof.links.Turns;
import io.berth.proof.partition.NetworkNamespaces;
import io.berth.proof.partition.RandomLoss;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code berth bench links}. */
@Command(
        name = "links",
        description = {
            "Compares a cluster that uses links with one that uses UDP.",
            "Both require TLS for control requests. The parts calls and loss need root for network namespaces; calls also needs node and wrk, and loss needs iptables. Run it on an otherwise idle machine."
        })
final class BenchLinksCommand extends BenchInTurnsCommand {
    private static final List<String> OPTIONS =
            List.of("--rounds", "--turn", "--warm-up", "--rate", "--duration");

    private enum Part {
        DECISION("--rounds", "--turn", "--warm-up", "--rate"),
        FAIL_OVER("--rounds"),
        CALLS("--rounds", "--turn", "--warm-up"),
        LOSS("--duration");

        private final List<String> options;

        Part(final String... options) {
            this.options = List.of(options);
        }
    }

    @Parameters(
            paramLabel = "PART",
            description =
                    "decision: the latency of a logged decision. fail-over: the gap after a killed leader. calls: HTTP calls to a worker on another host. loss: elections while packets between the nodes are lost.")
    private String name;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "15",
            description =
                    "Measured rounds of each case, 5 to 1000; not for loss (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--turn",
            paramLabel = "TIME",
            defaultValue = "2s",
            description =
                    "For decision and calls: length of a turn, in whole seconds from 1s to 60s (default: ${DEFAULT-VALUE}).")
    private Duration turn;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            defaultValue = "60s",
            description =
                    "For decision and calls: each cluster's first time under load, which decision discards and calls reports separately (default: ${DEFAULT-VALUE}).")
    private Duration warmUp;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "2000",
            description =
                    "For decision: the higher rate, 201 to 10000 calls/s (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            defaultValue = "10m",
            description =
                    "For loss: how long packets are lost, 1s to 1h (default: ${DEFAULT-VALUE}).")
    private Duration duration;

    @Spec private CommandSpec links;

    @Override
    protected void execute() {
        final Part part =
                Choices.find(Part.class, name)
                        .orElseThrow(
                                () ->
                                        new UserError(
                                                "there is no part '%s'; choose %s"
                                                        .formatted(
                                                                name, Choices.either(Part.class))));
        for (final String option : OPTIONS) {
            Checks.check(
                    part.options.contains(option)
                            || !links.commandLine().getParseResult().hasMatchedOption(option),
                    "%s does not apply to %s, which takes %s"
                            .formatted(option, name, String.join(", ", part.options)));
        }
        checkTurns(rounds, warmUp);
        BenchBalanceCommand.checkTurn(turn);
        Checks.range("--rate", rate, LinksBench.LOW_RATE + 1, 10_000);
        Checks.range("--duration in seconds", duration.toSeconds(), 1, 3_600);
        obstacle(part)
                .ifPresent(
                        why -> {
                            throw new UserError("cannot measure " + name + " here: " + why);
                        });
        measure(steps -> create(part, steps), LinksBench::run);
    }

    private static Optional<String> obstacle(final Part part) {
        return switch (part) {
            case CALLS ->
                    NetworkNamespaces.unavailable()
                            .or(
                                    () ->
                                            Stream.of("node", "wrk")
                                                    .filter(
                                                            program ->
                                                                    Subprocess.find(
                                                                                    System.getenv(
                                                                                            "PATH"),
                                                                                    program)
                                                                            .findAny()
                                                                            .isEmpty())
                                                    .map(
                                                            program ->
                                                                    "the program "
                                                                            + program
                                                                            + " is not installed")
                                                    .findFirst());
            case LOSS -> RandomLoss.unavailable();
            case DECISION, FAIL_OVER -> Optional.empty();
        };
    }

    private LinksBench create(final Part part, final Consumer<String> steps) {
        final Turns turns = new Turns(rounds, turn, warmUp);
        return switch (part) {
            case DECISION -> new DecisionPart(turns, rate, steps);
            case FAIL_OVER -> new FailoverPart(rounds, output.progress());
            case CALLS -> new CallsPart(turns, steps);
            case LOSS -> new LossPart(duration, output.progress());
        };
    }
}
