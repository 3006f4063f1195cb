package io.berth.client;

import io.aeron.Aeron;
import io.aeron.security.CredentialsSupplier;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.transport.BalancerSession;
import io.berth.client.transport.ClusterLink;
import io.berth.client.transport.KeyFinder;
import io.berth.client.transport.LinkChoice;
import io.berth.client.transport.LocalWorker;
import io.berth.client.transport.Login;
import io.berth.config.IngressEndpoints;
import io.berth.config.ProcessProperties;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.ErrorHandler;

/** Configuration of an {@link InvokeClient}. */
public final class InvokeClientContext implements Cloneable {
    /** The system property that turns bookings on or off; BERTH_CLIENT_BOOKINGS does the same. */
    public static final String BOOKINGS = "berth.client.bookings";

    /**
     * The system property that overrides {@link ClientSettings#pipelining}, as
     * BERTH_CLIENT_PIPELINING does.
     */
    public static final String PIPELINING = "berth.client.pipelining";

    private enum Choice {
        OFF,
        ON
    }

    private String ingressEndpoints;
    private String egressAddress;
    private String aeronDirectoryName;
    private Aeron aeron;
    private ClientSettings settings = ClientSettings.defaults();
    private Boolean bookings;
    private boolean runsDriver;
    private boolean namesProblems = true;
    private CallListener listener;
    private LongSupplier entropy;
    private ErrorHandler errorHandler = error -> {};
    private CredentialsSupplier credentialsSupplier;
    private Path keyFile;
    private int maxWorkerConnections = 64;
    private long workerIdleCloseNs = TimeUnit.MINUTES.toNanos(5);
    private long silenceLimitNs = TimeUnit.SECONDS.toNanos(5);
    private long pausesNs;
    private BalancerSession.Factory links = ClusterLink::new;
    private LinkChoice linkChoice;
    private LocalWorker localWorker;

    /** Validates the settings and fills in defaults. Throws IllegalArgumentException if invalid. */
    public InvokeClientContext conclude() {
        ingressEndpoints = IngressEndpoints.parse(ingressEndpoints);
        if (listener == null) {
            throw new IllegalArgumentException("listener must be set");
        }
        if (aeron != null && aeronDirectoryName != null) {
            throw new IllegalArgumentException("set either aeron or aeronDirectoryName, not both");
        }
        if (maxWorkerConnections < 1 || maxWorkerConnections > 1024) {
            throw new IllegalArgumentException(
                    "maxWorkerConnections must be 1 to 1024, not " + maxWorkerConnections);
        }
        if (bookings == null) {
            bookings = bookingsOfProcess();
        }
        settings =
                settings.withBookings(bookings)
                        .with(draft -> draft.pipelining = isOn(PIPELINING, draft.pipelining));
        if (entropy == null) {
            entropy = new SecureRandom()::nextLong;
        }
        if (credentialsSupplier == null) {
            credentialsSupplier =
                    new Login(true, new ClusterHandle(ingressEndpoints, keyFile)::identity);
        }
        return this;
    }

    private boolean bookingsOfProcess() {
        return isOn(BOOKINGS, settings.bookings());
    }

    private static boolean isOn(final String property, final boolean otherwise) {
        final Choice choice =
                new ProcessProperties(new Properties(), System.getenv(), System.getProperties())
                        .choice(property, Choice.class, null);
        return choice == null ? otherwise : choice == Choice.ON;
    }

    /** Returns an independent copy. */
    @Override
    public InvokeClientContext clone() {
        try {
            return (InvokeClientContext) super.clone();
        } catch (final CloneNotSupportedException ex) {
            throw new IllegalStateException(ex);
        }
    }

    /** Sets the nodes' ingress endpoints: {@code 0=host:port,1=host:port,…}. */
    public InvokeClientContext ingressEndpoints(final String endpoints) {
        this.ingressEndpoints = endpoints;
        return this;
    }

    public String ingressEndpoints() {
        return ingressEndpoints;
    }

    /**
     * Sets the IP literal at which the nodes can reach this host. The default is the local address
     * of the route to the first node.
     */
    public InvokeClientContext egressAddress(final String address) {
        this.egressAddress = address;
        return this;
    }

    public String egressAddress() {
        return egressAddress;
    }

    /**
     * Sets the directory of a running media driver. By default the client launches its own, with
     * one thread.
     */
    public InvokeClientContext aeronDirectoryName(final String directory) {
        this.aeronDirectoryName = directory;
        return this;
    }

    public String aeronDirectoryName() {
        return aeronDirectoryName;
    }

    /**
     * Sets an Aeron client to share among clients that one thread runs; its owner closes it after
     * them. If its conductor uses an invoker, the clients run it. By default each has its own.
     */
    public InvokeClientContext aeron(final Aeron client) {
        this.aeron = client;
        return this;
    }

    public Aeron aeron() {
        return aeron;
    }

