package io.berth.worker;

import io.berth.client.warmup.WarmUpSettings;
import io.berth.config.ConfigurationException;
import io.berth.config.IngressEndpoints;
import io.berth.config.JdkAccess;
import io.berth.config.ProcessProperties;
import io.berth.config.RelaySetting;
import io.berth.config.ResponsePorts;
import io.berth.control.SelfRestart;
import io.berth.metrics.MetricsSettings;
import io.berth.tls.TlsSettings;
import io.berth.transport.DriverDirectory;
import io.berth.wire.Identity;
import io.berth.wire.KeyFile;
import io.berth.wire.LabelText;
import io.berth.worker.load.LoadSettings;
import io.berth.worker.protocol.WorkerSettings;
import io.berth.worker.transport.PayloadServer;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.function.Consumer;

/**
 * A worker's validated configuration.
 *
 * @param endpoint the address at which the worker receives payloads.
 * @param ingressEndpoints {@code 0=host:port,1=host:port,…}.
 * @param aeronDir the directory of the embedded media driver.
 * @param codeDir the base directory for relative jar paths.
 * @param pairFile the file with the worker's key pair, or null if it has only shared keys.
 * @param minShmBytes the free space required for {@code aeronDir}; if negative, enough for one
 *     call.
 * @param spins whether the worker's thread busy-spins.
 * @param pausesNs for benchmarks: how long all processes may pause without losing their sessions.
 * @param maxCallers the maximum number of callers connected at a time.
 * @param historyDir the directory for history files, one per process start, or null.
 * @param functionLogDir the directory for function output.
 * @param memoryMb the memory for sandboxes, including what the platform withholds from the offer.
 * @param platform what runs functions in processes.
 * @param load overrides for the CPU measurements.
 */
