package io.berth.ops.join;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.aeron.cluster.ElectionState;
import io.berth.authority.MasterKey;
import io.berth.client.ClusterHandle;
import io.berth.code.FileTrees;
import io.berth.control.ControlChannel;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.network.PathTests;
import io.berth.ops.cluster.ClusterBackup;
import io.berth.ops.cluster.RemoteCluster;
import io.berth.ops.local.NodeFiles;
import io.berth.registry.join.HostRole;
import io.berth.registry.join.JoinMessages;
import io.berth.registry.join.JoinMessages.Admission;
import io.berth.tls.ClusterTls;
import io.berth.tls.LinkSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The steps of the host that makes a single node one of three, while that node serves. */
final class SecondNode {
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(30);

    private final NodeConfiguration node = NodeConfiguration.load(HostService.NODE.file());
    private final Admission cluster;
    private final byte[] fingerprint;
    private final String first;

    SecondNode(final Admission cluster, final byte[] fingerprint) {
        this.cluster = cluster;
        this.fingerprint = fingerprint;
        first = cluster.nodes().get(0);
    }

    /** Replaces any copy of an earlier attempt, because the first node may have purged its log. */
    void copyState() throws IOException {
        if (ServiceManager.isRunning(HostService.NODE)) {
            ServiceManager.stop(HostService.NODE);
        }
        final Path copy = Files.createTempDirectory(node.nodeDir().getParent(), "growth");
        try {
            ClusterTls.use(first, node.access().tls());
            final ClusterHandle handle =
                    new ClusterHandle(first, HostFiles.keyOf(HostRole.OPERATOR));
            new ClusterBackup(RemoteCluster.connect(handle, CONNECT_LIMIT), line -> {}).take(copy);
            NodeFiles.putAside(node.nodeDir());
            NodeFiles.copy(copy, node.nodeDir());
            NodeFiles.giveToOwner(node.nodeDir());
        } finally {
            FileTrees.delete(copy);
        }
    }

    /** Throws unless this host's node has loaded the copy and could vote for the first. */
    Void requireElection() throws IOException {
        try {
            if (NodeOperations.readStatus(node.aeronDir())
                    .electionState()
                    .equals(ElectionState.CANVASS.name())) {
                return null;
            }
        } catch (final IllegalStateException notStarted) {
            // The same message follows.
        }
        throw new IOException(
                "this host's node has not started: see " + ServiceManager.logOf(HostService.NODE));
    }

    /** Makes the first node restart as one of the hosts. */
    Void callFirst(final String own, final String hosts) throws IOException {
        final String links =
                MemberEndpoints.host(first)
                        + ':'
                        + (MemberEndpoints.port(first) + LinkSettings.PORT_OFFSET);
        final List<String> broken = new PathTests("this host", "node 0").tcp(links).broken();
        if (!broken.isEmpty()) {
            throw new IOException(broken.get(0));
        }
        final String request =
                MasterKey.parse(cluster.masterKey()).seal(JoinMessages.GROW, own + ' ' + hosts);
        ControlChannel.pinned(first, fingerprint)
                .ask(JoinMessages.GROW, request.getBytes(UTF_8), HostCommand.RESPONSE_MS);
        return null;
    }
}
