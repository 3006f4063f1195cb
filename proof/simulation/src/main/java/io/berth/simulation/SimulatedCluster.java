package io.berth.simulation;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.placement.PlacementCommands;
import io.berth.placement.state.FeatureLevel;
import io.berth.schemas.protocol.DemandDecoder;
import io.berth.schemas.protocol.ListHomesDecoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.QueryWorkerDecoder;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.SimulationRandom;
import io.berth.simulation.model.VirtualTime;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;

/**
 * Simulates Aeron Cluster and its faults: the Raft log, leaders, timers and sessions. An ingress
 * message is lost only if its leader died or its session is closed. A response may be lost or
 * delayed when its leader dies, or be dropped by the outbox (rule 30).
 */
public final class SimulatedCluster {
    /**
     * The origin of the leaders' clocks, large enough that no offset makes a timestamp negative.
     */
    private static final long EPOCH_NS = 1_700_000_000L * SECOND;

    private static final long SESSION_TIMEOUT_NS = 10 * SECOND;

    /** With outages, the leader spends this long on each login, even on one that it refuses. */
    private static final long LOGIN_NS = 50 * MS;

    /** With outages, the session limit exceeds the number of workers and clients by this much. */
    private static final int SPARE_SESSIONS = 4;

    private record InFlight(
            SimulatedSession session,
            Call message,
            byte[] bytes,
            long term,
            long number,
            boolean[] taken) {}

    private final VirtualTime time;
    private final long seed;
    private final long loginCostNs;
    private final int maxSessions;
    private final FaultCounts counts;
    private final Wire wire;
    private final RecentLines trace;
    private final ReplicatedHeart heart;
    private final Map<String, Integer> sessionsOf = new TreeMap<>();
    private final CallRecorder<PlacementCommands> recorder =
            new CallRecorder<>(PlacementCommands.class);
    private final Map<Long, SimulatedSession> sessions = new TreeMap<>();
    private final Map<Long, Long> timers = new TreeMap<>();
    private final Map<Long, Deque<InFlight>> egress = new TreeMap<>();

    private SimulationRandom random;
    private long elections;
    private long clockChanges;
    private long term = -1;
    private boolean leaderUp;
    private long clockOffsetNs;
    private long lastTimestampNs;
    private long limboUntilNs;
    private long loginsEndNs;
    private long nextSessionId = 1;
    private boolean reliable;
    private Predicate<List<Call>> heldBack = message -> false;
    private long heldBackNs;
    private int outboxDropsPerMille;
    private int delayedPerMille = 20;
    private int restoredEpoch;
    private int featureLevel;

    SimulatedCluster(final World world) {
        time = world.time;
        trace = world.trace;
        heart = world.heart;
        counts = world.counts;
        wire = world.wire;
        seed = world.settings.seed();
        loginCostNs = world.settings.outages() ? LOGIN_NS : 0;
        maxSessions =
                world.settings.outages()
                        ? world.settings.workers() + world.settings.clients() + SPARE_SESSIONS
                        : Integer.MAX_VALUE;
        featureLevel = world.settings.upgrade() ? 2 : FeatureLevel.NEWEST;
        random = SimulationRandom.of(seed, "election", 0);
    }

    long term() {
        return term;
    }

    boolean hasLeader() {
        return leaderUp;
    }

    /** Delays matching ingress messages, and all later messages of their session. */
    public void holdBack(final Predicate<List<Call>> messages, final long delayNs) {
        heldBack = messages;
        heldBackNs = delayNs;
    }

    /** Sets the share of responses, per mille, that the leader's outbox drops. */
    void outboxDropsPerMille(final int times) {
        outboxDropsPerMille = times;
    }

    /** Stops losing messages, except through faults that are already scheduled. */
    void becomeReliable() {
        reliable = true;
        outboxDropsPerMille = 0;
    }

    /** Limits the latency of further messages to a few milliseconds. */
    void becomePunctual() {
        delayedPerMille = 0;
    }

    // ---- leaders

