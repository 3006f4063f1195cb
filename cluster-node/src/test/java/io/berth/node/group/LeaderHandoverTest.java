package io.berth.node.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.berth.node.BerthNode;
import io.berth.node.TestClient;
import io.berth.node.TestCluster;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
@Timeout(120)
class LeaderHandoverTest {
    private static final long MORE_THAN_ANY_DISK = 1L << 60;

    @TempDir private Path dir;
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final Map<Integer, GroupContext> members = new ConcurrentHashMap<>();
    private final List<NodeLauncher> launchers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        launchers.forEach(NodeLauncher::stop);
        for (final Thread thread : threads) {
            thread.join();
        }
    }

    @Test
    void shouldElectALeaderAmongLowDisksAndHandOverToTheFirstMemberWithSpace() throws Exception {
        final TestCluster cluster = new TestCluster(dir, 3);
        for (int id = 0; id < 3; id++) {
            startWithLowDisk(cluster, id);
        }
        await(() -> logged(": ready") == 3 && logged("no other member can take over") > 0);

        try (TestClient client = new TestClient(cluster, dir.resolve("client"))) {
            client.queryStatusUntilAnswered();
            assertEquals(0, logged("hands over"), this::text);
            final long firstTerm = client.term;
            // Members with lower IDs would normally win.
            final int successor = status(2).isLeader() ? 1 : 2;

            members.get(successor).serviceNeeds(0);

            TestCluster.await(30, this::text, client::poll, () -> status(successor).isLeader());
            client.queryStatusUntilAnswered();
            assertTrue(client.term > firstTerm, "the session continues with the new leader");
            await(() -> members.keySet().stream().allMatch(id -> status(id).isSettled()));
            await(() -> logged("node " + successor + ": leads in term") > 0);
            assertEquals(1, logged("hands over the leadership: its disk has"), this::text);
            assertEquals(3, logged(": ready"), this::text);
        }
    }

    private void startWithLowDisk(final TestCluster cluster, final int id) throws IOException {
        final PrintStream out = new PrintStream(log, true, StandardCharsets.UTF_8);
        final String[] args = {cluster.write(cluster.properties(id)).toString()};
        final NodeLauncher launcher =
                BerthNode.launcher(
                        out,
                        out,
                        context -> {
                            context.serviceNeeds(MORE_THAN_ANY_DISK);
                            members.put(id, context);
                        });
        launchers.add(launcher);
        threads.add(new Thread(() -> launcher.run(args)));
        threads.get(id).start();
    }

    private NodeStatus status(final int id) {
        return NodeOperations.readStatus(members.get(id).configuration().aeronDir());
    }

    private void await(final BooleanSupplier condition) {
        TestCluster.await(30, this::text, () -> {}, condition);
    }

    private long logged(final String part) {
        return text().lines().filter(line -> line.contains(part)).count();
    }

    private String text() {
        return log.toString(StandardCharsets.UTF_8);
    }
}
