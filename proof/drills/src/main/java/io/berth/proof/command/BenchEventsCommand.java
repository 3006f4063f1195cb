package io.berth.proof.command;

import io.berth.ops.cli.Checks;
import io.berth.proof.events.EventBench;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench events}. */
@Command(
        name = "events",
        description = {
            "Measures the event store: events of 2 kB a second, the time of one event, and its effect on synchronous calls.",
            "It starts three nodes, three event store members, a worker and a front end. It needs Python."
        })
final class BenchEventsCommand extends BenchInTurnsCommand {
    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "7",
            description = "Number of rounds, 5 to 100 (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            defaultValue = "20s",
            description = "Warm-up time for each load (default: ${DEFAULT-VALUE}).")
    private Duration warmUp;

    @Option(
            names = "--backlog",
            paramLabel = "N",
            defaultValue = "0",
            description =
                    "Instead, compare an empty store with one in which N events wait. Each needs 9 kB in the temporary directory.")
    private int backlog;

    @Option(
            names = "--sqs",
            paramLabel = "URL",
            description =
                    "Also send to a temporary queue on this SQS-compatible server, which must need no login.")
    private String sqs;

    @Option(
            names = "--kafka",
            paramLabel = "HOST:PORT",
            description =
                    "Also send to the topic berth-bench on this Kafka cluster, which keeps the records.")
    private String kafka;

    @Override
    protected void execute() {
        Checks.range("--rounds", rounds, 5, 100);
        Checks.range("--backlog", backlog, 0, 100_000_000);
        measure(
                steps ->
                        new EventBench(
                                new EventBench.Settings(rounds, warmUp, backlog, sqs, kafka),
                                steps),
                EventBench::run);
    }
}
