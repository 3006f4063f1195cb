package io.berth.explore;

import static io.berth.simulation.model.VirtualTime.MS;
import static io.berth.simulation.model.VirtualTime.SECOND;

import io.berth.placement.PlacementCommands;
import io.berth.schemas.protocol.RejectReason;
import io.berth.simulation.CallRecorder;
import io.berth.simulation.RecordedHeart;
import io.berth.simulation.model.Call;
import io.berth.simulation.model.CheckFailure;
import io.berth.simulation.view.HeartView;
import io.berth.simulation.view.StateView;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The explorer's Raft log: the real state machine with its terms, timers and sessions. */
final class SmallLog {
    private static final long EPOCH_NS = 1_700_000_000L * SECOND;

    /** More timers than this at one instant indicate that the state machine is looping. */
    private static final int MAX_TIMERS = 1_000;

    private final SmallWorld world;
    private final CallRecorder<PlacementCommands> recorder =
            new CallRecorder<>(PlacementCommands.class);
    private final Map<Long, Link> sessions = new TreeMap<>();
    private final Map<Long, Long> timers = new TreeMap<>();
    private final Deque<Long> closing = new ArrayDeque<>();
    private RecordedHeart heart = new RecordedHeart();
    private StateView state = HeartView.of(heart.machine());

    /** A state machine that was loaded from a snapshot and gets the same entries, or null. */
    private RecordedHeart copy;

    private long term;
    private boolean leaderUp;
    private long clockOffsetNs;
    private long lastTimestampNs;
    private long nextSessionId = 1;
    private long lastAdminId;

    SmallLog(final SmallWorld world) {
        this.world = world;
    }

    StateView state() {
        return state;
    }

    /** Returns a description of a broken state machine invariant, or null. */
    String violation() {
        return HeartView.violationOf(heart.machine());
    }

    /** Returns the ID in the latest response to an operator. */
    long lastAdminId() {
        return lastAdminId;
    }

    long term() {
        return term;
    }

    // ---- sessions

    /** Returns whether a message sent on the link now would reach the leader. */
    boolean hears(final Link link) {
        return leaderUp && link.ownerTerm == term && sessions.containsKey(link.id);
    }

    Link open(final SmallPeer owner) {
        final Link link = new Link(nextSessionId++, owner, term);
        sessions.put(link.id, link);
        return link;
    }

    void closeLater(final Link link) {
        if (sessions.containsKey(link.id)) {
            closing.addLast(link.id);
        }
    }

    boolean hasClosing() {
        return !closing.isEmpty();
    }

    /** Logs the close of the session that was lost first. */
    void logClose() {
        close(closing.removeFirst());
    }

    private void close(final long sessionId) {
        final Link link = sessions.remove(sessionId);
        if (link == null) {
            return;
        }
        closing.remove(sessionId);
        append(commands -> commands.sessionClosed(0, sessionId));
        if (link.owner.link == link) {
            link.owner.loseLink();
        }
    }

    // ---- leaders

    /** Elects a leader whose clock is offset by {@code clockNs}. */
    void elect(final long clockNs) {
        term++;
        leaderUp = true;
        clockOffsetNs = clockNs;
        lastTimestampNs = Long.MIN_VALUE;
        world.trace(
                "log", () -> "leader of term " + term + ", clock off by " + clockNs / MS + "ms");
        append(commands -> commands.newTerm(0, term));
        for (final Link link : List.copyOf(sessions.values())) {
            if (link.owner.link == link) {
                link.out.addLast(Link.Egress.newLeader(term));
            }
        }
    }

    /** Removes the leader. With {@code answersLate}, its pending responses may still arrive. */
    void loseLeader(final boolean answersLate) {
        leaderUp = false;
        for (final Link link : sessions.values()) {
            link.in.clear();
            link.out.removeIf(egress -> egress.message() == null);
            if (answersLate) {
                link.late.addAll(link.out);
            }
            link.out.clear();
        }
    }

    /** Restarts all nodes from a snapshot and closes every session. */
    void restart(final long clockNs) {
        loseLeader(false);
        heart = loadedCopy();
        copy = null;
        for (final Link link : sessions.values()) {
            link.clear();
            if (link.owner.link == link) {
                link.owner.loseLink();
            }
        }
        elect(clockNs);
        while (!closing.isEmpty()) {
            logClose();
        }
    }

    // ---- entries

