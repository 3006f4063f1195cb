package io.berth.client;

import io.aeron.Aeron;
import io.aeron.security.CredentialsSupplier;
import io.berth.client.protocol.ClientSettings;
import io.berth.client.transport.IngressEndpoints;
import io.berth.client.transport.KeyFinder;
import io.berth.client.transport.Login;
import io.berth.config.ProcessProperties;
import io.berth.wire.Identity;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.ErrorHandler;

/** Configuration of an {@link InvokeClient}. */
public final class InvokeClientContext implements Cloneable {
    /** System property, or BERTH_CLIENT_BOOKINGS in the environment: on or off. */
    public static final String BOOKINGS = "berth.client.bookings";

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
    private CallListener listener;
    private LongSupplier entropy;
    private ErrorHandler errorHandler = error -> {};
    private CredentialsSupplier credentialsSupplier;
    private Path keyFile;
    private int maxWorkerConnections = 64;
    private long workerIdleCloseNs = TimeUnit.MINUTES.toNanos(5);
    private long silenceLimitNs = TimeUnit.SECONDS.toNanos(5);

    /**
     * Validates, and derives what was not set; an IllegalArgumentException says in one line what is
     * wrong.
     */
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
        settings = settings.withBookings(bookings);
        if (entropy == null) {
            entropy = new SecureRandom()::nextLong;
        }
        if (credentialsSupplier == null) {
            credentialsSupplier =
                    new Login(
                            true,
                            () ->
                                    keyFile == null
                                            ? KeyFinder.find(ingressEndpoints)
                                            : Identity.load(keyFile));
        }
        return this;
    }

    private boolean bookingsOfProcess() {
        final Choice choice =
                new ProcessProperties(new Properties(), System.getenv(), System.getProperties())
                        .choice(BOOKINGS, Choice.class, null);
        return choice == null ? settings.bookings() : choice == Choice.ON;
    }

    /** A copy, to be changed without changing this. */
    @Override
    public InvokeClientContext clone() {
        try {
            return (InvokeClientContext) super.clone();
        } catch (final CloneNotSupportedException ex) {
            throw new IllegalStateException(ex);
        }
    }

    /**
     * @param endpoints {@code 0=host:port,1=host:port,…}, one for each node.
     */
    public InvokeClientContext ingressEndpoints(final String endpoints) {
        this.ingressEndpoints = endpoints;
        return this;
    }

    public String ingressEndpoints() {
        return ingressEndpoints;
    }

    /**
     * @param address IP literal of this host that the nodes can reach; unset: the one used towards
     *     the first node.
     */
    public InvokeClientContext egressAddress(final String address) {
        this.egressAddress = address;
        return this;
    }

    public String egressAddress() {
        return egressAddress;
    }

    /**
     * @param directory of a running media driver; unset: the client starts one of its own, with one
     *     thread.
     */
    public InvokeClientContext aeronDirectoryName(final String directory) {
        this.aeronDirectoryName = directory;
        return this;
    }

    public String aeronDirectoryName() {
        return aeronDirectoryName;
    }

    /**
     * @param client shared by clients that one thread runs, and closed by its owner after them;
     *     where its conductor has an invoker, the clients run it. Unset: the client has one of its
     *     own.
     */
    public InvokeClientContext aeron(final Aeron client) {
        this.aeron = client;
        return this;
    }

    public Aeron aeron() {
        return aeron;
    }

    /**
     * @param runs whether the thread that calls {@link InvokeClient#doWork} runs the client's own
     *     media driver, too: it then waits on the sockets itself, and no call is handed from thread
     *     to thread. It must never be interrupted, and a pause of 5 s costs its connections.
     *     Without effect where another driver is to be used.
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
     * @param allowed calls of a function that is called often may run under bookings, without an
     *     entry of the log for each; unset: as {@link #BOOKINGS} says, else as the settings.
     */
    public InvokeClientContext bookings(final boolean allowed) {
        this.bookings = allowed;
        return this;
    }

    /**
     * @return whether calls may run under bookings.
     */
    public boolean bookings() {
        return bookings == null ? bookingsOfProcess() : bookings;
    }

    /**
     * @param callListener told of the end of each call, on the thread that calls {@link
     *     InvokeClient#doWork}.
     */
    public InvokeClientContext listener(final CallListener callListener) {
        this.listener = callListener;
        return this;
    }

    public CallListener listener() {
        return listener;
    }

    /**
     * @param source of nonces and of the seed of the jitter; unset: a secure one.
     */
    public InvokeClientContext entropy(final LongSupplier source) {
        this.entropy = source;
        return this;
    }

    public LongSupplier entropy() {
        return entropy;
    }

    /**
     * @param handler told of transport errors and of what a listener threw; unset: they are only
     *     counted.
     */
    public InvokeClientContext errorHandler(final ErrorHandler handler) {
        this.errorHandler = handler;
        return this;
    }

    public ErrorHandler errorHandler() {
        return errorHandler;
    }

    /**
     * @param supplier for nodes with an authenticator of their own; unset: a caller's.
     */
    public InvokeClientContext credentialsSupplier(final CredentialsSupplier supplier) {
        this.credentialsSupplier = supplier;
        return this;
    }

    public CredentialsSupplier credentialsSupplier() {
        return credentialsSupplier;
    }

    /**
     * @param file with the key of this client; unset: it is looked for as {@link KeyFinder#find}
     *     says.
     */
    public InvokeClientContext keyFile(final Path file) {
        this.keyFile = file;
        return this;
    }

    /**
     * @param most workers connected at a time, 1 to 1024; beyond it the least recently used idle
     *     one is closed.
     */
    public InvokeClientContext maxWorkerConnections(final int most) {
        this.maxWorkerConnections = most;
        return this;
    }

    public int maxWorkerConnections() {
        return maxWorkerConnections;
    }

    /**
     * @param idleNs a worker's streams are closed after this silence.
     */
    public InvokeClientContext workerIdleCloseNs(final long idleNs) {
        this.workerIdleCloseNs = idleNs;
        return this;
    }

    public long workerIdleCloseNs() {
        return workerIdleCloseNs;
    }

    /**
     * @param limitNs with a question unanswered and no word of the balancer for this long, and up
     *     to a quarter more by chance, another session is sought beside the current one. Well above
     *     the time that a change of leaders takes.
     */
    public InvokeClientContext silenceLimitNs(final long limitNs) {
        this.silenceLimitNs = limitNs;
        return this;
    }

    public long silenceLimitNs() {
        return silenceLimitNs;
    }
}
