package io.berth.node.member;

import io.aeron.AeronCounters;
import io.aeron.CncFileDescriptor;
import io.aeron.cluster.ClusterControl;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.Cluster;
import io.berth.cluster.ServiceCounters;
import io.berth.cluster.SnapshotExchange;
import io.berth.config.SnapshotToggle;
import java.io.File;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.LangUtil;
import org.agrona.collections.Int2IntHashMap;
import org.agrona.concurrent.status.AtomicCounter;
import org.agrona.concurrent.status.CountersReader;

/**
 * Reads a node's counters and requests snapshots through the media driver's counters file. It needs
 * no session and works from any process of the same user on the host.
 */
public final class NodeOperations implements AutoCloseable {
    /** The label of the counter that shows how much log a rejoining node has fetched. */
    public static final String FETCHED_POSITION = "berth-fetched-position";

    private static final int CLUSTER_ID = 0;
    private static final int NOT_KNOWN = -1;

    private final MappedByteBuffer mapping;
    private final CountersReader counters;
    private final Int2IntHashMap idByType = new Int2IntHashMap(NOT_KNOWN);

    private NodeOperations(final MappedByteBuffer mapping) {
        this.mapping = mapping;
        final DirectBuffer metaData = CncFileDescriptor.createMetaDataBuffer(mapping);
        counters =
                new CountersReader(
                        CncFileDescriptor.createCountersMetaDataBuffer(mapping, metaData),
                        CncFileDescriptor.createCountersValuesBuffer(mapping, metaData));
    }

    /** Maps the counters file. Throws IllegalStateException if it is missing or not ready. */
    public static NodeOperations open(final Path aeronDir) {
        final File file = aeronDir.resolve(CncFileDescriptor.CNC_FILE).toFile();
        if (!file.exists() || file.length() == 0) {
            throw new IllegalStateException("no node runs in " + aeronDir);
        }
        final MappedByteBuffer mapping = map(file.toPath());
        final int version =
                CncFileDescriptor.createMetaDataBuffer(mapping)
                        .getInt(CncFileDescriptor.cncVersionOffset(0));
        if (version == 0) {
            IoUtil.unmap(mapping);
            throw new IllegalStateException("the node in " + aeronDir + " is still starting");
        }
        return new NodeOperations(mapping);
    }

