package io.berth.worker.logs;

import io.berth.config.BackgroundThread;
import io.berth.control.ControlJson;
import io.berth.logs.WorkerLogQuery;
import io.berth.worker.control.WorkerRoute;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Answers a {@link WorkerLogQuery}, one at a time. */
public final class LogsRoute implements WorkerRoute {
    private final Executor reader = BackgroundThread.onDemand("berth-log-reader");
    private final FunctionLogs logs;
    private final String worker;

    public LogsRoute(final FunctionLogs logs, final String worker) {
        this.logs = logs;
        this.worker = worker;
    }

    @Override
    public CompletableFuture<byte[]> answer(final byte[] question) {
        return CompletableFuture.supplyAsync(() -> search(question), reader);
    }

    private byte[] search(final byte[] question) {
        try {
            final WorkerLogQuery query = ControlJson.read(question, WorkerLogQuery.class);
            return ControlJson.write(LogSearch.answer(logs, worker, query));
        } catch (final IOException problem) {
            throw new UncheckedIOException(
                    "the worker can't read its function logs: " + problem.getMessage(), problem);
        }
    }
}
