package io.berth.node.control;

import io.berth.cluster.WorkerContact;
import io.berth.control.ControlJson;
import io.berth.control.WorkerControlClient;
import io.berth.logs.LogPage;
import io.berth.logs.LogQuery;
import io.berth.logs.NewestLines;
import io.berth.logs.WorkerLogQuery;
import io.berth.placement.view.FunctionIds;
import io.berth.schemas.protocol.WorkerState;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;

/** Sends a log query to all workers, and reads their responses one at a time as they arrive. */
final class LogGatherer {
    private static final int AT_ONCE = 256;
    private static final Duration LIMIT = Duration.ofSeconds(5);

    private final LogQuery query;
    private final FunctionIds function;
    private final NewestLines lines;
    private final Map<String, Long> cursor;
    private final Map<String, String> unanswered = new TreeMap<>();
    private final BlockingQueue<Runnable> arrived = new LinkedBlockingQueue<>();

    LogGatherer(final LogQuery query, final FunctionIds function) {
        this.query = query;
        this.function = function;
        lines = new NewestLines(query.lines());
        cursor = new TreeMap<>(query.cursor());
    }

    LogPage gather(final List<WorkerContact> workers) throws IOException, InterruptedException {
        // A restarted worker has the log files of its dead predecessor with the same name.
        final Map<String, WorkerContact> byName = new TreeMap<>();
        workers.forEach(one -> byName.merge(one.worker().name(), one, (a, b) -> isDead(a) ? b : a));
        int open = 0;
        for (final WorkerContact contact : byName.values()) {
            ask(contact);
            if (++open == AT_ONCE) {
                arrived.take().run();
                open--;
            }
        }
        for (; open > 0; open--) {
            arrived.take().run();
        }
        return new LogPage(lines.lines(), lines.isCut(), cursor, unanswered);
    }

    private static boolean isDead(final WorkerContact contact) {
        return contact.worker().state() == WorkerState.DEAD;
    }

    private void ask(final WorkerContact contact) throws IOException {
        final long afterMs =
                Math.max(query.afterMs(), cursor.getOrDefault(contact.worker().name(), 0L));
        final byte[] question =
                ControlJson.write(
                        new WorkerLogQuery(
                                function.name(),
                                function.byVersion(),
                                query.call(),
                                afterMs,
                                query.lines()));
        final CompletableFuture<InputStream> answer =
                isDead(contact)
                        ? CompletableFuture.failedFuture(
                                new IOException("the cluster has declared it dead"))
                        : WorkerControlClient.ask(
                                contact.address(), contact.key(), LogQuery.PATH, question, LIMIT);
        answer.whenComplete((any, problem) -> arrived.add(() -> read(contact, answer)));
    }

    private void read(final WorkerContact contact, final CompletableFuture<InputStream> from) {
        try (InputStream in = from.join()) {
            final WorkerLogQuery.Answer answer =
                    ControlJson.read(
                            in.readNBytes(ControlJson.MAX_BYTES), WorkerLogQuery.Answer.class);
            lines.add(answer.lines(), answer.cut());
            cursor.put(contact.worker().name(), answer.untilMs());
        } catch (final IOException | CompletionException problem) {
            unanswered.put(
                    contact.worker().name(),
                    WorkerControlClient.reason(contact.address(), problem));
        }
    }
}
