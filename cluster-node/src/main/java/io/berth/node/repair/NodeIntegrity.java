package io.berth.node.repair;

import io.berth.code.CodeStore;
import io.berth.control.ControlRoute;
import io.berth.control.Fields;
import io.berth.node.disk.DamageException;
import io.berth.node.disk.LogSync;
import io.berth.node.member.MemberContext;
import io.berth.storage.DiskFaults;
import java.io.IOException;
import java.util.function.BiConsumer;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/** The components that keep a running node's data durable and detect damage to it. */
public final class NodeIntegrity implements AutoCloseable {
    private final MemberContext ctx;
    private final LogSync sync;
    private final NodeRepair repair;
    private final SyncKeeper syncKeeper;
    private final DigestWatch digests;
    private final Scrubber scrubber;
    private final EpochRaiser epochRaiser;
    private MajoritySync majority;

    /** Must be created after recovery and before the node starts. */
    public NodeIntegrity(final MemberContext ctx) throws IOException {
        this.ctx = ctx;
        sync = LogSync.open(ctx.configuration().nodeDir());
        repair = new NodeRepair(ctx);

        epochRaiser = new EpochRaiser(ctx);
        digests = new DigestWatch(ctx, repair);
        scrubber = new Scrubber(ctx, repair, digests::canSpareThisNode);
        syncKeeper = new SyncKeeper(ctx, sync, scrubber);
    }

    /**
     * Starts the background threads, unless a benchmark has replaced the service. {@code code} is
     * null for a group without code.
     */
    public void start(final CodeStore code) {
        if (ctx.window() != null) {
            majority = MajoritySync.start(ctx, syncKeeper::synced);
            epochRaiser.start();
        }
        if (ctx.progress() != null) {
            syncKeeper.start(majority == null ? () -> {} : majority::update);
            digests.start();
            scrubber.start(code);
        }
    }

    /** Reports damage that keeps the service from working, so that the member fetches a copy. */
    public void onDamage(final String reason) {
        repair.requestAfterStop(reason);
    }

    /** Adds one route that needs a key, and one that does not. */
    public void serve(
            final BiConsumer<String, ControlRoute> keyed,
            final BiConsumer<String, ControlRoute> open) {
        keyed.accept(DigestWatch.PATH, digests::serve);
        open.accept(
                MajoritySync.PATH,
                request ->
                        request.answer(
                                new Fields()
                                        .with(
                                                "position",
                                                syncKeeper.awaitSynced(
                                                        request.number("position"),
                                                        MajoritySync.RESPONSE_MS))));
    }

    /** Returns a description of the damage, or null if none is known. */
    public String damage() {
        return repair.damage();
    }

    public long syncedPosition() {
        return syncKeeper.synced();
    }

    public long lastScrubS() {
        return scrubber.lastPassS();
    }

    /** Wraps the archive's error handler to start a scrub when a replay meets a damaged frame. */
    public ErrorHandler archiveErrors(final ErrorHandler handler) {
        return problem -> {
            handler.onError(problem);
            final String message = String.valueOf(problem.getMessage());
            if (message.contains("checksum mismatch")
                    || message.contains("unexpected end of recording")) {
                scrubber.hurry();
            }
        };
    }

    /** Moves the sync mark back after a new leader has truncated this node's log. */
    public void onTruncation(final long position) {
        try {
            sync.truncatedTo(position);
        } catch (final DamageException damage) {
            repair.request(damage.getMessage());
        } catch (final IOException failure) {
            // The sync mark now points beyond the end of the log.
            repair.request(DiskFaults.describe(failure));
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(epochRaiser, scrubber, digests, majority, syncKeeper);
    }
}
