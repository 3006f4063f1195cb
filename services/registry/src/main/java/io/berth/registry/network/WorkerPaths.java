package io.berth.registry.network;

import io.berth.cluster.WorkerContact;
import io.berth.control.ControlException;
import io.berth.control.ControlRequest;
import io.berth.node.control.ControlServer;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.network.PathTests;
import io.berth.registry.node.OwnNode;
import io.berth.schemas.protocol.WorkerState;
import io.berth.tls.ClusterTls;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Lists the connected workers, and tests the paths to one. Any key of the cluster may ask, since
 * every kind of host checks its paths.
 */
public final class WorkerPaths {
    /** Responds with an array of {@link Target}. */
    public static final String LIST = "/network/workers";

    /**
     * Tests the paths to the worker with this {@code name}. The response has a line for each broken
     * one.
     */
    public static final String TEST = "/network/worker";

    private static final int CHECKS_AT_ONCE = 32;

    private final OwnNode node;
    private final Semaphore turns = new Semaphore(CHECKS_AT_ONCE);

    /** A worker and its endpoint for payloads. */
    public record Target(String name, String endpoint) {}

    public WorkerPaths(final OwnNode node) {
        this.node = node;
    }

    public void addTo(final ControlServer control) {
        control.route(
                LIST,
                request ->
                        request.answerJson(
                                workers()
                                        .map(
                                                one ->
                                                        new Target(
                                                                one.worker().name(),
                                                                one.worker().endpoint()))
                                        .toList()));
        control.route(TEST, this::test);
    }

    private Stream<WorkerContact> workers() throws IOException {
        return node.context().window().workers().stream()
                .filter(
                        one ->
                                one.worker().state() != WorkerState.DEAD
                                        && one.worker().state() != WorkerState.DISCONNECTED);
    }

    private void test(final ControlRequest request) throws IOException {
        final String name = request.parameter("name");
        final WorkerContact contact =
                workers()
                        .filter(one -> one.worker().name().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new IOException("that worker is not connected"));
        final MemberEndpoints self = node.configuration().self();
        final String endpoint = contact.worker().endpoint();
        if (!turns.tryAcquire()) {
            throw new ControlException(
                    ControlException.BUSY, "too many concurrent checks: try again");
        }
        try {
            request.answerJson(
                    new PathTests(
                                    PathTests.name("node " + self.id(), self.ingress()),
                                    PathTests.name("worker " + name, endpoint))
                            .tcp(contact.address())
                            .worker(
                                    name,
                                    endpoint,
                                    node.configuration().access().tls().links(),
                                    ClusterTls.of(List.of(self.ingress())),
                                    note -> {})
                            .broken());
        } finally {
            turns.release();
        }
    }
}
