package io.berth.server;

import io.berth.concurrent.Await;
import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.config.JdkAccess;
import io.berth.control.AnyNode;
import io.berth.control.NodeListWatch;
import io.berth.errors.Errors;
import io.berth.tls.ClusterTls;
import io.berth.tls.TlsSettings;
import io.berth.transport.FreePorts;
import io.berth.wire.Identity;
import io.berth.wire.NameText;
import io.berth.worker.EmbeddedWorker;
import io.berth.worker.WorkerEndpoint;
import io.berth.worker.function.FunctionHandler;
import io.berth.worker.protocol.HaltReason;
import io.berth.worker.protocol.ServerOffer;
import io.berth.worker.protocol.WorkerSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Makes this program a server of functions that {@code berth servers create} has created (rule 72).
 * It never gets more calls of a function at once than it has slots.
 *
 * <pre>{@code
 * BerthServer server = BerthServer.named("model-1")
 *         .cluster("10.0.0.1:20110,10.0.0.2:20110,10.0.0.3:20110")
 *         .key(Path.of("model-1.key"))
 *         .serve("predict", 4, (payload, context) -> model.predict(payload))
 *         .start();
 * }</pre>
 *
 * <p>The server has only daemon threads, installs no shutdown hook and never exits the JVM. It logs
 * to the {@link System.Logger} named {@code io.berth.server}. All methods are thread-safe.
 */
public final class BerthServer implements AutoCloseable {
    /** The time after which a function without a seat is worth a warning. */
    private static final long SEAT_PATIENCE_S = 10;

    private static final int PROBE_MS = 2_000;

    private final EmbeddedWorker worker;
    private final ServerLog log;
    private final String endpoint;

    private BerthServer(
            final EmbeddedWorker.Server setup, final Map<String, ServedFunction> functions) {
        log = new ServerLog(setup.settings().name());
        endpoint = setup.endpoint().told();
        try {
            worker =
                    new EmbeddedWorker(
                            setup, (seat, tenant) -> find(functions, tenant, seat.name()), log);
        } catch (final IOException | RuntimeException problem) {
            throw new IllegalStateException(
                    "the server cannot open UDP %s and the next TCP port: %s"
                            .formatted(endpoint, Errors.reason(problem)),
                    problem);
        }
        worker.registered()
                .thenRunAsync(
                        () -> functions.values().forEach(this::warnIfUnused),
                        CompletableFuture.delayedExecutor(
                                SEAT_PATIENCE_S, TimeUnit.SECONDS, Runnable::run));
    }

    /**
     * Describes a server. Its name is that of its key in the cluster, and unique among the workers.
     */
    public static Builder named(final String name) {
        return new Builder(name);
    }

    private static ServedFunction find(
            final Map<String, ServedFunction> functions, final String tenant, final String name) {
        final ServedFunction found = functions.get(ServedFunction.titleOf(tenant, name));
        if (found == null) {
            throw new IllegalArgumentException("this server does not serve " + name);
        }
        return found;
    }

    private void warnIfUnused(final ServedFunction function) {
        if (!function.hasHadSeat() && !worker.halted().isDone()) {
            log.accept(
                    "warning: it gets no calls of %s: create the function with 'berth servers create', or see 'berth servers list'"
                            .formatted(function.title()));
        }
    }

    private void awaitCluster(final EmbeddedWorker.Server setup, final Duration limit) {
        Await.until(
                limit,
                () ->
                        worker.halted().isDone()
                                || worker.registered().isDone()
                                        && (setup.tls() != TlsSettings.Mode.REQUIRED
                                                || worker.hasCertificate()));
        if (!worker.registered().isDone() || worker.halted().isDone()) {
            throw notStarted(
                    log.lastWarningOr("no leader at " + setup.ingress() + " has accepted it"));
        }
        if (setup.tls() == TlsSettings.Mode.REQUIRED && !worker.hasCertificate()) {
            throw notStarted(log.lastWarningOr("the nodes have issued no TLS certificate"));
        }
        if (setup.tls() == TlsSettings.Mode.OFF && requiresTls(setup.ingress())) {
            // The nodes could not ask it about retries, which would fail for all functions.
            throw notStarted("the cluster requires TLS: pass its ca.crt to authority()");
        }
    }

