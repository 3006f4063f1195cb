package io.berth.ops.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.concurrent.Await;
import io.berth.config.ConfigurationException;
import io.berth.config.ProcessProperties;
import io.berth.errors.Errors;
import io.berth.errors.Failure;
import io.berth.errors.UserError;
import io.berth.front.BerthFrontEnd;
import io.berth.front.FrontEndSettings;
import io.berth.front.access.AccessKeys;
import io.berth.front.tls.FrontTlsSettings;
import io.berth.front.trace.TraceSettings;
import io.berth.metrics.HttpAddress;
import io.berth.transport.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Configures and starts the front ends of a local cluster. */
public final class LocalFrontEnds {
    static final String PREFIX = "front-end-";
    static final String FILE = "front-end.properties";

    private static final Path OWN_ACCESS_KEYS = Path.of(PREFIX + 0, AccessKeys.FILE_NAME);
    private static final String HOST = "127.0.0.1";
    private static final Duration START_LIMIT = Duration.ofSeconds(60);
    private static final Duration STOP_LIMIT = Duration.ofSeconds(10);
    private static final int MAX_TRIES = 5;

    private final LocalCluster cluster;
    private final LocalClusterContext context;
    private final List<LocalProcess> processes;

    /** Null if the cluster lacks a worker or a front end. */
    private final LocalRelay relay;

    LocalFrontEnds(
            final LocalCluster cluster,
            final LocalClusterContext context,
            final List<LocalProcess> processes) {
        this.cluster = cluster;
        this.context = context;
        this.processes = processes;
        relay =
                processes.isEmpty() || cluster.workers().isEmpty()
                        ? null
                        : new LocalRelay(cluster.worker(0), processes.get(0));
    }

    /** Returns the wanted number of front ends, or more if the directory already has more. */
    static int count(final Path directory, final int wanted) {
        int count = wanted;
        while (Files.exists(directory.resolve(PREFIX + count).resolve(FILE))) {
            count++;
        }
        return count;
    }

    /** Returns the settings file of the cluster's first front end. */
    public static Path settingsIn(final Path directory) {
        return directory.resolve(PREFIX + 0).resolve(FILE);
    }

    public List<LocalProcess> processes() {
        return processes;
    }

    /** Whether the first front end runs in the process of worker-0 whenever that runs. */
    public boolean sharesAProcess() {
        return relay != null && relay.isOn();
    }

    /** Whether the first front end runs in the process of worker-0 now. */
    public boolean runsInWorker() {
        return relay != null && relay.holdsFrontEnd();
    }

    /** Returns the URL at which a front end last started, such as {@code http://127.0.0.1:9000}. */
    public String url(final int index) {
        final LocalProcess process = processes.get(index);
        return (hasTls(process) ? "https://" : "http://") + process.httpAddress();
    }

    private static boolean hasTls(final LocalProcess process) {
        try {
            final ProcessProperties settings = ProcessProperties.load(file(process));
            return settings.text(FrontEndSettings.TLS_CERTIFICATE) != null
                    || "cluster".equalsIgnoreCase(settings.text(FrontTlsSettings.KEY));
        } catch (final ConfigurationException unreadable) {
            return false;
        }
    }

    /** Returns the front ends' access key file, or null if they have none. */
    public Path accessKeys() {
        return ProcessProperties.load(settingsIn(cluster.directory()))
                .path(FrontEndSettings.ACCESS_KEYS);
    }

    /** Returns the default location of the access key file. */
    private Path ownAccessKeys() {
        return cluster.directory().resolve(OWN_ACCESS_KEYS);
    }