    /** Elects the first leader, or the next after {@link #killLeader()}, with a clock offset. */
    void elect(final long clockOffset) {
        random = SimulationRandom.of(seed, "election", ++elections);
        term += 1 + (term >= 0 && random.perMille(100) ? 1 : 0);
        clockOffsetNs = clockOffset;
        leaderUp = true;
        trace.add("cluster", () -> "leader elected, clock off by " + clockOffset / MS + "ms");
        append(commands -> commands.newTerm(0, term, restoredEpoch, featureLevel));
        for (final SimulatedSession session : List.copyOf(sessions.values())) {
            session.lastHeardNs = time.nowNs();
            tellNewLeader(session);
        }
        timers.forEach(this::armTimer);
        watchSessions(term);
    }

    /** Makes later terms use the newest feature level. Returns whether that is a change. */
    boolean raiseLevel() {
        final boolean isRaised = featureLevel < FeatureLevel.NEWEST;
        featureLevel = FeatureLevel.NEWEST;
        return isRaised;
    }

    /** Makes the leader's clock jump, so that its timers fire early or late. */
    void jumpClock(final long byNs) {
        trace.add("cluster", () -> "clock jumps by " + byNs / MS + "ms");
        clockOffsetNs += byNs;
        clockChanges++;
        timers.forEach(this::armTimer);
    }

    /**
     * Kills the leader. Ingress in flight is lost, or committed without a response. Responses in
     * flight may be lost or delayed.
     */
    void killLeader() {
        leaderUp = false;
        limboUntilNs =
                random.perMille(600) ? time.nowNs() + random.between(0, 30 * MS) : time.nowNs();
        trace.add("cluster", () -> "leader killed in term " + term);
        for (final Deque<InFlight> inFlight : egress.values()) {
            cutOrDelay(inFlight);
        }
    }

    /** Marks all sessions for closing, as in a full restart. Call before {@link #elect}. */
    void closeAllSessionsSoon() {
        for (final SimulatedSession session : List.copyOf(sessions.values())) {
            time.after(random.between(0, 3 * SECOND), () -> loseAtOwner(session));
            session.closing = true;
        }
    }

    /** Logs the session closes after a full restart, some only after their owners reconnect. */
    void logAllCloses() {
        for (final SimulatedSession session : List.copyOf(sessions.values())) {
            if (session.closing) {
                session.closing = false;
                closeInLog(session, random.perMille(500) ? 0 : random.between(0, 3 * SECOND));
            }
        }
    }

    /**
     * Replaces the Raft log with a backup: all sessions and timers are forgotten, and terms and
     * session IDs resume from lower values. Call only while there is no leader.
     *
     * @param epoch the restored epoch that every later leader writes to the Raft log.
     */
    void restore(final int epoch, final SimulationRandom ofRestore) {
        restoredEpoch = epoch;
        limboUntilNs = time.nowNs();
        wire.restart();
        for (final SimulatedSession session : List.copyOf(sessions.values())) {
            session.openInLog = false;
            session.closing = false;
            time.after(ofRestore.between(0, 4 * SECOND), () -> loseAtOwner(session));
        }
        sessions.clear();
        egress.clear();
        timers.clear();
        term = Math.max(0, term - ofRestore.below(4));
        nextSessionId = ofRestore.between(1, nextSessionId);
    }

    private void tellNewLeader(final SimulatedSession session) {
        final SimulationRandom random = session.random;
        final long told = term;
        if (!session.openForOwner || session.closing) {
            return;
        }
        if (!reliable && random.perMille(50)) {
            time.after(
                    random.between(SECOND, 5 * SECOND),
                    () -> {
                        if (session.ownerTerm < told) {
                            loseAtOwner(session);
                        }
                    });
            return;
        }
        time.after(
                random.between(MS, 200 * MS),
                () -> {
                    if (session.openForOwner && session.ownerTerm < told) {
                        session.ownerTerm = told;
                        session.owner.onNewLeader(session, told);
                    }
                });
    }

