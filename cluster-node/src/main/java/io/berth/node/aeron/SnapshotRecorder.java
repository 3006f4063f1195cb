package io.berth.node.aeron;

import io.aeron.Aeron;
import io.aeron.ChannelUri;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.RethrowingErrorHandler;
import io.aeron.archive.client.AeronArchive;
import io.aeron.archive.codecs.SourceLocation;
import io.aeron.archive.status.RecordingPos;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.codecs.ClientSessionEncoder;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.codecs.ClusterSessionEncoder;
import io.aeron.cluster.codecs.ConsensusModuleEncoder;
import io.aeron.cluster.codecs.MessageHeaderEncoder;
import io.aeron.cluster.codecs.SnapshotMark;
import io.aeron.cluster.codecs.SnapshotMarkerEncoder;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.ClusterClock;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.berth.cluster.SnapshotCopy;
import io.berth.cluster.SnapshotPublisher;
import io.berth.placement.snapshot.SnapshotSink;
import io.berth.placement.snapshot.SnapshotSource;
import io.berth.transport.DriverSetup;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.agrona.CloseHelper;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.status.CountersReader;

/**
 * Records a copy of the state in the node's archive, as the two recordings that Aeron would write:
 * the service's and the consensus module's. The second follows from the open sessions. It needs no
 * timers, because each term sets them again, and no pending messages, because the service sends
 * none to the log. Serves one snapshot, on one thread.
 */
final class SnapshotRecorder implements AutoCloseable {
    private static final long LIMIT_NS = TimeUnit.SECONDS.toNanos(30);

    /** Differs from the response streams of the archive's other clients. */
    private static final int RESPONSE_STREAM = 42_002;

    /** What Aeron counts the messages of its first service from. */
    private static final long NO_SERVICE_MESSAGE = Long.MIN_VALUE;

    private final ConsensusModule.Context consensus;
    private final SnapshotCopy copy;
    private final long termId;
    private final IdleStrategy idle;
    private final BooleanSupplier isStopped;
    private final Aeron aeron;
    private final AeronArchive archive;
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();

    /** {@code idle} must wake the media driver and the archive, and sets the pace of writing. */
    SnapshotRecorder(
            final ConsensusModule.Context consensus,
            final SnapshotCopy copy,
            final long termId,
            final IdleStrategy idle,
            final BooleanSupplier isStopped) {
        this.isStopped = isStopped;
        this.consensus = consensus;
        this.copy = copy;
        this.termId = termId;
        this.idle = idle;
        aeron =
                Aeron.connect(
                        DriverSetup.newClientContext(consensus.aeronDirectoryName())
                                .clientName("snapshot")
                                .useConductorAgentInvoker(true)
                                .awaitingIdleStrategy(idle)
                                .errorHandler(RethrowingErrorHandler.INSTANCE));
        try {
            archive =
                    AeronArchive.connect(
                            new AeronArchive.Context()
                                    .aeron(aeron)
                                    .ownsAeronClient(false)
                                    .idleStrategy(idle)
                                    .controlRequestChannel(
                                            consensus.archiveContext().controlRequestChannel())
                                    .controlResponseChannel(
                                            CommonContext.IPC_CHANNEL + "?term-length=64k")
                                    .controlResponseStreamId(RESPONSE_STREAM));
        } catch (final RuntimeException failure) {
            CloseHelper.quietClose(aeron);
            throw failure;
        }
    }

    /** Returns the ID of the complete recording. */
    long recordService() {
        return record(
                ClusteredServiceContainer.Configuration.snapshotStreamId(),
                sink -> {
                    mark(
                            sink,
                            ClusteredServiceContainer.Configuration.SNAPSHOT_TYPE_ID,
                            SnapshotMark.BEGIN);
                    for (final ClientSession session : copy.sessions()) {
                        final byte[] principal = session.encodedPrincipal();
                        put(
                                sink,
                                new ClientSessionEncoder()
                                        .wrapAndApplyHeader(buffer, 0, header)
                                        .clusterSessionId(session.id())
                                        .responseStreamId(session.responseStreamId())
                                        .responseChannel(session.responseChannel())
                                        .putEncodedPrincipal(principal, 0, principal.length)
                                        .encodedLength());
                    }
                    mark(
                            sink,
                            ClusteredServiceContainer.Configuration.SNAPSHOT_TYPE_ID,
                            SnapshotMark.END);
                    copy.state().writeTo(sink);
                });
    }

