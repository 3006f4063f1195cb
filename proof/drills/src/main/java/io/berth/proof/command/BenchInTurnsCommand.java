package io.berth.proof.command;

import io.berth.bench.Target;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.ops.cli.Checks;
import io.berth.ops.cli.ReportingCommand;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ProgressLine;
import io.berth.proof.harness.Harness;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/** A benchmark that measures its subjects in turns and reports its targets. */
abstract class BenchInTurnsCommand extends ReportingCommand {
    /** Runs a benchmark. */
    interface Run<B> {
        List<Target> of(B bench) throws IOException;
    }

    static void checkTurns(final int rounds, final Duration warmUp) {
        Checks.range("--rounds", rounds, 5, 1_000);
        Checks.range("--warm-up in seconds", warmUp.toSeconds(), 1, 600);
    }

    /** {@code create} gets the receiver of progress lines. */
    final <B extends Harness> void measure(
            final Function<Consumer<String>, B> create, final Run<B> run) {
        final ProgressLine progress = output.progress();
        final B bench = create.apply(progress::update);
        final List<Target> targets;
        try (Cleanup cleanup = new Cleanup("berth-end-bench", bench::close)) {
            targets = run.of(bench);
        } catch (final IOException ex) {
            throw new Failure(Errors.reason(ex), ex);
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
