package io.berth.node.lambda;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.cluster.WorkerContact;
import io.berth.control.ControlException;
import io.berth.control.ControlJson;
import io.berth.control.ControlRequest;
import io.berth.node.control.ControlServer;
import io.berth.node.control.WorkerPoll;
import io.berth.placement.view.ClusterDirectory;
import io.berth.registry.node.OwnNode;
import io.berth.requests.SecretClient;
import io.berth.requests.SecretSource.Check;
import io.berth.requests.SecretSource.Document;
import io.berth.requests.SecretSource.Open;
import io.berth.requests.SecretSource.Revision;
import io.berth.schemas.protocol.KeyRole;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/**
 * Serves {@link SecretClient}. Any node responds, once its state is recent enough for the request.
 */
final class SecretRoutes {
    private static final int ANNOUNCEMENTS_AT_ONCE = 8;

    private final OwnNode node;
    private final SecretVault vault;
    private final Semaphore announcements = new Semaphore(ANNOUNCEMENTS_AT_ONCE);

    /** What one look at the state has found. */
    private record Seen<T>(long entries, T value) {}

    SecretRoutes(final OwnNode node) {
        this.node = node;
        vault = new SecretVault(node.masterKey(), node::file);
    }

    public void addTo(final ControlServer control) {
        control.route(SecretClient.SEAL, this::seal);
        control.route(SecretClient.OPEN, this::open);
        control.route(SecretClient.CHECK, this::check);
        control.route(SecretClient.ANNOUNCE, this::announce);
    }

    private void seal(final ControlRequest request) throws IOException {
        final String tenant = request.parameter("tenant");
        request.requireOwner(tenant);
        request.requirePrivate();
        request.answer(
                vault.seal(tenant, request.parameter("name"), new String(request.body(), UTF_8)));
    }

    /**
     * A node that knows the sandbox also knows every change that was committed before its start.
     */
    private void open(final ControlRequest request) throws IOException {
        final String worker = workerOf(request);
        request.requirePrivate();
        final Open open = ControlJson.read(request.body(), Open.class);
        final Seen<Document> seen =
                look(
                        open.entries(),
                        state ->
                                documentOf(state, state.tenantOfSandbox(worker, open.sandboxId())));
        if (seen.value.tenant().isEmpty()) {
            throw new ControlException(
                    ControlException.BUSY, "it knows no such sandbox of worker " + worker);
        }
        request.answerJson(vault.open(seen.value, seen.entries, open.variables()));
    }

    private void check(final ControlRequest request) throws IOException {
        workerOf(request);
        final Check check = ControlJson.read(request.body(), Check.class);
        final Seen<List<Document>> seen =
                look(
                        check.entries(),
                        state ->
                                check.documents().stream()
                                        .filter(
                                                known ->
                                                        !known.digest()
                                                                .equals(
                                                                        state.document(
                                                                                known.tenant())))
                                        .map(known -> documentOf(state, known.tenant()))
                                        .distinct()
                                        .toList());
        final List<Revision> revisions = new ArrayList<>();
        for (final Document document : seen.value) {
            try {
                revisions.add(vault.revision(document, seen.entries));
            } catch (final ControlException failure) {
                // One tenant's lost document must not hold up the changes of the others.
                if (failure.status() != ControlException.NOT_FOUND) {
                    throw failure;
                }
            }
        }
        request.answerJson(revisions);
    }

    private void announce(final ControlRequest request) throws IOException {
        final String tenant = request.parameter("tenant");
        request.requireOwner(tenant);
        final long entries = look(request.number("entries"), state -> true).entries;
        final List<WorkerContact> workers =
                node.context().window().workersWithCode().stream()
                        .filter(worker -> !WorkerPoll.isDead(worker))
                        .toList();
        if (!announcements.tryAcquire()) {
            throw new ControlException(
                    ControlException.BUSY, "too many secrets are changing at the same time");
        }
        try {
            final Map<String, String> unconfirmed =
                    new WorkerPoll<>(
                                    SecretClient.ANNOUNCE,
                                    SecretClient.WORKER_LIMIT,
                                    Long.class,
                                    (worker, confirmed) -> {})
                            .askPlatform(workers, worker -> entries);
            unconfirmed.putAll(look(entries, state -> outOfReach(state, tenant)).value);
            request.answerJson(new SecretClient.Unconfirmed(unconfirmed));
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the node is stopping");
        } finally {
            announcements.release();
        }
    }

    /** Returns the workers that cannot be asked, but may serve under the outage policy. */
    private static Map<String, String> outOfReach(
            final ClusterDirectory state, final String tenant) {
        final Map<String, String> reasons = new TreeMap<>();
        for (final String worker : state.strandedWorkers(tenant)) {
            reasons.put(
                    worker,
                    "it is declared dead, but may serve until the outage policy's time is over; if it has stopped, run 'berth workers forget "
                            + worker
                            + "'");
        }
        if (state.hasHiddenBookings()) {
            reasons.put(
                    "(unknown)",
                    "workers from before the restore may serve until the outage policy's time is over; stop those that have not registered again");
        }
        return reasons;
    }

    private static Document documentOf(final ClusterDirectory state, final String tenant) {
        return new Document(tenant, state.document(tenant));
    }

    private <T> Seen<T> look(final long entries, final Function<ClusterDirectory, T> query)
            throws IOException {
        final Seen<T> seen =
                node.context()
                        .window()
                        .look(
                                journal ->
                                        new Seen<>(
                                                journal.directory().entries(),
                                                query.apply(journal.directory())));
        if (seen.entries < entries) {
            throw new ControlException(ControlException.BUSY, "it is behind the leader");
        }
        return seen;
    }

    /** Refuses even an operator, and even if the cluster requires no keys. */
    private static String workerOf(final ControlRequest request) throws ControlException {
        if (request.grant() == null || request.grant().role() != KeyRole.WORKER) {
            throw new ControlException(
                    ControlException.REFUSED,
                    "only a worker's key can read secrets: set berth.worker.key, and add it with 'berth keys add NAME KEY --role worker'");
        }
        return request.grant().name();
    }
}