    /** Writes the front ends' settings. Throws if the requested port is unavailable. */
    void layOut() throws IOException {
        if (context.httpPort() != 0) {
            checkGivenPort(processes.get(0), context.httpPort());
        }
        for (final LocalProcess process : processes) {
            final Map<String, String> settings = PropertiesFile.read(file(process));
            if (process.isRunning()
                    && !settings.entrySet().containsAll(context.frontEndProperties().entrySet())) {
                throw new UserError(
                        "the front end is running with different settings; omit that option, or run 'berth cluster stop' first");
            }
            settings.put(FrontEndSettings.INGRESS, cluster.ingress());
            settings.putIfAbsent(HttpAddress.KEY, HOST + ':' + freePort());
            // Finish draining before 'cluster stop' kills the process.
            settings.putIfAbsent(FrontEndSettings.DRAIN, "5s");
            // Who tries tracing on a local cluster expects to see every call.
            if (context.frontEndProperties().containsKey(TraceSettings.ENDPOINT)) {
                settings.putIfAbsent(TraceSettings.SAMPLE, "100%");
            }
            // The directory may have been moved or copied.
            if (Path.of(settings.getOrDefault(FrontEndSettings.ACCESS_KEYS, ""))
                            .endsWith(OWN_ACCESS_KEYS)
                    && Files.exists(ownAccessKeys())) {
                settings.put(FrontEndSettings.ACCESS_KEYS, ownAccessKeys().toString());
            }
            settings.putAll(context.frontEndProperties());
            PropertiesFile.update(file(process), settings);
        }
    }

    private static void checkGivenPort(final LocalProcess process, final int port) {
        if (process.isRunning() && address(process).getPort() != port) {
            throw new UserError(
                    "the front end is running at "
                            + process.httpAddress()
                            + "; omit --http, or run 'berth cluster stop' first");
        }
        if (!process.isRunning() && !FreePorts.isFree(port)) {
            throw new UserError(
                    "--http: port "
                            + port
                            + " is in use or not allowed; choose another, or omit the option to use the next free port");
        }
    }

    /** Changes a setting of every front end, effective at its next start. */
    void set(final String key, final Path value) throws IOException {
        for (final LocalProcess process : processes) {
            PropertiesFile.update(file(process), Map.of(key, value.toString()));
        }
    }

    /** Restarts one front end with changed settings, and waits until it is ready. */
    public void restart(final int index, final Map<String, String> changes) throws IOException {
        processes.get(index).stop(STOP_LIMIT);
        PropertiesFile.update(file(processes.get(index)), changes);
        start();
        awaitReady();
    }

    /**
     * Configures access keys, and stops front ends that run without them, which would let any user
     * of this host into a cluster that requires keys. Returns whether one was stopped.
     */
    public boolean requireAccessKeys() {
        try {
            if (accessKeys() == null) {
                set(FrontEndSettings.ACCESS_KEYS, AccessKeys.loadOrMake(ownAccessKeys()).file());
            }
        } catch (final IOException | ConfigurationException ex) {
            throw new Failure("cannot give the front end access keys: " + Errors.reason(ex), ex);
        }
        final List<LocalProcess> open = processes.stream().filter(LocalFrontEnds::isOpen).toList();
        open.forEach(process -> process.stop(STOP_LIMIT));
        return !open.isEmpty();
    }

    public boolean usesClusterAccess() {
        return processes.stream().anyMatch(LocalFrontEnds::usesClusterAccess);
    }

    private static boolean usesClusterAccess(final LocalProcess process) {
        return FrontEndSettings.usesClusterAccess(
                ProcessProperties.load(file(process), Map.of(), new Properties()));
    }

    /** Makes the front ends use the cluster's access keys and hosts, which takes one restart. */
    public void useClusterAccess(final Consumer<String> progress) throws IOException {
        for (final LocalProcess process : processes) {
            if (!usesClusterAccess(process)) {
                PropertiesFile.update(file(process), Map.of(FrontEndSettings.ACCESS, "cluster"));
                if (process.isRunning()) {
                    progress.accept(
                            "restarting " + process.name() + ", which now requires access keys");
                    restart(process, STOP_LIMIT);
                }
            }
        }
    }

    /** Restarts only this front end, on its port, and waits until it is ready. */
    public void restart(final LocalProcess process, final Duration grace) {
        process.stop(grace);
        cluster.start(process);
        await(process, "reach the cluster", () -> answers(process, "/ready?strict"));
        cluster.failIfEnded(List.of(process));
    }

    /** Probes whether no access key is needed. The settings may be newer than the process. */
    private static boolean isOpen(final LocalProcess process) {
        return process.isRunning()
                && !get(process, "/2016-08-19/account-settings")
                        .contains("MissingAuthenticationTokenException");
    }

    /** Starts the stopped front ends and waits until they listen. */
    public void start() {
        start(false);
    }

