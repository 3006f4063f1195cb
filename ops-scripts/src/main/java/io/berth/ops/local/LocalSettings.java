package io.berth.ops.local;

import io.berth.config.ProcessProperties;
import io.berth.config.RelaySetting;
import io.berth.metrics.HttpAddress;
import io.berth.ops.install.EventStoreTools;
import io.berth.tls.LinkSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Writes the properties files of a local cluster's processes. Addresses and directories are always
 * written. A stored setting is replaced only if it was given explicitly.
 */
public final class LocalSettings {
    static final String PROFILE = "berth.profile";
    static final String FAILOVER_PROFILE = "berth.failover.profile";
    static final String WORKER_MEMORY = "berth.worker.memory.mb";
    static final String WORKER_SANDBOXES = "berth.worker.max.sandboxes";

    private static final String WORKER_LABELS = "berth.worker.labels";
    private static final String HISTORY = "berth.worker.history.dir";
    private static final String NODE_DIR = "berth.node.dir";
    private static final String NODE_FILE = "node.properties";
    private static final String WORKER_FILE = "worker.properties";
    private static final int ZONES = 3;

    private final ClusterDescription description;
    private final LocalClusterContext context;
    private final Path directory;
    private final Map<Path, Map<String, String>> files = new LinkedHashMap<>();
    private final TreeSet<String> changes = new TreeSet<>();

    public LocalSettings(
            final LocalCluster cluster,
            final ClusterDescription description,
            final LocalClusterContext context)
            throws IOException {
        this.description = description;
        this.context = context;
        this.directory = cluster.directory();
        for (int node = 0; node < cluster.nodes().size(); node++) {
            final LocalProcess process = cluster.node(node);
            plan(
                    process.directory().resolve(NODE_FILE),
                    nodePlaces(node, process),
                    nodeSettings(node),
                    context.nodeProperties());
        }
        for (int worker = 0; worker < cluster.workers().size(); worker++) {
            final LocalProcess process = cluster.worker(worker);
            plan(
                    process.directory().resolve(WORKER_FILE),
                    workerPlaces(worker, process),
                    workerSettings(worker, process),
                    context.workerProperties());
        }
        for (int member = 0; member < cluster.eventMembers().size(); member++) {
            final LocalProcess process = cluster.eventMembers().get(member);
            plan(
                    process.directory().resolve(LocalEventStore.FILE),
                    memberPlaces(member, process, cluster.node(member)),
                    Map.of(FAILOVER_PROFILE, context.failoverProfile()),
                    Map.of());
        }
    }

    /**
     * Returns whether the directory is a copy of a cluster that still exists elsewhere. Any running
     * processes then belong to the original.
     */
    static boolean isCopy(final Path directory) {
        try {
            final String data =
                    PropertiesFile.read(directory.resolve("node-0").resolve(NODE_FILE))
                            .get(NODE_DIR);
            final Path home = data == null ? null : Path.of(data).getParent();
            return home != null
                    && home.getParent() != null
                    && ClusterDescription.isIn(home.getParent())
                    && !Files.isSameFile(home.getParent(), directory);
        } catch (final IOException ex) {
            return false;
        }
    }

    /** Returns whether the workers of the cluster in this directory record a history. */
    static boolean records(final Path directory) {
        try {
            return PropertiesFile.read(directory.resolve("worker-0").resolve(WORKER_FILE))
                    .containsKey(HISTORY);
        } catch (final IOException ex) {
            return false;
        }
    }

    /** Returns the given settings that differ from the files, as {@code key=new (was old)}. */
    List<String> changes() {
        return new ArrayList<>(changes);
    }

    public void write() throws IOException {
        for (final Map.Entry<Path, Map<String, String>> file : files.entrySet()) {
            PropertiesFile.update(file.getKey(), file.getValue());
        }
    }

    private void plan(
            final Path file,
            final Map<String, String> places,
            final Map<String, String> settings,
            final Map<String, String> more)
            throws IOException {
        final Map<String, String> stored = PropertiesFile.read(file);
        final Map<String, String> written = new LinkedHashMap<>(places);
        final Map<String, String> wanted = new LinkedHashMap<>(settings);
        wanted.putAll(more);
        wanted.forEach(
                (key, value) -> {
                    final String old = stored.get(key);
                    if (old == null || isGiven(key) || more.containsKey(key)) {
                        written.put(key, value);
                        if (!stored.isEmpty()
                                && !value.equals(old)
                                && !isOwnPath(key, old)
                                && !key.equals(HttpAddress.KEY)) {
                            changes.add(
                                    key + "=" + value + (old == null ? "" : " (was " + old + ")"));
                        }
                    }
                });
        files.put(file, written);
    }

