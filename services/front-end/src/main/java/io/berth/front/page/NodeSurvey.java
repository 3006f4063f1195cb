package io.berth.front.page;

import io.berth.concurrent.TenantPool;
import io.berth.control.AnyNode;
import io.berth.control.ControlChannel;
import io.berth.control.ControlJson;
import io.berth.control.NodeHealth;
import io.berth.control.front.FrontEndHealth;
import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Asks all nodes about their health at the same time. Blocking and thread-safe. */
final class NodeSurvey {
    private static final int LIMIT_MS = 2_000;
    private static final int THREADS = 16;

    private final AnyNode nodes;
    private final TenantPool threads = new TenantPool("berth-front-nodes", THREADS);

    /**
     * The nodes, without their addresses.
     *
     * @param count how many nodes the cluster has.
     * @param responding those that have responded, by their number.
     */
    record Result(int count, Collection<Node> responding) {}

    /** See {@link NodeHealth}. */
    record Node(int node, boolean isLeader, String problem, long term, long commitPosition) {}

    NodeSurvey(final AnyNode nodes) {
        this.nodes = nodes;
    }

    Result ask(final String tenant) {
        final String request = ControlChannel.request(NodeHealth.PATH, "tenant", tenant);
        final List<CompletableFuture<NodeHealth>> responses =
                nodes.known().stream()
                        .map(
                                node ->
                                        CompletableFuture.supplyAsync(
                                                        () -> ask(node, request),
                                                        threads.of(tenant))
                                                .completeOnTimeout(
                                                        null, LIMIT_MS, TimeUnit.MILLISECONDS))
                        .toList();
        final Map<Integer, Node> responding = new TreeMap<>();
        int count = responses.size();
        for (final CompletableFuture<NodeHealth> response : responses) {
            final NodeHealth health = response.join();
            if (health != null) {
                // The front end may have been given only some of the nodes.
                count = nodes.learn(health.ingress()).size();
                responding.put(
                        health.node(),
                        new Node(
                                health.node(),
                                health.isLeader(),
                                health.problem(),
                                health.term(),
                                health.commitPosition()));
            }
        }
        return new Result(count, responding.values());
    }

    /** Returns null if the node does not respond. */
    private static NodeHealth ask(final ControlChannel node, final String request) {
        try (InputStream in = node.open(request, null, LIMIT_MS)) {
            return ControlJson.read(in.readNBytes(ControlJson.MAX_BYTES), NodeHealth.class);
        } catch (final IOException silent) {
            return null;
        }
    }

    /** Returns the tenant's front ends, or none if no leader responds. */
    List<FrontEndHealth> frontEnds(final String tenant) {
        final String request = ControlChannel.request(FrontEndHealth.PATH, "tenant", tenant);
        try {
            return List.of(
                    ControlJson.read(nodes.ask(request, null, LIMIT_MS), FrontEndHealth[].class));
        } catch (final IOException withoutLeader) {
            return List.of();
        }
    }
}
