package io.berth.node.group;

import io.aeron.Aeron;
import io.aeron.Counter;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.RecordingLog;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.berth.concurrent.BackgroundThread;
import io.berth.control.AuthoritySurvey;
import io.berth.link.DatagramLinks;
import io.berth.node.disk.Recovery;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.Membership;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStartException;
import io.berth.node.repair.ExternalState;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.NodeLog;
import io.berth.storage.DurableFiles;
import io.berth.tls.ClusterTls;
import io.berth.transport.DriverSetup;
import io.berth.transport.LinkedDriver;
import io.berth.transport.PrivateDriver;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;

/**
 * Keeps a node with missing or outdated data out of elections until it has fetched the newest
 * snapshot and log from the leader ({@link MemberData}). Runs before the node starts, with a
 * temporary driver and archive that also respond to other rejoining nodes. Single-threaded.
 */
public final class NodeRejoin implements AutoCloseable {
    private static final long FIRST_ANSWER_LIMIT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LONGEST_ANSWER_LIMIT_NS = TimeUnit.SECONDS.toNanos(8);
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int LOG_STREAM = ConsensusModule.Configuration.logStreamId();
    private static final int MAX_RECORDINGS = 1_000;

    /** Marks an incomplete fetch. It is inside the archive, so that a restore removes it. */
    private static final String FETCHING = "archive/fetching";

    /** The directory that holds outdated data until the fetch has replaced it. */
    private static final String OUTDATED = "outdated";

    /** After a shorter downtime, a node skips the check for outdated data. */
    private static final long SHORT_ABSENCE_MS = TimeUnit.MINUTES.toMillis(1);

    private static final int FETCHED_POSITION_TYPE_ID = 5_099;

    private final NodeConfiguration configuration;
    private final Consumer<String> log;
    private final BooleanSupplier isStopped;
    private final GroupContext ctx;
    private final boolean wasEmpty;
    private final boolean isDamaged;
    private final MediaDriver driver;
    private final Archive archive;
    private final Aeron aeron;
    private final Counter fetchedPosition;
    private final IdleStrategy idle;
    private long answerLimitNs = FIRST_ANSWER_LIMIT_NS;
    private long reportAtNs = System.nanoTime() + REPORT_NS;
    private CompletableFuture<AuthoritySurvey> survey;

    private NodeRejoin(
            final NodeConfiguration configuration,
            final Consumer<String> log,
            final BooleanSupplier isStopped) {
        this.configuration = configuration;
        this.log = log;
        this.isStopped = isStopped;
        wasEmpty = !hasSegments(configuration.nodeDir().resolve("archive"));
        isDamaged = NodeRepair.reason(configuration.nodeDir()) != null;
        ctx = new GroupContext(configuration);
        ctx.conclude();
        idle =
                ctx.setupRepeater()
                        .pollingWhileIdle(new BackoffIdleStrategy(1, 5, 1_000, 1_000_000));
        driver =
                PrivateDriver.launch(
                        ctx.driverContext()
                                .threadingMode(ThreadingMode.INVOKER)
                                .dirDeleteOnShutdown(true));
        final AgentInvoker driverInvoker =
                LinkedDriver.invoker(driver, ctx.waits() == null ? null : ctx.waits().node());
        Archive launched = null;
        try {
            ctx.makeDirectories();
            launched =
                    Archive.launch(
                            ctx.archiveContext(driverInvoker)
                                    // A damaged node must not report an empty log, or others might
                                    // start a new cluster.
                                    .controlChannelEnabled(!isDamaged)
                                    .archiveClientContext(
                                            new AeronArchive.Context()
                                                    .controlMtuLength(DriverSetup.DATAGRAM_LENGTH)
                                                    .controlResponseChannel(responseChannel()))
                                    .threadingMode(ArchiveThreadingMode.INVOKER));
            aeron = Aeron.connect(ctx.invokedAeronContext(driverInvoker));
            fetchedPosition =
                    aeron.addCounter(FETCHED_POSITION_TYPE_ID, NodeOperations.FETCHED_POSITION);
        } catch (final RuntimeException failure) {
            CloseHelper.quietCloseAll(launched, driver, ctx.waits());
            throw failure;
        }
        archive = launched;
    }

    /**
     * Blocks until the node may join elections or is asked to stop. A single-node cluster and a
     * node with recent data only run the local recovery.
     */
    public static void run(
            final NodeConfiguration configuration,
            final Consumer<String> log,
            final BooleanSupplier isStopped) {
        run(configuration, ExternalState.NONE, log, isStopped);
    }