    private static boolean requiresTls(final String ingress) {
        try {
            new AnyNode(ingress, () -> null).ask(NodeListWatch.PATH, null, PROBE_MS);
            return false;
        } catch (final IOException failure) {
            return String.valueOf(failure.getMessage()).contains("requires TLS");
        }
    }

    private IllegalStateException notStarted(final String reason) {
        close();
        return new IllegalStateException("the server has not joined the cluster: " + reason);
    }

    /**
     * Returns the IP address and UDP port at which it receives calls. Nodes use the next TCP port.
     */
    public String endpoint() {
        return endpoint;
    }

    /**
     * Returns a future that completes when the server has stopped after {@link #close}. It fails if
     * the server has stopped by itself, for example because the cluster rejects it.
     */
    public CompletableFuture<Void> stopped() {
        return worker.halted()
                .thenAccept(
                        reason -> {
                            if (reason != HaltReason.STOPPED) {
                                throw new IllegalStateException(
                                        "the server has stopped: " + reason.text());
                            }
                        });
    }

    /**
     * Takes no further calls, waits for those that run, and leaves the cluster. A handler that
     * still runs at the drain timeout is interrupted.
     */
    @Override
    public void close() {
        worker.close();
    }

    /**
     * The settings of a server. A method throws {@link IllegalArgumentException} if its value is
     * invalid. Not thread-safe.
     */
    public static final class Builder {
        private static final Duration LONGEST = Duration.ofHours(24);
        private static final int LAST_ZONE = 63;
        private static final int MAX_SLOTS = 1 << 16;

        private final String name;
        private final Map<String, ServedFunction> functions = new LinkedHashMap<>();
        private String ingress;
        private Path key;
        private Path authority;
        private String endpoint;
        private String bound;
        private int zone;
        private Duration drainTimeout = Duration.ofSeconds(30);
        private Duration connectTimeout = Duration.ofSeconds(30);

        private Builder(final String name) {
            check(
                    NameText.isPossible(name) && name.chars().allMatch(c -> c > ' ' && c != '#'),
                    "a server's name has 1 to 64 bytes without white space or #");
            this.name = name;
        }

        /**
         * Names the nodes as {@code host:port,host:port,…}, as {@code berth cluster status} prints
         * them.
         */
        public Builder cluster(final String nodes) {
            ingress = IngressEndpoints.parse(nodes);
            return this;
        }

        /**
         * Names the file from {@code berth keys make}. The cluster must know the key as a worker's.
         */
        public Builder key(final Path file) {
            key = Objects.requireNonNull(file, "file");
            return this;
        }

        /**
         * Requires TLS under the CA in this {@code ca.crt}, also for this JVM's other clients of
         * the cluster. By default, the server uses TLS if it finds the CA as {@code berth} does.
         */
        public Builder authority(final Path file) {
            authority = Objects.requireNonNull(file, "file");
            return this;
        }

        /**
         * Sets the {@code IP:port} at which callers reach the server. The default is the address
         * that leads to the nodes, with a free port.
         */
        public Builder endpoint(final String address) {
            endpoint = Objects.requireNonNull(address, "address");
            return this;
        }

        /**
         * Binds another IP address than that of the endpoint, such as {@code 0.0.0.0} in a
         * container.
         */
        public Builder bind(final String address) {
            bound = Objects.requireNonNull(address, "address");
            return this;
        }

        /** Sets the zone, 0 to 63, with which the server is evacuated. The default is 0. */
        public Builder zone(final int number) {
            check(number >= 0 && number <= LAST_ZONE, "a zone is 0 to 63");
            zone = number;
            return this;
        }

        /** Sets how long {@link #close} waits for calls, 1 ms to 24 h. The default is 30 s. */
        public Builder drainTimeout(final Duration limit) {
            check(
                    limit.compareTo(LONGEST) <= 0 && limit.toMillis() >= 1,
                    "the drain timeout is 1 ms to 24 h");
            drainTimeout = limit;
            return this;
        }