public record WorkerContext(
        WorkerSettings settings,
        WorkerEndpoint endpoint,
        String ingressEndpoints,
        Path aeronDir,
        Path codeDir,
        KeyFile keys,
        Path pairFile,
        long minShmBytes,
        boolean spins,
        long pausesNs,
        int maxCallers,
        MetricsSettings metrics,
        ResponsePorts responsePorts,
        Path historyDir,
        Path functionLogDir,
        int memoryMb,
        WorkerPlatform platform,
        LoadSettings load,
        WarmUpSettings warmUp,
        TlsSettings tls) {
    /** The memory for sandboxes if the settings name none. */
    public static final int DEFAULT_MEMORY_MB = 4_096;

    public static final String PLATFORM = "berth.worker.platform";

    private static final String PAIR = "berth.worker.key";
    private static final long US = 1_000L;
    private static final long SECOND = 1_000_000_000L;
    private static final long MB = 1L << 20;
    private static final int MAX_NAME_BYTES = 64;
    private static final int MAX_SANDBOXES = 1 << 16;

    private enum Switch {
        OFF,
        ON
    }

    /**
     * Reads a properties file with its overrides.
     *
     * @throws WorkerStartException with a one-line message.
     */
    public static WorkerContext load(final Path file) {
        return load(file, line -> {});
    }

    /**
     * @param log receives warnings about ignored settings, then the effective values and sources.
     */
    static WorkerContext load(final Path file, final Consumer<String> log) {
        try {
            JdkAccess.require();
            final ProcessProperties properties = ProcessProperties.load(file);
            final WorkerContext context;
            try {
                context = conclude(properties);
            } finally {
                properties.warnings().forEach(line -> log.accept("warning: " + line));
            }
            log.accept("settings " + properties.inForce());
            return context;
        } catch (final ConfigurationException problem) {
            throw WorkerStartException.badConfiguration(problem.getMessage());
        }
    }

    static WorkerContext conclude(final ProcessProperties properties) {
        final String name = name(properties);
        final String ingress = ingress(properties);
        final WorkerEndpoint endpoint = WorkerEndpoint.read(properties, ingress);
        final Path logDir = path(properties, "berth.worker.function.log.dir", Path.of("functions"));
        final boolean usesPlatform =
                properties.choice(PLATFORM, Switch.class, Switch.ON) == Switch.ON;
        final WorkerPlatform platform =
                ServiceLoader.load(
                                WorkerPlatform.Provider.class, WorkerContext.class.getClassLoader())
                        .findFirst()
                        .filter(installed -> usesPlatform)
                        .orElse(BalancerOnly::read)
                        .read(properties, name, logDir);
        final WorkerContext context =
                new WorkerContext(
                        platform.offer(
                                settings(properties, name, endpoint.told()), properties::warn),
                        endpoint,
                        ingress,
                        DriverDirectory.resolve(
                                path(properties, "berth.aeron.dir", defaultAeronDir(name))),
                        codeDir(properties),
                        keys(properties, name),
                        properties.path(PAIR),
                        properties.size("berth.shm.min", -1, MB, 65_536 * MB),
                        properties.durationNs("berth.worker.idle.park", 200 * US, 0, 10_000 * US)
                                == 0,
                        pauses(properties),
                        properties.number(
                                "berth.worker.callers.max",
                                PayloadServer.DEFAULT_MAX_PAIRS,
                                1,
                                4_096),
                        MetricsSettings.read(properties),
                        ResponsePorts.read(properties),
                        history(properties),
                        logDir,
                        memoryMb(properties),
                        platform,
                        LoadSettings.read(properties),
                        // A waiting worker serves nothing, which would prolong an outage.
                        WarmUpSettings.read(properties, Duration.ZERO),
                        TlsSettings.read(properties));
        // Others use these keys, and reading them makes them known.
        SelfRestart.isSupervised(properties);
        RelaySetting.read(properties);
        properties.refuseUnknown("berth.");
        context.requireDriverApart(properties);
        try {
            context.identity();
        } catch (final IllegalArgumentException problem) {
            throw new ConfigurationException(PAIR + ": " + problem.getMessage());
        }
        return context;
    }

    /** Reads the worker's key pair from its file, or returns null if none is configured. */
    public Identity identity() {
        return pairFile == null ? null : Identity.load(pairFile);
    }

    /** Returns the path {@code KIND-WORKER} next to the function logs, which workers may share. */
    public static Path ownFile(final Path logDir, final String kind, final String workerName) {
        return logDir.resolveSibling(
                kind + '-' + URLEncoder.encode(workerName, StandardCharsets.UTF_8));
    }

    /** Reads the memory that the operator grants to sandboxes. */
    public static int memoryMb(final ProcessProperties properties) {
        return properties.number("berth.worker.memory.mb", DEFAULT_MEMORY_MB, 1, 1 << 24);
    }

    private void requireDriverApart(final ProcessProperties properties) {
        final Map<String, Path> lasting = new LinkedHashMap<>();
        for (final String key :
                List.of(
                        PAIR,
                        "berth.worker.sandbox.dir",
                        "berth.keys.file",
                        "berth.worker.code.dir",
                        "berth.worker.function.log.dir",
                        "berth.worker.history.dir")) {
            final Path path = properties.path(key);
            if (path != null) {
                lasting.put(key, path);
            }
        }
        try {
            DriverDirectory.requireApart("berth.aeron.dir", aeronDir, lasting);
        } catch (final IllegalArgumentException problem) {
            throw new ConfigurationException(problem.getMessage());
        }
    }

    private static WorkerSettings settings(
            final ProcessProperties properties, final String name, final String endpoint) {
        final WorkerSettings defaults =
                WorkerSettings.defaults(
                        name,
                        endpoint,
                        properties.number("berth.worker.zone", 0, 0, 63),
                        memoryMb(properties),
                        maxSandboxes(properties));
        return defaults.with(
                s -> {
                    s.maxStuck =
                            properties.number(
                                    "berth.worker.max.stuck", defaults.maxStuck(), 0, 1_000);
                    s.drainNs =
                            properties.durationNs(
                                    "berth.worker.drain",
                                    10 * SECOND,
                                    SECOND / 1_000,
                                    600 * SECOND);
                    s.resultKeptNs =
                            properties.durationNs(
                                    "berth.worker.result.kept", 30 * SECOND, SECOND, 600 * SECOND);
                    s.resultBudgetBytes =
                            properties.size("berth.worker.result.budget", 64 * MB, MB, 4_096 * MB);
                    s.unansweredNs = defaults.unansweredNs() + pauses(properties);
                    s.labels = labels(properties);
                });
    }

    /** A value above the cluster's limit only causes a warning. */
    private static int maxSandboxes(final ProcessProperties properties) {
        final String key = "berth.worker.max.sandboxes";
        final int given = properties.number(key, 1_000, 1, 100_000);
        if (given > MAX_SANDBOXES) {
            properties.warn(
                    "%s=%d: a cluster allows at most %d sandboxes per worker, so that limit applies"
                            .formatted(key, given, MAX_SANDBOXES));
        }
        return Math.min(given, MAX_SANDBOXES);
    }

    private static long pauses(final ProcessProperties properties) {
        return properties.durationNs("berth.bench.pauses", 0, 0, 3_600 * SECOND);
    }

    private static String labels(final ProcessProperties properties) {
        final String key = "berth.worker.labels";
        final String labels = properties.text(key, "").replaceAll("\\s*,\\s*", ",");
        if (!LabelText.isValid(labels)) {
            throw ProcessProperties.bad(key, labels, LabelText.RULE);
        }
        return labels;
    }

    private static String name(final ProcessProperties properties) {
        final String name =
                properties.requiredText(
                        "berth.worker.name", "name of the worker, unique in the cluster");
        final boolean plain = name.chars().allMatch(c -> c > ' ' && c != '#');
        if (!plain || name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
            throw ProcessProperties.bad(
                    "berth.worker.name", name, "1 to 64 bytes without white space or #");
        }
        return name;
    }

    private static String ingress(final ProcessProperties properties) {
        final String addresses = "host:port,host:port,… of all nodes";
        final String ingress = properties.requiredText("berth.cluster.ingress", addresses);
        try {
            return IngressEndpoints.parse(ingress);
        } catch (final IllegalArgumentException problem) {
            throw ProcessProperties.bad("berth.cluster.ingress", ingress, addresses);
        }
    }

    private static Path codeDir(final ProcessProperties properties) {
        final Path directory =
                path(properties, "berth.worker.code.dir", Path.of("")).toAbsolutePath();
        if (!Files.isDirectory(directory)) {
            throw ProcessProperties.bad(
                    "berth.worker.code.dir", directory.toString(), "a directory");
        }
        return directory;
    }

    private static Path history(final ProcessProperties properties) {
        return properties.path("berth.worker.history.dir");
    }

    private static Path path(
            final ProcessProperties properties, final String key, final Path defaultPath) {
        final Path path = properties.path(key);
        return path == null ? defaultPath : path;
    }

    private static KeyFile keys(final ProcessProperties properties, final String name) {
        if (properties.path(PAIR) != null && properties.path("berth.keys.file") == null) {
            return KeyFile.of(List.of());
        }
        final Path file =
                properties.requiredPath(
                        "berth.keys.file",
                        "file with the keys of this worker, unless it has " + PAIR);
        final KeyFile keys;
        try {
            keys = KeyFile.load(file);
        } catch (final IllegalArgumentException problem) {
            throw new ConfigurationException("berth.keys.file: " + problem.getMessage());
        }
        if (keys.newest(name) == null) {
            throw new ConfigurationException(
                    "berth.keys.file=" + file + " holds no key of worker " + name);
        }
        return keys;
    }

    private static Path defaultAeronDir(final String name) {
        final Path shm = Path.of("/dev/shm");
        final Path base =
                Files.isDirectory(shm) ? shm : Path.of(System.getProperty("java.io.tmpdir"));
        return base.resolve("berth-worker-" + name.replace('/', '_'));
    }

    /** Returns the configuration of a worker with a shared key, which has no settings file. */
    static WorkerContext withKey(
            final WorkerSettings settings,
            final String ingress,
            final KeyFile.Entry key,
            final int maxCallers) {
        return inCode(
                settings,
                WorkerEndpoint.of(settings.endpoint(), null, ingress),
                ingress,
                List.of(key),
                null,
                maxCallers,
                null,
                TlsSettings.OFF);
    }

    /** Returns only what a {@link WorkerAgent} and its driver need. */
    static WorkerContext inCode(
            final WorkerSettings settings,
            final WorkerEndpoint endpoint,
            final String ingress,
            final List<KeyFile.Entry> keys,
            final Path pairFile,
            final int maxCallers,
            final Path aeronDir,
            final TlsSettings tls) {
        return new WorkerContext(
                settings,
                endpoint,
                ingress,
                aeronDir,
                null,
                KeyFile.of(keys),
                pairFile,
                0,
                false,
                0,
                maxCallers,
                MetricsSettings.OFF,
                ResponsePorts.EPHEMERAL,
                null,
                null,
                settings.memoryMb(),
                null,
                null,
                WarmUpSettings.OFF,
                tls);
    }
}