    private void cutOrDelay(final Deque<InFlight> inFlight) {
        int keep = inFlight.isEmpty() ? 0 : random.below(inFlight.size() + 1);
        final boolean late = random.perMille(500);
        final long lateNs = random.between(50 * MS, 6 * SECOND);
        final Iterator<InFlight> messages = inFlight.iterator();
        while (messages.hasNext()) {
            final InFlight message = messages.next();
            if (keep-- > 0) {
                continue;
            }
            messages.remove();
            message.taken[0] = true;
            counts.add(late ? FaultKind.ANSWERS_LATE : FaultKind.ANSWERS_LOST);
            if (late) {
                time.after(lateNs, () -> receive(message));
            }
        }
    }

    // ---- sessions

    /** Opens a session, or notifies the owner of the failure. */
    void connect(final SimulatedSession.Owner owner, final long loginNs) {
        final SimulationRandom random =
                SimulationRandom.of(
                        seed,
                        "session " + owner.name(),
                        sessionsOf.merge(owner.name(), 1, Integer::sum));
        time.after(
                random.between(MS, 50 * MS),
                () -> {
                    if (!leaderUp || owner.isCutOff()) {
                        time.after(random.between(100 * MS, SECOND), owner::onConnectFailed);
                        return;
                    }
                    loginsEndNs = Math.max(loginsEndNs, time.nowNs()) + loginCostNs;
                    if (sessions.size() >= maxSessions) {
                        time.at(loginsEndNs, owner::onConnectFailed);
                        return;
                    }
                    final SimulatedSession session =
                            new SimulatedSession(
                                    nextSessionId++, owner, random, term, time.nowNs());
                    sessions.put(session.id, session);
                    egress.put(session.id, new ArrayDeque<>());
                    time.at(
                            loginsEndNs + loginNs + random.between(MS, 20 * MS),
                            () -> {
                                if (session.openForOwner) {
                                    owner.onSessionOpened(session);
                                }
                            });
                });
    }

    void closeByOwner(final SimulatedSession session) {
        session.openForOwner = false;
        if (session.random.perMille(500)) {
            closeInLog(session, session.random.between(MS, 100 * MS));
        }
    }

    /** Schedules the close of a crashed owner's session, at the latest at the session timeout. */
    void ownerDied(final SimulatedSession session) {
        session.openForOwner = false;
        closeInLog(session, session.random.between(50 * MS, SESSION_TIMEOUT_NS));
    }

    /** Breaks the connection. The owner and the leader each notice after a random delay. */
    void breakSession(final SimulatedSession session) {
        closeInLog(session, session.random.between(0, SESSION_TIMEOUT_NS));
        time.after(session.random.between(0, 4 * SECOND), () -> loseAtOwner(session));
    }

    private void loseAtOwner(final SimulatedSession session) {
        if (session.openForOwner) {
            session.openForOwner = false;
            session.owner.onSessionLost(session);
        }
    }

    private void closeInLog(final SimulatedSession session, final long delayNs) {
        final long closingTerm = term;
        time.after(
                delayNs,
                () -> {
                    if (!session.openInLog) {
                        return;
                    }
                    if (!leaderUp || closingTerm != term) {
                        return;
                    }
                    if (delayNs > SECOND) {
                        counts.add(FaultKind.LATE_CLOSES);
                    }
                    session.openInLog = false;
                    sessions.remove(session.id);
                    append(commands -> commands.sessionClosed(0, session.id));
                    time.after(session.random.between(MS, 500 * MS), () -> loseAtOwner(session));
                });
    }

    private void watchSessions(final long watchedTerm) {
        time.after(
                SECOND,
                () -> {
                    if (watchedTerm != term || !leaderUp) {
                        return;
                    }
                    for (final SimulatedSession session : List.copyOf(sessions.values())) {
                        watch(session);
                    }
                    watchSessions(watchedTerm);
                });
    }

