package io.berth.node.group;

import io.berth.node.aeron.ElectionWatchdog;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.storage.BackupKeeper;
import io.berth.node.storage.CodeKeeper;
import io.berth.node.storage.StorageKeeper;
import io.berth.transport.DriverDirectory;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;

/** Runs one member of a Raft group: media driver, archive, consensus module and service. */
public final class GroupHost implements AutoCloseable {

    private final GroupContext ctx;
    private final AeronRuntime runtime;
    private final DriverDirectory driverDirectory;
    private ElectionWatchdog watchdog;
    private StorageKeeper storageKeeper;
    private LeaderHandover handover;
    private BackupKeeper backupKeeper;

    private List<ExitWatch> watches = List.of();
    private AutoCloseable keepers;

    private GroupHost(
            final GroupContext ctx,
            final AeronRuntime runtime,
            final DriverDirectory driverDirectory) {
        this.ctx = ctx;
        this.runtime = runtime;
        this.driverDirectory = driverDirectory;
    }

    /**
     * Starts a node and returns once all components run, possibly before a leader is elected.
     *
     * @throws NodeStartException if the node cannot start for a known reason.
     */
    public static GroupHost launch(final GroupContext context) {
        context.conclude();
        context.recover();
        final AeronRuntime runtime =
                context.configuration().sharesThread()
                        ? new InvokedNodeRuntime(context)
                        : new ThreadedNodeRuntime(context);
        final GroupHost node = new GroupHost(context, runtime, context.takeDriverDirectory());
        try {
            runtime.start();
        } catch (final Exception failure) {
            node.driverDirectory.close();
            throw failure;
        }

        node.watches = watchOthers(context);
        node.watchdog = ElectionWatchdog.startFor(context);
        node.storageKeeper = StorageKeeper.startFor(context);
        node.handover = LeaderHandover.startFor(context);
        node.keepers = context.startKeepers();
        context.integrity().start(context.code().map(CodeKeeper::store).orElse(null));
        node.backupKeeper =
                BackupKeeper.startFor(context, () -> context.code().ifPresent(CodeKeeper::look));
        return node;
    }

    private static List<ExitWatch> watchOthers(final GroupContext context) {
        final NodeConfiguration configuration = context.configuration();
        final List<ExitWatch> watches = new ArrayList<>();
        for (int i = 0; i < configuration.members().size(); i++) {
            final int place = i;
            if (configuration.members().get(place).id() != configuration.nodeId()) {
                watches.add(
                        new ExitWatch(
                                () -> configuration.members().get(place).ingress(),
                                () -> context.onExit(place)));
            }
        }
        return watches;
    }

    public GroupContext context() {
        return ctx;
    }

    /** Stops the node. If it was the leader, another node takes over within half a second. */
    @Override
    public void close() {
        CloseHelper.quietCloseAll(watches);
        CloseHelper.quietCloseAll(
                handover,
                watchdog,
                storageKeeper,
                backupKeeper,
                keepers,
                ctx.integrity(),
                ctx.snapshots());
        runtime.close();
        driverDirectory.close();
    }
}
