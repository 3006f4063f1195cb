package io.berth.system;

import static io.berth.system.TestCluster.counterOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.berth.client.BerthClient;
import io.berth.client.FunctionSettings;
import io.berth.cluster.ServiceCounters;
import io.berth.manifest.FunctionRuntime;
import io.berth.ops.admin.AdminSession;
import io.berth.ops.local.LocalCluster;
import io.berth.ops.local.LocalClusterContext;
import io.berth.ops.local.LocalProcess;
import io.berth.proof.process.ProcessFunctions;
import java.net.URLClassLoader;
import java.util.List;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * A cluster with one worker of a release and one of this version. Each worker carries the name of
 * its side as a label, so that a function can be tied to it.
 */
final class MixedFleet implements AutoCloseable {
    /** The labels of worker 0 and worker 1. */
    static final List<String> SIDES = List.of("released", "current");

    private static final String PYTHON =
            """
            def handler(event, context):
                print("length", len(event))
                return event.upper()
            """;

    final TestCluster fleet;
    private final Released release;

    /**
     * @param nodes says how many nodes there are, and which version they run.
     */
    MixedFleet(final Released release, final LocalClusterContext nodes) {
        this(release, nodes, cluster -> {});
    }

    MixedFleet(
            final Released release,
            final LocalClusterContext nodes,
            final ThrowingConsumer<LocalCluster> prepare) {
        this.release = release;
        fleet =
                TestCluster.of(
                        release.runWorkers(nodes)
                                .workers(2)
                                .workerLabel(0, SIDES.get(0))
                                .workerLabel(1, SIDES.get(1)),
                        cluster -> {
                            ReleasedProcess.update(cluster.worker(1).directory());
                            prepare.accept(cluster);
                        });
    }

    /** Creates a synthetic function that has the side's name and runs on its worker. */
    void createFunctionOn(final String side) {
        try (AdminSession operator = fleet.newOperator()) {
            operator.createFunction(PeerScenarios.functionOn(side, side));
        }
    }

    /** Deploys the functions that {@link PeerScenarios.PythonFunction} calls. */
    void deployPython() {
        try (AdminSession operator = fleet.newOperator()) {
            for (final String side : SIDES) {
                final FunctionSettings function = PeerScenarios.functionOn(side, "python-" + side);
                operator.createFunction(
                        ProcessFunctions.script(
                                fleet.local(), function, FunctionRuntime.PYTHON, "app.py", PYTHON));
            }
        }
    }

    /** Runs a scenario with the release's client and with today's, against each worker. */
    void runEachClient(final Class<? extends BiConsumer<String, List<String>>> scenario)
            throws Exception {
        try (URLClassLoader released = release.load(fleet.local().worker(0).directory())) {
            assertSame(released, released.loadClass(BerthClient.class.getName()).getClassLoader());
            run(released.loadClass(scenario.getName()));
        }
        run(scenario);
    }

    @SuppressWarnings("unchecked")
    private void run(final Class<?> scenario) throws ReflectiveOperationException {
        ((BiConsumer<String, List<String>>) scenario.getConstructor().newInstance())
                .accept(fleet.local().ingress(), SIDES);
    }

    /** Requires also that no slot stays held, and that nobody got a message it could not read. */
    void assertSound() {
        fleet.awaitNothingHeld();
        fleet.assertSound();
        for (final LocalProcess worker : fleet.local().workers()) {
            assertEquals(
                    0,
                    counterOf(worker, "berth-worker-malformed"),
                    "malformed messages on " + worker.name());
        }
        for (final LocalProcess node : fleet.local().nodes()) {
            assertEquals(
                    0,
                    node.counter(ServiceCounters.Kind.UNDECODABLE.typeId()),
                    "undecodable messages on " + node.name());
        }
    }

    @Override
    public void close() {
        fleet.close();
    }
}