    /**
     * If {@code withWorker}, a stopped worker that shares its process with a front end starts too.
     */
    void start(final boolean withWorker) {
        try {
            for (final LocalProcess process : processes) {
                final int given = process == processes.get(0) ? context.httpPort() : 0;
                // Retry, because another cluster that is starting may take the port first.
                for (int i = 0; i < MAX_TRIES && !process.isRunning(); i++) {
                    startAt(process, given, withWorker && process == processes.get(0));
                    if (given != 0 || process.exitCode().orElse(0) == BerthFrontEnd.USAGE) {
                        break;
                    }
                }
            }
        } catch (final IOException | ConfigurationException ex) {
            throw new Failure("cannot start the front end: " + Errors.reason(ex), ex);
        }
        cluster.failIfEnded(processes);
    }

    private void startAt(final LocalProcess process, final int givenPort, final boolean withWorker)
            throws IOException {
        final InetSocketAddress former = address(process);
        final int port =
                givenPort != 0
                        ? givenPort
                        : FreePorts.isFree(former.getPort()) ? former.getPort() : freePort();
        PropertiesFile.update(
                file(process), Map.of(HttpAddress.KEY, former.getHostString() + ':' + port));
        final long logged = process.logFile().toFile().length();
        final boolean startsBoth = withWorker && sharesAProcess() && !cluster.worker(0).isRunning();
        if (startsBoth) {
            tellWorkers();
            cluster.start(cluster.worker(0), relay::startBoth);
        } else {
            cluster.start(process);
        }
        await(process, "listen", () -> saysThatItListens(process, logged));
        // If the front end has logged no failure, the worker has ended their process.
        if (startsBoth
                && (process.logFile().toFile().length() == logged
                        || saysThatItListens(process, logged))) {
            cluster.failIfEnded(List.of(cluster.worker(0)));
        }
    }

    /** Checks the log instead of the port, where another process might be listening. */
    static boolean saysThatItListens(final LocalProcess process, final long from) {
        try (InputStream log = Files.newInputStream(process.logFile())) {
            log.skipNBytes(from);
            return new String(log.readAllBytes(), UTF_8).contains(BerthFrontEnd.LISTENS);
        } catch (final IOException ex) {
            return false;
        }
    }

    /** Configures workers, from their next start, to give functions the first front end's URL. */
    void tellWorkers() {
        try {
            for (final LocalProcess worker : cluster.workers()) {
                PropertiesFile.update(
                        worker.directory().resolve("worker.properties"),
                        Map.of("berth.worker.endpoint.url", url(0)));
            }
        } catch (final IOException ex) {
            throw new Failure("cannot write a worker's settings: " + Errors.reason(ex), ex);
        }
    }

    /** Waits until every front end has a session with the cluster. */
    public void awaitReady() {
        processes.forEach(
                process ->
                        await(
                                process,
                                "reach the cluster",
                                () -> answers(process, "/ready?strict")));
        cluster.failIfEnded(processes);
    }

    private static void await(
            final LocalProcess process, final String what, final BooleanSupplier does) {
        if (!Await.until(
                START_LIMIT,
                Duration.ofMillis(50),
                () -> !process.isRunning() || does.getAsBoolean())) {
            throw new Failure(
                    process.name() + " does not " + what + "; its log is " + process.logFile());
        }
    }

    /** Returns whether a GET of the path returns status 200. */
    static boolean answers(final LocalProcess process, final String path) {
        return get(process, path).startsWith("HTTP/1.1 200");
    }

    /** Returns the raw HTTP response, or an empty string if the request fails. */
    private static String get(final LocalProcess process, final String path) {
        try {
            return HttpProbe.get(address(process), path);
        } catch (final ConfigurationException ex) {
            return "";
        }
    }

    private int freePort() {
        return context.isToStay()
                ? IntStream.range(FrontEndSettings.DEFAULT_PORT, 1 << 16)
                        .filter(FreePorts::isFree)
                        .findFirst()
                        .orElseThrow()
                : new FreePorts().next();
    }

    private static InetSocketAddress address(final LocalProcess process) {
        return Objects.requireNonNullElse(
                HttpAddress.read(ProcessProperties.load(file(process), Map.of(), new Properties())),
                InetSocketAddress.createUnresolved(HOST, FrontEndSettings.DEFAULT_PORT));
    }

    private static Path file(final LocalProcess process) {
        return process.directory().resolve(FILE);
    }
}
