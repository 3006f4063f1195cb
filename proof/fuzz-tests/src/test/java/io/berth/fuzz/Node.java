package io.berth.fuzz;

import io.berth.cluster.DemandAdapter;
import io.berth.cluster.IngressAdapter;
import io.berth.cluster.NodeUnderTest;
import io.berth.demand.DemandBoard;
import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.message.OperatorRequests.InitialiseCell;
import io.berth.placement.snapshot.SnapshotLoader;
import io.berth.placement.state.ClusterSettings;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.view.LoadVisitor;
import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.wire.KeyFile;
import io.berth.wire.StructureCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A node with a small cell that is fed entries: whatever they hold, nothing may be thrown, every
 * answer must be sound and the state whole.
 */
final class Node {
    private static final long MS = 1_000_000L;
    private static final int MAX_FUNCTIONS = 6;
    private static final int MAX_WORKERS = 5;
    private static final int MAX_SANDBOXES = 48;
    private static final int MAX_INVOCATIONS = 24;
    private static final int MAX_TENANTS = 5;
    private static final int MAX_CLIENTS = 4;
    private static final int MAX_REQUEST_SLOTS = 32;
    private static final KeyFile NO_KEYS = noKeys();

    final Echo echo;
    private final NodeUnderTest node;
    private PlacementStateMachine machine;
    private IngressAdapter ingress;
    private DemandAdapter demand;
    private long timestampNs = 1_000_000_000_000L;
    private long term = 1;
    private long timerId;

    Node(final Echo echo) {
        this.echo = echo;
        node = new NodeUnderTest(NO_KEYS, this::onEgress);
        attach(new PlacementStateMachine(node.output()));
    }

    private void attach(final PlacementStateMachine next) {
        machine = next;
        ingress = node.ingress(machine);
        demand = null;
    }

