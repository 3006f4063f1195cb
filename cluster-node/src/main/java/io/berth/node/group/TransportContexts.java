package io.berth.node.group;

import io.aeron.CommonContext;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.driver.Configuration;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.driver.ThreadingMode;
import io.aeron.driver.media.ControlMode;
import io.aeron.driver.media.WildcardPortManager;
import io.berth.config.LocalUsers;
import io.berth.node.access.MemberNameResolver;
import io.berth.node.access.MemberSenders;
import io.berth.node.access.MemberSources;
import io.berth.node.disk.FrameChecksum;
import io.berth.node.member.MemberEndpoints;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeThreads;
import io.berth.node.network.NetworkRoutes;
import io.berth.node.storage.DiskSpace;
import io.berth.transport.DriverSetup;
import io.berth.transport.ProcessClock;
import io.berth.transport.SessionPort;
import io.berth.transport.SocketWaiter;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.AgentInvoker;

/** Configures a node's media driver and archive. */
final class TransportContexts {
    private static final long IMAGE_LIVENESS_NS = TimeUnit.SECONDS.toNanos(2);
    static final long CYCLE_THRESHOLD_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int COUNTERS_LENGTH = 4 << 20;

    /** Up to this limit, the smallest counters file is enough, which saves 15 MB. */
    private static final int FEW_SESSIONS = 64;

    private TransportContexts() {}

