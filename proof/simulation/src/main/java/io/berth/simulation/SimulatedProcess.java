package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.schemas.protocol.PeerVersionDecoder;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.model.VirtualTime;
import io.berth.wire.Downgrade;
import java.util.ArrayDeque;
import java.util.Deque;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A simulated process that can stall, crash and restart. It has its own monotonic clock and reopens
 * its cluster session when that is lost. A "life" lasts from a start to a crash.
 */
public abstract class SimulatedProcess implements SimulatedSession.Owner {
    /** Maximum clock drift in either direction, in ppm. The lease tolerates 1 % (rule 24). */
    private static final int MAX_DRIFT_PPM = 4_000;

    protected final VirtualTime time;
    protected final SimulationRandom random;
    protected final RecentLines trace;
    protected final SimulatedCluster cluster;

    /** The schema version that the process announces until its next restart. */
    protected int schemaVersion = PeerVersionDecoder.SCHEMA_VERSION;

    /** The time for which each login waits for its turn. */
    long loginNs;

    private final String name;
    private final long pollIntervalNs;
    private final long clockOffsetNs;
    private final long driftPpm;
    private final Deque<Runnable> inbox = new ArrayDeque<>();

    /** The number of crashes so far. Messages sent to the process before a crash are lost. */
    private long life;

    private boolean running;
    private long stalledUntilNs = -1;
    private boolean connecting;
    private boolean isSeeking;
    private long cutOffUntilNs;
    private SimulatedSession session;

