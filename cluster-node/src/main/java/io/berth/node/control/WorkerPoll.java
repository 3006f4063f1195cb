package io.berth.node.control;

import io.berth.cluster.WorkerContact;
import io.berth.control.ControlJson;
import io.berth.control.WorkerControlClient;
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
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Sends a request to workers, and reads their responses one at a time as they arrive. */
public final class WorkerPoll<A> {
    private static final int AT_ONCE = 256;

    private final String path;
    private final Duration limit;
    private final Class<A> type;
    private final BiConsumer<String, A> reader;
    private final Map<String, String> unanswered = new TreeMap<>();
    private final BlockingQueue<Runnable> arrived = new LinkedBlockingQueue<>();

    /** {@code reader} receives a worker's name and its response, on the thread that asks. */
    public WorkerPoll(
            final String path,
            final Duration limit,
            final Class<A> type,
            final BiConsumer<String, A> reader) {
        this.path = path;
        this.limit = limit;
        this.type = type;
        this.reader = reader;
    }

    public static boolean isDead(final WorkerContact contact) {
        return contact.worker().state() == WorkerState.DEAD;
    }

    /**
     * Returns the reason for each worker that did not respond.
     *
     * @param question returns the request for a worker's name.
     */
    public Map<String, String> ask(
            final List<WorkerContact> workers, final Function<String, Object> question)
            throws IOException, InterruptedException {
        // A restarted worker has the log files of its dead predecessor with the same name.
        final Map<String, WorkerContact> byName = new TreeMap<>();
        workers.forEach(one -> byName.merge(one.worker().name(), one, (a, b) -> isDead(a) ? b : a));
        int open = 0;
        for (final WorkerContact contact : byName.values()) {
            ask(contact, ControlJson.write(question.apply(contact.worker().name())));
            if (++open == AT_ONCE) {
                arrived.take().run();
                open--;
            }
        }
        for (; open > 0; open--) {
            arrived.take().run();
        }
        return unanswered;
    }

    /** Like {@link #ask}, for a route of the platform. Workers without it are not missed. */
    public Map<String, String> askPlatform(
            final List<WorkerContact> workers, final Function<String, Object> question)
            throws IOException, InterruptedException {
        ask(workers, question).values().removeIf(WorkerControlClient.UNKNOWN_ROUTE::equals);
        return unanswered;
    }

    private void ask(final WorkerContact contact, final byte[] question) {
        final CompletableFuture<InputStream> answer =
                isDead(contact)
                        ? CompletableFuture.failedFuture(
                                new IOException("the cluster has declared it dead"))
                        : WorkerControlClient.ask(
                                contact.address(), contact.key(), path, question, limit);
        answer.whenComplete((any, problem) -> arrived.add(() -> read(contact, answer)));
    }

    private void read(final WorkerContact contact, final CompletableFuture<InputStream> from) {
        final String name = contact.worker().name();
        try (InputStream in = from.join()) {
            reader.accept(name, ControlJson.read(in.readNBytes(ControlJson.MAX_BYTES), type));
        } catch (final IOException | CompletionException problem) {
            unanswered.put(name, WorkerControlClient.reason(contact.address(), problem));
        }
    }
}