    private void watch(final SimulatedSession session) {
        if (session.openForOwner && session.ownerTerm == term && session.owner.isResponsive()) {
            session.lastHeardNs = time.nowNs();
        } else if (time.nowNs() - session.lastHeardNs > SESSION_TIMEOUT_NS) {
            closeInLog(session, 0);
        }
    }

    // ---- ingress

    /** Sends an encoded message to the Raft log. Returns false if it was certainly not sent. */
    boolean send(final SimulatedSession session, final DirectBuffer message, final int length) {
        if (isPressed(session)) {
            return false;
        }
        final int templateId = new MessageHeaderDecoder().wrap(message, 0).templateId();
        final boolean isQuery =
                templateId == ListHomesDecoder.TEMPLATE_ID
                        || templateId == QueryWorkerDecoder.TEMPLATE_ID;
        if (templateId != DemandDecoder.TEMPLATE_ID && !isQuery) {
            return send(session, wire.decode(session.id, message, length));
        }
        final byte[] question = Wire.copy(message, length);
        final long sentTerm = session.ownerTerm;
        recorder.target().nodeMessage(0, session.id, templateId);
        final List<Call> entry = recorder.take();
        send(session, entry);
        time.at(
                session.ingressArrivalNs,
                () -> {
                    if (!leaderUp || !session.openInLog || sentTerm != term) {
                        return;
                    }
                    if (isQuery) {
                        for (final byte[] part :
                                wire.query(
                                        heart.homes(),
                                        heart.directory()::isSilent,
                                        session.id,
                                        question)) {
                            post(session, entry.get(0), part, 0);
                        }
                    } else {
                        for (final byte[] advice :
                                wire.advise(heart.demand(), term, session.id, question)) {
                            post(session, entry.get(0), advice, 0);
                        }
                        final byte[] pulse =
                                wire.pulse(heart.directory(), term, session.id, question);
                        if (pulse != null) {
                            post(session, entry.get(0), pulse, session.nextEgressNumber(term));
                        }
                    }
                });
        return true;
    }

    /** Sends the commands of one message. Their timestamp of 0 is replaced when they are logged. */
    boolean send(final SimulatedSession session, final Consumer<PlacementCommands> message) {
        if (isPressed(session)) {
            return false;
        }
        message.accept(recorder.target());
        return send(session, recorder.take());
    }

    private boolean isPressed(final SimulatedSession session) {
        return time.nowNs() < session.pressedUntilNs && !reliable;
    }

    private boolean send(final SimulatedSession session, final List<Call> entry) {
        if (!session.openForOwner || entry.isEmpty()) {
            return true;
        }
        final long sentTerm = session.ownerTerm;
        if (heldBack.test(entry)) {
            session.ingressArrivalNs = time.nowNs() + heldBackNs;
        }
        session.ingressArrivalNs =
                Math.max(session.ingressArrivalNs, time.nowNs() + latencyNs(session.random));
        time.at(session.ingressArrivalNs, () -> arrive(session, sentTerm, entry));
        return true;
    }

    private long latencyNs(final SimulationRandom random) {
        return random.perMille(delayedPerMille)
                ? random.between(MS, 300 * MS)
                : random.between(MS / 10, 3 * MS);
    }

    private void arrive(
            final SimulatedSession session, final long sentTerm, final List<Call> entry) {
        if (!session.openInLog || sentTerm != term) {
            countLost(entry);
            trace.add("cluster", () -> "lost before reaching the Raft log: " + entry);
        } else if (leaderUp) {
            session.lastHeardNs = time.nowNs();
            append(entry, true);
        } else if (time.nowNs() <= limboUntilNs) {
            counts.add(FaultKind.ANSWERS_UNSAID);
            append(entry, false);
        } else {
            countLost(entry);
            trace.add("cluster", () -> "lost because there is no leader: " + entry);
        }
    }

    private void countLost(final List<Call> entry) {
        counts.add(FaultKind.REQUESTS_LOST);
        if (LoadChecker.loadOf(entry.get(0)) != null) {
            counts.add(FaultKind.REPORTS_LOST);
        }
    }

    // ---- the log