    SimulatedProcess(
            final String name,
            final VirtualTime time,
            final SimulationRandom random,
            final RecentLines trace,
            final SimulatedCluster cluster) {
        this.name = name;
        this.time = time;
        this.random = random;
        this.trace = trace;
        this.cluster = cluster;
        pollIntervalNs = random.between(2 * MS, 8 * MS);
        clockOffsetNs = random.between(0, 1_000 * SECOND) - 500 * SECOND;
        driftPpm = random.between(0, 2 * MAX_DRIFT_PPM) - MAX_DRIFT_PPM;
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final int schemaVersion() {
        return schemaVersion;
    }

    /** Fails if the message's schema version is too new, since a real process would drop it. */
    protected final void checkReadable(final byte[] message) {
        final int version = Downgrade.versionOf(new UnsafeBuffer(message));
        if (version > schemaVersion) {
            throw new CheckFailure(
                    name
                            + " gets a message of version "
                            + version
                            + ", but reads only up to version "
                            + schemaVersion);
        }
    }

    /** Returns the time on this process's monotonic clock. */
    public final long localNowNs() {
        return clockOffsetNs + time.nowNs() + time.nowNs() / 1_000_000 * driftPpm;
    }

    public final boolean isRunning() {
        return running;
    }

    public final boolean isStalled() {
        return stalledUntilNs >= 0;
    }

    final long life() {
        return life;
    }

    @Override
    public final boolean isResponsive() {
        return running && !isStalled();
    }

    /** The open session, or null. */
    final SimulatedSession session() {
        return session;
    }

    /**
     * Separates the process from the nodes, but not from clients and workers. Its session does not
     * survive.
     */
    void cutOff(final long durationNs) {
        trace.add(name, () -> "is cut off for " + durationNs / MS + "ms");
        cutOffUntilNs = Math.max(cutOffUntilNs, time.nowNs() + durationNs);
        if (session != null) {
            final SimulatedSession lost = session;
            lost.openForOwner = false;
            time.after(Math.min(durationNs, 10 * SECOND), () -> onSessionLost(lost));
        }
    }

    @Override
    public boolean isCutOff() {
        return time.nowNs() < cutOffUntilNs;
    }

    // ---- lifecycle

    final void start() {
        running = true;
        trace.add(name, () -> "starts");
        onStart();
        connect();
        poll(life);
    }

    /** Restarts the process, unless it is already running or has been replaced. */
    final void startAgain() {
        if (!running && !isRetired()) {
            start();
        }
    }

    final void crash() {
        if (!running) {
            return;
        }
        trace.add(name, () -> "crashes");
        running = false;
        life++;
        stalledUntilNs = -1;
        inbox.clear();
        connecting = false;
        if (session != null) {
            final SimulatedSession lost = session;
            session = null;
            cluster.ownerDied(lost);
        }
        onCrash();
    }

    /** Pauses the process for a while. Incoming messages are queued until it resumes. */
    final void stall(final long durationNs) {
        if (!running || isStalled()) {
            return;
        }
        trace.add(name, () -> "stalls for " + durationNs / MS + "ms");
        stalledUntilNs = time.nowNs() + durationNs;
        onStall(durationNs);
        final long stalledLife = life;
        time.after(
                durationNs,
                () -> {
                    if (stalledLife == life && running) {
                        resume();
                    }
                });
    }

    private void resume() {
        trace.add(name, () -> "resumes");
        stalledUntilNs = -1;
        onResume();
        final boolean pollFirst = random.perMille(500);
        if (pollFirst) {
            onPoll();
        }
        while (!inbox.isEmpty() && isResponsive()) {
            inbox.removeFirst().run();
        }
    }

    private void poll(final long polledLife) {
        time.after(
                pollIntervalNs,
                () -> {
                    if (polledLife != life || !running) {
                        return;
                    }
                    if (!isStalled()) {
                        onPoll();
                    }
                    if (polledLife == life) {
                        poll(polledLife);
                    }
                });
    }

    /** Delivers an event now or after the current stall, or drops it if the process crashed. */
    protected final void receive(final long sentToLife, final Runnable action) {
        if (sentToLife != life || !running) {
            return;
        }
        if (isStalled()) {
            inbox.addLast(action);
        } else {
            action.run();
        }
    }

    /** Schedules an action in this process. A crash cancels the action. */
    protected final void later(final long delayNs, final Runnable action) {
        final long plannedLife = life;
        time.after(delayNs, () -> receive(plannedLife, action));
    }

    // ---- session

    /** Closes the current session, if any, and opens a new one. */
    protected final void replaceSession() {
        if (session != null) {
            final SimulatedSession old = session;
            session = null;
            cluster.closeByOwner(old);
        }
        connect();
    }

    /** Starts or abandons the search for a session that replaces the current one. */
    protected void seek(final boolean isWanted) {
        isSeeking = isWanted;
        connecting &= isWanted || session == null;
        connect();
    }

    /** Drops the session on this side. The leader notices only at the session timeout. */
    public final void loseSessionUnnoticed() {
        final SimulatedSession lost = session;
        lost.openForOwner = false;
        onSessionLost(lost);
    }

    private void connect() {
        if (!connecting && running && (session == null || isSeeking)) {
            connecting = true;
            cluster.connect(this, loginNs);
        }
    }

    @Override
    public final void onSessionOpened(final SimulatedSession opened) {
        if (!running || !connecting) {
            cluster.ownerDied(opened);
            return;
        }
        if (session != null) {
            cluster.closeByOwner(session);
        }
        isSeeking = false;
        connecting = false;
        session = opened;
        receive(
                life,
                () -> {
                    if (session == opened) {
                        trace.add(name, () -> "has session " + opened.id);
                        onConnected();
                    }
                });
    }

    @Override
    public final void onConnectFailed() {
        if (connecting) {
            connecting = false;
            later(random.between(50 * MS, 500 * MS), this::connect);
        }
    }

    @Override
    public final void onSessionLost(final SimulatedSession lost) {
        receive(
                life,
                () -> {
                    if (session == lost) {
                        trace.add(name, () -> "lost session " + lost.id);
                        session = null;
                        onDisconnected();
                        later(random.between(0, 300 * MS), this::connect);
                    }
                });
    }

    @Override
    public final void onNewLeader(final SimulatedSession of, final long term) {
        receive(
                life,
                () -> {
                    if (session == of) {
                        onNewLeader(term);
                    }
                });
    }

    @Override
    public final void onEgress(
            final SimulatedSession of,
            final Call message,
            final byte[] bytes,
            final long term,
            final long egressNumber) {
        receive(
                life,
                () -> {
                    if (session == of) {
                        trace.add(
                                name,
                                () -> "receives " + egressNumber + "@" + term + " " + message);
                        checkReadable(bytes);
                        onMessage(message, bytes);
                    }
                });
    }

    // ---- hooks for subclasses

    /** Returns whether the process has been replaced and must not restart. */
    protected boolean isRetired() {
        return false;
    }

    /** Called when the process stalls for the given duration. */
    protected void onStall(final long durationNs) {
        // Does nothing by default.
    }

    /** Called when the process resumes after a stall. */
    protected void onResume() {
        // Does nothing by default.
    }

    protected abstract void onStart();

    protected abstract void onCrash();

    protected abstract void onPoll();

    protected abstract void onConnected();

    protected abstract void onDisconnected();

    protected abstract void onNewLeader(long term);

    /** Handles a message from the balancer; {@code bytes} is its encoded form. */
    protected abstract void onMessage(Call message, byte[] bytes);
}
