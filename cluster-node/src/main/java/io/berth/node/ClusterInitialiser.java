package io.berth.node;

import io.aeron.cluster.client.AeronCluster;
import io.berth.cluster.InitialSettingsMessage;
import io.berth.cluster.ServiceCounters;
import io.berth.concurrent.BackgroundThread;
import io.berth.node.access.NodeSession;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.placement.OutagePolicy;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.SetOutageEncoder;
import io.berth.wire.Grant;
import io.berth.wire.KeyOrder;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Initialises a new cluster with the configured settings. While this node leads an uninitialised
 * cluster, it sends InitialiseCell as an ordinary client. Only the first such message takes effect
 * (rule 33), so leader changes are harmless. The thread exits once the cluster is initialised.
 */
final class ClusterInitialiser implements AutoCloseable {
    private static final long POLL_MS = 50;
    private static final long RESEND_MS = 500;
    private static final long JOIN_MS = 5_000;
    private static final long ROLE_LEADER = 2;

    private final NodeConfiguration configuration;
    private final NodeAccess access;
    private final BackgroundThread thread;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[512]);

    private ClusterInitialiser(final NodeConfiguration configuration, final NodeAccess access) {
        this.access = access;
        this.configuration = configuration;
        thread =
                new BackgroundThread(
                        "berth-cell-init-" + configuration.nodeId(), JOIN_MS, this::run);
    }

    static ClusterInitialiser startFor(final PlacementContext ctx) {
        if (!ctx.initialiseCell()) {
            return null;
        }
        final ClusterInitialiser initialiser =
                new ClusterInitialiser(ctx.configuration(), ctx.access());
        initialiser.thread.start();
        return initialiser;
    }

    private void run() {
        try (NodeOperations operations = NodeOperations.open(configuration.aeronDir())) {
            while (!thread.pause(POLL_MS)) {
                if (operations.counter(ServiceCounters.Kind.CELL_INITIALISED) == 1) {
                    return;
                }
                if (operations.role() == ROLE_LEADER) {
                    initialise(operations);
                }
            }
        }
    }

    /** Resends the settings until they are applied, leadership is lost or the connection fails. */
    private void initialise(final NodeOperations operations) {
        AeronCluster client = null;
        try {
            client =
                    NodeSession.connect(
                            configuration,
                            access.inForce().isRequired() ? access.identity() : null);
            long sinceSentMs = RESEND_MS;
            while (operations.counter(ServiceCounters.Kind.CELL_INITIALISED) != 1
                    && operations.role() == ROLE_LEADER
                    && !client.isClosed()) {
                if (sinceSentMs >= RESEND_MS && offer(client)) {
                    sinceSentMs = 0;
                }
                client.pollEgress();
                if (thread.pause(POLL_MS)) {
                    return;
                }
                sinceSentMs += POLL_MS;
            }
        } catch (final RuntimeException ignored) {
            // An election or a full session table caused this. The caller retries.
            thread.pause(RESEND_MS);
        } finally {
            CloseHelper.quietClose(client);
        }
    }

    /** Sends any operator key before the settings, so that the cluster is never unprotected. */
    private boolean offer(final AeronCluster client) {
        // An upgraded cluster never gets this message, so its policy stays off.
        final SetOutageEncoder policy =
                new SetOutageEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                        .correlationId(0)
                        .outageNs(OutagePolicy.DEFAULT_NS);
        if (client.offer(buffer, 0, policy.limit()) <= 0) {
            return false;
        }
        final Grant operator = configuration.access().firstOperator();
        if (operator != null) {
            for (final KeyOrder order : List.of(KeyOrder.add(operator), KeyOrder.require(true))) {
                if (client.offer(buffer, 0, order.write(buffer)) <= 0) {
                    return false;
                }
            }
        }
        return client.offer(
                        buffer,
                        0,
                        InitialSettingsMessage.encode(buffer, 0, 1, configuration.cell()))
                > 0;
    }

    @Override
    public void close() {
        thread.close();
    }
}