    /**
     * Sets whether the thread that calls {@link InvokeClient#doWork} also runs the client's own
     * media driver, which saves a thread hand-over per call. That thread must never be interrupted,
     * and a pause of 5 s drops its connections. Ignored if an external driver is used.
     */
    public InvokeClientContext runsDriver(final boolean runs) {
        this.runsDriver = runs;
        return this;
    }

    public boolean runsDriver() {
        return runsDriver;
    }

    public InvokeClientContext settings(final ClientSettings clientSettings) {
        this.settings = clientSettings;
        return this;
    }

    public ClientSettings settings() {
        return settings;
    }

    /**
     * Sets whether frequent calls may run under bookings, which saves a Raft log entry per call.
     * The default comes from {@link #BOOKINGS}, or else from the settings.
     */
    public InvokeClientContext bookings(final boolean allowed) {
        this.bookings = allowed;
        return this;
    }

    /** Whether calls may run under bookings. */
    public boolean bookings() {
        return bookings == null ? bookingsOfProcess() : bookings;
    }

    /** Sets the listener for outcomes, which runs inside {@link InvokeClient#doWork}. */
    public InvokeClientContext listener(final CallListener callListener) {
        this.listener = callListener;
        return this;
    }

    public CallListener listener() {
        return listener;
    }

    /** Sets the source of nonces and of the jitter's seed. The default is a SecureRandom. */
    public InvokeClientContext entropy(final LongSupplier source) {
        this.entropy = source;
        return this;
    }

    public LongSupplier entropy() {
        return entropy;
    }

    /**
     * Sets whether an outcome names a problem of this client or its transport, which may include
     * the addresses of nodes and workers. Turn it off if strangers get to read the outcomes.
     */
    public InvokeClientContext namesProblems(final boolean names) {
        this.namesProblems = names;
        return this;
    }

    public boolean namesProblems() {
        return namesProblems;
    }

    /**
     * Sets the handler for errors of the transport, of the listener and of the client itself. By
     * default they are not reported, but the outcomes of the calls that they affect name them.
     */
    public InvokeClientContext errorHandler(final ErrorHandler handler) {
        this.errorHandler = handler;
        return this;
    }

    public ErrorHandler errorHandler() {
        return errorHandler;
    }

    /** Sets credentials for nodes with a custom authenticator. The default logs in as a caller. */
    public InvokeClientContext credentialsSupplier(final CredentialsSupplier supplier) {
        this.credentialsSupplier = supplier;
        return this;
    }

    public CredentialsSupplier credentialsSupplier() {
        return credentialsSupplier;
    }

    /** Sets the file with this client's key. By default {@link KeyFinder#find} searches for it. */
    public InvokeClientContext keyFile(final Path file) {
        this.keyFile = file;
        return this;
    }

    /**
     * Sets the maximum number of connected workers, 1 to 1024. Beyond it, the least recently used
     * idle connection is closed.
     */
    public InvokeClientContext maxWorkerConnections(final int most) {
        this.maxWorkerConnections = most;
        return this;
    }

    public int maxWorkerConnections() {
        return maxWorkerConnections;
    }

    /** Sets how long a connection to a worker may be idle before it is closed. */
    public InvokeClientContext workerIdleCloseNs(final long idleNs) {
        this.workerIdleCloseNs = idleNs;
        return this;
    }

    public long workerIdleCloseNs() {
        return workerIdleCloseNs;
    }

    /**
     * Sets how long a request may go without any message from the leader (plus up to a quarter of
     * jitter) before the client opens a second session. A client with standing bookings does so
     * after two fifths of it. Keep both well above the fail-over time.
     */
    public InvokeClientContext silenceLimitNs(final long limitNs) {
        this.silenceLimitNs = limitNs;
        return this;
    }

    public long silenceLimitNs() {
        return silenceLimitNs;
    }

    /**
     * For benchmarks: sets how long this process and the nodes may be paused together. By default,
     * a client that runs its own driver seeks a new session after a pause of 2 s, because a leader
     * that kept running has dropped its stream by then.
     */
    public InvokeClientContext pausesNs(final long pauseNs) {
        this.pausesNs = pauseNs;
        return this;
    }

    public long pausesNs() {
        return pausesNs;
    }

    /**
     * Replaces the cluster for a warm-up. This method is internal, and may change in any release.
     */
    public InvokeClientContext standIn(
            final LinkChoice choice, final BalancerSession.Factory factory) {
        linkChoice = choice;
        links = factory;
        return this;
    }

    LinkChoice linkChoice() {
        return linkChoice == null ? LinkChoice.of(ingressEndpoints) : linkChoice;
    }

    BalancerSession.Factory links() {
        return links;
    }

    /**
     * Sets the worker in this process, or null. That worker borrows large payloads, so each must be
     * complete when its call starts, and must never change. This method is internal, and may change
     * in any release.
     */
    public InvokeClientContext localWorker(final LocalWorker worker) {
        localWorker = worker;
        return this;
    }

    LocalWorker localWorker() {
        return localWorker;
    }
}
