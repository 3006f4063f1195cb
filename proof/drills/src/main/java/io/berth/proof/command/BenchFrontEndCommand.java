package io.berth.proof.command;

import io.berth.bench.Target;
import io.berth.ops.CheckFailed;
import io.berth.ops.command.Checks;
import io.berth.ops.command.Cleanup;
import io.berth.ops.command.ReportingCommand;
import io.berth.ops.output.Errors;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.front.FrontEndBench;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench front-end}. */
@Command(
        name = "front-end",
        description = {
            "Measures a front end: what HTTP adds to a call, calls a second over 64 connections, memory with 2,000.",
            "It starts three nodes, a worker, a front end and a bare server of the same HTTP library. It needs the program wrk."
        })
final class BenchFrontEndCommand extends ReportingCommand {
    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description =
                    "Number of rounds, 5 to 1000; each loads every server for 1 s (default:"
                            + " ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warm-up",
            paramLabel = "TIME",
            defaultValue = "25s",
            description = "Warm-up time for each server (default: ${DEFAULT-VALUE}).")
    private Duration warmUp;

    @Option(
            names = "--serverless",
            paramLabel = "DIR",
            description =
                    "Also compare a Node function on Berth and on serverless-offline. First run"
                            + " 'npm install serverless@3 serverless-offline@13' in DIR.")
    private Path serverless;

    @Override
    protected void execute() {
        Checks.range("--rounds", rounds, 5, 1_000);
        Checks.range("--warm-up in seconds", warmUp.toSeconds(), 1, 600);
        final ProgressLine progress = output.progress();
        final FrontEndBench bench =
                new FrontEndBench(rounds, (int) warmUp.toSeconds(), serverless, progress::update);
        final List<Target> targets;
        try (Cleanup cleanup = new Cleanup("berth-end-bench", bench::close)) {
            targets = bench.run();
        } catch (final IOException ex) {
            throw new CheckFailed(Errors.reason(ex), ex);
        } finally {
            progress.clear();
        }
        out.println("machine: " + Machine.describe());
        BenchHeartCommand.print(targets, out);
        writeJson(
                Map.of(
                        "machine",
                        Machine.describe(),
                        "targets",
                        targets.stream().map(Target::toMap).toList()));
    }
}
