package io.berth.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.cluster.ClusterControl;
import io.aeron.cluster.codecs.ClientSessionDecoder;
import io.aeron.cluster.codecs.ClusterSessionDecoder;
import io.aeron.cluster.codecs.ConsensusModuleDecoder;
import io.aeron.cluster.codecs.MessageHeaderDecoder;
import io.aeron.cluster.codecs.SnapshotMarkerDecoder;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.berth.cluster.NodeStorage;
import io.berth.code.FileTrees;
import io.berth.node.group.GroupHost;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import io.berth.node.storage.NodeLog;
import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.StateMachine;
import io.berth.placement.snapshot.SnapshotSource;
import io.berth.schemas.protocol.ClientWelcomeDecoder;
import io.berth.transport.DriverSetup;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes, whose snapshots can be held at a chosen record. */
@Timeout(120)
class BackgroundSnapshotTest {
    private static final int LIMIT_S = 30;
    private static final int NOWHERE = -1;

    private final ConcurrentLinkedQueue<String> log = new ConcurrentLinkedQueue<>();
    private final GroupHost[] nodes = new GroupHost[3];
    private final Semaphore held = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);
    private volatile int holdAt = NOWHERE;
    @TempDir private Path dir;
    private TestCluster cell;

    @AfterEach
    void close() {
        released.release(nodes.length);
        CloseHelper.quietCloseAll(nodes);
    }

    /** The last stage is after the service's last record. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2, Integer.MAX_VALUE})
    void shouldDecideMeanwhileAndNeverUseWhatAKillLeaves(final int record) throws Exception {
        start(1);
        final Path data = cell.configuration(0).nodeDir();
        final Path killed = dir.resolve("killed");
        final long entries;
        try (TestClient client = connect()) {
            holdAt = record;
            request(0, client);
            TestCluster.await(LIMIT_S, log::toString, client::poll, held::tryAcquire);

            client.sendHello();
            client.awaitAnswer(ClientWelcomeDecoder.TEMPLATE_ID, 0);
            assertFalse(NodeOperations.requestSnapshot(aeronDir(0)));
            assertEquals(List.of(), snapshots(0));
            client.queryStatusUntilAnswered();
            entries = client.entries;
            copyTree(data, killed);

            holdAt = NOWHERE;
            released.release();
            awaitSnapshots(1, client);
        }
        nodes[0].close();
        FileTrees.delete(data);
        Files.move(killed, data);

        launch(0);
        try (TestClient client = connect()) {
            client.queryStatusUntilAnswered();
            assertTrue(client.entries > entries, log::toString);
            // The replay has reached the snapshot's entry again, and the purge removes the rest.
            awaitSnapshots(1, client);
            try (NodeLog archive = NodeLog.open(data.resolve("cluster"), aeronDir(0))) {
                archive.purge(0);
            }
            assertFalse(Files.exists(data.resolve("archive/1-0.rec")));
        }
    }

    @Test
    void shouldKeepSessionsAndTheirIdsThroughRestartsFromASnapshot() throws Exception {
        start(3);
        try (TestClient client = connect()) {
            final long closedSession;
            try (TestClient other = new TestClient(cell, dir.resolve("other"))) {
                closedSession = other.sessionId();
            }
            client.queryStatusUntilAnswered();
            final int leader =
                    IntStream.range(0, 3)
                            .filter(node -> status(node).isLeader())
                            .findAny()
                            .orElseThrow();
            request(leader, client);
            awaitSnapshots(1, client);

            // The leader is last, so that a node that has loaded the snapshot takes over.
            for (int i = 1; i <= 3; i++) {
                final int node = (leader + i) % 3;
                nodes[node].close();
                launch(node);
                TestCluster.await(
                        LIMIT_S, log::toString, client::poll, () -> status(node).isSettled());
            }

            client.queryStatusUntilAnswered();
            try (TestClient later = new TestClient(cell, dir.resolve("later"))) {
                assertTrue(later.sessionId() > closedSession);
            }
            NodeWithStateMachineTest.awaitEqualDigests(cell, client);
        }
    }

    @Test
    void shouldSkipASnapshotThatWouldFillTheDiskAndTakeALaterOne() throws Exception {
        start(1);
        final NodeStorage storage = nodes[0].context().storage();
        try (TestClient client = connect()) {
            storage.set(3 << 20, NodeStorage.Level.AMPLE, false);
            request(0, client);
            TestCluster.await(
                    LIMIT_S,
                    log::toString,
                    client::poll,
                    () -> log.toString().contains("only 3 MiB are free"));
            client.queryStatusUntilAnswered();
            assertEquals(List.of(), snapshots(0));

            storage.set(1 << 30, NodeStorage.Level.AMPLE, true);
            request(0, client);
            awaitSnapshots(1, client);
        }
    }

    @Test
    void shouldRecordTheSessionsAsAeronDoes() throws Exception {
        start(1);
        try (TestClient client = connect();
                Aeron aeron = Aeron.connect(DriverSetup.newClientContext(aeronDir(0).toString()))) {
            final AtomicCounter toggle =
                    ClusterControl.findControlToggle(aeron.countersReader(), 0);
            assertTrue(ClusterControl.ToggleState.SNAPSHOT.toggle(toggle));
            awaitSnapshots(1, client);
            request(0, client);
            awaitSnapshots(2, client);

            // Recording 0 is the log, and the service's part of a snapshot comes first.
            final Predicate<String> isLasting =
                    line ->
                            !line.contains("clusterSessionId")
                                    || line.contains(
                                            "clusterSessionId=" + client.sessionId() + "|");
            assertEquals(
                    describe(1).stream().filter(isLasting).toList(),
                    describe(3).stream().filter(isLasting).toList());
            assertEquals(
                    describe(2).stream().filter(isLasting).toList(),
                    describe(4).stream().filter(isLasting).toList());
            assertEquals(4, describe(4).stream().filter(isLasting).count());
        }
    }

    /** Returns Aeron's own records, without the fields that differ between two snapshots. */
    private List<String> describe(final int recording) throws IOException {
        final UnsafeBuffer file =
                new UnsafeBuffer(
                        Files.readAllBytes(
                                cell.configuration(0)
                                        .nodeDir()
                                        .resolve("archive/" + recording + "-0.rec")));
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        final List<String> records = new ArrayList<>();
        for (int at = 0;
                file.getInt(at) > 0;
                at += BitUtil.align(file.getInt(at), FrameDescriptor.FRAME_ALIGNMENT)) {
            final int body = at + DataHeaderFlyweight.HEADER_LENGTH;
            if (header.wrap(file, body).schemaId() == MessageHeaderDecoder.SCHEMA_ID) {
                final Object decoder =
                        switch (header.templateId()) {
                            case SnapshotMarkerDecoder.TEMPLATE_ID ->
                                    new SnapshotMarkerDecoder()
                                            .wrapAndApplyHeader(file, body, header);
                            case ClientSessionDecoder.TEMPLATE_ID ->
                                    new ClientSessionDecoder()
                                            .wrapAndApplyHeader(file, body, header);
                            case ClusterSessionDecoder.TEMPLATE_ID ->
                                    new ClusterSessionDecoder()
                                            .wrapAndApplyHeader(file, body, header);
                            case ConsensusModuleDecoder.TEMPLATE_ID ->
                                    new ConsensusModuleDecoder()
                                            .wrapAndApplyHeader(file, body, header);
                            default -> null;
                        };
                if (decoder != null) {
                    records.add(
                            decoder.toString()
                                    .replaceAll("(\\w*ogPosition|correlationId)=-?\\d+", ""));
                }
            }
        }
        return records;
    }

    private void start(final int count) throws IOException {
        cell = new TestCluster(dir, count);
        IntStream.range(0, count).forEach(this::launch);
    }

    private void launch(final int node) {
        final PlacementContext context =
                new PlacementContext(cell.configuration(node)).heartFactory(this::heart);
        context.log(log::add).keepsStorage(false);
        nodes[node] = GroupHost.launch(context);
    }

    private StateMachine heart(final PlacementOutput output) {
        final StateMachine real = new PlacementStateMachine(output);
        return (StateMachine)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {StateMachine.class},
                        (proxy, method, args) -> {
                            final Object result = method.invoke(real, args);
                            return result instanceof SnapshotSource copy ? holding(copy) : result;
                        });
    }

    private SnapshotSource holding(final SnapshotSource copy) {
        return sink -> {
            final AtomicInteger records = new AtomicInteger();
            copy.writeTo(
                    (buffer, offset, length) -> {
                        holdIfAt(records.getAndIncrement());
                        sink.onRecord(buffer, offset, length);
                    });
            holdIfAt(Integer.MAX_VALUE);
        };
    }

    private void holdIfAt(final int record) {
        if (record == holdAt) {
            held.release();
            released.acquireUninterruptibly();
        }
    }

    private TestClient connect() {
        final TestClient client = new TestClient(cell, dir.resolve("client"));
        TestCluster.await(
                LIMIT_S,
                log::toString,
                client::poll,
                () -> IntStream.range(0, cell.nodes).allMatch(node -> status(node).initialised()));
        return client;
    }

    private void request(final int node, final TestClient client) {
        TestCluster.await(
                LIMIT_S,
                log::toString,
                client::poll,
                () -> NodeOperations.requestSnapshot(aeronDir(node)));
    }

    private void awaitSnapshots(final int count, final TestClient client) {
        TestCluster.await(
                LIMIT_S,
                log::toString,
                client::poll,
                () ->
                        IntStream.range(0, cell.nodes)
                                .allMatch(node -> snapshots(node).size() == count));
    }

    private List<Long> snapshots(final int node) {
        return NodeLog.snapshots(cell.configuration(node).nodeDir().resolve("cluster"));
    }

    private NodeStatus status(final int node) {
        return NodeOperations.readStatus(aeronDir(node));
    }

    private Path aeronDir(final int node) {
        return cell.configuration(node).aeronDir();
    }

    private static void copyTree(final Path from, final Path to) throws IOException {
        for (final String part : List.of("cluster", "archive")) {
            Files.createDirectories(to.resolve(part));
            for (final Path file : FileTrees.list(from.resolve(part))) {
                Files.copy(file, to.resolve(part).resolve(file.getFileName()));
            }
        }
    }
}