    private static KeyFile noKeys() {
        try {
            final Path file = Files.createTempFile("berth-fuzz", ".keys");
            try {
                return KeyFile.load(file);
            } finally {
                Files.delete(file);
            }
        } catch (final IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    /** Takes what a state machine says, and nothing comes of it. */
    static PlacementOutput sink() {
        return new NodeUnderTest(NO_KEYS, (session, buffer, offset, length) -> {}).output();
    }

    static ClusterSettings settings() {
        final ClusterSettings d = ClusterSettings.defaults(7, 8, 9);
        return d.with(
                s -> {
                    s.seed = 7;
                    s.secretKeyHigh = 8;
                    s.secretKeyLow = 9;
                    s.tenantConcurrency = 20;
                    s.maxClients = MAX_CLIENTS;
                    s.maxRequestSlots = MAX_REQUEST_SLOTS;
                    s.maxTenants = MAX_TENANTS;
                    s.maxFunctions = MAX_FUNCTIONS;
                    s.maxWorkers = MAX_WORKERS;
                    s.maxSandboxes = MAX_SANDBOXES;
                    s.maxInvocations = MAX_INVOCATIONS;
                    s.maxStartsPerWorker = 4;
                    s.featureLevel = 1;
                    s.bestOf = 4;
                    s.coldPolicy = 0;
                });
    }

    /** A term and the settings, as at the first start of a cell. */
    Node initialise() {
        newTerm();
        machine.receive(timestampNs, new InitialiseCell(0, 1, settings()));
        node.settle();
        return this;
    }

    void message(final long sessionId, final byte[] message) {
        node.open(sessionId);
        node.announce(sessionId, versionOf(sessionId));
        timestampNs += MS;
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[message.length + 16]);
        buffer.putBytes(8, message);
        if (isDemand(buffer, message.length)) {
            machine.nodeMessage(timestampNs, sessionId, DemandDecoder.TEMPLATE_ID);
            final long before = machine.structuralDigest();
            demand.onDemand(sessionId, buffer, 8);
            Findings.check(
                    machine.structuralDigest() == before, "a report changed the leader's state");
        } else {
            ingress.onMessage(timestampNs, sessionId, sessionId & 1, buffer, 8, message.length);
        }
        settle();
    }

    /** Creates the board only when it is needed, because its journal slows the fuzzer down. */
    private boolean isDemand(final DirectBuffer buffer, final int length) {
        if (new MessageHeaderDecoder().wrap(buffer, 8).templateId() != DemandDecoder.TEMPLATE_ID) {
            return false;
        }
        if (demand == null) {
            demand =
                    new DemandAdapter(
                            machine.keepJournal().showDemand(DemandBoard::new),
                            node,
                            (session, function) -> true);
        }
        return demand.accepts(buffer, 8, length, FeatureLevel.NEWEST);
    }

    /** Every other session reads only the oldest version that is served. */
    private static int versionOf(final long sessionId) {
        return sessionId % 2 == 0 ? FeatureLevel.NEWEST : FeatureLevel.OLDEST_SERVED;
    }

    void closeSession(final long sessionId) {
        node.close(sessionId);
        machine.sessionClosed(timestampNs, sessionId);
        settle();
    }

    void timer(final long id) {
        machine.timerFired(timestampNs, id);
        settle();
    }

    void armedTimer() {
        timer(timerId);
    }

    void advance(final long ns) {
        timestampNs += ns;
    }

    /** Ticks go on for a while, as they do when nobody says anything. */
    void silence(final int ticks) {
        for (int i = 0; i < ticks; i++) {
            timestampNs += 500 * MS;
            timer(timerId);
        }
    }

    void newTerm() {
        term++;
        node.newTerm(term);
        machine.newTerm(timestampNs, term);
        settle();
    }

    void pressBack(final int offers) {
        node.pressBack(offers);
    }

    List<byte[]> snapshot() {
        final List<byte[]> records = new ArrayList<>();
        machine.saveTo(
                (buffer, offset, length) -> {
                    final byte[] record = new byte[length];
                    buffer.getBytes(offset, record);
                    records.add(record);
                },
                4_711);
        return records;
    }

    /** Goes on with what a snapshot brings back, which must be the same. */
    void reload() {
        final List<byte[]> records = snapshot();
        final PlacementStateMachine copy = new PlacementStateMachine(node.output());
        final SnapshotLoader loader = copy.loader();
        for (final byte[] record : records) {
            loader.onRecord(new UnsafeBuffer(record), 0, record.length);
        }
        Findings.check(loader.isDone(), "the snapshot is not whole");
        Findings.check(
                machine.structuralDigest() == copy.structuralDigest()
                        && machine.rollingDigest() == copy.rollingDigest(),
                "the state changed on its way through a snapshot");
        attach(copy);
    }

    /** Everything recounted: held slots, queues, sums, lists, deadlines, and the tables' bounds. */
    void check() {
        final String violation = machine.brokenInvariant();
        Findings.check(violation == null, violation);
    }

    /** Whether a call is charged to some worker's CPUs. */
    boolean hasDemand() {
        final long[] sum = {0};
        machine.forEachLoad(
                new LoadVisitor() {
                    @Override
                    public void onWorker(
                            final long workerId,
                            final int available,
                            final boolean isFaulty,
                            final long calls,
                            final long bookings,
                            final long starts) {
                        sum[0] += calls;
                    }

                    @Override
                    public void onCpuWait(
                            final long functionId, final long sinceNs, final boolean isHeld) {}
                });
        return sum[0] > 0;
    }

    private void settle() {
        final long armed = node.settle();
        timerId = armed == Long.MIN_VALUE ? timerId : armed;
        Findings.check(node.failure() == null, node.failure());
    }

    private void onEgress(
            final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
        final int code =
                StructureCheck.protocol().check(buffer, offset, length, versionOf(sessionId));
        Findings.check(
                code == StructureCheck.OK,
                "an answer of the node is " + StructureCheck.describe(code));
        echo.heard(MessageCatalog.PROTOCOL, buffer, offset, length);
    }
}
