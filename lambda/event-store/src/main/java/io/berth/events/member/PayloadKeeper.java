package io.berth.events.member;

import io.berth.concurrent.BackgroundThread;
import io.berth.control.ControlChannel;
import io.berth.events.rocks.Reclaimer;
import io.berth.node.control.ControlClient;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import io.berth.node.storage.DiskSpace;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Runs a member's {@link Reclaimer} on a dedicated thread, and requests the snapshots that it
 * needs.
 */
final class PayloadKeeper implements AutoCloseable {
    private static final long LOOK_MS = 2_000;

    /** How long to wait for a requested snapshot, which a lagging member takes late. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(30);

    private final MemberContext context;
    private final Reclaimer reclaimer;
    private final Consumer<RuntimeException> onFailure;
    private final Path nodeDir;
    private final BackgroundThread thread =
            new BackgroundThread("berth-events-payloads", 0, this::run);
    private long askedAtCount = -1;
    private long askedNs;

    PayloadKeeper(
            final MemberContext context,
            final Reclaimer reclaimer,
            final Consumer<RuntimeException> onFailure) {
        this.context = context;
        this.reclaimer = reclaimer;
        this.onFailure = onFailure;
        nodeDir = context.configuration().nodeDir();
    }

    void start() {
        // Any other member stops at a damaged payload, and fetches an intact copy.
        if (context.configuration().members().size() == 1) {
            reclaimer.dropDamagedPayloads(this::onLoss);
        }
        thread.start();
    }

    private void onLoss(final String reason) {
        context.log()
                .accept(
                        "ALARM: a payload in "
                                + nodeDir
                                + " is damaged ("
                                + reason
                                + "), so its event fails; check the disk");
    }

    private void run() {
        try {
            while (!thread.pause(LOOK_MS)) {
                look();
            }
        } catch (final RuntimeException failure) {
            if (!thread.isStopped()) {
                onFailure.accept(failure);
            }
        }
    }

    private void look() {
        final String damage = Objects.requireNonNullElse(context.storage().damage(), "");
        try {
            if (reclaimer.step(DiskSpace.free(nodeDir), context.neededBytes(), damage)
                    && context.storage().fitsSnapshot()) {
                requestSnapshot();
            }
        } catch (final IOException | IllegalStateException passing) {
            // A checkpoint was purged meanwhile, or the member is starting. A scrub reports damage.
        }
    }

    private void requestSnapshot() {
        final Path aeronDir = context.configuration().aeronDir();
        final NodeStatus status = NodeOperations.readStatus(aeronDir);
        if (!status.isSettled()
                || status.snapshots() == askedAtCount && System.nanoTime() - askedNs < RETRY_NS) {
            return;
        }
        if (status.isLeader() ? NodeOperations.requestSnapshot(aeronDir) : askLeader()) {
            askedAtCount = status.snapshots();
            askedNs = System.nanoTime();
        }
    }

    private boolean askLeader() {
        for (final ControlChannel other :
                context.configuration().otherNodes(context.access()::identity)) {
            try {
                if (new ControlClient(other.address(), context.access().identity())
                        .requestSnapshot()) {
                    return true;
                }
            } catch (final IOException down) {
                // Only the leader has to respond.
            }
        }
        return false;
    }

    @Override
    public void close() {
        thread.close();
    }
}
