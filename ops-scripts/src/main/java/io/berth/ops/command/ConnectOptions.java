package io.berth.ops.command;

import io.berth.client.ClusterHandle;
import io.berth.code.CodeClient;
import io.berth.control.AnyNode;
import io.berth.node.NodeConfiguration;
import io.berth.node.access.NodeAccess;
import io.berth.ops.UserError;
import io.berth.ops.cell.AdminSession;
import io.berth.ops.cluster.ClusterNodes;
import io.berth.ops.cluster.RemoteCluster;
import io.berth.ops.local.LocalCluster;
import io.berth.wire.Identity;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * Which cell a command talks to. The first counts: {@code --ingress}, {@code --dir}, {@code
 * --cell}, BERTH_INGRESS, {@code ./.berth}, the {@link CellsFile}.
 */
public final class ConnectOptions {
    static final String VARIABLE = "BERTH_INGRESS";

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
                        + "(default: the variable BERTH_INGRESS)."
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

    /** Found once, so that the cell that was named is the one that is changed. */
    private CellAddress address;

    private boolean isTypedOnly;

    ConnectOptions() {
        this(System.getenv(), Path.of(".berth"));
    }

    ConnectOptions(final Map<String, String> environment, final Path here) {
        this.environment = environment;
        this.here = here;
    }

    /** Takes neither variable nor file from now on: load must not hit a cell by oversight. */
    public void typedOnly() {
        Checks.check(
                cell == null,
                "a command that generates load does not accept --cell: use --ingress");
        isTypedOnly = true;
    }

    /** Takes cell and key from the settings of a node, whatever else says which. */
    void asNode(final NodeConfiguration node) {
        address = CellAddress.of(node.ingress(), "--config");
        key = node.nodeDir().resolve(NodeAccess.KEY_FILE);
    }

    /** Whether the command line says which cell. */
    boolean isGiven() {
        return ingress != null || directory != null || cell != null;
    }

    /** Returns the cluster's addresses and the key that the options select. */
    public ClusterHandle handle() {
        return isLocal() ? nodes().handle() : new ClusterHandle(address.ingress(), key);
    }

    /** Whether it is a local cluster, whose processes can be seen. */
    public boolean isLocal() {

        if (address == null) {
            address = find().orElse(null);
        }
        return address == null;
    }

    private Optional<CellAddress> find() {
        if (ingress != null) {
            return Optional.of(CellAddress.of(ingress, "--ingress"));
        }
        if (directory != null || isTypedOnly) {
            return Optional.empty();
        }
        if (cell != null) {
            return Optional.of(new CellsFile(environment).named(cell.strip()));
        }
        if (!variable().isEmpty()) {
            return Optional.of(CellAddress.of(variable(), VARIABLE));
        }
        return LocalCluster.isIn(here) ? Optional.empty() : new CellsFile(environment).usual();
    }

    /** The local cluster, running or not; null: the cell is elsewhere. */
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

    /** Of the local cluster, there or not. */
    Path directory() {
        return directory == null ? here : directory;
    }

    /** The nodes of the cell, of which at least one runs. */
    public ClusterNodes nodes() {
        if (!isLocal()) {
            return RemoteCluster.connect(handle(), timeout);
        }
        final LocalCluster cluster = localCluster();
        cluster.failIfNoneRuns();
        return cluster;
    }

    /** Which cell it is, and who says so. */
    public String name() {
        return isLocal()
                ? localCluster().directory().toString()
                : address.ingress() + " (" + address.origin() + ")";
    }

    /** A connection to the cell. */
    public AdminSession connect() {
        return AdminSession.connect(handle(), timeout);
    }

    /** The code that the nodes of the cell keep. */
    CodeClient code() {
        final ClusterHandle cluster = handle();
        return new CodeClient(cluster.ingress(), cluster::identity);
    }

    /** Returns a client of the nodes' control services. An unusable key file fails here. */
    AnyNode anyNode() {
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
