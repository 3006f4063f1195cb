package io.berth.events.member;

import io.aeron.Counter;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.Header;
import io.berth.cluster.DigestTrail;
import io.berth.cluster.Failures;
import io.berth.cluster.ServiceCounters;
import io.berth.cluster.SnapshotPublisher;
import io.berth.control.ControlException;
import io.berth.events.Outcome;
import io.berth.events.rocks.StateFiles;
import io.berth.events.rocks.StoreFailure;
import io.berth.events.state.EventMachine;
import io.berth.events.state.LogEntry;
import io.berth.events.state.StoredFormat;
import io.berth.events.wire.Cbor;
import io.berth.node.disk.DamageException;
import io.berth.node.group.GroupContext;
import io.berth.node.group.HostedService;
import io.berth.node.storage.Checkpoints;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Runs the {@link EventMachine} as an Aeron Cluster service, with a {@link Leadership} while the
 * member leads. Other threads reach both only through tasks. Any failure of the state stops the
 * member, because an entry may be half applied.
 */
final class StoreService implements HostedService {
    private static final int TASKS_PER_CYCLE = 256;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Shorter than a client's timeout, so that the client learns why. */
    private static final long RESPONSE_MS = 3_500;

    private final GroupContext context;
    private final Leadership.Outside outside;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final DigestTrail trail = new DigestTrail();
    private volatile long position = -1;
    private volatile long workedNs;
    private volatile boolean leads;
    private Cluster cluster;
    private StateFiles files;
    private PayloadKeeper payloads;
    private Counter level;
    private EventMachine machine;
    private Leadership leadership;
    private long restoredAt;
    private boolean isTermOwn;
    private long retryNs = System.nanoTime();

    StoreService(final GroupContext context, final Function<Executor, Leadership.Outside> outside) {
        this.context = context;
        this.outside = outside.apply(this::execute);
    }

    Leadership.Outside outside() {
        return outside;
    }

    private void execute(final Runnable task) {
        tasks.add(task);
        context.waits().interruptServiceWait();
    }

    /**
     * Runs a request on the leader's thread, and waits for its result.
     *
     * @throws ControlException with the status BUSY if the request has certainly had no effect.
     */
    <T> T ask(final Function<Leadership, CompletableFuture<T>> request) throws IOException {
        requireLeader();
        final CompletableFuture<CompletableFuture<T>> started = new CompletableFuture<>();
        execute(() -> start(request, started));
        return await(started.thenCompose(result -> result));
    }

    void requireLeader() throws ControlException {
        if (!leads) {
            throw notLeader();
        }
    }

    private static ControlException notLeader() {
        return new ControlException(ControlException.BUSY, "it is not the leader");
    }

    private <T> void start(
            final Function<Leadership, CompletableFuture<T>> request,
            final CompletableFuture<CompletableFuture<T>> started) {
        try {
            started.complete(
                    leads
                            ? request.apply(leadership)
                            : CompletableFuture.failedFuture(notLeader()));
        } catch (final IllegalArgumentException invalid) {
            started.completeExceptionally(invalid);
        }
    }

    private static <T> T await(final CompletableFuture<T> result) throws IOException {
        try {
            return result.get(RESPONSE_MS, TimeUnit.MILLISECONDS);
        } catch (final ExecutionException failure) {
            if (failure.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw failure.getCause() instanceof IOException known
                    ? known
                    : new IOException(failure);
        } catch (final TimeoutException late) {
            throw new IOException("its state machine or its disk is too slow to respond", late);
        } catch (final InterruptedException stopping) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("it is stopping");
        }
    }

    @Override
    public void onStart(final Cluster running, final Image snapshot) {
        cluster = running;
        final Path nodeDir = context.configuration().nodeDir();
        try {
            restoredAt = Checkpoints.restoredAt(nodeDir);
            // A snapshot only names its checkpoint, by the position at which it was taken.
            files =
                    new StateFiles(
                            nodeDir, snapshot == null ? StateFiles.EMPTY : cluster.logPosition());
            machine = new EventMachine(files.store());
        } catch (final IOException | RuntimeException failure) {
            throw stop(failure);
        }
        payloads =
                new PayloadKeeper(
                        context,
                        files.reclaimer(),
                        failure -> execute(() -> LangUtil.rethrowUnchecked(failure)));
        payloads.start();
        addCounter(ServiceCounters.Kind.NEWEST_FEATURE_LEVEL).set(StoredFormat.NEWEST_LEVEL);
        level = addCounter(ServiceCounters.Kind.FEATURE_LEVEL);
        publishLevel();
    }

    private Counter addCounter(final ServiceCounters.Kind kind) {
        return cluster.aeron().addCounter(kind.typeId(), kind.label());
    }