    static MediaDriver.Context driver(final GroupContext ctx) {
        final NodeConfiguration configuration = ctx.configuration();
        final boolean isInvoked = configuration.sharesThread();
        if (isInvoked) {
            NodeLinks.open(ctx, ctx.waits().node());
            ctx.guard().follow(ctx.waits().node().links());
        }
        final MemberSources sources = new MemberSources(configuration, ctx.access(), ctx.log());
        final MediaDriver.Context driver =
                DriverSetup.newContext(
                                isInvoked ? ctx.waits().node() : null,
                                ctx.hasClients() ? sources : sources.withClosedIngress(),
                                LocalUsers.ofNode(configuration.self().ingress()))
                        .aeronDirectoryName(configuration.aeronDir().toString())
                        .warnIfDirectoryExists(false)
                        .threadingMode(isInvoked ? ThreadingMode.INVOKER : ThreadingMode.DEDICATED)
                        .nameResolver(new MemberNameResolver(configuration.members()))
                        // The DNS thread handles new publications one by one, which delays a new
                        // leader. Disable it if no names need resolving.
                        .asyncExecutorEnabled(!MemberEndpoints.areLiterals(configuration.members()))
                        .termBufferSparseFile(true)
                        .mtuLength(DriverSetup.DATAGRAM_LENGTH)
                        // Snapshots are written over IPC, and other nodes fetch them with the same
                        // frames.
                        .ipcMtuLength(DriverSetup.DATAGRAM_LENGTH)
                        .publicationTermBufferLength(configuration.profile().ipcTermLength)
                        .ipcTermBufferLength(configuration.profile().ipcTermLength)
                        .counterValuesBufferLength(
                                StartChecks.highestSessionLimit(configuration) <= FEW_SESSIONS
                                        ? Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN
                                        : COUNTERS_LENGTH)
                        .spiesSimulateConnection(true)
                        .imageLivenessTimeoutNs(
                                configuration.failover().outlasting(IMAGE_LIVENESS_NS)
                                        + 3 * configuration.pausesNs())
                        .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(100))
                        .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(500))
                        .conductorCycleThresholdNs(CYCLE_THRESHOLD_NS)
                        .senderCycleThresholdNs(CYCLE_THRESHOLD_NS)
                        .receiverCycleThresholdNs(CYCLE_THRESHOLD_NS)
                        .errorHandler(ctx.errorHandler());
        driver.senderPortManager(
                new MemberSenders(
                        configuration.self(),
                        configuration::members,
                        new WildcardPortManager(
                                WildcardPortManager.parsePortRange(
                                        driver.senderWildcardPortRange()),
                                true)));
        // The log of a sole member never connects, so its SETUP frames would be repeated forever.
        if (System.getProperty(Configuration.SEND_CHANNEL_ENDPOINT_SUPPLIER_PROP_NAME) == null
                && ctx.configuration().members().size() > 1) {
            driver.sendChannelEndpointSupplier(ctx.setupRepeater());
        }
        sendFromSessionPort(driver, configuration, isInvoked ? ctx.waits().node() : null);
        if (!isInvoked) {
            driver.conductorIdleStrategy(ctx.newParkingStrategy())
                    .conductorThreadFactory(NodeThreads.named(NodeThreads.DRIVER))
                    .senderIdleStrategy(ctx.setupRepeater().pollingWhileIdle(ctx.newIdleStrategy()))
                    .senderThreadFactory(NodeThreads.named(NodeThreads.SENDER))
                    .receiverIdleStrategy(ctx.newIdleStrategy())
                    .receiverThreadFactory(NodeThreads.named(NodeThreads.RECEIVER));
        }
        return driver;
    }

    /** Only the channels of sessions name an interface; see {@link ConsensusContexts}. */
    private static void sendFromSessionPort(
            final MediaDriver.Context driver,
            final NodeConfiguration configuration,
            final SocketWaiter waiter) {
        final InetSocketAddress port = NetworkRoutes.sessionPort(configuration);
        final SendChannelEndpointSupplier others = driver.sendChannelEndpointSupplier();
        if (port != null && others != null) {
            final SendChannelEndpointSupplier sessions = SessionPort.endpoints(port, waiter);
            driver.sendChannelEndpointSupplier(
                    (channel, status, context) -> {
                        final boolean isSession =
                                channel.channelUri().containsKey(CommonContext.INTERFACE_PARAM_NAME)
                                        && channel.controlMode() == ControlMode.NONE
                                        && !channel.isMulticast();
                        return (isSession ? sessions : others)
                                .newInstance(channel, status, context);
                    });
        }
    }

    static Archive.Context archive(final GroupContext ctx, final AgentInvoker driverInvoker) {
        final NodeConfiguration configuration = ctx.configuration();
        final MemberEndpoints self = configuration.self();
        final boolean isInvoked = configuration.sharesThread();
        final Archive.Context archive =
                new Archive.Context()
                        .aeronDirectoryName(configuration.aeronDir().toString())
                        .archiveDir(configuration.nodeDir().resolve("archive").toFile())
                        .controlChannel("aeron:udp?endpoint=" + self.archive())
                        .localControlChannel(CommonContext.IPC_CHANNEL)
                        .replicationChannel(
                                "aeron:udp?endpoint=" + MemberEndpoints.host(self.archive()) + ":0")
                        .recordingEventsEnabled(false)
                        .threadingMode(
                                isInvoked
                                        ? ArchiveThreadingMode.INVOKER
                                        : ArchiveThreadingMode.DEDICATED)
                        .idleStrategySupplier(ctx::newParkingStrategy)
                        .threadFactory(NodeThreads.named(NodeThreads.ARCHIVE))
                        .recorderIdleStrategySupplier(ctx::newIdleStrategy)
                        .recorderThreadFactory(NodeThreads.named(NodeThreads.RECORDER))
                        .replayerIdleStrategySupplier(ctx::newParkingStrategy)
                        .replayerThreadFactory(NodeThreads.named(NodeThreads.REPLAYER))
                        .segmentFileLength(configuration.archiveSegmentLength())
                        .fileSyncLevel(configuration.fileSyncLevel())
                        .catalogFileSyncLevel(Math.max(1, configuration.fileSyncLevel()))
                        .recordChecksum(new FrameChecksum())
                        .replayChecksum(new FrameChecksum())
                        .lowStorageSpaceThreshold(DiskSpace.LEAST_FOR_ARCHIVE)
                        .controlTermBufferLength(64 << 10)
                        .controlMtuLength(DriverSetup.DATAGRAM_LENGTH)
                        .archiveClientContext(
                                new AeronArchive.Context()
                                        .controlMtuLength(DriverSetup.DATAGRAM_LENGTH))
                        .epochClock(ProcessClock.INSTANCE)
                        .conductorCycleThresholdNs(CYCLE_THRESHOLD_NS)
                        .errorHandler(
                                ctx.integrity() == null
                                        ? ctx.errorHandler()
                                        : ctx.integrity().archiveErrors(ctx.errorHandler()));
        if (driverInvoker != null) {
            archive.mediaDriverAgentInvoker(driverInvoker);
        }
        return archive;
    }
}
