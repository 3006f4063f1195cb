package io.berth.proof.command;

import io.berth.bench.Target;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Machine;
import io.berth.proof.harness.Harness;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** A benchmark that measures its subjects in turns and reports its targets. */
abstract class BenchInTurnsCommand extends ReportingCommand {
    static void checkTurns(final int rounds, final Duration warmUp) {
        Checks.range("--rounds", rounds, 5, 1_000);
        Checks.range("--warm-up in seconds", warmUp.toSeconds(), 1, 600);
    }

    /** {@code create} gets the receiver of progress lines. */
    final <B extends Harness> void measure(
            final Function<Consumer<String>, B> create, final Benchmarks.Run<B, List<Target>> run) {
        final List<Target> targets = Benchmarks.measure(output, create, run);
        out.println("machine: " + Machine.describe());
        BenchHeartCommand.print(targets, out);
        writeJson(Benchmarks.report(targets));
    }
}
