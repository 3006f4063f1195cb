package io.berth.deploy;

import io.berth.client.AdminReply;
import io.berth.client.FunctionInfo;
import io.berth.client.FunctionSettings;
import io.berth.control.ControlJson;
import io.berth.control.Trials;
import io.berth.errors.Failure;
import io.berth.logs.LogLine;
import io.berth.logs.search.LogPage;
import io.berth.logs.search.LogQuery;
import io.berth.logs.search.LogText;
import io.berth.wire.NameText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * A temporary function with the new code of another, of which one sandbox is started and never
 * called. It has provisioned concurrency only until that start begins, so it holds nothing for long
 * if the command is killed.
 */
final class Trial {
    /** Outlasts the longest start. Together with a queue limit of 0, it marks a trial. */
    private static final long KEEP_ALIVE_NS = Duration.ofSeconds(997).toNanos();

    /** The balancer prefers another worker for the second start. */
    private static final int ATTEMPTS = 2;

    /** A download of large code continues from one start to the next. */
    private static final int ATTEMPTS_WHILE_FETCHING = 12;

    private static final String WORKER_IS_SLOW = "Sandbox.Timedout: after \\d+ s the worker was .*";

    /** How long a failure's reason, or the next start, may take to show. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** Workers report no sandbox as started ahead of its initialisation before this time. */
    private static final Duration SLOW = Duration.ofSeconds(7);

    private static final Duration LOG_INTERVAL = Duration.ofMillis(500);
    private static final String FAILURE_NOTE = "did not start: ";
    private static final int LOG_LINES = 60;

    enum State {
        /** The balancer has yet to choose a worker. */
        WAITING,
        STARTING,
        /** The balancer counts the sandbox as started, but it is still initialising. */
        LATE,
        STARTED,
        FAILED,
        /** Its sandboxes have disappeared without a reason, as when their worker has failed. */
        LOST
    }

    final String function;
    final FunctionSettings settings;

    private final AppCluster cluster;
    private State state;
    private long sinceNs;
    private long lastStartingNs;
    private int attempts;
    private String problem = "";

    /** {@code wanted} are the settings that the function is to get. */
    Trial(final AppCluster cluster, final FunctionSettings wanted) {
        this.cluster = cluster;
        function = wanted.name();
        settings =
                wanted.with(
                        s -> {
                            s.name = nameOf(wanted.name());
                            s.reservedConcurrency = FunctionSettings.NONE_RESERVED;
                            s.provisionedConcurrency = 0;
                            s.keepAliveNs = KEEP_ALIVE_NS;
                            s.maxQueued = 0;
                        });
    }

    /** Shortens a name that leaves no room for the suffix. A template's names are ASCII. */
    static String nameOf(final String function) {
        final int room = NameText.MAX_BYTES - Trials.SUFFIX.length();
        final String hash = HexFormat.of().toHexDigits(function.hashCode());
        return (function.length() <= room
                        ? function
                        : function.substring(0, room - hash.length()) + hash)
                + Trials.SUFFIX;
    }

    /** Deletes the function's trial, if it has one. Returns whether the trial's name is free. */
    static boolean clear(final AppCluster cluster, final String function) {
        final FunctionInfo found = cluster.catalog.find(cluster.nameOf(nameOf(function)));
        if (found == null) {
            return true;
        }
        if (found.settings().keepAliveNs() != KEEP_ALIVE_NS || found.settings().maxQueued() != 0) {
            return false;
        }
        new Trial(cluster, found.settings().with(s -> s.name = function)).delete();
        return true;
    }

    void delete() {
        cluster.catalog.admin.change(it -> it.deleteFunction(cluster.tenant, settings.name()));
    }

    /** Creates the trial if necessary, and asks for a start. */
    AdminReply begin() {
        attempts++;
        enter(State.WAITING);
        return provision(1);
    }

    private AdminReply provision(final int sandboxes) {
        return cluster.catalog.admin.change(
                it -> it.createFunction(settings.with(s -> s.provisionedConcurrency = sandboxes)));
    }

    private void enter(final State next) {
        state = next;
        sinceNs = System.nanoTime();
        lastStartingNs = sinceNs;
    }

    /** Gives a waiting trial its full time again, because another has made room. */
    void waitAnew() {
        if (state == State.WAITING && problem.isEmpty()) {
            enter(state);
        }
    }

    /** Returns whether the current state has lasted this long. */
    boolean hasLasted(final Duration time) {
        return System.nanoTime() - sinceNs >= time.toNanos();
    }

    /** Returns the function's own error after a failure. */
    String problem() {
        return problem;
    }

    /** Asks the cluster how far the start has come, and takes the next step. */
    State advance() {
        if (state == State.LATE && !hasLasted(LOG_INTERVAL)) {
            return state;
        }
        final FunctionInfo now = cluster.catalog.find(cluster.nameOf(settings.name()));
        if (now == null) {
            throw new Failure("somebody has deleted the trial " + settings.name());
        }
        final boolean wasFailing = !problem.isEmpty();
        problem = now.startProblem().isEmpty() ? problem : now.startProblem();
        if (now.idle() > 0) {
            final boolean mayBeLate = state == State.LATE || hasLasted(SLOW);
            enter(mayBeLate && isStillStarting() ? State.LATE : State.STARTED);
        } else if (state == State.WAITING) {
            // A start can fail between two looks, and a repeated failure changes no figure.
            if (now.starting() > 0 || !problem.isEmpty() && (!wasFailing || hasLasted(GRACE))) {
                provision(0);
                enter(State.STARTING);
            }
        } else if (now.starting() > 0) {
            lastStartingNs = System.nanoTime();
        } else if (!problem.isEmpty() || System.nanoTime() - lastStartingNs >= GRACE.toNanos()) {
            endAttempt();
        }
        return state;
    }

    private void endAttempt() {
        final int most = problem.matches(WORKER_IS_SLOW) ? ATTEMPTS_WHILE_FETCHING : ATTEMPTS;
        final boolean mayRepeat = attempts < most && (state != State.LATE || problem.isEmpty());
        if (!mayRepeat || !begin().isDone()) {
            enter(problem.isEmpty() ? State.LOST : State.FAILED);
        }
    }

    private boolean isStillStarting() {
        return lines().stream()
                .map(LogLine::text)
                .filter(it -> it.contains(Trials.STILL_STARTING) || it.contains(Trials.HAS_STARTED))
                .reduce((earlier, later) -> later)
                .filter(last -> last.contains(Trials.STILL_STARTING))
                .isPresent();
    }

    /** Returns what the last failed start has printed. */
    List<String> log() {
        final LogText text = new LogText();
        List<String> ended = List.of();
        List<String> open = new ArrayList<>();
        for (final LogLine line : lines()) {
            if (line.text().contains(FAILURE_NOTE)) {
                ended = open;
                open = new ArrayList<>();
            } else {
                open.addAll(text.readable(line));
            }
        }
        return ended.isEmpty() ? open : ended;
    }

    private List<LogLine> lines() {
        final LogQuery query =
                new LogQuery(cluster.tenant, settings.name(), "", 0, Map.of(), LOG_LINES);
        try {
            return ControlJson.read(
                            cluster.catalog.nodes.ask(
                                    LogQuery.PATH, ControlJson.write(query), LogQuery.LIMIT_MS),
                            LogPage.class)
                    .lines();
        } catch (final IOException ex) {
            cluster.warn("cannot read the log of a start: " + ex.getMessage());
            return List.of();
        }
    }
}