    /** Like the other {@code run}, for a group that keeps state outside the archive. */
    public static void run(
            final NodeConfiguration configuration,
            final ExternalState external,
            final Consumer<String> log,
            final BooleanSupplier isStopped) {
        final Path nodeDir = configuration.nodeDir();
        try {
            final Path fetching = nodeDir.resolve(FETCHING);
            if (Files.exists(fetching)) {
                log.accept("fetching the Raft log was interrupted: starting again");
                DurableFiles.delete(recordingLog(nodeDir.resolve("cluster")));
                IoUtil.delete(nodeDir.resolve("archive").toFile(), false);
            }
            if (!NodeRepair.recover(configuration, log)) {
                log.accept(
                        "ALARM: "
                                + NodeRepair.reason(nodeDir)
                                + "; this node moves its data to "
                                + nodeDir.resolve(NodeRepair.SET_ASIDE)
                                + " and fetches a copy from the other nodes");
                NodeRepair.setAside(nodeDir);
            } else if (configuration.members().size() == 1) {
                return;
            } else if (Membership.hasData(nodeDir)) {
                if (!isOutdated(configuration, log, isStopped)) {
                    return;
                }
                setAside(nodeDir);
            }
            LogFetch.requireRoom(nodeDir);
            try (NodeRejoin rejoin = new NodeRejoin(configuration, log, isStopped)) {
                rejoin.run(external);
            }
            if (Membership.hasData(nodeDir)) {
                for (final long position :
                        NodeLog.snapshots(nodeDir.resolve("cluster")).stream().limit(1).toList()) {
                    external.complete(position);
                }
                // This syncs the copy, which must happen before the node votes.
                Recovery.run(nodeDir, false, log);
                DurableFiles.delete(fetching);
                DurableFiles.delete(nodeDir.resolve(NodeRepair.MARKER));
                IoUtil.delete(nodeDir.resolve(OUTDATED).toFile(), true);
            }
        } catch (final IOException failure) {
            throw NodeRepair.notRecovered(nodeDir, failure);
        }
    }

    /** Returns whether another member has purged log entries that this node lacks. */
    private static boolean isOutdated(
            final NodeConfiguration configuration,
            final Consumer<String> log,
            final BooleanSupplier isStopped) {
        final long awayMs =
                System.currentTimeMillis()
                        - lastWriteMs(configuration.nodeDir().resolve("archive").toFile());
        if (awayMs < SHORT_ABSENCE_MS) {
            return false;
        }
        try (NodeRejoin rejoin = new NodeRejoin(configuration, log, isStopped)) {
            // The local archive always responds eventually, so use the longest timeout.
            rejoin.answerLimitNs = LONGEST_ANSWER_LIMIT_NS;
            final long end = rejoin.logOf(configuration.self().archive(), false).end;
            rejoin.answerLimitNs = FIRST_ANSWER_LIMIT_NS;
            for (final MemberEndpoints member : configuration.members()) {
                final long start =
                        member.id() == configuration.nodeId() ? 0 : rejoin.logStart(member);
                if (start > end) {
                    log.accept(
                            "the log of this node ends at position "
                                    + end
                                    + ", but the log of node "
                                    + member.id()
                                    + " begins at "
                                    + start
                                    + ": fetching the log again");
                    return true;
                }
            }
        }
        return false;
    }

    private static long lastWriteMs(final File archiveDir) {
        final File[] segments = archiveDir.listFiles((dir, name) -> name.endsWith(".rec"));
        return segments == null
                ? 0
                : Arrays.stream(segments).mapToLong(File::lastModified).max().orElse(0);
    }

    private static void setAside(final Path nodeDir) throws IOException {
        final Path outdated = nodeDir.resolve(OUTDATED);
        IoUtil.delete(outdated.toFile(), true);
        Files.createDirectory(outdated);
        for (final String part : NodeRepair.partsIn(nodeDir)) {
            Files.move(nodeDir.resolve(part), outdated.resolve(part));
        }
    }

    private static boolean hasSegments(final Path archiveDir) {
        final String[] segments = archiveDir.toFile().list((dir, name) -> name.endsWith(".rec"));
        return segments != null && segments.length > 0;
    }