    /**
     * Unlike Agrona's method, this does not recreate a file that a stopping node has just deleted.
     */
    private static MappedByteBuffer map(final Path file) {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size());
        } catch (final NoSuchFileException deleted) {
            throw new IllegalStateException("no node runs in " + file.getParent(), deleted);
        } catch (final IOException problem) {
            LangUtil.rethrowUnchecked(problem);
            return null;
        }
    }

    public static NodeStatus readStatus(final Path aeronDir) {
        try (NodeOperations operations = open(aeronDir)) {
            return operations.status();
        }
    }

    /**
     * Requests a snapshot on all nodes, which works only on the leader. Returns false if the node
     * does not lead or another snapshot is under way.
     */
    public static boolean requestSnapshot(final Path aeronDir) {
        try (NodeOperations operations = open(aeronDir)) {
            return operations.requestSnapshot();
        }
    }

    public boolean requestSnapshot() {
        if (counter(ServiceCounters.Kind.FEATURE_LEVEL) >= SnapshotExchange.LEVEL
                && value(SnapshotToggle.TYPE_ID, NOT_KNOWN) != NOT_KNOWN) {
            return new AtomicCounter(counters.valuesBuffer(), idByType.get(SnapshotToggle.TYPE_ID))
                    .compareAndSet(SnapshotToggle.READY, SnapshotToggle.REQUESTED);
        }
        final AtomicCounter toggle = ClusterControl.findControlToggle(counters, CLUSTER_ID);
        return toggle != null && ClusterControl.ToggleState.SNAPSHOT.toggle(toggle);
    }

    /** Returns the number of snapshots since the node started, or -1 if unknown. */
    public static long snapshotCount(final Path aeronDir) {
        try (NodeOperations operations = open(aeronDir)) {
            return operations.snapshotCount();
        }
    }

    public long snapshotCount() {
        return value(AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID, -1);
    }

    /** Collects Berth's own counters by label, and the newest counter of each type. */
    public void collect(final Map<String, Long> byLabel, final Map<Integer, Long> byType) {
        counters.forEach(
                (id, typeId, key, label) -> {
                    final long value = counters.getCounterValue(id);
                    byType.put(typeId, value);
                    if (label.startsWith("berth-")) {
                        byLabel.put(label, value);
                    }
                });
    }

    /** Returns the status. It is not read atomically, so values may be one log entry apart. */
    public NodeStatus status() {
        return new NodeStatus(
                roleName(role()),
                electionName(value(AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID, -1)),
                value(AeronCounters.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID, -1),
                value(AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID, -1),
                value(AeronCounters.CLUSTER_ELECTION_COUNT_TYPE_ID, 0),
                value(AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID, 0),
                counter(ServiceCounters.Kind.CELL_INITIALISED) == 1,
                Math.max(0, counter(ServiceCounters.Kind.ENTRIES)),
                digestPosition(),
                counter(ServiceCounters.Kind.DIGEST_ENTRIES),
                counter(ServiceCounters.Kind.DIGEST_ROLLING),
                counter(ServiceCounters.Kind.DIGEST_STRUCTURAL),
                Math.max(0, counter(ServiceCounters.Kind.UNDECODABLE)),
                Math.max(0, counter(ServiceCounters.Kind.OUTBOX_DROPPED)),
                Math.max(0, counter(ServiceCounters.Kind.OUTBOX_WAITING)),
                Math.max(0, counter(ServiceCounters.Kind.INTERNAL_ERRORS)),
                Math.max(0, counter(ServiceCounters.Kind.KEYS_MISSING)),
                value(AeronCounters.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID, 0),
                value(AeronCounters.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID, 0));
    }

    private long digestPosition() {
        final long position = counter(ServiceCounters.Kind.DIGEST_POSITION);
        return position == 0 ? -1 : position;
    }

    /** Returns the code of the node's {@link Cluster.Role}, or -1 if unknown. */
    public long role() {
        return value(AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID, -1);
    }

    public long counter(final ServiceCounters.Kind kind) {
        return value(kind.typeId(), -1);
    }

    /** Reads a counter by type. Its id is cached, because a node has hundreds of counters. */
    private long value(final int typeId, final long absent) {
        final int known = idByType.get(typeId);
        if (known != NOT_KNOWN && isCounterOf(typeId, known)) {
            return counters.getCounterValue(known);
        }
        idByType.remove(typeId);
        for (int id = 0; id <= counters.maxCounterId(); id++) {
            if (counters.getCounterState(id) == CountersReader.RECORD_UNUSED) {
                break;
            }
            if (isCounterOf(typeId, id)) {
                idByType.put(typeId, id);
            }
        }
        final int found = idByType.get(typeId);
        return found == NOT_KNOWN ? absent : counters.getCounterValue(found);
    }

    /** Compares type ids only, because reading a label allocates a string. */
    private boolean isCounterOf(final int typeId, final int id) {
        return counters.getCounterState(id) == CountersReader.RECORD_ALLOCATED
                && counters.getCounterTypeId(id) == typeId;
    }

    private static String roleName(final long code) {
        for (final Cluster.Role role : Cluster.Role.values()) {
            if (role.code() == code) {
                return role.name();
            }
        }
        return "UNKNOWN";
    }

    private static String electionName(final long code) {
        for (final ElectionState state : ElectionState.values()) {
            if (state.code() == code) {
                return state.name();
            }
        }
        return "UNKNOWN";
    }

    @Override
    public void close() {
        IoUtil.unmap(mapping);
    }
}