    /** {@code nextSessionId} must exceed the ID of every session opened up to the snapshot. */
    long recordConsensusModule(final long nextSessionId) {
        return record(
                consensus.snapshotStreamId(),
                sink -> {
                    mark(sink, ConsensusModule.Configuration.SNAPSHOT_TYPE_ID, SnapshotMark.BEGIN);
                    put(
                            sink,
                            new ConsensusModuleEncoder()
                                    .wrapAndApplyHeader(buffer, 0, header)
                                    .nextSessionId(nextSessionId)
                                    .nextServiceSessionId(NO_SERVICE_MESSAGE + 1)
                                    .logServiceSessionId(NO_SERVICE_MESSAGE)
                                    .pendingMessageCapacity(0)
                                    .encodedLength());
                    for (final ClientSession session : copy.sessions()) {
                        // Aeron reads the position only to drop sessions that were never committed.
                        put(
                                sink,
                                new ClusterSessionEncoder()
                                        .wrapAndApplyHeader(buffer, 0, header)
                                        .clusterSessionId(session.id())
                                        .correlationId(Aeron.NULL_VALUE)
                                        .openedLogPosition(copy.position())
                                        .timeOfLastActivity(Aeron.NULL_VALUE)
                                        .closeReason(CloseReason.NULL_VAL)
                                        .responseStreamId(session.responseStreamId())
                                        .responseChannel(session.responseChannel())
                                        .encodedLength());
                    }
                    mark(sink, ConsensusModule.Configuration.SNAPSHOT_TYPE_ID, SnapshotMark.END);
                });
    }

    private void mark(final SnapshotSink sink, final long typeId, final SnapshotMark mark) {
        put(
                sink,
                new SnapshotMarkerEncoder()
                        .wrapAndApplyHeader(buffer, 0, header)
                        .typeId(typeId)
                        .logPosition(copy.position())
                        .leadershipTermId(termId)
                        .index(0)
                        .mark(mark)
                        .timeUnit(ClusterClock.map(consensus.clusterClock().timeUnit()))
                        .appVersion(consensus.appVersion())
                        .encodedLength());
    }

    private void put(final SnapshotSink sink, final int encodedLength) {
        sink.onRecord(buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + encodedLength);
    }

    private long record(final int streamId, final SnapshotSource content) {

        final CountersReader counters = aeron.countersReader();
        try (ExclusivePublication publication =
                aeron.addExclusivePublication(consensus.snapshotChannel(), streamId)) {
            final long subscription =
                    archive.startRecording(
                            ChannelUri.addSessionId(
                                    consensus.snapshotChannel(), publication.sessionId()),
                            streamId,
                            SourceLocation.LOCAL,
                            true);
            final IntSupplier counter =
                    () ->
                            RecordingPos.findCounterIdBySession(
                                    counters, publication.sessionId(), archive.archiveId());
            await(() -> counter.getAsInt() != CountersReader.NULL_COUNTER_ID);
            final int counterId = counter.getAsInt();
            final long recordingId = RecordingPos.getRecordingId(counters, counterId);
            content.writeTo(
                    new SnapshotPublisher(publication, new Stoppable(), SystemNanoClock.INSTANCE));
            await(
                    () ->
                            counters.getCounterValue(counterId) >= publication.position()
                                    || !RecordingPos.isActive(counters, counterId, recordingId));
            archive.tryStopRecording(subscription);
            await(() -> archive.getStopPosition(recordingId) != AeronArchive.NULL_POSITION);
            if (archive.getStopPosition(recordingId) != publication.position()) {
                throw new ClusterException("the archive has not recorded the whole snapshot");
            }
            return recordingId;
        }
    }

    private void await(final BooleanSupplier condition) {
        final long deadlineNs = System.nanoTime() + LIMIT_NS;
        while (!condition.getAsBoolean()) {
            archive.checkForErrorResponse();
            if (System.nanoTime() - deadlineNs > 0) {
                throw new ClusterException("the archive makes no progress");
            }
            rest();
        }
    }

    private void rest() {
        if (isStopped.getAsBoolean()) {
            throw new ClusterException("the node stops");
        }
        idle.idle();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(archive, aeron);
    }

    private final class Stoppable implements IdleStrategy {
        @Override
        public void idle(final int workCount) {
            rest();
        }

        @Override
        public void idle() {
            rest();
        }

        @Override
        public void reset() {}
    }
}
