package io.berth.node.aeron;

import io.berth.concurrent.BackgroundThread;
import io.berth.node.member.MemberContext;
import io.berth.node.member.NodeOperations;
import io.berth.node.member.NodeStatus;
import io.berth.transport.ClockWatch;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A background thread that stops the node when its election is stuck ({@link ElectionWatch}), so
 * that the supervisor restarts it. It uses the {@link WorkingClock}, because a restart would not
 * help on an overloaded host. The thread also monitors the system clock.
 */
public final class ElectionWatchdog implements AutoCloseable {
    private static final long INTERVAL_MS = 500;
    private static final long JOIN_MS = 5_000;

    private final MemberContext ctx;
    private final ElectionWatch watch;
    private final BackgroundThread thread;

    private ElectionWatchdog(final MemberContext ctx) {
        this.ctx = ctx;
        watch = new ElectionWatch(ctx.configuration().electionLimitNs());
        thread =
                new BackgroundThread(
                        "berth-election-watch-" + ctx.configuration().nodeId(), JOIN_MS, this::run);
    }

    public static ElectionWatchdog startFor(final MemberContext ctx) {
        final ElectionWatchdog watchdog = new ElectionWatchdog(ctx);
        watchdog.thread.start();
        return watchdog;
    }

    private void run() {
        try (NodeOperations operations = NodeOperations.open(ctx.configuration().aeronDir())) {
            final ClockWatch machineClock = new ClockWatch();
            final WorkingClock clock = new WorkingClock(System.nanoTime(), processorNs());
            long nowNs = 0;
            while (!thread.pause(INTERVAL_MS)) {
                machineClock.look(ctx.log());
                final NodeStatus status = operations.status();
                if (!status.isSettled()) {
                    // Reading the CPU time is expensive, so do it only during elections.
                    nowNs = clock.advance(System.nanoTime(), processorNs());
                }
                if (watch.isStuck(
                        nowNs, status.electionState(), status.commitPosition(), status.entries())) {
                    ctx.log()
                            .accept(
                                    "the election is stalled in "
                                            + watch.state()
                                            + " at position "
                                            + status.commitPosition()
                                            + " for more than "
                                            + TimeUnit.NANOSECONDS.toSeconds(watch.limitNs())
                                            + " s: this node exits and must be restarted");
                    ctx.terminationHook().run();
                    return;
                }
            }
        }
    }

    private static long processorNs() {
        return ProcessHandle.current()
                .info()
                .totalCpuDuration()
                .map(Duration::toNanos)
                .orElseGet(System::nanoTime);
    }

    @Override
    public void close() {
        thread.close();
    }
}