    private void append(final Consumer<PlacementCommands> commands) {
        commands.accept(recorder.target());
        append(recorder.take(), true);
    }

    private void append(final List<Call> entry, final boolean answered) {
        entry.set(0, entry.get(0).with("timestampNs", timestampNs()));
        trace.add("log", () -> (answered ? "" : "(responses lost) ") + entry);
        for (final Call output : heart.apply(entry)) {
            switch (output.name()) {
                case "scheduleTimer" ->
                        onScheduleTimer(output.number("timerId"), output.number("delayNs"));
                case "closeSession" -> onCloseSession(output.number("sessionId"));
                case "digestMarked", "startProblem" -> {}
                case "routesChanged" -> {
                    if (answered) {
                        tellAll(output);
                    }
                }
                default -> {
                    if (answered) {
                        answer(output.number("sessionId"), output);
                    }
                }
            }
        }
    }

    private long timestampNs() {
        lastTimestampNs = (EPOCH_NS + time.nowNs() + clockOffsetNs) / MS * MS;
        return lastTimestampNs;
    }

    // ---- timers

    private void onScheduleTimer(final long timerId, final long delayNs) {
        final long deadlineNs = lastTimestampNs + delayNs;
        timers.put(timerId, deadlineNs);
        if (leaderUp) {
            armTimer(timerId, deadlineNs);
        }
    }

    private void armTimer(final long timerId, final long deadlineNs) {
        final long armedTerm = term;
        final long armedClock = clockChanges;
        final SimulationRandom random =
                SimulationRandom.of(seed, "timer " + term, timerId + armedClock);
        final long dueNs = deadlineNs - EPOCH_NS - clockOffsetNs;
        final long lateNs =
                random.perMille(10) ? random.between(MS, 300 * MS) : random.between(0, 16 * MS);
        time.at(
                Math.max(dueNs, time.nowNs()) + lateNs,
                () -> {
                    if (leaderUp
                            && term == armedTerm
                            && clockChanges == armedClock
                            && timers.remove(timerId) != null) {
                        append(commands -> commands.timerFired(0, timerId));
                    }
                });
    }

    // ---- egress

    private void onCloseSession(final long sessionId) {
        final SimulatedSession session = sessions.get(sessionId);
        if (session != null && session.openInLog) {
            closeInLog(session, session.random.between(MS / 10, 20 * MS));
        }
    }

    private void answer(final long sessionId, final Call message) {
        final SimulatedSession session = sessions.get(sessionId);
        if (session == null) {
            return;
        }
        final long number = session.nextEgressNumber(term);
        final int version = session.owner.schemaVersion();
        post(session, message, wire.encode(sessionId, version, term, number, message), number);
    }

    private void tellAll(final Call message) {
        final Map<Long, byte[]> encoded = wire.encodeForAll(term, message);
        for (final SimulatedSession session : sessions.values()) {
            if (encoded.containsKey(session.id)) {
                post(session, message, encoded.get(session.id), session.nextEgressNumber(term));
            }
        }
    }

    private void post(
            final SimulatedSession session,
            final Call message,
            final byte[] bytes,
            final long number) {
        if (session.random.perMille(outboxDropsPerMille)) {
            counts.add(FaultKind.ANSWERS_DROPPED);
            trace.add("cluster", () -> "outbox drops " + message);
            return;
        }
        final InFlight inFlight =
                new InFlight(session, message, bytes, term, number, new boolean[1]);
        final Deque<InFlight> queue = egress.get(session.id);
        queue.addLast(inFlight);
        session.egressArrivalNs =
                Math.max(session.egressArrivalNs, time.nowNs() + latencyNs(session.random));
        time.at(
                session.egressArrivalNs,
                () -> {
                    if (!inFlight.taken[0]) {
                        queue.removeFirst();
                        receive(inFlight);
                    }
                });
    }

    private void receive(final InFlight message) {
        if (message.session.openForOwner) {
            message.session.owner.onEgress(
                    message.session, message.message, message.bytes, message.term, message.number);
        }
    }
}
