package io.berth.node.lambda;

import io.berth.cluster.ChangeSignal;
import io.berth.cluster.ServiceWindow;
import io.berth.cluster.WorkerContact;
import io.berth.code.CodeKey;
import io.berth.code.CodeStore;
import io.berth.control.WorkerControlClient;
import io.berth.manifest.Layer;
import io.berth.manifest.Manifest;
import io.berth.placement.view.ClusterDirectory.Candidate;
import io.berth.placement.view.RecentCode;
import io.berth.requests.CodeHint;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.agrona.CloseHelper;

/**
 * Tells workers which functions to prepare for, while this node leads. Its thread sleeps until a
 * function is deployed or a worker registers. Hints are not repeated, because a worker that misses
 * one fetches the code at the first start instead.
 */
final class HintSender implements AutoCloseable {
    /** The number of functions that are considered after a change. */
    private static final int MAX_FUNCTIONS = 128;

    /** Lets the changes of a bulk deployment share one pass over the functions. */
    private static final long PAUSE_MS = 100;

    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final int MAX_OPEN_REQUESTS = 256;

    private final ServiceWindow service;
    private final CodeStore store;
    private final Thread thread = new Thread(this::run, "berth-hints");
    private final Semaphore requests = new Semaphore(MAX_OPEN_REQUESTS);

    /**
     * @param service null if the node runs another service, as in benchmarks.
     */
    HintSender(final ServiceWindow service, final CodeStore store) {
        this.service = service;
        this.store = store;
    }

    public HintSender start() {
        if (service != null) {
            thread.setDaemon(true);
            thread.start();
        }
        return this;
    }

    private void run() {
        try {
            while (true) {
                send(service.changes().await());
                Thread.sleep(PAUSE_MS);
            }
        } catch (final InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void send(final ChangeSignal.Mark since) {
        try {
            // Without stored code, the cluster has no function that runs in a process.
            if (store.isEmpty()) {
                return;
            }
            final List<Candidate> workers =
                    service.look(journal -> journal.directory().candidates());
            final boolean hasNew = workers.stream().anyMatch(one -> HintPlan.isNew(one, since));
            final List<RecentCode.Function> functions =
                    mostRecent(hasNew ? Long.MIN_VALUE : since.timestampNs());
            final Map<Long, List<CodeHint>> plan =
                    HintPlan.of(since, functions, workers, this::zipBytes);
            if (!plan.isEmpty()) {
                for (final WorkerContact worker : service.workers()) {
                    tell(worker, plan.getOrDefault(worker.worker().id(), List.of()));
                }
            }
        } catch (final IOException | RuntimeException ignored) {
            // The node is busy or stopping, and no call depends on a hint.
        }
    }

    private List<RecentCode.Function> mostRecent(final long deployedAfterNs) throws IOException {
        final List<RecentCode.Function> functions = new ArrayList<>();
        int next = 0;
        do {
            final int from = next;
            final RecentCode page =
                    service.look(journal -> journal.directory().recentCode(from, deployedAfterNs));
            functions.addAll(page.functions());
            functions.sort(Comparator.comparingLong(RecentCode.Function::ageNs));
            functions.subList(Math.min(MAX_FUNCTIONS, functions.size()), functions.size()).clear();
            next = page.next();
        } while (next > 0);
        return functions;
    }

    private long zipBytes(final RecentCode.Function function) {
        try {
            final Manifest manifest =
                    Manifest.parse(
                            store.readDocument(new CodeKey(function.tenant(), function.digest())));
            if (manifest.isImage()) {
                // The larger an image is, the more a new worker needs its hint.
                return 0;
            }
            return manifest.archiveBytes()
                    + manifest.options().layers().stream().mapToLong(Layer::archiveBytes).sum();
        } catch (final IOException | RuntimeException missingOrDamaged) {
            return -1;
        }
    }

    /** Does not wait for the response, so a worker that is stalled delays no other. */
    private void tell(final WorkerContact worker, final List<CodeHint> hints) throws IOException {
        final byte[] request = CodeHint.encode(hints);
        if (!hints.isEmpty() && requests.tryAcquire()) {
            WorkerControlClient.ask(worker.address(), worker.key(), CodeHint.PATH, request, LIMIT)
                    .whenComplete(
                            (response, ignored) -> {
                                requests.release();
                                CloseHelper.quietClose(response);
                            });
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
