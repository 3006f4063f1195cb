package io.berth.front.cell;

import io.berth.client.AdminClient;
import io.berth.client.AdminException;
import io.berth.client.BerthClient;
import io.berth.client.ClusterHandle;
import io.berth.client.protocol.ClientSettings;
import io.berth.code.CodeClient;
import io.berth.control.AnyNode;
import io.berth.front.http.LambdaError;
import io.berth.front.http.TenantPool;
import io.berth.wire.NameText;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.CloseHelper;

/**
 * The two clients of the cell that all routes share: one for calls, which is always connected, and
 * one for questions, which is there only while it is used. Safe from any thread.
 */
public final class CellClients implements AutoCloseable {
    private static final Duration QUESTION_LIMIT = Duration.ofSeconds(10);
    private static final long KEPT_NS = TimeUnit.SECONDS.toNanos(4);
    private static final int MAX_WORKERS = 1_024;

    private final ClusterHandle cluster;
    private final Consumer<String> log;
    private final BerthClient calls;
    private final ReentrantLock asking = new ReentrantLock(true);

    /** One thread of each tenant waits for {@link #asking}, so tenants take turns in the log. */
    private final Map<String, ReentrantLock> turns = new ConcurrentHashMap<>();

    private AdminClient admin;
    private long askedNs;
    private String lastError;
    private long lastErrorNs;

    /** Begins to connect. */
    public CellClients(final ClusterHandle cluster, final Consumer<String> log) {
        this.cluster = cluster;
        this.log = log;
        calls = connectForCalls();
    }

    /** Begins to connect another client like {@link #calls}, which the caller must close. */
    public BerthClient connectForCalls() {
        return BerthClient.connect(
                cluster.invokeContext()
                        .settings(ClientSettings.defaults().with(CellClients::configure))
                        .maxWorkerConnections(MAX_WORKERS)
                        .errorHandler(error -> tell(error.toString())));
    }

    private static void configure(final ClientSettings.Draft settings) {
        settings.slotsWanted = ClientSettings.MAX_SLOTS;
        settings.runsOutlive = true; // their SDKs ask another front end for them
    }

    /** A cell that is down causes the same error with every attempt to reach it. */
    private synchronized void tell(final String error) {
        if (!error.equals(lastError)
                || System.nanoTime() - lastErrorNs > TimeUnit.MINUTES.toNanos(1)) {
            lastError = error;
            lastErrorNs = System.nanoTime();
            log.accept("cluster client: " + error);
        }
    }

    /** Returns a new client of the nodes' control services. */
    public AnyNode anyNode() {
        return new AnyNode(cluster.ingress(), cluster::identity);
    }

    /** Returns a new client of the nodes' code stores. */
    public CodeClient codeClient() {
        return new CodeClient(cluster.ingress(), cluster::identity);
    }

    public BerthClient calls() {
        return calls;
    }

    /**
     * Asks the cell, one thread after the other. Blocks.
     *
     * @throws LambdaError where the cell does not answer or refuses the key, or an argument is
     *     wrong.
     */
    public <T> T ask(final Function<AdminClient, T> question) {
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
            if (admin == null) {
                admin = AdminClient.connect(cluster, QUESTION_LIMIT);
            }
            return question.apply(admin);
        } catch (final AdminException ex) {
            if (ex.isNotAllowed()) {
                throw LambdaError.denied(
                        "This front end's key is not an owner of the tenant: an operator can grant"
                                + " that with 'berth keys add'.");
            }
            throw LambdaError.service(
                    "The front end could not query the cluster: " + ex.getMessage());
        } catch (final IllegalArgumentException ex) {
            throw LambdaError.invalidParameter(ex.getMessage());
        } finally {
            askedNs = System.nanoTime();
            asking.unlock();
        }
    }

    /** Whether the cell has that function, version or alias. Blocks. */
    public boolean has(final FunctionName function) {
        if (!NameText.isPossible(function.name())) {
            return false;
        }
        return function.isLatest()
                ? ask(cell -> cell.describeFunction(function.tenant(), function.name())) != null
                : ask(cell -> cell.versions().read(function.tenant(), function.name()))
                                .find(function.qualifier())
                        != null;
    }

    private static void lock(final ReentrantLock lock, final long deadlineNs) {
        try {
            if (lock.tryLock(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                return;
            }
        } catch (final InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
        throw LambdaError.service("The cluster has not responded to earlier requests yet.");
    }

    /**
     * Gives back the session and the threads for questions where none was asked for some seconds.
     */
    public void rest() {
        closeAdmin(KEPT_NS);
    }

    /** Keeps the session for questions open instead, if there is one. Call it every second. */
    public void keepAlive() {
        if (asking.tryLock()) {
            try {
                if (admin != null) {
                    admin.keepAlive();
                }
            } catch (final RuntimeException broken) {
                // The next question connects again, and reports what is wrong.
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

    /** Every open call ends, with what is known of it. */
    @Override
    public void close() {
        calls.close();
        closeAdmin(0);
    }
}
