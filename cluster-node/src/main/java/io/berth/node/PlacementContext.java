package io.berth.node;

import io.aeron.cluster.service.ClusteredService;
import io.berth.cluster.PlacementCertifier;
import io.berth.cluster.PlacementClusteredService;
import io.berth.cluster.ServiceWindow;
import io.berth.node.access.AccessKeeper;
import io.berth.node.aeron.PreparedResponses;
import io.berth.node.group.GroupContext;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.storage.CodeKeeper;
import io.berth.node.storage.EpochFiles;
import io.berth.placement.PlacementOutput;
import io.berth.placement.PlacementStateMachine;
import io.berth.placement.StateMachine;
import io.berth.wire.KeyWatch;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.agrona.CloseHelper;

/** Adds the placement service, and the threads that only a balancer node has, to a group's host. */
public final class PlacementContext extends GroupContext {
    private Function<PlacementOutput, StateMachine> heartFactory = PlacementStateMachine::new;
    private Supplier<ClusteredService> service = this::placementService;
    private boolean initialiseCell = true;
    private volatile ServiceWindow window;
    private IntSupplier release = () -> 0;
    private boolean ownsResponses;
    private CodeKeeper code;

    public PlacementContext(final NodeConfiguration configuration) {
        super(configuration);
    }

    /** Replaces the state machine; for tests. */
    public PlacementContext heartFactory(
            final Function<PlacementOutput, StateMachine> heartFactory) {
        this.heartFactory = heartFactory;
        return this;
    }

    /** Replaces the clustered service, for benchmarks. Disables cluster initialisation. */
    public PlacementContext service(final Supplier<ClusteredService> service) {
        this.service = service;
        keepsStorage(false);
        return initialiseCell(false);
    }

    /** Sets whether this node, as leader, initialises a new cluster with its settings. */
    public PlacementContext initialiseCell(final boolean initialiseCell) {
        this.initialiseCell = initialiseCell;
        return this;
    }

    boolean initialiseCell() {
        return initialiseCell;
    }

    @Override
    public ServiceWindow window() {
        return window;
    }

    @Override
    public Optional<CodeKeeper> code() {
        return Optional.of(code);
    }

    @Override
    protected String serviceName() {
        return "placement";
    }

    @Override
    protected boolean ownsResponses() {
        return ownsResponses;
    }

    @Override
    protected IntSupplier betweenCycles() {
        return release;
    }

    @Override
    protected ClusteredService newService() {
        final ClusteredService running = service.get();
        if (running instanceof final PlacementClusteredService ours) {
            window = ours.window();
            release = ours::releaseResponses;
            if (waits() != null) {
                waits().hasQueued(ours::hasQueued);
                storage().durability().wakeServiceBy(waits()::interruptServiceWait);
                final PreparedResponses responses =
                        new PreparedResponses(waits().streams(), waits()::isElecting);
                ours.responseStreams(responses);
                ownsResponses = true;
                release =
                        () -> {
                            responses.poll(System.nanoTime());
                            return ours.releaseResponses();
                        };
            }
        }
        return running;
    }

    @Override
    protected AutoCloseable startKeepers() {
        final ClusterInitialiser initialiser = ClusterInitialiser.startFor(this);
        code = new CodeKeeper(this).start();
        final AccessKeeper access = AccessKeeper.startFor(this);
        final KeyWatch keys = KeyWatch.start(configuration().keys(), log());
        final NameFollower names = new NameFollower(this);
        return () -> CloseHelper.quietCloseAll(names, code, access, keys, initialiser);
    }

    private ClusteredService placementService() {
        final FailedEntryFile failedEntry = new FailedEntryFile(configuration().nodeDir());
        return new PlacementClusteredService(
                        heartFactory,
                        new PlacementCertifier(configuration().keys()),
                        configuration().outboxMessages(),
                        configuration().skips(),
                        failed -> failedEntry.write(failed, log()),
                        log(),
                        this::keepEpoch,
                        this::featureLevel,
                        storage(),
                        sessionLimits,
                        access().view())
                // Tenure the state now, or two young collections copy it while calls wait.
                .onLoaded(System::gc);
    }

    private void keepEpoch(final int epoch) {
        if (epoch == 0) {
            return;
        }
        try {
            EpochFiles.keepUsed(configuration().nodeDir(), epoch);
        } catch (final IOException failure) {
            log().accept("could not save the cluster epoch to disk: " + failure.getMessage());
        }
    }
}