    /** Appends the link's oldest message to the Raft log. */
    void take(final Link link, final boolean answered) {
        append(link.in.removeFirst().entry(), answered);
    }

    void append(final Consumer<PlacementCommands> commands) {
        commands.accept(recorder.target());
        append(recorder.take(), true);
    }

    private void append(final List<Call> message, final boolean answered) {
        final List<Call> entry = new ArrayList<>(message);
        entry.set(0, entry.get(0).with("timestampNs", timestampNs()));
        final List<Call> given = world.tampering.entry(entry);
        final List<Call> said = heart.apply(given);
        if (copy != null && !said.equals(copy.apply(given))) {
            throw new CheckFailure(
                    "a loaded copy of the state machine produces different output for " + entry);
        }
        world.trace("log", () -> entry + (answered ? "" : " (responses lost)"));
        world.trace("heart", () -> said.toString());
        final List<Call> outputs = world.tampering.outputs(said);
        final StateView before = state;
        state = HeartView.of(heart.machine());
        world.checker.onEntry(entry, outputs, before, state);
        world.workers().forEach(worker -> world.checker.checkWhatRuns(worker, false));
        for (final Call output : outputs) {
            onOutput(output, answered);
        }
    }

    private void onOutput(final Call output, final boolean answered) {
        switch (output.name()) {
            case "scheduleTimer" ->
                    timers.put(
                            output.number("timerId"), lastTimestampNs + output.number("delayNs"));
            case "closeSession" -> close(output.number("sessionId"));
            case "adminResult" -> onAdminResult(output);
            case "digestMarked" -> {}
            default -> {
                final Link link = sessions.get(output.number("sessionId"));
                if (link != null) {
                    final long number = link.nextEgressNumber(term);
                    final byte[] bytes = world.wire.encode(link.id, term, number, output);
                    if (answered && link.owner.link == link) {
                        link.out.addLast(Link.Egress.of(output, bytes, term, number));
                    }
                }
            }
        }
    }

    private void onAdminResult(final Call output) {
        if (output.argument("reason") != RejectReason.NONE) {
            throw new CheckFailure("a command was rejected: " + output);
        }
        lastAdminId = output.number("id");
    }

    private long timestampNs() {
        final long millis = (EPOCH_NS + world.nowNs + clockOffsetNs) / MS;
        lastTimestampNs = Math.max(lastTimestampNs, millis * MS);
        return lastTimestampNs;
    }

    // ---- time

    /** Fires every timer that is due, and returns whether any fired. */
    boolean fireDue() {
        boolean fired = false;
        for (int i = 0; leaderUp; i++) {
            final long timerId = firstDue();
            if (timerId < 0) {
                break;
            }
            if (i == MAX_TIMERS) {
                throw new CheckFailure("timers fire endlessly without time advancing");
            }
            timers.remove(timerId);
            append(commands -> commands.timerFired(0, timerId));
            fired = true;
        }
        return fired;
    }

    private long firstDue() {
        final long nowNs = EPOCH_NS + world.nowNs + clockOffsetNs;
        long first = -1;
        long firstNs = Long.MAX_VALUE;
        for (final Map.Entry<Long, Long> timer : timers.entrySet()) {
            if (timer.getValue() <= nowNs && timer.getValue() < firstNs) {
                first = timer.getKey();
                firstNs = timer.getValue();
            }
        }
        return first;
    }

    // ---- snapshots

    /** Loads a copy from a snapshot. From now on the copy must behave like the original. */
    void copy() {
        copy = loadedCopy();
        compareCopy();
    }

    /** Checks that the loaded copy, if any, has the same state as the original. */
    void compareCopy() {
        if (copy != null) {
            heart.compareStructuralDigest(copy);
            heart.compareRollingDigest(copy);
        }
    }

    private RecordedHeart loadedCopy() {
        return RecordedHeart.loadedFrom(heart.snapshot(heart.machine().entries()));
    }

    void digest(final SequenceHash hash) {
        hash.add(heart.machine().structuralDigest()).add(term).add(clockOffsetNs);
        hash.add(lastTimestampNs).add(nextSessionId).add(timers.size());
        timers.forEach((id, deadlineNs) -> hash.add(id).add(deadlineNs));
        hash.add(closing.size());
        closing.forEach(hash::add);
        hash.add(sessions.size());
        sessions.keySet().forEach(hash::add);
    }
}
