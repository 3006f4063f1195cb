package io.berth.node.repair;

import io.aeron.cluster.client.AeronCluster;
import io.berth.cluster.ServiceCounters;
import io.berth.concurrent.BackgroundThread;
import io.berth.node.access.NodeSession;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeOperations;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.RaiseCellEpochEncoder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Raises the cluster epoch after a power loss removed calls from the log that workers or clients
 * still remember. Peers are untrusted, so only a leader that has just crashed itself acts on their
 * claims, once per crash.
 */
final class EpochRaiser implements AutoCloseable {
    /** A marker file whose modification time is the node's start after a crash. */
    private static final String CRASHED = "crashed";

    private static final long TRUSTS_MS = TimeUnit.MINUTES.toMillis(10);
    private static final long LOOK_MS = 500;
    private static final long RETRY_MS = 2_000;

    /** A worker needs 2 s to interrupt a run, and clocks may differ by 1 s. */
    private static final long MARGIN_NS = TimeUnit.SECONDS.toNanos(3);

    private final MemberContext ctx;
    private final File crashed;
    private final BackgroundThread thread =
            new BackgroundThread("berth-epoch", RETRY_MS, this::run);

    EpochRaiser(final MemberContext ctx) {
        this.ctx = ctx;
        crashed = ctx.configuration().nodeDir().resolve(CRASHED).toFile();
    }

    static void noteCrash(final Path nodeDir) {
        try {
            Files.deleteIfExists(nodeDir.resolve(CRASHED));
            Files.createFile(nodeDir.resolve(CRASHED));
        } catch (final IOException ignored) {
            // Start even on a full disk. An operator must then raise the epoch manually.
        }
    }

    void start() {
        if (hasJustCrashed()) {
            thread.start();
        }
    }

    private boolean hasJustCrashed() {
        return Math.abs(System.currentTimeMillis() - crashed.lastModified()) < TRUSTS_MS;
    }

    private void run() {
        try (NodeOperations node = NodeOperations.open(ctx.configuration().aeronDir())) {
            while (!thread.pause(LOOK_MS) && hasJustCrashed()) {
                final long epoch = node.counter(ServiceCounters.Kind.CELL_EPOCH);
                if (node.counter(ServiceCounters.Kind.PROVEN_BACK) > 0
                        && node.counter(ServiceCounters.Kind.CELL_HELD) == 0
                        && node.status().isLeader()) {
                    requestRaise(epoch + 1);
                    if (node.counter(ServiceCounters.Kind.CELL_EPOCH) > epoch && crashed.delete()) {
                        ctx.log()
                                .accept(
                                        "the last calls were lost in a crash, so this node has raised the cluster"
                                                + " epoch");
                    }
                }
            }
        }
    }

    /** Requests an epoch. The cluster rejects it if a peer has already shown it or a higher one. */
    private void requestRaise(final long epoch) {
        final NodeAccess access = ctx.access();
        try (AeronCluster session =
                NodeSession.connect(
                        ctx.configuration(), access.requiresKeys() ? access.identity() : null)) {
            final long longestRunNs =
                    ctx.window().look(journal -> journal.directory().longestRunNs());
            final UnsafeBuffer buffer =
                    new UnsafeBuffer(
                            new byte
                                    [MessageHeaderEncoder.ENCODED_LENGTH
                                            + RaiseCellEpochEncoder.BLOCK_LENGTH]);
            new RaiseCellEpochEncoder()
                    .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                    .settleNs(Math.min(longestRunNs + MARGIN_NS, TimeUnit.DAYS.toNanos(1)))
                    .cellEpoch(epoch)
                    .ignoreShown(BooleanType.FALSE);
            session.offer(buffer, 0, buffer.capacity());
            thread.pause(RETRY_MS);
        } catch (final IOException | RuntimeException ignored) {
            // An election or a full session table caused this. The next poll retries.
        }
    }

    @Override
    public void close() {
        thread.close();
    }
}