    private static Path recordingLog(final Path clusterDir) {
        return clusterDir.resolve(RecordingLog.RECORDING_LOG_FILE_NAME);
    }

    private void run(final ExternalState external) throws IOException {
        MemberData.Step step = isDamaged ? MemberData.Step.FETCH : MemberData.Step.ASK_AGAIN;
        while (step == MemberData.Step.ASK_AGAIN && !isStopped.getAsBoolean()) {
            checkSilentNodes();
            step = ask();
        }
        if (wasEmpty && configuration.access().tls().isOn() && !isStopped.getAsBoolean()) {
            requireSameAuthority();
        }
        if (step == MemberData.Step.FETCH) {
            fetch(external);
        }
    }

    /**
     * The Raft group knows a member only by its address, which a reinstalled host still has. This
     * check follows the others' responses, when their control ports are known to be open.
     */
    private void requireSameAuthority() {
        final AuthoritySurvey others = runDriverUntil(surveyOthers()).join();
        refuseIfOutnumbered(strangersIn(others), others.own().size());
    }

    /** Nodes of another cluster refuse this node's links, so they never respond. */
    private void checkSilentNodes() {
        if (survey != null && survey.isDone()) {
            final List<String> strangers = strangersIn(survey.join());
            survey = null;
            refuseIfOutnumbered(strangers, configuration.members().size() - 1 - strangers.size());
        } else if (survey == null && wasEmpty && !linkProblem().isEmpty()) {
            survey = surveyOthers();
        }
    }

    private CompletableFuture<AuthoritySurvey> surveyOthers() {
        return AuthoritySurvey.of(
                configuration.members().stream()
                        .filter(member -> member.id() != configuration.nodeId())
                        .map(MemberEndpoints::ingress)
                        .toList(),
                ClusterTls.fingerprint(configuration.access().tls().readAuthority()));
    }

    private List<String> strangersIn(final AuthoritySurvey others) {
        final List<String> strangers = new ArrayList<>(others.foreign());
        if (configuration.access().tls().isRequired()) {
            strangers.addAll(others.plain());
        }
        return strangers;
    }

    /** One stray host must not keep a rightful one out. */
    private void refuseIfOutnumbered(final List<String> strangers, final int rightful) {
        if (strangers.size() > rightful) {
            throw NodeStartException.badConfiguration(
                    "the cluster at %s does not use the CA in %s, so this host does not join it: move this host's settings and data away, and run 'berth join --replace %s TOKEN'"
                            .formatted(
                                    String.join(", ", strangers),
                                    configuration.access().tls().authority(),
                                    MemberEndpoints.host(configuration.self().ingress())));
        }
    }

    private MemberData.Step ask() {
        final List<MemberData> answers = new ArrayList<>();
        final List<Integer> silent = new ArrayList<>();
        for (final MemberEndpoints member : configuration.members()) {
            if (member.id() == configuration.nodeId()) {
                continue;
            }
            final MemberData answer =
                    isStopped.getAsBoolean() ? MemberData.UNKNOWN : dataOf(member);
            answers.add(answer);
            if (answer == MemberData.UNKNOWN) {
                silent.add(member.id());
            }
        }
        final MemberData.Step step = MemberData.nextStep(answers);
        if (step == MemberData.Step.ASK_AGAIN) {
            answerLimitNs = Math.min(2 * answerLimitNs, LONGEST_ANSWER_LIMIT_NS);
            report(
                    "this node has no data and waits for nodes "
                            + silent
                            + ", which may have the Raft log: start them; a new cluster starts once all"
                            + " its nodes are running"
                            + linkProblem());
        }
        return step;
    }

    private String linkProblem() {
        final DatagramLinks links = ctx.waits() == null ? null : ctx.waits().node().links();
        return links == null || links.problem().isEmpty() ? "" : " (" + links.problem() + ")";
    }

    private MemberData dataOf(final MemberEndpoints member) {
        try {
            return logOf(member.archive(), false).end > 0 ? MemberData.SOME : MemberData.NONE;
        } catch (final RuntimeException silence) {
            return MemberData.UNKNOWN;
        }
    }

    /** Returns the start position of the member's log, or 0 if the member does not respond. */
    private long logStart(final MemberEndpoints member) {
        try {
            return logOf(member.archive(), false).start;
        } catch (final RuntimeException silence) {
            return 0;
        }
    }

    /** The start and end positions of a log, both 0 if there is no log. */
    private record LogRange(long start, long end) {}

