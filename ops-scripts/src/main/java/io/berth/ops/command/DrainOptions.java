package io.berth.ops.command;

import io.berth.client.WorkerInfo;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.admin.DrainWatch;
import io.berth.ops.cli.DurationConverter;
import io.berth.ops.cli.Output;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;
import picocli.CommandLine.Option;

/** The options that set a drain's deadline and whether to wait for the drain. */
final class DrainOptions {
    @Option(
            names = "--deadline",
            paramLabel = "S",
            converter = DurationConverter.OfDeadline.class,
            description =
                    "Stop invocations that are still running after this time: seconds, or a duration from 1ms to 24h (default:"
                            + " let them finish).")
    private Duration deadline;

    @Option(
            names = "--no-wait",
            description = "Return as soon as the cluster has accepted the command.")
    private boolean noWait;

    /** Returns the deadline, or zero if there is none. */
    Duration deadline() {
        return deadline == null ? Duration.ZERO : deadline;
    }

    /** Waits until the workers are empty, unless --no-wait is given. Returns the report. */
    Map<String, Object> await(
            final AdminSession cell,
            final Output output,
            final String what,
            final Predicate<WorkerInfo> workers) {
        output.out().println(what + " accepts no new invocations");
        return noWait
                ? Map.of("drained", what)
                : new DrainWatch(cell, output.progress()).await(what, workers, deadline());
    }
}
