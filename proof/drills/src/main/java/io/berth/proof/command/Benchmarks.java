package io.berth.proof.command;

import io.berth.bench.Target;
import io.berth.concurrent.Cleanup;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.ops.cli.Output;
import io.berth.ops.output.Choices;
import io.berth.ops.output.Machine;
import io.berth.ops.output.ProgressLine;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.agrona.CloseHelper;

/** The steps that the benchmark commands share. */
final class Benchmarks {
    /** Runs a benchmark and returns its result. */
    interface Run<B, R> {
        R of(B bench) throws IOException;
    }

    private Benchmarks() {}

    /** Creates a benchmark and runs it. {@code create} gets the receiver of progress lines. */
    static <B extends AutoCloseable, R> R measure(
            final Output output, final Function<Consumer<String>, B> create, final Run<B, R> run) {
        final ProgressLine progress = output.progress();
        return run(progress, create.apply(progress::update), run);
    }

    /** Runs a benchmark, closes it even on Ctrl-C, and erases the progress line. */
    static <B extends AutoCloseable, R> R run(
            final ProgressLine progress, final B bench, final Run<B, R> run) {
        try (Cleanup cleanup = new Cleanup("berth-end-bench", () -> CloseHelper.close(bench))) {
            return run.of(bench);
        } catch (final IOException ex) {
            throw new Failure(Errors.reason(ex), ex);
        } finally {
            progress.clear();
        }
    }

    /** Returns the parts that {@code --only} names, in the order of their declaration. */
    static <P extends Enum<P>> List<P> parts(final Class<P> type, final String only) {
        return Stream.of(only.split(",", -1))
                .map(name -> part(type, name))
                .distinct()
                .sorted()
                .toList();
    }

    private static <P extends Enum<P>> P part(final Class<P> type, final String name) {
        final String unknown = "--only: there is no part '%s'; choose %s";
        return Choices.find(type, name.strip())
                .orElseThrow(() -> new UserError(unknown.formatted(name, Choices.either(type))));
    }

    /** Returns the JSON report of a benchmark that has only targets. */
    static Map<String, Object> report(final List<Target> targets) {
        final List<Map<String, Object>> rows = targets.stream().map(Target::toMap).toList();
        return Map.of("machine", Machine.describe(), "targets", rows);
    }
}
