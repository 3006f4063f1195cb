package io.berth.proof.command;

import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Choices;
import io.berth.ops.output.Machine;
import io.berth.ops.output.TextTable;
import io.berth.proof.balance.BalanceBench;
import io.berth.proof.balance.Comparison;
import io.berth.proof.balance.Host;
import io.berth.proof.balance.Part;
import io.berth.proof.partition.NetworkNamespaces;
import io.berth.text.PlainText;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench balance}. */
@Command(
        name = "balance",
        description = {
            "Measures load balancing over HTTP, in turns with HAProxy (leastconn) and nginx.",
            "It starts local clusters with default settings, and prints medians, ratios and their targets. It needs Linux, two CPUs, "
                    + "wrk, haproxy, nginx, node and python3. Exits with 1 when a call fails. Nothing else should run on the machine meanwhile."
        })
final class BenchBalanceCommand extends ReportingCommand {
    @Option(
            names = "--only",
            paramLabel = "A,B,…",
            description =
                    "Only these parts: haproxy, nginx, separate, other-host, bursts, long-calls, mix, unequal, front-ends, open-loop (default: all, but other-host only for root).")
    private String only;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description =
                    "Measured rounds of each case, 1 to 100; intervals need 5 (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--turn",
            paramLabel = "TIME",
            defaultValue = "3s",
            description =
                    "Length of a turn, in whole seconds from 1s to 60s; warm-ups grow with it (default: ${DEFAULT-VALUE}).")
    private Duration turn;

    @Override
    protected void execute() {
        Checks.range("--rounds", rounds, 1, 100);
        checkTurn(turn);
        final List<Part> parts = only == null ? defaultParts() : Benchmarks.parts(Part.class, only);
        final Host host = Host.local();
        host.obstacle(parts)
                .ifPresent(
                        obstacle -> {
                            throw new UserError(obstacle);
                        });

        final BalanceBench.Report report =
                Benchmarks.measure(
                        output,
                        steps -> new BalanceBench(host, rounds, (int) turn.toSeconds(), steps),
                        bench -> bench.run(parts));
        print(report.comparisons());
        final Map<String, Object> json = new LinkedHashMap<>();
        json.put("machine", Machine.describe());
        json.put("rounds", rounds);
        json.put("turnMs", turn.toMillis());
        json.put("targets", report.comparisons().stream().map(Comparison::toMap).toList());
        json.put("failures", report.failures());
        writeJson(json);
        if (!report.failures().isEmpty()) {
            throw new Failure("calls failed: " + String.join("; ", report.failures()));
        }
    }

    private static List<Part> defaultParts() {
        final boolean hasNamespaces = NetworkNamespaces.unavailable().isEmpty();
        return Choices.of(Part.class).stream()
                .filter(part -> hasNamespaces || part != Part.OTHER_HOST)
                .toList();
    }

    private void print(final List<Comparison> comparisons) {
        out.println("machine: " + Machine.describe());
        out.printf(
                "rounds: %d, turns of %d s; figures are medians, and a ratio is the median of the rounds' ratios%n",
                rounds, turn.toSeconds());
        TextTable.of(comparisons)
                .column("part", one -> Choices.nameOf(one.part()))
                .column("case", Comparison::name)
                .column("figure", Comparison::unit)
                .column("Berth", one -> PlainText.number(one.berth()))
                .column("against", Comparison::against)
                .column("", one -> PlainText.number(one.reference()))
                .column(
                        "ratio",
                        one -> one.interval() == null ? one.ratioText() : one.interval().text())
                .column("target", one -> one.bound().text())
                .column("", one -> one.isMet() ? "met" : "MISSED")
                .print(out);
        out.printf(
                "%d of %d targets are met%n",
                comparisons.stream().filter(Comparison::isMet).count(), comparisons.size());
    }

    static void checkTurn(final Duration turn) {
        Checks.check(
                turn.getNano() == 0 && turn.toSeconds() >= 1 && turn.toSeconds() <= 60,
                "--turn must be whole seconds from 1s to 60s");
    }
}