    /** Returns the log range in a member's archive, or only an active one if {@code isLive}. */
    private LogRange logOf(final String endpoint, final boolean isLive) {
        try (AeronArchive remote =
                AeronArchive.connect(
                        remoteArchiveContext()
                                .aeron(aeron)
                                .ownsAeronClient(false)
                                .lock(NoOpLock.INSTANCE)
                                .messageTimeoutNs(answerLimitNs)
                                .controlRequestChannel("aeron:udp?endpoint=" + endpoint))) {
            final LongArrayList recordings = new LongArrayList();
            final LongArrayList starts = new LongArrayList();
            remote.listRecordingsForUri(
                    0,
                    MAX_RECORDINGS,
                    "aeron",
                    LOG_STREAM,
                    (controlSessionId,
                            correlationId,
                            recordingId,
                            startTimestamp,
                            stopTimestamp,
                            startPosition,
                            stopPosition,
                            initialTermId,
                            segmentFileLength,
                            termBufferLength,
                            mtuLength,
                            sessionId,
                            streamId,
                            strippedChannel,
                            originalChannel,
                            sourceIdentity) -> {
                        recordings.addLong(recordingId);
                        starts.addLong(startPosition);
                    });
            LogRange range = new LogRange(0, 0);
            for (int i = 0; i < recordings.size(); i++) {
                final long recordingId = recordings.getLong(i);
                final long end =
                        isLive
                                ? remote.getRecordingPosition(recordingId)
                                : remote.getMaxRecordedPosition(recordingId);
                if (end > range.end) {
                    range = new LogRange(starts.getLong(i), end);
                }
            }
            return range;
        }
    }

    private AeronArchive.Context remoteArchiveContext() {
        return new AeronArchive.Context()
                .agentInvoker(archive.invoker())
                .controlRequestChannel("aeron:udp?endpoint=localhost:0")
                .controlResponseChannel(responseChannel())
                .controlMtuLength(DriverSetup.DATAGRAM_LENGTH)
                .controlTermBufferLength(64 << 10);
    }

    private String responseChannel() {
        return "aeron:udp?endpoint=" + MemberEndpoints.host(configuration.self().archive()) + ":0";
    }

    private void fetch(final ExternalState external) throws IOException {
        log.accept(
                "this node has no data, but the cluster has a Raft log: the node joins after"
                        + " fetching it");
        final Path fetching = configuration.nodeDir().resolve(FETCHING);
        if (wasEmpty) {
            DurableFiles.write(fetching, new byte[0]);
        }
        fetchMost(external);
        reportAtNs = System.nanoTime() + REPORT_NS;
        try (LogFetch fetch =
                new LogFetch(
                        configuration,
                        aeron,
                        ctx.archiveClientContext().agentInvoker(archive.invoker()),
                        remoteArchiveContext(),
                        endpoint -> logOf(endpoint, true).end,
                        log)) {
            while (!isStopped.getAsBoolean() && !fetch.isComplete()) {
                idle.idle(archive.invoker().invoke() + fetch.doWork());
                fetchedPosition.setRelease(fetch.position());
                report(
                        fetch.hasLeader()
                                ? "has fetched the log up to position " + fetch.position()
                                : "this node has no data and waits until the others have a leader; "
                                        + NodeRepair.WITHOUT_MAJORITY);
            }
            if (fetch.isComplete()) {
                final long position = fetch.position();
                fetch.moveTo(recordingLog(configuration.nodeDir().resolve("cluster")));
                log.accept(
                        "has fetched everything up to position "
                                + position
                                + ": joining the cluster");
            }
        }
    }

    private void fetchMost(final ExternalState external) {
        runDriverUntil(
                CompletableFuture.runAsync(
                        () -> external.fetchMost(isStopped),
                        BackgroundThread.onDemand("berth-fetch")));
    }

    /** The driver's client would otherwise time out. */
    private <T> CompletableFuture<T> runDriverUntil(final CompletableFuture<T> work) {
        while (!work.isDone()) {
            idle.idle(archive.invoker().invoke() + aeron.conductorAgentInvoker().invoke());
        }
        return work;
    }

    private void report(final String line) {
        if (System.nanoTime() - reportAtNs >= 0) {
            reportAtNs = System.nanoTime() + REPORT_NS;
            log.accept(line);
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(aeron, archive, driver, ctx.waits());
    }
}
