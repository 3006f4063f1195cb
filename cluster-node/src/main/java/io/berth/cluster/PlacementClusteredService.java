package io.berth.cluster;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.SnapshotDurationTracker;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.Header;
import io.berth.config.HeapUse;
import io.berth.demand.DemandBoard;
import io.berth.migration.LevelRule;
import io.berth.placement.PlacementOutput;
import io.berth.placement.StateMachine;
import io.berth.placement.snapshot.SnapshotSource;
import io.berth.placement.state.FeatureLevel;
import io.berth.placement.view.CallJournal;
import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.SetStoragePolicyDecoder;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayList;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Runs the placement state machine as an Aeron Cluster service. Each callback applies one log entry
 * and then carries out the requested effects. Any exception from the state machine stops the node,
 * because the entry may be half applied (rule 32). Runs on the container's thread.
 */
public final class PlacementClusteredService implements ClusteredService {
    private static final int OUTBOX_SHARE_OF_A_SESSION = 4;

    private final Function<PlacementOutput, StateMachine> heartFactory;
    private final PlacementCertifier certifier;
    private final int outboxCapacity;
    private final EntrySkips skips;
    private final Consumer<FailedEntry> failures;
    private final Consumer<String> log;
    private final NodeStorage storage;
    private final IntConsumer levelKeeper;
    private final SessionLimits sessionLimits;
    private final HeapUse heapUse = new HeapUse();
    private final ServiceWindow window = new ServiceWindow();
    private final EpochWatch epochs;
    private final LeadershipLog leadership;
    private final EntryEffects effects = new EntryEffects();
    private final AccessView accessView;
    private final HeldResponses held;
    private final AtomicLong snapshotsWritten = new AtomicLong();
    private final long startedNs = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());

    private Runnable onLoaded = () -> {};
    private ResponseStreams streams = ResponseStreams.OF_AERON;
    private volatile boolean hasQueued;
    private Cluster cluster;
    private ServiceCounters counters;
    private ClusterTimers timers;
    private Outbox outbox;
    private EgressPublisher publisher;
    private CallHolder holder;
    private DemandAdapter demand;
    private QueryAdapter queries;
    private LeaderPulses pulses;
    private AccessControl access;
    private SessionRoster roster;
    private StoragePolicyAdapter storagePolicy;
    private StateMachine heart;
    private CallJournal journal;
    private IngressAdapter ingress;
    private NodeMessages nodeMessages;
    private long digestBefore;
    private int levelInForce;
    private int nextLevel;

    /** Whether onStart has finished. Aeron also runs background work while loading a snapshot. */
    private boolean isStarted;

    /**
     * Creates the service. The four consumers must not throw.
     *
     * @param outboxCapacity the maximum number of responses queued for slow sessions, 1 KiB each.
     * @param skips the entries to skip, which must be the same on every node (rule 32).
     * @param failures receives the entry at which the node stops.
     * @param epochKeeper receives each new cluster epoch.
     * @param levelKeeper receives the feature level for the next term.
     */
    public PlacementClusteredService(
            final Function<PlacementOutput, StateMachine> heartFactory,
            final PlacementCertifier certifier,
            final int outboxCapacity,
            final List<EntrySkip> skips,
            final Consumer<FailedEntry> failures,
            final Consumer<String> log,
            final IntConsumer epochKeeper,
            final IntConsumer levelKeeper,
            final NodeStorage storage,
            final SessionLimits sessionLimits,
            final AccessView accessView) {
        epochs = new EpochWatch(log, epochKeeper);
        leadership = new LeadershipLog(log, term -> LeadershipLog.isCurrent(cluster, term));
        this.heartFactory = heartFactory;
        this.certifier = certifier;
        this.outboxCapacity = outboxCapacity;
        this.skips = new EntrySkips(skips, log);
        this.failures = failures;
        this.log = log;
        this.storage = storage;
        held = new HeldResponses(storage.durability());
        this.levelKeeper = levelKeeper;
        this.sessionLimits = sessionLimits;
        this.accessView = accessView;
    }

    /** Sets a task that runs once the state is loaded, before the node can join an election. */
    public PlacementClusteredService onLoaded(final Runnable task) {
        onLoaded = task;
        return this;
    }

    public PlacementClusteredService responseStreams(final ResponseStreams ofNode) {
        streams = ofNode;
        return this;
    }

    @Override
    public void onStart(final Cluster cluster, final Image snapshotImage) {
        this.cluster = cluster;
        counters = new ServiceCounters(cluster.aeron());
        counters.set(ServiceCounters.Kind.NEWEST_FEATURE_LEVEL, FeatureLevel.NEWEST);
        timers = new ClusterTimers(cluster, SystemNanoClock.INSTANCE);
        final ClusterSessions sessions = new ClusterSessions(cluster, streams);
        final Events events = new Events();
        outbox =
                new Outbox(
                        outboxCapacity,
                        Math.max(1, outboxCapacity / OUTBOX_SHARE_OF_A_SESSION),
                        sessions,
                        () -> counters.increment(ServiceCounters.Kind.OUTBOX_DROPPED));
        publisher = new EgressPublisher(sessions, outbox, certifier, events, effects);
        publisher.holdIn(held);
        holder = new CallHolder(storage, sessions);
        roster =
                new SessionRoster(
                        sessionLimits, sessions, id -> access.rightsOf(id).mayDoEverything());
        storagePolicy = new StoragePolicyAdapter(storage, publisher);
        heart = heartFactory.apply(publisher);
        journal = heart.keepJournal();
        demand = new DemandAdapter(journal.showDemand(DemandBoard::new), sessions, this::mayCall);
        queries =
                new QueryAdapter(
                        journal.homes(),
                        id -> journal.directory().isSilent(id),
                        sessions,
                        this::mayCall);
        pulses = new LeaderPulses(publisher, journal::directory);
        pulses.onChange(cluster.logPosition());
        nodeMessages =
                new NodeMessages(
                        publisher,
                        new WorkerKeyCheck(certifier, sessions, log),
                        new Explainer(
                                journal,
                                publisher,
                                (id, tenant) -> access.sees(id, tenant),
                                id -> access.rightsOf(id).mayDoEverything()),
                        new OldPeers(publisher, roster::hostOf, log));
        ingress = new IngressAdapter(heart.commands(), publisher, events);
        access = new AccessControl(accessView, heart, publisher, certifier);
        if (snapshotImage != null) {
            SnapshotLoaderAdapter.load(
                    snapshotImage,
                    new RecordsBefore(access::load, storagePolicy.before(heart.loader())),
                    cluster.idleStrategy());
            journal.snapshotLoaded();
            levelInForce();
        }
        for (final ClientSession session : cluster.clientSessions()) {
            access.take(session.id(), session.encodedPrincipal());
            roster.onSessionOpen(
                    session.id(), session.responseChannel(), session.responseStreamId());
        }
        skips.startAt(cluster.logPosition());
        isStarted = true;
        publishProgress();
        copyState(); // The first copy allocates its tables and loads classes.
        onLoaded.run();
    }

    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp) {
        streams.onSessionOpen(session);
        access.onSessionOpen(session.id(), session.encodedPrincipal());
        roster.onSessionOpen(session.id(), session.responseChannel(), session.responseStreamId());
    }

    @Override
    public void onSessionClose(
            final ClientSession session, final long timestamp, final CloseReason closeReason) {
        final long sessionId = session.id();
        streams.onSessionClose(sessionId);
        access.onSessionClose(sessionId);
        roster.onSessionClose(sessionId);
        publisher.onSessionClosed(sessionId);
        try {
            if (isLeftOut()) {
                heart.commands().entrySkipped(timestamp, cluster.logPosition());
                onLeftOut();
            } else {
                heart.commands().sessionClosed(timestamp, sessionId);
            }
            settle();
        } catch (final Throwable failure) {
            throw fatal(failure, "the close of session " + sessionId);
        }
    }

    @Override
    public void onSessionMessage(
            final ClientSession session,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header) {
        final long sessionId = session == null ? 0 : session.id();
        try {
            final boolean isLeftOut = isLeftOut();
            final boolean isChange = Changes.isChange(buffer, offset, length);
            if (isChange) {
                storage.durability().onChange(cluster.logPosition());
                window.changes().onChange();
            }
            // HoldCalls and SessionUse must reach the peer before the message's response.
            holder.onMessage(sessionId, buffer, offset, length);
            roster.onMessage(sessionId, buffer, offset, length);
            if (isLeftOut) {
                ingress.onSkippedMessage(
                        timestamp, cluster.logPosition(), sessionId, buffer, offset, length);
                onLeftOut();
            } else if (access.passes(timestamp, sessionId, buffer, offset, length)) {
                onMessage(timestamp, sessionId, buffer, offset, length);
                if (isChange) {
                    pulses.onChange(cluster.logPosition());
                }
            } else {
                nodeMessages.explainIfMalformed(
                        sessionId, buffer, offset, length, heart.featureLevel());
            }
            settle();
        } catch (final Throwable failure) {
            throw fatal(failure, EntryDescription.message(sessionId, buffer, offset, length));
        }
    }

    private void onMessage(
            final long timestamp,
            final long sessionId,
            final DirectBuffer buffer,
            final int offset,
            final int length) {
        if (demand.accepts(buffer, offset, length, heart.featureLevel())) {
            heart.commands().nodeMessage(timestamp, sessionId, DemandDecoder.TEMPLATE_ID);
            demand.onDemand(sessionId, buffer, offset);
            pulses.onDemand(sessionId, buffer, offset);
            return;
        }
        if (queries.accepts(buffer, offset, length, heart.featureLevel())) {
            final int query = queries.onQuery(sessionId, buffer, offset);
            heart.commands().nodeMessage(timestamp, sessionId, query);
            return;
        }
        final int templateId =
                storagePolicy.onMessage(sessionId, buffer, offset, length)
                        ? SetStoragePolicyDecoder.TEMPLATE_ID
                        : nodeMessages.take(sessionId, buffer, offset, length);
        if (templateId == 0) {
            final long principal = access.rightsOf(sessionId).hash();
            if (!ingress.onMessage(timestamp, sessionId, principal, buffer, offset, length)) {
                nodeMessages.explain(sessionId, buffer, offset, length, heart.featureLevel());
            }
        } else if (!LevelRule.RECORDED_LEVEL.appliesAt(heart.featureLevel())) {
            heart.commands().undecodable(timestamp, sessionId, templateId);
        } else {
            heart.commands().nodeMessage(timestamp, sessionId, templateId);
        }
        levelOfNextTerm();
    }

    private boolean mayCall(final long sessionId, final long functionId) {
        final String tenant = heart.tenantOfFunction(functionId);
        return tenant != null && access.sees(sessionId, tenant);
    }

    @Override
    public void onTimerEvent(final long correlationId, final long timestamp) {
        try {
            if (isLeftOut()) {
                heart.commands().entrySkipped(timestamp, cluster.logPosition());
                onLeftOut();
            } else {
                heart.commands().timerFired(timestamp, correlationId);
            }
            settle();
        } catch (final Throwable failure) {
            throw fatal(failure, "timer " + correlationId);
        }
        if (correlationId == SnapshotExchange.TIMER_ID) {
            offerCopy();
        }
    }

    @Override
    public void onNewLeadershipTermEvent(
            final long leadershipTermId,
            final long logPosition,
            final long timestamp,
            final long termBaseLogPosition,
            final int leaderMemberId,
            final int logSessionId,
            final TimeUnit timeUnit,
            final int appVersion) {
        try {
            if (timeUnit != TimeUnit.NANOSECONDS) {
                throw new ClusterException("cluster time must count nanoseconds, not " + timeUnit);
            }

            leadership.onTerm(leadershipTermId, leaderMemberId, timestamp);
            streams.onNewTerm(leadershipTermId);
            publisher.onNewTerm(leadershipTermId);
            holder.onNewTerm(leadershipTermId);
            demand.onNewTerm(leadershipTermId);
            roster.onNewTerm(leadershipTermId);
            if (isLeftOut()) {
                heart.commands()
                        .newTermSkipped(
                                timestamp,
                                cluster.logPosition(),
                                leadershipTermId,
                                TermVersion.restoredEpoch(appVersion),
                                TermVersion.featureLevel(appVersion));
                onLeftOut();
            } else {
                heart.commands()
                        .newTerm(
                                timestamp,
                                leadershipTermId,
                                TermVersion.restoredEpoch(appVersion),
                                TermVersion.featureLevel(appVersion));
            }
            levelInForce();
            settle();
        } catch (final Throwable failure) {
            throw fatal(failure, "the first entry of term " + leadershipTermId);
        }
    }

    /** Returns whether the entry predates this process. Use it only for diagnostic logging. */
    private boolean isReplay() {
        return cluster.time() < startedNs;
    }

    private void levelInForce() {
        final int level = heart.featureLevel();
        if (level != levelInForce) {
            if (levelInForce != 0 && !isReplay()) {
                log.accept("feature level " + level + " is in force");
            }
            levelInForce = level;
            ingress.featureLevel(level);
            storagePolicy.featureLevel(level);
            counters.set(ServiceCounters.Kind.FEATURE_LEVEL, level);
        }
        levelOfNextTerm();
    }

    private void levelOfNextTerm() {
        final int level =
                Math.max(
                        FeatureLevel.OLDEST_SERVED,
                        Math.max(heart.featureLevel(), nodeMessages.wantedLevel()));
        if (level != nextLevel) {
            nextLevel = level;
            counters.set(ServiceCounters.Kind.NEXT_FEATURE_LEVEL, level);
            levelKeeper.accept(level);
        }
    }

    /** Takes Aeron's kind of snapshot, during which no entry is applied. */
    @Override
    public void onTakeSnapshot(final ExclusivePublication snapshotPublication) {
        requireRoomForSnapshot();
        final long position = cluster.logPosition();
        withNodeRecords(sink -> heart.saveTo(sink, position))
                .writeTo(
                        new SnapshotPublisher(
                                snapshotPublication,
                                cluster.idleStrategy(),
                                SystemNanoClock.INSTANCE));
    }

    /** Only a follower that still records the previous snapshot has to wait here. */
    private void offerCopy() {
        cluster.idleStrategy().reset();
        while (!storage.snapshots().tryClaim()) {
            cluster.idleStrategy().idle();
        }
        final SnapshotDurationTracker tracker = cluster.context().snapshotDurationTracker();
        SnapshotCopy copy = null;
        try {
            tracker.onSnapshotBegin(System.nanoTime());
            requireRoomForSnapshot();
            copy = copyState();
        } catch (final ClusterException skipped) {
            cluster.context().countedErrorHandler().onError(skipped);
        } finally {
            tracker.onSnapshotEnd(System.nanoTime());
            storage.snapshots().offer(copy);
        }
    }

    private void requireRoomForSnapshot() {
        if (!storage.fitsSnapshot()) {
            // Throwing only discards this snapshot, whereas a full disk would stop the node.
            throw new ClusterException(
                    "skipping the snapshot on this node: only "
                            + (storage.freeBytes() >> 20)
                            + " MiB are free on the disk");
        }
    }

    private SnapshotCopy copyState() {
        return new SnapshotCopy(
                cluster.logPosition(),
                cluster.time(),
                List.copyOf(cluster.clientSessions()),
                withNodeRecords(heart.copy(cluster.logPosition())));
    }

    private SnapshotSource withNodeRecords(final SnapshotSource state) {
        final long position = cluster.logPosition();
        return access.copy()
                .andThen(storagePolicy.copy())
                .andThen(
                        sink -> {
                            state.writeTo(window.trail().watching(sink, position));
                            snapshotsWritten.incrementAndGet();
                        });
    }

    /** Updates counters and serves other threads' queries, without changing the state. */
    @Override
    public int doBackgroundWork(final long nowNs) {
        leadership.poll(nowNs, cluster.memberId());
        if (isStarted) {
            window.poll(cluster.logPosition(), journal, certifier);
        }
        if (heapUse.poll(nowNs)) {
            counters.set(ServiceCounters.Kind.ALLOCATED_BYTES, heapUse.allocatedBytes());
            counters.set(ServiceCounters.Kind.COLLECTIONS, heapUse.collections());
            storage.publish(counters);
            counters.set(ServiceCounters.Kind.SNAPSHOTS_TAKEN, snapshotsWritten.get());
            if (isStarted && storage.snapshots().isFree()) {
                heart.prepareCopy();
            }
        }
        return 0;
    }

    /**
     * Sends the responses whose changes have become durable. It is called on the service's thread
     * outside all callbacks, because Aeron forbids sending from background work.
     *
     * @return 1 if there were any, else 0.
     */
    public int releaseResponses() {
        if (!held.isDue()) {
            return 0;
        }
        publisher.release();
        closeSessions();
        return 1;
    }

    public ServiceWindow window() {
        return window;
    }

    /** Returns whether any call is queued after the last entry. Thread-safe. */
    public boolean hasQueued() {
        return hasQueued;
    }

    @Override
    public void onRoleChange(final Cluster.Role newRole) {
        streams.onRoleChange(newRole == Cluster.Role.LEADER);
        journal.leads(newRole == Cluster.Role.LEADER);
        sessionLimits.setTakenOver(newRole == Cluster.Role.LEADER);
        if (newRole != Cluster.Role.LEADER) {
            publisher.onLeadershipLost();
            leadership.onLeadershipLost();
        }
    }

    @Override
    public void onTerminate(final Cluster cluster) {
        CloseHelper.quietClose(counters);
    }

    /**
     * Returns whether to skip the current entry, and must be called before each entry. Entries are
     * identified by their end position, which is the same on every node and replay.
     */
    private boolean isLeftOut() {
        digestBefore = heart.rollingDigest();
        final EntrySkip skip = skips.take(cluster.logPosition());
        if (skip != null) {
            EntrySkips.requireFit(skip, digestBefore);
        }
        return skip != null;
    }

    private void onLeftOut() {
        final long position = cluster.logPosition();
        final long digestAfter = heart.rollingDigest();
        counters.skipped(position, digestBefore, digestAfter);
        skips.onSkipped(position, digestBefore, digestAfter);
    }

    /** Carries out the entry's requested effects, now that the state is consistent. */
    private void settle() {
        if (effects.takeTimer()) {
            timers.schedule(effects.timerId(), cluster.time() + effects.timerDelayNs());
        }
        if (!effects.sessionsToClose().isEmpty()) {
            closeSessions();
        }
        publisher.drain();
        publishProgress();
    }

    /**
     * Closes the requested sessions, on the leader only. A session that stays open because of a
     * leader change closes when its peer disconnects.
     */
    private void closeSessions() {
        final LongArrayList sessions = effects.sessionsToClose();
        if (cluster.role() != Cluster.Role.LEADER) {
            sessions.clear();
        }
        for (int i = 0; i < sessions.size(); ) {
            final long sessionId = sessions.getLong(i);
            if (held.has(sessionId)) {
                i++; // keep the session open until its held response is sent
            } else {
                sessions.removeAt(i);
                if (cluster.getClientSession(sessionId) != null) {
                    cluster.closeClientSession(sessionId);
                }
            }
        }
    }

    private void publishProgress() {
        hasQueued = heart.hasQueued();
        window.trail().onEntry(cluster.time(), cluster.logPosition(), heart.rollingDigest());
        accessView.initialised(heart.initialised());
        counters.set(ServiceCounters.Kind.KEYS_REQUIRED, accessView.list().isRequired() ? 1 : 0);
        counters.set(ServiceCounters.Kind.NOT_ALLOWED, access.notAllowed());
        counters.set(ServiceCounters.Kind.ENTRIES, heart.entries());
        counters.set(ServiceCounters.Kind.CELL_INITIALISED, heart.initialised() ? 1 : 0);
        counters.set(ServiceCounters.Kind.OUTBOX_WAITING, outbox.size());
        counters.set(ServiceCounters.Kind.BOOKINGS_HELD, heart.bookingsHeld());
        counters.set(ServiceCounters.Kind.BOOKINGS_RUNNING, heart.bookingsRunning());
        counters.set(ServiceCounters.Kind.BOOKED_RUNS, heart.bookedRuns());
        epochs.look(heart, counters, isReplay());
    }

    private AgentTerminationException fatal(final Throwable failure, final String entry) {
        if (failure instanceof AgentTerminationException termination) {
            return termination;
        }
        counters.increment(ServiceCounters.Kind.INTERNAL_ERRORS);
        if (failure instanceof AeronException) {
            // Aeron failed, not the entry. Other nodes, or this node after a restart, can apply it.
            log.accept(
                    "the node stops at log position "
                            + cluster.logPosition()
                            + " ("
                            + entry
                            + "): "
                            + Failures.describe(failure));
            return new AgentTerminationException(failure);
        }
        final FailedEntry failed =
                new FailedEntry(
                        cluster.logPosition(), digestBefore, entry, Failures.describe(failure));
        log.accept(
                "the entry at log position "
                        + failed.position()
                        + " ("
                        + entry
                        + ") could not be applied, the node stops: "
                        + failed.failure()
                        + "; if every node stops there, berth.skip.entry="
                        + failed.skip()
                        + " on all of them skips it");
        failures.accept(failed);
        return new AgentTerminationException(failure);
    }

    /** Counts events, and logs those that need an operator's attention. */
    private final class Events implements ServiceEvents {
        @Override
        public void onUndecodable() {
            counters.increment(ServiceCounters.Kind.UNDECODABLE);
        }

        @Override
        public void onInternalError(final Throwable failure) {
            counters.increment(ServiceCounters.Kind.INTERNAL_ERRORS);
            log.accept("an entry failed before it was applied: " + Failures.describe(failure));
        }

        @Override
        public void onDigestMarked(
                final long entries, final long rollingDigest, final long structuralDigest) {
            window.trail().onMark(cluster.logPosition(), structuralDigest);
            counters.digestMark(cluster.logPosition(), entries, rollingDigest, structuralDigest);
        }

        @Override
        public void onKeyMissing(final String workerName) {
            counters.increment(ServiceCounters.Kind.KEYS_MISSING);
        }

        @Override
        public void onOversizedEgress(final int length) {
            counters.increment(ServiceCounters.Kind.INTERNAL_ERRORS);
            log.accept(
                    "a response of " + length + " bytes exceeds the size limit and was not sent");
        }
    }
}
