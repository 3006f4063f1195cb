package io.berth.ops.local;

import io.aeron.AeronCounters;
import io.aeron.CncFileDescriptor;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.berth.node.control.NodeReport;
import io.berth.node.member.NodeOperations;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.status.CountersReader;

/**
 * A snapshot of a node's or worker's counters, read from its media driver's CnC file. Reading works
 * even if the process is paused or stuck, and does not prove that it is alive.
 *
 * @param pid the media driver's pid; the file outlives a killed process.
 * @param heartbeatMs the driver's last heartbeat in epoch milliseconds, updated about every second.
 * @param byLabel the values by full label, except those of single streams; the newest counter wins.
 * @param byType the values by type ID; the newest counter wins.
 * @param allocated the number of counters in use.
 * @param errors the total errors of media driver, archive, consensus module and service.
 */
public record CounterFile(
        long pid,
        long heartbeatMs,
        Map<String, Long> byLabel,
        Map<Integer, Long> byType,
        int allocated,
        long errors) {
    private static final Set<Integer> ERROR_TYPES =
            Set.of(
                    AeronCounters.ARCHIVE_ERROR_COUNT_TYPE_ID,
                    AeronCounters.CLUSTER_CONSENSUS_MODULE_ERROR_COUNT_TYPE_ID,
                    AeronCounters.CLUSTER_CLUSTERED_SERVICE_ERROR_COUNT_TYPE_ID);

    public static final CounterFile NONE = new CounterFile(-1, 0, Map.of(), Map.of(), 0, 0);

    /** Wraps the counters in a remote node's report, which has no pid or heartbeat. */
    public static CounterFile of(final NodeReport report) {
        return new CounterFile(-1, 0, report.byLabel(), report.byType(), 0, 0);
    }

    /** Returns the process's counters, or {@link #NONE} if it is down or has none yet. */
    public static CounterFile of(final LocalProcess process) {
        return read(process).orElse(NONE);
    }

    /** Reads the process's counters. Returns empty if it is down or has none yet. */
    public static Optional<CounterFile> read(final LocalProcess process) {
        final Optional<ProcessIdentity> identity =
                process.identity().filter(ProcessIdentity::isAlive);
        return identity.isEmpty()
                ? Optional.empty()
                : read(process.aeronDirectory())
                        .filter(counters -> counters.pid == identity.get().pid());
    }

    /** Reads a media driver's counters. Returns empty if its file is missing or incomplete. */
    public static Optional<CounterFile> read(final Path aeronDirectory) {
        final MappedByteBuffer mapped = map(aeronDirectory);
        try {
            return mapped == null ? Optional.empty() : Optional.of(read(mapped));
        } catch (final IndexOutOfBoundsException | IllegalArgumentException ex) {
            return Optional.empty();
        } finally {
            IoUtil.unmap(mapped);
        }
    }

    /** Maps the CnC file. Returns null if it is missing, incomplete or of another version. */
    public static MappedByteBuffer map(final Path aeronDirectory) {
        final Path file = aeronDirectory.resolve(CncFileDescriptor.CNC_FILE);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
            if (channel.size() < CncFileDescriptor.META_DATA_LENGTH) {
                return null;
            }
            final MappedByteBuffer mapped =
                    channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
            if (CncFileDescriptor.createMetaDataBuffer(mapped)
                            .getInt(CncFileDescriptor.cncVersionOffset(0))
                    == CncFileDescriptor.CNC_VERSION) {
                return mapped;
            }
            IoUtil.unmap(mapped);
        } catch (final IOException ex) {
            // The file does not exist yet, or was deleted.
        }
        return null;
    }

    public static CountersReader counters(final ByteBuffer mapped) {
        final DirectBuffer metaData = CncFileDescriptor.createMetaDataBuffer(mapped);
        return new CountersReader(
                new UnsafeBuffer(CncFileDescriptor.createCountersMetaDataBuffer(mapped, metaData)),
                new UnsafeBuffer(CncFileDescriptor.createCountersValuesBuffer(mapped, metaData)),
                StandardCharsets.US_ASCII);
    }

    /**
     * A node has 13 such counters for each session, and reading their labels would take most of the
     * time.
     */
    private static boolean isOfOneStream(final int typeId) {
        return typeId > AeronCounters.DRIVER_SYSTEM_COUNTER_TYPE_ID
                        && typeId < AeronCounters.ARCHIVE_RECORDING_POSITION_TYPE_ID
                || typeId == AeronCounters.CLUSTER_SESSION_TYPE_ID;
    }

    private static CounterFile read(final ByteBuffer mapped) {
        final DirectBuffer metaData = CncFileDescriptor.createMetaDataBuffer(mapped);
        final CountersReader reader = counters(mapped);
        final Map<String, Long> byLabel = new TreeMap<>();
        final Map<Integer, Long> byType = new TreeMap<>();
        final long[] sums = new long[2];
        for (int id = 0;
                id <= reader.maxCounterId()
                        && reader.getCounterState(id) != CountersReader.RECORD_UNUSED;
                id++) {
            if (reader.getCounterState(id) != CountersReader.RECORD_ALLOCATED) {
                continue;
            }
            sums[0]++;
            final int typeId = reader.getCounterTypeId(id);
            if (!isOfOneStream(typeId)) {
                final long value = reader.getCounterValue(id);
                byLabel.put(reader.getCounterLabel(id), value);
                byType.put(typeId, value);
                sums[1] += ERROR_TYPES.contains(typeId) ? value : 0;
            }
        }
        final long driverErrors = reader.getCounterValue(SystemCounterDescriptor.ERRORS.id());
        final long heartbeatMs =
                new ManyToOneRingBuffer(
                                new UnsafeBuffer(
                                        CncFileDescriptor.createToDriverBuffer(mapped, metaData)))
                        .consumerHeartbeatTime();
        return new CounterFile(
                CncFileDescriptor.pid(metaData),
                heartbeatMs,
                byLabel,
                byType,
                (int) sums[0],
                sums[1] + driverErrors);
    }

    /** Returns whether a consensus module, log fetcher or worker agent has open counters. */
    boolean hasPartAtWork() {
        return byType.containsKey(AeronCounters.CLUSTER_NODE_ROLE_TYPE_ID)
                || byLabel.containsKey(NodeOperations.FETCHED_POSITION)
                || byLabel.keySet().stream().anyMatch(label -> label.startsWith("berth-worker-"));
    }

    /** Returns the counter whose label is this text, or starts with it and a space. */
    public OptionalLong labelled(final String label) {
        for (final Map.Entry<String, Long> entry : byLabel.entrySet()) {
            if (entry.getKey().equals(label) || entry.getKey().startsWith(label + " ")) {
                return OptionalLong.of(entry.getValue());
            }
        }
        return OptionalLong.empty();
    }

    /** Returns the value of the newest counter of this type. */
    public OptionalLong ofType(final int typeId) {
        final Long value = byType.get(typeId);
        return value == null ? OptionalLong.empty() : OptionalLong.of(value);
    }
}
