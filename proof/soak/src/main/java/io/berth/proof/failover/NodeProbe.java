package io.berth.proof.failover;

import io.aeron.AeronCounters;
import io.aeron.CncFileDescriptor;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.ElectionState;
import io.aeron.cluster.service.Cluster;
import io.berth.config.SnapshotToggle;
import io.berth.ops.local.CounterFile;
import io.berth.ops.local.LocalProcess;
import io.berth.ops.local.NodeView;
import io.berth.ops.local.ProcessIdentity;
import java.nio.MappedByteBuffer;
import java.util.Arrays;
import org.agrona.IoUtil;
import org.agrona.concurrent.status.CountersReader;

/**
 * Polls a few counters of one node cheaply, by keeping its counters file mapped; {@link NodeView}
 * rereads the whole file. Keeps working across node restarts. Not thread safe.
 */
public final class NodeProbe implements AutoCloseable {
    /** The value of a counter that does not exist. */
    public static final long ABSENT = -1;

    private static final int[] TYPES = {
        AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID,
        AeronCounters.CLUSTER_ELECTION_STATE_TYPE_ID,
        AeronCounters.CLUSTER_LEADERSHIP_TERM_ID_TYPE_ID,
        AeronCounters.CLUSTER_COMMIT_POSITION_TYPE_ID,
        AeronCounters.CLUSTER_CONSENSUS_MODULE_STATE_TYPE_ID,
        AeronCounters.CLUSTER_SNAPSHOT_COUNTER_TYPE_ID,
        SnapshotToggle.TYPE_ID
    };

    private final LocalProcess process;
    private final int[] counterIds = new int[TYPES.length];
    private final long[] values = new long[TYPES.length];
    private ProcessIdentity mappedFor;
    private MappedByteBuffer mapped;
    private CountersReader reader;

    public NodeProbe(final LocalProcess process) {
        this.process = process;
        Arrays.fill(values, ABSENT);
    }

    /** Reads the counters. All are {@link #ABSENT} while the node is down. */
    public void look() {
        final ProcessIdentity running =
                mapped != null && mappedFor.isAlive()
                        ? mappedFor
                        : process.identity().filter(ProcessIdentity::isAlive).orElse(null);
        if (mapped != null && !mappedFor.equals(running)) {
            unmap();
        }
        if (mapped == null && running != null) {
            map(running);
        }
        for (int i = 0; i < TYPES.length; i++) {
            values[i] = mapped == null ? ABSENT : read(i);
        }
    }

    /** Returns the {@link ElectionState} code (CLOSED outside elections), or {@link #ABSENT}. */
    public long electionState() {
        return values[1];
    }

    /** Returns the leadership term, or {@link #ABSENT}. */
    public long term() {
        return values[2];
    }

    long commitPosition() {
        return values[3];
    }

    boolean isTakingSnapshot() {
        return values[4] == ConsensusModule.State.SNAPSHOT.code()
                || values[6] == SnapshotToggle.BUSY;
    }

    long snapshots() {
        return values[5];
    }

    /** Returns whether the node is the leader and has completed its election. */
    public boolean isLeader() {
        return values[0] == Cluster.Role.LEADER.code() && values[1] == ElectionState.CLOSED.code();
    }

    private long read(final int i) {
        if (!isAllocated(i)) {
            counterIds[i] = find(TYPES[i]);
        }
        return counterIds[i] < 0 ? ABSENT : reader.getCounterValue(counterIds[i]);
    }

    private boolean isAllocated(final int i) {
        return counterIds[i] >= 0
                && reader.getCounterState(counterIds[i]) == CountersReader.RECORD_ALLOCATED
                && reader.getCounterTypeId(counterIds[i]) == TYPES[i];
    }

    private int find(final int type) {
        final int[] found = {-1};
        reader.forEach(
                (counterId, typeId, key, label) -> {
                    if (typeId == type) {
                        found[0] = counterId;
                    }
                });
        return found[0];
    }

    private void map(final ProcessIdentity running) {
        final MappedByteBuffer file = CounterFile.map(process.aeronDirectory());
        if (file == null) {
            return;
        }
        try {
            if (CncFileDescriptor.pid(CncFileDescriptor.createMetaDataBuffer(file))
                    == running.pid()) {
                reader = CounterFile.counters(file);
                mapped = file;
                mappedFor = running;
                Arrays.fill(counterIds, -1);
                return;
            }
        } catch (final IndexOutOfBoundsException | IllegalArgumentException ex) {
            // The driver has not finished writing the file yet.
        }
        IoUtil.unmap(file);
    }

    private void unmap() {
        IoUtil.unmap(mapped);
        mapped = null;
        reader = null;
    }

    @Override
    public void close() {
        if (mapped != null) {
            unmap();
        }
    }
}
