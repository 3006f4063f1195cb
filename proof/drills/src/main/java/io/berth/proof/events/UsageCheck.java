package io.berth.proof.events;

import io.berth.errors.Failure;
import io.berth.events.UsageClient;
import io.berth.events.usage.Usage;
import io.berth.history.HistoryReader;
import io.berth.history.RunTotals;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.harness.DrillContext;
import io.berth.proof.harness.Harness;
import io.berth.worker.history.HistoryDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.IoUtil;

/** Compares the metered usage with the runs that the workers have recorded in their histories. */
final class UsageCheck implements AutoCloseable {
    private static final long UNREPORTED_NS = TimeUnit.SECONDS.toNanos(1);

    /** A history reads the clock itself, slightly later than the meter. */
    private static final double DURATION_TOLERANCE = 0.02;

    private final DrillContext ctx;
    private final HistoryDirectory histories;

    /** The time at which the writer of a history was killed. */
    private final Map<Path, Long> killedNs = new HashMap<>();

    /** Has the workers of a cluster that is yet to start record their histories. */
    UsageCheck(final DrillContext ctx, final LocalClusterContext cluster) {
        this.ctx = ctx;
        try {
            histories = new HistoryDirectory(Files.createTempDirectory("berth-usage"));
        } catch (final IOException failure) {
            throw new Failure(
                    "cannot create a temporary directory: " + failure.getMessage(), failure);
        }
        cluster.workerProperty("berth.worker.history.dir", histories.path().toString());
    }

    /** Notes the workers among processes that are about to be killed. */
    void beforeKill(final List<LocalProcess> victims) {
        for (final Path file : histories.files()) {
            try (HistoryReader reader = HistoryReader.open(file)) {
                if (victims.stream().anyMatch(victim -> victim.name().equals(reader.name()))) {
                    killedNs.putIfAbsent(file, System.nanoTime());
                }
            }
        }
    }

    /** Checks the usage. All calls must have ended, and all workers must be running again. */
    void check(final UsageClient store) {
        RunTotals certain = RunTotals.ZERO;
        RunTotals all = RunTotals.ZERO;
        for (final Path file : histories.files()) {
            final long nowNs = System.nanoTime();
            certain =
                    certain.plus(
                            RunTotals.of(
                                    file,
                                    killedNs.containsKey(file)
                                            ? killedNs.get(file) - UNREPORTED_NS
                                            : nowNs));
            all = all.plus(RunTotals.of(file, nowNs));
        }
        final long least = certain.runs();
        ctx.await(
                Harness.LIMIT,
                () -> least + " requests to be metered, not " + metered(store),
                () -> metered(store).requests() >= least);
        // The reports of running workers may still be on their way.
        ctx.pass(Duration.ofNanos(2 * UNREPORTED_NS));
        final Usage usage = metered(store);
        final String seen =
                "metered %s; recorded %s, of which %s outside the last second of a killed worker"
                        .formatted(usage, all, certain);
        ctx.check(usage.requests() <= all.runs(), "no call is metered twice", seen);
        ctx.check(
                usage.durationUs() * 1e3 >= certain.durationNs() * (1 - DURATION_TOLERANCE)
                        && usage.durationUs() * 1e3 <= all.durationNs() * (1 + DURATION_TOLERANCE),
                "the metered duration equals the recorded one",
                seen);
        ctx.measured("runsRecorded", all.runs());
        ctx.measured("runsMetered", usage.requests());
        ctx.measured("runsInLastSecondOfKilledWorkers", all.runs() - certain.runs());
        ctx.measured("durationRecordedMs", all.durationNs() / 1_000_000);
        ctx.measured("durationMeteredMs", usage.durationUs() / 1_000);
        final long gaps =
                killedNs.keySet().stream()
                        .filter(file -> RunTotals.of(file, System.nanoTime()).runs() > 0)
                        .count();
        ctx.await(
                "the usage report to name each killed worker",
                () -> store.gaps("", 0, Long.MAX_VALUE).size() >= gaps);
    }

    private static Usage metered(final UsageClient store) {
        final List<Usage> rows = new ArrayList<>();
        store.read("", 0, Long.MAX_VALUE, row -> rows.add(row.usage()));
        return rows.stream().reduce(Usage.ZERO, Usage::plus);
    }

    @Override
    public void close() {
        IoUtil.delete(histories.path().toFile(), true);
    }
}