    /**
     * Terms and snapshots carry the level, so that an older member refuses them only after it was
     * raised.
     */
    private void publishLevel() {
        final int current = machine.view().header().level();
        if (level.getPlain() != current) {
            level.set(current);
            context.featureLevel(current);
        }
    }

    @Override
    public void onTakeSnapshot(final ExclusivePublication publication) {
        if (!context.storage().fitsSnapshot()) {
            // Throwing only discards this snapshot, whereas a full disk would stop the member.
            throw new ClusterException(
                    "skipping the snapshot on this member: its disk is nearly full");
        }
        try {
            files.checkpoint(cluster.logPosition());
        } catch (final IOException | RuntimeException failure) {
            throw stop(failure);
        }
        final byte[] record = Cbor.write(Map.of("checkpoint", cluster.logPosition()));
        new SnapshotPublisher(publication, cluster.idleStrategy(), System::nanoTime)
                .onRecord(new UnsafeBuffer(record), 0, record.length);
    }

    @Override
    public void onSessionMessage(
            final ClientSession session,
            final long timestamp,
            final DirectBuffer buffer,
            final int offset,
            final int length,
            final Header header) {
        try {
            final byte[] bytes = new byte[length];
            buffer.getBytes(offset, bytes);
            final LogEntry entry = LogEntry.read(bytes);
            final List<Outcome> outcomes = machine.apply(entry);
            publishLevel();
            trail.onEntry(timestamp, cluster.logPosition(), machine.view().header().digest());
            if (leadership != null && !leadership.onApplied(entry, outcomes)) {
                resign();
            }
            leads = leadership != null && leadership.isServing();
        } catch (final RuntimeException failure) {
            throw stop(failure);
        }
    }

    @Override
    public void onNewLeadershipTermEvent(
            final long termId,
            final long logPosition,
            final long timestamp,
            final long termBasePosition,
            final int leaderId,
            final int logSessionId,
            final TimeUnit unit,
            final int appVersion) {
        resign();
        isTermOwn = leaderId == cluster.memberId() && cluster.role() == Cluster.Role.LEADER;
    }

    @Override
    public void onRoleChange(final Cluster.Role role) {
        if (role != Cluster.Role.LEADER) {
            isTermOwn = false;
            resign();
        }
    }

    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp) {}

    @Override
    public void onSessionClose(
            final ClientSession session, final long timestamp, final CloseReason reason) {
        if (leadership != null && leadership.hasSession(session.id())) {
            resign();
        }
    }

    @Override
    public void onTimerEvent(final long correlationId, final long timestamp) {}

    @Override
    public void onTerminate(final Cluster running) {
        resign();
        machine = null;
        CloseHelper.quietCloseAll(payloads, files);
    }

    @Override
    public int betweenCycles() {
        if (machine == null) {
            return 0;
        }
        position = cluster.logPosition();
        workedNs = System.nanoTime();
        int work = 0;
        try {
            for (; work < TASKS_PER_CYCLE && !tasks.isEmpty(); work++) {
                tasks.remove().run();
            }
            return work + lead(work > 0);
        } catch (final RuntimeException failure) {
            throw stop(failure);
        }
    }

    private int lead(final boolean hasTasks) {
        try {
            if (leadership == null && isTermOwn && workedNs - retryNs >= 0) {
                leadership = new Leadership(cluster.aeron(), machine, outside, restoredAt);
            }
            final int work = leadership == null ? 0 : leadership.poll(hasTasks);
            if (leadership != null && leadership.isBlocked()) {
                context.waits().node().wake();
            }
            return work;
        } catch (final AeronException lostSession) {
            resign();
            retryNs = workedNs + RETRY_NS;
            return 0;
        }
    }

    private void resign() {
        leads = false;
        CloseHelper.close(leadership);
        leadership = null;
    }

    /** Stops the member, and has it fetch a copy if its files are damaged. */
    private AgentTerminationException stop(final Exception failure) {
        machine = null;
        leads = false;
        context.log()
                .accept(
                        "the member stops at log position "
                                + cluster.logPosition()
                                + ": "
                                + Failures.describe(failure));
        if (failure instanceof DamageException
                || failure instanceof StoreFailure store && store.isDamage()) {
            context.integrity().onDamage(failure.getMessage());
        }
        context.terminationHook().run();
        return new AgentTerminationException();
    }

    @Override
    public long untilDueNs() {
        return leadership == null ? Long.MAX_VALUE : leadership.untilDueNs();
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public long stillNs() {
        return position < 0 ? 0 : System.nanoTime() - workedNs;
    }

    @Override
    public Map<String, Long> digests() throws IOException {
        return await(CompletableFuture.supplyAsync(trail::copy, this::execute));
    }
}
