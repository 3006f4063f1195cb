package io.berth.front;

import io.berth.catalog.Admin;
import io.berth.client.AdminClient;
import io.berth.client.AdminException;
import io.berth.client.BerthClient;
import io.berth.client.ClusterHandle;
import io.berth.client.InvokeClientContext;
import io.berth.client.transport.LocalWorker;
import io.berth.concurrent.TenantPool;
import io.berth.control.AnyNode;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.front.http.CurrentRequest;
import io.berth.front.lookup.LeaderWatch;
import io.berth.invoker.Invoker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.CloseHelper;

/**
 * The two cluster clients that all routes share: one for calls, which is always connected, and an
 * admin client for queries, which is connected only while in use. Thread-safe.
 */
public final class ClusterClients implements Admin, AutoCloseable {
    private static final Duration QUESTION_LIMIT = Duration.ofSeconds(10);
    private static final long KEPT_NS = TimeUnit.SECONDS.toNanos(4);

    private final ClusterHandle cluster;
    private final boolean pipelining;
    private final LocalWorker localWorker;
    private final Consumer<String> log;
    private final BerthClient calls;
    private final LeaderWatch leader =
            new LeaderWatch(() -> calls().leaderContact(), System::nanoTime);
    private final ReentrantLock asking = new ReentrantLock(true);

    /** Per-tenant locks. Only one thread per tenant waits for {@link #asking}, for fairness. */
    private final Map<String, ReentrantLock> turns = new ConcurrentHashMap<>();

    private AdminClient admin;
    private long askedNs;

    /** The number of sessions that {@link #calls} had opened at the end of the last query. */
    private long callSessions;

    /**
     * Starts connecting in the background. {@code localWorker} is null unless one shares the
     * process.
     */
    public ClusterClients(
            final ClusterHandle cluster,
            final boolean pipelining,
            final Consumer<String> log,
            final LocalWorker localWorker) {
        this.localWorker = localWorker;
        this.pipelining = pipelining;
        this.cluster = cluster;
        this.log = log;
        final InvokeClientContext context =
                Invoker.contextOf(cluster, pipelining, log).localWorker(localWorker);
        calls =
                BerthClient.connect(
                        context.settings(
                                context.settings().with(draft -> draft.standingBookings = true)));
    }

    /**
     * Starts connecting another client like {@link #calls}, but without standing bookings. The
     * caller must close it.
     */
    public BerthClient connectForCalls() {
        return BerthClient.connect(
                Invoker.contextOf(cluster, pipelining, log).localWorker(localWorker));
    }

    /** Returns a new client of the nodes' control services. */
    public AnyNode anyNode() {
        return new AnyNode(cluster.ingress(), cluster::identity);
    }

    public BerthClient calls() {
        return calls;
    }

    public LeaderWatch leader() {
        return leader;
    }

    /**
     * Runs a blocking query on the admin client, one thread at a time.
     *
     * @throws Failure while the leader is away, or on a timeout, a denied key or an invalid
     *     argument.
     */
    @Override
    public <T> T ask(final Function<AdminClient, T> question) {
        requireLeader();
        final long deadlineNs = System.nanoTime() + QUESTION_LIMIT.toNanos();
        final ReentrantLock turn =
                turns.computeIfAbsent(TenantPool.currentTenant(), first -> new ReentrantLock(true));
        lock(turn, deadlineNs);
        try {
            return ask(question, deadlineNs);
        } finally {
            turn.unlock();
        }
    }

    private <T> T ask(final Function<AdminClient, T> question, final long deadlineNs) {
        lock(asking, deadlineNs);
        try {
            requireLeader();
            if (callSessions != calls.sessions()) {
                // A restart that closed the other session has closed this one too, without notice.
                CloseHelper.quietClose(admin);
                admin = null;
            }
            if (admin == null) {
                admin = AdminClient.connect(cluster, QUESTION_LIMIT);
            }
            return question.apply(admin);
        } catch (final AdminException ex) {
            if (ex.isNotAllowed()) {
                throw new Failure(
                        Failure.Kind.DENIED,
                        "This front end's key is not an owner of the tenant: an operator can grant"
                                + " that with 'berth keys add'.");
            }
            throw new Failure(
                    Failure.Kind.UNAVAILABLE,
                    "The front end could not query the cluster: " + ex.getMessage());
        } catch (final IllegalArgumentException ex) {
            throw new UserError(ex.getMessage());
        } finally {
            askedNs = System.nanoTime();
            callSessions = calls.sessions();
            asking.unlock();
        }
    }

    private void requireLeader() {
        if (leader.isAway()) {
            throw new Failure(
                    Failure.Kind.UNAVAILABLE,
                    "This request cannot be served now: " + LeaderWatch.AWAY + ".");
        }
    }

    /** Names the current request's access key in the audit log. */
    @Override
    public <T> T change(final Function<AdminClient, T> request) {
        final String accessKeyId = CurrentRequest.accessKeyId();
        return ask(client -> client.onBehalfOf(accessKeyId, () -> request.apply(client)));
    }

    private static void lock(final ReentrantLock lock, final long deadlineNs) {
        try {
            if (lock.tryLock(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
        throw new Failure(
                Failure.Kind.UNAVAILABLE, "The cluster has not responded to earlier requests yet.");
    }

    /**
     * Closes the admin client, freeing its session and threads, if it was idle for some seconds.
     */
    public void rest() {
        closeAdmin(KEPT_NS);
    }

    /** Keeps an existing admin session open. Call every second, instead of {@link #rest}. */
    public void keepAlive() {
        if (asking.tryLock()) {
            try {
                if (admin != null) {
                    admin.keepAlive();
                }
            } catch (final RuntimeException broken) {
                // The next query reconnects and reports any error.
                CloseHelper.quietClose(admin);
                admin = null;
            } finally {
                asking.unlock();
            }
        }
    }

    private void closeAdmin(final long unusedNs) {
        if (asking.tryLock()) {
            try {
                if (System.nanoTime() - askedNs >= unusedNs) {
                    CloseHelper.quietClose(admin);
                    admin = null;
                }
            } finally {
                asking.unlock();
            }
        }
    }

    /** Closes both clients. Every open call completes with the outcome known so far. */
    @Override
    public void close() {
        calls.close();
        closeAdmin(0);
    }
}
