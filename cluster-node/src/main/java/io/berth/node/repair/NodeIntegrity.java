package io.berth.node.repair;

import io.berth.code.CodeStore;
import io.berth.control.Fields;
import io.berth.node.BerthNode;
import io.berth.node.control.ControlServer;
import io.berth.node.disk.DamageException;
import io.berth.node.disk.LogSync;
import io.berth.storage.DiskFaults;
import java.io.IOException;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/** The parts of a running node that keep its data durable and find damage in it. */
public final class NodeIntegrity implements AutoCloseable {
    private final BerthNode.Context ctx;
    private final LogSync sync;
    private final NodeRepair repair;
    private final SyncKeeper syncKeeper;
    private final DigestWatch digests;
    private final Scrubber scrubber;
    private final EpochRaiser epochRaiser;
    private MajoritySync majority;

    /** Is made before the node starts, and after its data has been recovered. */
    public NodeIntegrity(final BerthNode.Context ctx) throws IOException {
        this.ctx = ctx;
        sync = LogSync.open(ctx.configuration().nodeDir());
        repair = new NodeRepair(ctx);

        epochRaiser = new EpochRaiser(ctx);
        digests = new DigestWatch(ctx, repair);
        scrubber = new Scrubber(ctx, repair, digests::canSpareThisNode);
        syncKeeper = new SyncKeeper(ctx, sync, scrubber);
    }

    /** A benchmark's service has no window, and nothing to keep. */
    public void start(final CodeStore code) {
        if (ctx.window() != null) {
            majority = MajoritySync.start(ctx, syncKeeper::synced);
            syncKeeper.start(majority::update);
            digests.start();
            epochRaiser.start();
            scrubber.start(code);
        }
    }

    public void serve(final ControlServer control) {
        control.route(DigestWatch.PATH, digests::serve);
        control.openRoute(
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

    /** Returns what is damaged, or null. */
    public String damage() {
        return repair.damage();
    }

    public long syncedPosition() {
        return syncKeeper.synced();
    }

    public long lastScrubS() {
        return scrubber.lastPassS();
    }

    /** The archive refuses to replay a damaged frame, to this node and to the others. */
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

    /** A new leader has had this node's log cut. */
    public void onTruncation(final long position) {
        try {
            sync.truncatedTo(position);
        } catch (final DamageException damage) {
            repair.request(damage.getMessage());
        } catch (final IOException failure) {
            // The mark now claims more than the log has.
            repair.request(DiskFaults.describe(failure));
        }
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(epochRaiser, scrubber, digests, majority, syncKeeper);
    }
}
