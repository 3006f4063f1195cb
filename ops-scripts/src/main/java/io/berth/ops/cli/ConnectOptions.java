package io.berth.ops.cli;

import io.berth.client.ClusterHandle;
import io.berth.control.AnyNode;
import io.berth.errors.UserError;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.cluster.RemoteCluster;
import io.berth.ops.local.ClusterNodes;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.ServedDirectory;
import io.berth.tls.ClusterTls;
import io.berth.wire.Identity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * Selects the cluster for a command. In order of precedence: {@code --ingress}, {@code --dir},
 * {@code --cell}, BERTH_INGRESS, {@code ./.berth}, the {@link ClustersFile}.
 */
public class ConnectOptions {
    static final String VARIABLE = "BERTH_INGRESS";

    /** Most CI systems set the first. Jenkins, Azure, TeamCity and CodeBuild set the others. */
    private static final List<String> OF_CI =
            List.of("CI", "JENKINS_URL", "TF_BUILD", "TEAMCITY_VERSION", "CODEBUILD_BUILD_ID");

    @Option(
            names = "--dir",
            order = 1,
            paramLabel = "DIR",
            description = "Directory of the local cluster (default: .berth).")
    private Path directory;

    @Option(
            names = "--ingress",
            order = 1,
            paramLabel = "HOST:PORT,…",
            description = {
                "Client endpoints of the nodes, as 'berth cluster status' prints them. Not needed for a local cluster "
                        + "(default: the variable BERTH_INGRESS, except for run, soak, replay and failover)."
            })
    private String ingress;

    @Option(
            names = "--cell",
            order = 1,
            paramLabel = "NAME",
            description = "Name of a cluster in ~/.config/berth/cells.")
    private String cell;

    @Option(
            names = "--key",
            order = 1,
            paramLabel = "FILE",
            description =
                    "Your private key (default: the variable BERTH_KEY, the local cluster's key, or ~/.config/berth/key).")
    private Path key;

    @Option(
            names = "--connect-timeout",
            order = 1,
            paramLabel = "DURATION",
            defaultValue = "10s",
            description = "How long to wait for a leader to respond (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    private final Map<String, String> environment;
    private final Path here;

    /** The remote address, resolved once so that the cluster printed is the cluster changed. */
    private ClusterAddress address;

    private boolean isTypedOnly;

    ConnectOptions() {
        this(System.getenv(), Path.of(".berth"));
    }

    protected ConnectOptions(final Map<String, String> environment, final Path here) {
        this.environment = environment;
        this.here = here;
    }

    /** Ignores BERTH_INGRESS and the cells file, so load cannot hit a cluster by accident. */
    public void typedOnly() {
        Checks.check(
                cell == null,
                "a command that generates load does not accept --cell: use --ingress");
        isTypedOnly = true;
    }

    /** Takes the cluster and key from a node's settings, overriding all other sources. */
    public void asNode(final NodeConfiguration node) {
        address = ClusterAddress.of(node.ingress(), "--config");
        ClusterTls.use(node.ingress(), node.access().tls());
        key = node.nodeDir().resolve(NodeAccess.KEY_FILE);
    }

    /** Returns whether an option selects the cluster. */
    public boolean isGiven() {
        return ingress != null || directory != null || cell != null;
    }

    /** Returns whether this process belongs to a CI job. */
    public boolean isInCiJob() {
        return OF_CI.stream()
                .anyMatch(name -> !environment.getOrDefault(name, "").matches("(?i)|0|false"));
    }

    /** Returns the cluster's addresses and the key that the options select. */
    public ClusterHandle handle() {
        return isLocal() ? nodes().handle() : new ClusterHandle(address.ingress(), key);
    }

    /** Returns whether the selected cluster is a {@link LocalCluster}. */
    public boolean isLocal() {

        if (address == null) {
            address = find().orElse(null);
        }
        return address == null;
    }

    private Optional<ClusterAddress> find() {
        if (ingress != null) {
            return Optional.of(ClusterAddress.of(ingress, "--ingress"));
        }
        if (directory != null || isTypedOnly) {
            return served();
        }
        if (cell != null) {
            return Optional.of(new ClustersFile(environment).named(cell.strip()));
        }
        if (!variable().isEmpty()) {
            return Optional.of(ClusterAddress.of(variable(), VARIABLE));
        }
        return LocalCluster.isIn(here) || ServedDirectory.isIn(here)
                ? served()
                : new ClustersFile(environment).usual();
    }

    /** The node of {@code berth serve} is reached by its address, like a remote one. */
    private Optional<ClusterAddress> served() {
        if (!ServedDirectory.isIn(directory())) {
            return Optional.empty();
        }
        final ServedDirectory served = new ServedDirectory(directory());
        final NodeConfiguration node = NodeConfiguration.load(served.nodeFile());
        Checks.check(
                node.members().size() > 1 || !served.isStopped(),
                "'berth serve' is not running in " + directory());
        ClusterTls.use(node.ingress(), node.access().tls());
        key = key == null ? served.operatorKey() : key;
        return Optional.of(ClusterAddress.of(node.ingress(), directory().toString()));
    }

    /** Returns the local cluster, running or not, or null if a remote cluster is selected. */
    public LocalCluster localCluster() {
        if (!isLocal()) {
            return null;
        }
        if (directory == null && !LocalCluster.isIn(here)) {
            throw new UserError(
                    "no local cluster in %s (no cluster.properties there); select another cluster with --ingress%s"
                            .formatted(
                                    here.toAbsolutePath(),
                                    isTypedOnly
                                            ? " (the only way for a command that generates load)"
                                            : ", BERTH_INGRESS or ~/.config/berth/cells"));
        }
        return LocalCluster.open(directory()).keyFile(key);
    }

    /** Returns the local cluster's directory, which need not exist. */
    public Path directory() {
        return directory == null ? here : directory;
    }

    /** Returns the cluster's nodes. Throws if no node is running. */
    public ClusterNodes nodes() {
        if (!isLocal()) {
            return RemoteCluster.connect(handle(), timeout);
        }
        final LocalCluster cluster = localCluster();
        cluster.failIfNoneRuns();
        return cluster;
    }

    /** Returns the cluster's directory, or its addresses and their source, for messages. */
    public String name() {
        return isLocal()
                ? localCluster().directory().toString()
                : address.ingress() + " (" + address.origin() + ")";
    }

    /**
     * Returns the domain that {@code berth join} has stored for a remote cluster, or an empty
     * string.
     */
    String domain() {
        return isLocal() ? "" : new ClustersFile(environment).domainOf(address.ingress());
    }

    public AdminSession connect() {
        return AdminSession.connect(handle(), timeout);
    }

    /** Returns a client of the nodes' control services. An unusable key file fails here. */
    public AnyNode anyNode() {
        final ClusterHandle cluster = handle();
        try {
            final Identity identity = cluster.identity();
            return new AnyNode(cluster.ingress(), () -> identity);
        } catch (final IllegalArgumentException badKey) {
            throw new UserError(badKey.getMessage(), badKey);
        }
    }

    public Duration timeout() {
        return timeout;
    }

    private String variable() {
        return environment.getOrDefault(VARIABLE, "").strip();
    }
}
