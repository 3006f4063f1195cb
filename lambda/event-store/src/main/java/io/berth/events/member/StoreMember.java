package io.berth.events.member;

import io.berth.authority.MasterKeyFile;
import io.berth.cluster.StoragePolicy;
import io.berth.code.CodeClient;
import io.berth.code.FileTrees;
import io.berth.events.rocks.RocksStore;
import io.berth.events.sources.PollerJvm;
import io.berth.events.sources.QueueSender;
import io.berth.metrics.Samples;
import io.berth.node.control.ControlServer;
import io.berth.node.control.MemberHealth;
import io.berth.node.group.GroupContext;
import io.berth.node.group.GroupMember;
import io.berth.node.member.NodeAccess;
import io.berth.node.member.NodeConfiguration;
import io.berth.node.member.NodeStartException;
import io.berth.node.repair.ExternalState;
import io.berth.node.repair.NodeRepair;
import io.berth.node.storage.DiskSpace;
import io.berth.transport.NetworkMetrics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;

/** One run of an event store member. */
final class StoreMember implements GroupMember {
    /**
     * A start replays the log since the last snapshot, and applying events takes longer than
     * placing calls.
     */
    private static final StoragePolicy POLICY =
            new StoragePolicy(128L << 20, TimeUnit.HOURS.toNanos(1), 2L << 30);

    /** What the log, a checkpoint and a compaction may need before the next purge frees space. */
    private static final long LEAST_FREE_BYTES = 512L << 20;

    private final EventStoreSettings settings;
    private ClusterKeys keys;
    private StoreService service;
    private volatile GroupContext running;

    StoreMember(final EventStoreSettings settings) {
        this.settings = settings;
    }

    @Override
    public NodeConfiguration configuration() {
        return settings.member();
    }

    @Override
    public NodeAccess access(final Consumer<String> log) {
        keys = new ClusterKeys(settings.node(), log);
        return keys.access();
    }

    @Override
    public ExternalState externalState(final Consumer<String> log) {
        return new CheckpointFetch(configuration(), keys.access()::identity, log);
    }

    @Override
    public void configure(final GroupContext context) {
        try {
            RocksStore.loadLibrary(configuration().nodeDir());
        } catch (final IOException | RuntimeException | LinkageError failure) {
            throw NodeStartException.badEnvironment(
                    "RocksDB's native library cannot be loaded from "
                            + configuration().nodeDir()
                            + " ("
                            + failure.getMessage()
                            + "); run 'berth doctor' with this member's settings");
        }
        final Consumer<String> log = context.log();
        final FunctionDocuments documents =
                new FunctionDocuments(
                        keys.nodes(),
                        new CodeClient(settings.node().ingress(), keys.access()::identity));
        service =
                new StoreService(
                        context,
                        thread ->
                                new Leadership.Outside(
                                        thread,
                                        new Capacities(
                                                keys.nodes(), () -> thread.execute(() -> {}), log),
                                        documents,
                                        new FunctionCalls(keys, log),
                                        new Provisioner(keys::cluster),
                                        AgreedClock.of(configuration(), log),
                                        LevelWatch.of(configuration(), keys),
                                        new QueueSender(),
                                        new BrokerLogins(
                                                new MasterKeyFile(
                                                        settings.node().access().masterKey()),
                                                log),
                                        PollerJvm.of(configuration().nodeDir()),
                                        log));
        context.storage().policy(POLICY);
        context.serviceNeeds(LEAST_FREE_BYTES);
        context.host(service, keys.access());
    }

    @Override
    public void serve(final GroupContext context, final ControlServer control) {
        final LeaderRoutes routes = new LeaderRoutes(control, service);
        new EventRoutes(routes, context).add();
        new SettingRoutes(routes).add();
        new SourceRoutes(routes).add();
        new UsageRoutes(routes).add();
        CheckpointFetch.serve(configuration().nodeDir(), control::route);
        control.openRoute(AgreedClock.PATH, AgreedClock::serve);
        control.refreshKeys(keys::refresh, keys::refreshNow);
        configuration().memberList().onMove(() -> announceMove(context.log()));
        try {
            announce();
        } catch (final IOException failure) {
            throw NodeStartException.badEnvironment(
                    "the member cannot tell its node where the store is, because it cannot write to "
                            + settings.node().nodeDir()
                            + " ("
                            + FileTrees.reason(failure)
                            + "): run both as the same user");
        }
        running = context;
    }

    private synchronized void announce() throws IOException {
        settings.address().writeTo(Files.createDirectories(settings.node().nodeDir()));
    }

    private void announceMove(final Consumer<String> log) {
        try {
            announce();
        } catch (final IOException failure) {
            log.accept(
                    "warning: cannot tell the node the store's new addresses: "
                            + FileTrees.reason(failure));
        }
    }

    @Override
    public void stop() {
        running = null;
    }

    @Override
    public void close() {
        if (service != null) {
            CloseHelper.quietCloseAll(service.outside().calls(), service.outside().queues());
        }
    }

    @Override
    public String whyNotLive() {
        return MemberHealth.whyNotLive(running == null ? null : service);
    }

    @Override
    public String whyNotReady() {
        return MemberHealth.whyNotReady(configuration(), running == null ? null : service);
    }

    @Override
    public void collect(final Samples samples) {
        NetworkMetrics.addTo(samples::add);
        final GroupContext context = running;
        final Path nodeDir = configuration().nodeDir();
        samples.add(
                "berth_events_ready",
                "1 if the member is the leader, or a follower without lag",
                whyNotReady() == null ? 1 : 0);
        samples.add(
                "berth_events_members",
                "Configured number of members",
                configuration().members().size());
        samples.add(
                "berth_events_damaged",
                "1 while the data of the member is damaged",
                NodeRepair.reason(nodeDir) != null
                                || context != null && context.integrity().damage() != null
                        ? 1
                        : 0);
        samples.add(
                "berth_events_disk_free_bytes",
                "Disk space available to the member",
                DiskSpace.free(nodeDir));
        samples.add(
                "berth_events_disk_low",
                "1 while the member has too little disk space to accept events as the leader",
                context != null && DiskSpace.free(nodeDir) < context.neededBytes() ? 1 : 0);
        if (context != null && configuration().backup().intervalS() > 0) {
            samples.add(
                    "berth_events_backup_timestamp_seconds",
                    "Time of the newest backup, 0 without one",
                    context.storage().backups().newestS());
        }
        samples.add(
                "berth_events_leader",
                "1 if the member is the leader",
                context != null && LeaderMetrics.collect(service, samples) ? 1 : 0);
    }
}
