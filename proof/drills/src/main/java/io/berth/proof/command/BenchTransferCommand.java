package io.berth.proof.command;

import io.berth.bench.Target;
import io.berth.concurrent.Cleanup;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.harness.Harness;
import io.berth.proof.transfer.TransferBench;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code berth bench transfer}. */
@Command(
        name = "transfer",
        description = {
            "Measures payloads of 6 MB: their speed compared with a bare Aeron stream, and their effect on small calls.",
            "One client makes 100 small calls per second, alternately with and without four"
                    + " concurrent transfers of 10 MB/s to the same worker."
        })
public final class BenchTransferCommand extends ReportingCommand {
    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Rounds of 7 s, 1 to 1000 (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Override
    protected void execute() {
        Checks.range("--rounds", rounds, 1, 1_000);
        final ProgressLine progress = output.progress();
        final Harness harness = new Harness(progress::update);
        final List<Target> targets;
        try (Cleanup cleanup = new Cleanup("berth-end-transfer", harness::close)) {
            targets = TransferBench.measure(harness, rounds);
        } finally {
            progress.clear();
        }
        BenchHeartCommand.print(targets, out);
        writeJson(
                Map.of(
                        "machine",
                        Machine.describe(),
                        "targets",
                        targets.stream().map(Target::toMap).toList()));
    }
}
