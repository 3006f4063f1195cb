package io.berth.node.repair;

import static io.berth.testing.Texts.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.node.BerthNode;
import io.berth.node.TestCluster;
import io.berth.node.group.NodeLauncher;
import io.berth.node.member.Membership;
import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.StateMachine;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(180)
class NodeRepairTest {
    private static final int NODES = 3;

    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final List<NodeLauncher> launchers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicBoolean isWrong = new AtomicBoolean(true);

    @TempDir private Path dir;

    @AfterEach
    void stop() throws InterruptedException {
        launchers.forEach(NodeLauncher::stop);
        for (final Thread thread : threads) {
            thread.join();
        }
    }

    @Test
    void shouldRepairOnlyTheNodeWhoseStateDiffersAndKeepItsData() throws IOException {
        final TestCluster cell = new TestCluster(dir, NODES);
        final PrintStream lines = new PrintStream(log, true);
        for (int node = 0; node < NODES; node++) {
            final NodeLauncher launcher =
                    node == 1
                            ? BerthNode.launcher(
                                    lines,
                                    lines,
                                    context -> context.heartFactory(this::wrongInTheFirstRun))
                            : BerthNode.launcher(lines, lines, context -> {});
            final String[] arguments = {cell.write(cell.properties(node)).toString()};
            launchers.add(launcher);
            threads.add(new Thread(() -> launcher.run(arguments)));
            threads.get(node).start();
        }
        final Path odd = cell.configuration(1).nodeDir();

        TestCluster.await(
                120,
                log::toString,
                () -> {},
                () -> log.toString().split("node 1: ready").length > 2);

        assertHas(log.toString(), "node 1: ALARM: the state of this node differs");
        assertNull(NodeRepair.reason(odd));
        assertTrue(Membership.hasData(odd.resolve(NodeRepair.SET_ASIDE)));
        assertEquals(0, NodeRepair.lastRepairS(cell.configuration(0).nodeDir()));
        assertEquals(0, NodeRepair.lastRepairS(cell.configuration(2).nodeDir()));
    }

    private StateMachine wrongInTheFirstRun(final PlacementOutput output) {
        final StateMachine heart = new PlacementStateMachine(output);
        if (!isWrong.getAndSet(false)) {
            return heart;
        }
        return (StateMachine)
                Proxy.newProxyInstance(
                        StateMachine.class.getClassLoader(),
                        new Class<?>[] {StateMachine.class},
                        (proxy, method, arguments) ->
                                method.getName().equals("rollingDigest")
                                        ? (Object) (heart.rollingDigest() ^ 1)
                                        : method.invoke(heart, arguments));
    }
}