    /** Matches the history path, which differs in a copied cluster but is not a user's change. */
    private static boolean isOwnPath(final String key, final String old) {
        return key.equals(HISTORY) && old != null;
    }

    /** Labels and history always count as given, because they have no default value. */
    private boolean isGiven(final String key) {
        return context.isGiven(key) || key.equals(WORKER_LABELS) || key.equals(HISTORY);
    }

    private Map<String, String> nodePlaces(final int node, final LocalProcess process) {
        final Map<String, String> places = new LinkedHashMap<>();
        places.put("berth.node.id", Integer.toString(node));
        places.put("berth.cluster.members", description.members());
        places.put(NODE_DIR, process.directory().resolve("data").toString());
        places.put("berth.aeron.dir", process.aeronDirectory().toString());
        places.put("berth.keys.file", KeyFiles.nodesFile(directory.resolve("keys")).toString());
        return places;
    }

    private Map<String, String> memberPlaces(
            final int member, final LocalProcess process, final LocalProcess node) {
        final Map<String, String> places = nodePlaces(member, process);
        places.remove("berth.keys.file");
        places.put("berth.cluster.members", description.eventStore().members());
        places.put(EventStoreTools.NODE_KEY, node.directory().resolve(NODE_FILE).toString());
        places.put(HttpAddress.KEY, "127.0.0.1:" + description.eventPorts().get(member).get(1));
        return places;
    }

    private Map<String, String> nodeSettings(final int node) {
        final Map<String, String> settings = new LinkedHashMap<>();
        settings.put(PROFILE, context.profile());
        settings.put(FAILOVER_PROFILE, context.failoverProfile());
        if (!description.nodeHosts().get(node).equals(ProcessPlaces.LOOPBACK.host("node"))) {
            // A drill's network namespaces are on this machine too.
            settings.put(LinkSettings.KEY, "off");
        }
        serveHttp(settings, description.nodePorts().get(node).get(1));
        return settings;
    }

    private Map<String, String> workerPlaces(final int worker, final LocalProcess process) {
        final Map<String, String> places = new LinkedHashMap<>();
        places.put("berth.worker.name", process.name());
        places.put("berth.worker.endpoint", description.workerEndpoint(worker));
        places.put("berth.cluster.ingress", description.ingress());
        places.put("berth.aeron.dir", process.aeronDirectory().toString());
        places.put(
                "berth.keys.file",
                KeyFiles.workerFile(directory.resolve("keys"), process.name()).toString());
        return places;
    }

    private Map<String, String> workerSettings(final int worker, final LocalProcess process) {
        final Map<String, String> settings = new LinkedHashMap<>();
        if (worker == 0 && (!context.isSeparate() || LocalRelay.isIn(process.directory()))) {
            settings.put(
                    RelaySetting.KEY, context.isSeparate() ? RelaySetting.OFF : LocalRelay.SOCKET);
        }
        settings.put("berth.worker.zone", Integer.toString(worker % ZONES));
        settings.put(WORKER_MEMORY, Integer.toString(context.workerMemoryMb()));
        settings.put(WORKER_SANDBOXES, Integer.toString(context.workerMaxSandboxes()));
        serveHttp(settings, description.workerPorts().get(worker));
        if (!context.workerLabels(worker).isEmpty()) {
            settings.put(WORKER_LABELS, context.workerLabels(worker));
        }
        if (context.records()) {
            settings.put(HISTORY, directory.resolve("history").toString());
        }
        return settings;
    }

    /** Serves HTTP on the number of one of the process's UDP ports, which is free for TCP too. */
    private void serveHttp(final Map<String, String> settings, final int port) {
        if (context.isToStay()) {
            settings.put(HttpAddress.KEY, "127.0.0.1:" + port);
        }
    }

    /** Returns the metrics address of the process in this directory, or null if it has none. */
    static String httpAddress(final Path directory) {
        return propertiesIn(directory).text(HttpAddress.KEY);
    }

    /** Reads the settings of the process with this directory. */
    static ProcessProperties propertiesIn(final Path directory) {
        final Path file =
                Stream.of(NODE_FILE, LocalFrontEnds.FILE, LocalEventStore.FILE)
                        .map(directory::resolve)
                        .filter(Files::exists)
                        .findFirst()
                        .orElse(directory.resolve(WORKER_FILE));
        return ProcessProperties.load(file, Map.of(), new Properties());
    }
}
