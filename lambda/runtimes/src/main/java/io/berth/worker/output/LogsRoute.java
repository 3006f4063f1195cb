package io.berth.worker.output;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlJson;
import io.berth.logs.search.LogScan;
import io.berth.logs.search.WorkerLogQuery;
import io.berth.worker.control.WorkerRoute;
import io.berth.worker.logs.FunctionLogs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Answers a {@link WorkerLogQuery} or a {@link LogScan}, one at a time. */
public final class LogsRoute implements WorkerRoute {
    private final Executor reader = BackgroundThread.onDemand("berth-log-reader");
    private final FunctionLogs logs;
    private final String worker;

    private interface Search {
        Object run() throws IOException;
    }

    public LogsRoute(final FunctionLogs logs, final String worker) {
        this.logs = logs;
        this.worker = worker;
    }

    @Override
    public CompletableFuture<byte[]> answer(final byte[] question) {
        return read(
                () ->
                        LogSearch.answer(
                                logs, worker, ControlJson.read(question, WorkerLogQuery.class)));
    }

    /** The route of {@link LogScan#PATH}. */
    public CompletableFuture<byte[]> answerScan(final byte[] question) {
        return read(
                () ->
                        LogScanner.answer(
                                logs, worker, ControlJson.read(question, LogScan.ToWorker.class)));
    }

    private CompletableFuture<byte[]> read(final Search search) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return ControlJson.write(search.run());
                    } catch (final IOException problem) {
                        throw new UncheckedIOException(
                                "the worker can't read its function logs: " + problem.getMessage(),
                                problem);
                    }
                },
                reader);
    }
}
