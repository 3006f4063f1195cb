package io.berth.node.group;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusterBackup;
import io.aeron.cluster.ClusterBackupEventsListener;
import io.aeron.cluster.ClusterMember;
import io.aeron.cluster.RecordingLog;
import io.aeron.cluster.service.ClusterCounters;
import io.berth.node.aeron.ElectionPatience;
import io.berth.node.member.FailoverTimings;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeStartException;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.DiskSpace;
import io.berth.storage.DurableFiles;
import io.berth.transport.ProcessClock;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.AgentInvoker;

/**
 * Copies the newest snapshot and the following log from the leader, using Aeron's ClusterBackup.
 * The list of recordings is installed last, so an interrupted fetch leaves the node without data.
 *
 * <p>A deposed leader may not know it yet and may lack committed entries. The target position is
 * therefore read only after the same leader has responded again, {@link #confirmNs} later.
 */
final class LogFetch implements AutoCloseable {

    private static final long ANSWER_LIMIT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long PROGRESS_LIMIT_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The free space that the archive needs just to write its catalog. */
    private static final long LEAST_FREE_BYTES = 256 << 10;

    private final ToLongFunction<String> logPosition;
    private final Consumer<String> log;
    private final File dir;
    private final long confirmNs;
    private final ClusterBackup.Context ctx;
    private final ClusterBackup backup;
    private final AgentInvoker invoker;
    private final NodeConfiguration configuration;
    private int leadersMembers;
    private String leaderArchive;
    private int answers;
    private long firstAnswerNs;
    private long roomCheckedNs = System.nanoTime();
    private boolean hasLog;
    private boolean isAsked;
    private long wanted = Long.MAX_VALUE;

    /**
     * Starts the fetch.
     *
     * @param remoteArchive the client settings for another node's archive, without its address.
     * @param logPosition returns the log position that the archive at an address has recorded.
     */
    LogFetch(
            final NodeConfiguration configuration,
            final Aeron aeron,
            final AeronArchive.Context localArchive,
            final AeronArchive.Context remoteArchive,
            final ToLongFunction<String> logPosition,
            final Consumer<String> log) {
        this.configuration = configuration;
        leadersMembers = configuration.members().size();
        this.logPosition = logPosition;
        this.log = log;
        dir = configuration.nodeDir().resolve("fetched").toFile();
        confirmNs = confirmNs(configuration);
        final MemberEndpoints self = configuration.self();
        ctx =
                new ClusterBackup.Context()
                        .aeron(aeron)
                        .ownsAeronClient(false)
                        .epochClock(ProcessClock.INSTANCE)
                        .errorCounter(
                                ClusterCounters.allocate(
                                        aeron,
                                        new ExpandableArrayBuffer(),
                                        "Fetch Errors",
                                        AeronCounters.CLUSTER_BACKUP_ERROR_COUNT_TYPE_ID,
                                        0))
                        .clusterDir(dir)
                        .deleteDirOnStart(true)
                        .archiveContext(localArchive)
                        .clusterArchiveContext(remoteArchive)
                        .consensusChannel("aeron:udp?term-length=64k|endpoint=" + self.consensus())
                        .clusterConsensusEndpoints(
                                configuration.members().stream()
                                        .filter(member -> member.id() != self.id())
                                        .map(MemberEndpoints::consensus)
                                        .collect(Collectors.joining(",")))
                        .catchupChannel("aeron:udp")
                        .catchupEndpoint(self.catchup())
                        .sourceType(ClusterBackup.SourceType.LEADER)
                        .initialReplayStart(ClusterBackup.Configuration.ReplayStart.LATEST_SNAPSHOT)
                        .clusterBackupIntervalNs(confirmNs)
                        .clusterBackupResponseTimeoutNs(ANSWER_LIMIT_NS)
                        .clusterBackupProgressTimeoutNs(Math.max(PROGRESS_LIMIT_NS, 2 * confirmNs))
                        .clusterBackupCoolDownIntervalNs(RETRY_NS)
                        .errorHandler(problem -> {})
                        .eventsListener(new Events())
                        .useAgentInvoker(true);
        backup = ClusterBackup.launch(ctx);
        invoker = backup.conductorAgentInvoker();
        invoker.start();
    }