        /**
         * Sets how long {@link #start} waits for the cluster, at most 24 h. The default is 30 s.
         * With zero, it returns at once, and the server keeps trying in the background.
         */
        public Builder connectTimeout(final Duration limit) {
            check(
                    !limit.isNegative() && limit.compareTo(LONGEST) <= 0,
                    "the connect timeout is 0 to 24 h");
            connectTimeout = limit;
            return this;
        }

        /**
         * Serves a function with one handler, which as many threads call as there are slots. The
         * program owns the handler, so its {@code init} and {@code close} are not called.
         *
         * @param function {@code TENANT/NAME}, or only the name if the tenant is {@code default}.
         * @param slots how many calls the server takes at once, 1 to 256.
         */
        public Builder serve(
                final String function, final int slots, final FunctionHandler handler) {
            final FunctionHandler shared = handler::handle;
            return servePerSlot(function, slots, () -> shared);
        }

        /**
         * Like {@link #serve}, but each slot gets its own handler, which only its thread
         * initialises, calls and closes. A slot gets a new one after a timeout or a drain.
         */
        public Builder servePerSlot(
                final String function,
                final int slots,
                final Supplier<? extends FunctionHandler> handlers) {
            final ServedFunction served = new ServedFunction(function, slots, handlers);
            check(
                    functions.putIfAbsent(served.title(), served) == null,
                    "function " + served.title() + " is served twice");
            return this;
        }

        /**
         * Starts the server, and waits until the cluster has accepted it. Calls follow a moment
         * later.
         *
         * @throws IllegalArgumentException if a setting is missing, or a file cannot be used.
         * @throws IllegalStateException if a port is taken, or the cluster has not accepted the
         *     server in time.
         */
        public BerthServer start() {
            final EmbeddedWorker.Server setup = conclude();
            final BerthServer server = new BerthServer(setup, Map.copyOf(functions));
            if (!connectTimeout.isZero()) {
                server.awaitCluster(setup, connectTimeout);
            }
            return server;
        }

        private EmbeddedWorker.Server conclude() {
            JdkAccess.require();
            check(ingress != null, "the server needs the nodes' addresses: call cluster()");
            check(
                    key != null,
                    "the server needs a key: create one with 'berth keys make', and call key()");
            check(!functions.isEmpty(), "the server has no function: call serve()");
            Identity.load(key);
            final List<ServerOffer> offers =
                    functions.values().stream().map(ServedFunction::offer).toList();
            final int slots = offers.stream().mapToInt(ServerOffer::slots).sum();
            check(slots <= MAX_SLOTS, "a server has at most " + MAX_SLOTS + " slots");
            final WorkerEndpoint addresses =
                    WorkerEndpoint.of(
                            endpoint != null
                                    ? endpoint
                                    : IngressEndpoints.localAddressTowards(ingress)
                                            + ':'
                                            + new FreePorts().nextPair(),
                            bound,
                            ingress);
            final WorkerSettings settings =
                    WorkerSettings.defaults(name, addresses.told(), zone, 0, slots)
                            .with(
                                    draft -> {
                                        draft.drainNs = drainTimeout.toNanos();
                                        // Nothing would restart the server, so a stuck handler only
                                        // keeps its slot.
                                        draft.maxStuck = slots;
                                    });
            return new EmbeddedWorker.Server(
                    settings, addresses, ingress, key, concludeTls(), offers);
        }

        private TlsSettings.Mode concludeTls() {
            if (authority == null) {
                return ClusterTls.of(IngressEndpoints.addresses(ingress)).isOn()
                        ? TlsSettings.Mode.OPTIONAL
                        : TlsSettings.Mode.OFF;
            }
            try {
                ClusterTls.use(
                        ingress, new TlsSettings(TlsSettings.Mode.REQUIRED, authority).checked());
            } catch (final ConfigurationException problem) {
                throw new IllegalArgumentException(problem.getMessage(), problem);
            }
            return TlsSettings.Mode.REQUIRED;
        }

        private static void check(final boolean holds, final String message) {
            if (!holds) {
                throw new IllegalArgumentException(message);
            }
        }
    }
}
