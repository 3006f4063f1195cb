package io.berth.ops.admin;

import io.berth.client.WorkerInfo;
import io.berth.concurrent.Await;
import io.berth.errors.Failure;
import io.berth.ops.output.ProgressLine;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** Waits until draining workers have no sandboxes left, and shows their progress. */
public final class DrainWatch {
    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final Duration LONGEST = Duration.ofHours(24);
    private static final Duration TO_STOP = Duration.ofSeconds(20);

    private final AdminSession cell;
    private final ProgressLine progress;
    private final long startNs = System.nanoTime();
    private int sandboxes;
    private int running;
    private int runningAtDeadline = -1;

    public DrainWatch(final AdminSession cell, final ProgressLine progress) {
        this.cell = cell;
        this.progress = progress;
    }

    /**
     * Waits until the workers are empty or gone, and returns a JSON report.
     *
     * @param what names the workers in messages, as in {@code worker w1}.
     * @param deadline the drain's deadline, or zero for none. Throws if calls still ran at that
     *     time.
     */
    public Map<String, Object> await(
            final String what, final Predicate<WorkerInfo> workers, final Duration deadline) {
        final Duration limit = deadline.isZero() ? LONGEST : deadline.plus(TO_STOP);
        final boolean isEmpty = Await.until(limit, INTERVAL, () -> look(what, workers, deadline));
        progress.clear();
        if (!isEmpty) {
            throw new Failure(what + " is not empty: " + left() + " left");
        }
        if (runningAtDeadline > 0) {
            throw new Failure(
                    String.format(
                            "%s is empty, but its deadline passed with %s left, which %s stopped",
                            what,
                            count(runningAtDeadline, "run"),
                            runningAtDeadline == 1 ? "was" : "were"));
        }
        final long ms = elapsed().toMillis();
        progress.event(what + " is empty after " + ms + " ms");
        final Map<String, Object> report = new LinkedHashMap<>();
        report.put("drained", what);
        report.put("emptyAfterMs", ms);
        return report;
    }

    private boolean look(
            final String what, final Predicate<WorkerInfo> workers, final Duration deadline) {
        final boolean isLate = !deadline.isZero() && elapsed().compareTo(deadline) >= 0;
        final List<WorkerInfo> drained = cell.listWorkers().stream().filter(workers).toList();
        if (isLate && runningAtDeadline < 0) {
            // Use the previous poll's count: the cluster may have stopped those calls by now.
            runningAtDeadline = running;
        }
        sandboxes = drained.stream().mapToInt(WorkerInfo::sandboxes).sum();
        running = drained.stream().mapToInt(WorkerInfo::busy).sum();
        if (sandboxes > 0) {
            progress.update(System.nanoTime(), what + ": " + left() + " left");
        }
        return sandboxes == 0;
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    private String left() {
        return count(sandboxes, "sandbox") + ", " + count(running, "run");
    }

    private static String count(final int number, final String what) {
        return number + " " + what + (number == 1 ? "" : what.endsWith("x") ? "es" : "s");
    }
}
