package io.berth.proof.command;

import io.berth.ops.cli.Checks;
import io.berth.proof.servers.ServersBench;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code berth bench servers}. */
@Command(
        name = "servers",
        description = {
            "Compares attached servers and pools with HAProxy and nginx, or measures sticky keys.",
            "It starts three nodes, up to two workers and up to six front ends. It needs the programs haproxy, nginx, node and wrk."
        })
final class BenchServersCommand extends BenchInTurnsCommand {
    @Parameters(
            paramLabel = "PART",
            description =
                    "queue: 16 servers with one slot each, beside HAProxy. wire: two empty servers, beside HAProxy and nginx. keys: the caches of 16 sandboxes."
                            + " Beside HAProxy, teams: priorities, weights and limits. prefixes: the caches of model servers. models: the cost of routing by a body.")
    private ServersBench.Part part;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description =
                    "How long to measure, 1s to 1h (default: 5m for queue, 3m for teams and prefixes, and otherwise 1m).")
    private Duration duration;

    @Override
    protected void execute() {
        final Duration usual =
                Duration.ofMinutes(
                        switch (part) {
                            case QUEUE -> 5;
                            case TEAMS, PREFIXES -> 3;
                            default -> 1;
                        });
        final Duration time = duration == null ? usual : duration;
        Checks.range("--duration in seconds", time.toSeconds(), 1, 3_600);
        measure(ServersBench::new, bench -> bench.run(part, time));
    }
}