    /**
     * Returns how long to wait before trusting a leader. It covers the time that a deposed leader
     * needs to step down, and the lifetime of a vote that this node cast before losing its data.
     */
    static long confirmNs(final NodeConfiguration configuration) {
        final FailoverTimings failover = configuration.failover();
        return ElectionPatience.MOST
                        * Math.max(failover.heartbeatTimeoutNs(), failover.electionTimeoutNs())
                + configuration.pausesNs();
    }

    /** Fails the start on a full disk, where the fetch would silently retry forever. */
    static void requireRoom(final Path nodeDir) {
        if (DiskSpace.free(nodeDir) < LEAST_FREE_BYTES) {
            final Path aside = nodeDir.resolve(NodeRepair.SET_ASIDE);
            throw NodeStartException.badEnvironment(
                    "the disk of "
                            + nodeDir
                            + " has no room for the log of the cluster; make room"
                            + (Files.exists(aside)
                                    ? ", for example by moving " + aside + " to another disk"
                                    : "")
                            + ", and start the node again");
        }
    }

    int doWork() {
        final int work = invoker.invoke();
        if (invoker.isClosed() || System.nanoTime() - roomCheckedNs >= RETRY_NS) {
            roomCheckedNs = System.nanoTime();
            requireRoom(configuration.nodeDir());
        }
        Membership.requireCount(configuration, leadersMembers);
        if (invoker.isClosed()) {
            throw NodeStartException.badEnvironment(
                    "the log cannot be fetched into "
                            + configuration.nodeDir().resolve("archive")
                            + "; check that directory and its disk, and start the node again");
        }
        if (isAsked) {
            isAsked = false;
            try {
                wanted = logPosition.applyAsLong(leaderArchive);
                if (wanted == 0) {
                    forgetLeader(); // the leader has stopped recording, so it was just deposed
                }
            } catch (final RuntimeException silence) {
                forgetLeader();
            }
        }
        return work;
    }

    boolean hasLeader() {
        return answers > 0;
    }

    /** Returns whether the log has been fetched up to the confirmed leader's position. */
    boolean isComplete() {
        return hasLog && position() >= wanted;
    }

    /** Returns the position up to which the log has been fetched. */
    long position() {
        return ctx.liveLogPositionCounter().get();
    }

    /** Stops the fetch and installs the fetched list of recordings as this node's. */
    void moveTo(final Path recordingLog) throws IOException {
        backup.close();
        DurableFiles.rename(
                dir.toPath().resolve(RecordingLog.RECORDING_LOG_FILE_NAME), recordingLog);
    }

    @Override
    public void close() {
        backup.close();
        IoUtil.delete(dir, true);
    }

    private void forgetLeader() {
        answers = 0;
        isAsked = false;
        wanted = Long.MAX_VALUE;
    }

    private final class Events implements ClusterBackupEventsListener {
        @Override
        public void onBackupQuery() {}

        @Override
        public void onPossibleFailure(final Exception problem) {
            leaderArchive = null;
            forgetLeader();
        }

        @Override
        public void onBackupResponse(
                final ClusterMember[] members,
                final ClusterMember source,
                final List<RecordingLog.Snapshot> snapshots) {
            leadersMembers = members.length;
            if (!source.archiveEndpoint().equals(leaderArchive)) {
                forgetLeader();
                leaderArchive = source.archiveEndpoint();
                log.accept(
                        "fetching the snapshot and Raft log from node "
                                + source.id()
                                + ", the leader");
            }
            final long nowNs = System.nanoTime();
            firstAnswerNs = answers == 0 ? nowNs : firstAnswerNs;
            answers++;
            // Go by elapsed time, because ClusterBackup silently retries after some failures.
            isAsked = nowNs - firstAnswerNs >= confirmNs;
        }

        @Override
        public void onUpdatedRecordingLog(
                final RecordingLog recordingLog, final List<RecordingLog.Snapshot> snapshots) {
            hasLog = true;
        }

        @Override
        public void onLiveLogProgress(
                final long recordingId, final long counterId, final long position) {}
    }
}
