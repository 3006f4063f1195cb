package io.berth.node.lambda;

import io.berth.cluster.WorkerContact;
import io.berth.logs.LogLine;
import io.berth.logs.search.LogPage;
import io.berth.logs.search.LogQuery;
import io.berth.logs.search.LogScan;
import io.berth.logs.search.LogSlice;
import io.berth.logs.search.NewestLines;
import io.berth.logs.search.ScanMerger;
import io.berth.logs.search.WorkerLogQuery;
import io.berth.node.control.WorkerPoll;
import io.berth.placement.view.FunctionIds;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Gathers the lines of one function from all workers. */
final class LogGatherer {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final FunctionIds function;
    private final List<WorkerContact> workers;

    LogGatherer(final FunctionIds function, final List<WorkerContact> workers) {
        this.function = function;
        this.workers = workers;
    }

    /** {@code former} has the time at which each worker that is gone died or left. */
    LogPage gather(final LogQuery query, final Map<String, Long> former)
            throws IOException, InterruptedException {
        final NewestLines lines = new NewestLines(query.lines());
        final Map<String, Long> cursor = new TreeMap<>(query.cursor());
        final WorkerPoll<WorkerLogQuery.Answer> poll =
                new WorkerPoll<>(
                        LogQuery.PATH,
                        LIMIT,
                        WorkerLogQuery.Answer.class,
                        (worker, answer) -> {
                            lines.add(
                                    answer.filtered()
                                            ? answer.lines()
                                            : query.selection().filter(answer.lines()),
                                    answer.cut());
                            cursor.put(worker, answer.untilMs());
                        });
        final Map<String, String> unanswered =
                poll.ask(workers, worker -> forWorker(query, worker));
        final List<LogLine> found = lines.lines();
        final long startMs =
                lines.isCut() && !found.isEmpty() ? found.get(0).timeMs() : query.afterMs();
        final Map<String, Long> gone = new TreeMap<>();
        former.forEach(
                (worker, leftMs) -> {
                    if (leftMs > Math.max(startMs, cursor.getOrDefault(worker, 0L))) {
                        gone.put(worker, leftMs);
                    } else if (leftMs > query.afterMs()) {
                        // Its lines are older than this page, so no later page lacks them.
                        cursor.merge(worker, leftMs, Math::max);
                    }
                });
        return new LogPage(found, lines.isCut(), cursor, unanswered, true, gone);
    }

    private WorkerLogQuery forWorker(final LogQuery query, final String worker) {
        final long afterMs = Math.max(query.afterMs(), query.cursor().getOrDefault(worker, 0L));
        return new WorkerLogQuery(
                function.name(),
                function.byVersion(),
                query.call(),
                afterMs,
                query.lines(),
                query.text(),
                query.level());
    }

    /** A dead worker without a time in {@code departures} counts as one that does not respond. */
    LogSlice gather(final LogScan scan, final Map<String, Long> departures)
            throws IOException, InterruptedException {
        final ScanMerger merger = new ScanMerger(scan.lines(), System.currentTimeMillis());
        final Map<String, Long> gone = new TreeMap<>(departures);
        workers.stream()
                .filter(one -> !WorkerPoll.isDead(one))
                .forEach(one -> gone.remove(one.worker().name()));
        gone.forEach(
                (worker, leftMs) ->
                        forWorker(scan, worker).versions().keySet().stream()
                                .findFirst()
                                .ifPresent(version -> merger.addGone(worker, version, leftMs)));
        final List<WorkerContact> asked =
                workers.stream()
                        .filter(one -> !gone.containsKey(one.worker().name()))
                        .filter(one -> !forWorker(scan, one.worker().name()).versions().isEmpty())
                        .toList();
        return merger.build(
                new WorkerPoll<>(
                                LogScan.PATH,
                                LIMIT,
                                LogScan.OfWorker.class,
                                (worker, answer) -> merger.add(answer))
                        .ask(asked, worker -> forWorker(scan, worker)));
    }

    private LogScan.ToWorker forWorker(final LogScan scan, final String worker) {
        final Map<Integer, Long> versions = new TreeMap<>(function.byVersion());
        versions.keySet().removeIf(version -> !scan.reads(version, worker));
        return new LogScan.ToWorker(function.name(), versions, scan.lines());
    }
}
