package io.berth.proof.command;

import io.berth.bench.Target;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.proof.rounds.BenchHarness;
import io.berth.proof.transfer.TransferBench;
import java.util.List;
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
        final List<Target> targets =
                Benchmarks.measure(
                        output,
                        BenchHarness::new,
                        harness -> TransferBench.measure(harness, rounds));
        BenchHeartCommand.print(targets, out);
        writeJson(Benchmarks.report(targets));
    }
}
