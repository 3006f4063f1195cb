package io.berth.ops.local;

import io.berth.errors.Failure;
import java.nio.file.Files;
import java.time.Duration;
import java.util.function.Consumer;

/** A {@link Supervisor}'s state for one process. One thread steps it; others read the counts. */
final class SupervisedProcess {
    /** The exit code for an invalid configuration, which a restart would not fix. */
    static final int CONFIGURATION = 2;

    private static final long CHECK_INTERVAL_NS = 1_000_000_000L;

    private final LocalProcess process;
    private final Consumer<LocalProcess> starter;
    private final Consumer<String> events;
    private final SupervisorLimits limits;
    private volatile State state = State.UNKNOWN;
    private ProcessIdentity seen;
    private long seenNs;
    private long workedNs;
    private long checkedNs;
    private long heartbeatMs;
    private long dueNs;
    private int endsInARow;
    private volatile int restarts;
    private volatile boolean gaveUp;

    private enum State {
        /** The process has never been seen running. */
        UNKNOWN,
        RUNNING,
        /** The process has exited and is waiting for its restart. */
        ENDED,
        /** The process stays down until something else starts it. */
        DOWN
    }

    SupervisedProcess(
            final LocalProcess process,
            final Consumer<LocalProcess> starter,
            final Consumer<String> events,
            final SupervisorLimits limits) {
        this.process = process;
        this.starter = starter;
        this.events = events;
        this.limits = limits;
        seen = process.identity().filter(identity -> !identity.isAlive()).orElse(null);
    }

    LocalProcess process() {
        return process;
    }

    int restarts() {
        return restarts;
    }

    /** Returns whether restarts were abandoned because the configuration is invalid. */
    boolean gaveUp() {
        return gaveUp;
    }

    /** Returns whether the process is running or will be restarted. */
    boolean isWatched() {
        return state == State.RUNNING || state == State.ENDED;
    }

    /** Polls the process once, and restarts or kills it if that is due. */
    void step(final long nowNs) {
        final ProcessIdentity last = process.identity().orElse(null);
        if (last != null && last.isAlive()) {
            whileRunning(last, nowNs);
            return;
        }
        if (last != null && !last.equals(seen)) {
            // The process started and exited since the last poll.
            takeUp(last, nowNs);
        }
        if (state == State.RUNNING) {
            afterEnd(nowNs);
        } else if (state == State.ENDED && nowNs - dueNs >= 0) {
            restart(nowNs);
        }
    }

    private void whileRunning(final ProcessIdentity running, final long nowNs) {
        if (state != State.RUNNING || !running.equals(seen)) {
            takeUp(running, nowNs);
        }
        if (nowNs - checkedNs < CHECK_INTERVAL_NS) {
            return;
        }
        checkedNs = nowNs;
        if (running.isStopped() || works()) {
            workedNs = nowNs;
        } else if (nowNs - workedNs > limits.hang().toNanos()) {
            events.accept(
                    "%s is alive but has made no progress for %s s: killed with SIGKILL"
                            .formatted(process.name(), limits.hang().toSeconds()));
            process.signal(Signal.KILL);
            workedNs = nowNs;
        }
    }

    private void takeUp(final ProcessIdentity running, final long nowNs) {
        seen = running;
        seenNs = nowNs;
        workedNs = nowNs;
        checkedNs = nowNs;
        state = State.RUNNING;
        gaveUp = false;
    }

    /**
     * Returns whether the process makes progress: its agent has counters and its media driver's
     * heartbeat has changed. The heartbeat uses the driver's clock, so only a change counts.
     */
    private boolean works() {
        if (process.name().startsWith(LocalFrontEnds.PREFIX)) {
            return LocalFrontEnds.answers(process, "/live");
        }
        final CounterFile counters = CounterFile.read(process).orElse(null);
        final long formerHeartbeatMs = heartbeatMs;
        heartbeatMs = counters == null ? 0 : counters.heartbeatMs();
        return counters != null && heartbeatMs != formerHeartbeatMs && counters.hasPartAtWork();
    }

    private void afterEnd(final long nowNs) {
        final int code = process.exitCodeOf(seen).orElse(-1);
        if (isUnwanted()) {
            state = State.DOWN;
        } else if (process.isRunning()) {
            return; // Another command has restarted it since this poll began.
        } else if (code == CONFIGURATION) {
            giveUp();
        } else {
            endsInARow = nowNs - seenNs >= limits.steady().toNanos() ? 1 : endsInARow + 1;
            final Duration delay = limits.delay(endsInARow);
            dueNs = nowNs + delay.toNanos();
            state = State.ENDED;
            events.accept(
                    "%s exited%s, restarting in %s ms; its last log line: %s"
                            .formatted(
                                    process.name(),
                                    code < 0 ? "" : " with code " + code,
                                    delay.toMillis(),
                                    process.lastLogLine()));
        }
    }

    /** A deletion of the cluster also removes the file that marks a deliberate stop. */
    private boolean isUnwanted() {
        return process.isMeantToBeDown() || !Files.isDirectory(process.directory());
    }

    private void giveUp() {
        events.accept(
                process.name()
                        + " is not restarted because its configuration is invalid: "
                        + process.lastLogLine());
        state = State.DOWN;
        gaveUp = true;
    }

    private void restart(final long nowNs) {
        if (isUnwanted()) {
            state = State.DOWN;
            return;
        }
        // Schedule the next attempt first, in case this start fails.
        endsInARow++;
        dueNs = nowNs + limits.delay(endsInARow).toNanos();
        try {
            starter.accept(process);
        } catch (final Failure ex) {
            if (process.exitCode().orElse(-1) == CONFIGURATION) {
                giveUp();
                return;
            }
            throw ex;
        }
        endsInARow--;
        restarts++;
        if (process.isMeantToBeDown()) {
            // The command that stops it has looked before the new process existed.
            process.signal(Signal.TERM);
        }

        // Track the process now, so that an exit before the next poll is handled too.
        process.identity().ifPresent(started -> takeUp(started, nowNs));
    }
}
