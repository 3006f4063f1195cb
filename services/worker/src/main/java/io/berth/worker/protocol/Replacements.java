package io.berth.worker.protocol;

import io.berth.schemas.protocol.RefuseReason;
import io.berth.schemas.protocol.WorkerEventKind;

/**
 * Asks the balancer to replace the sandboxes that have traffic, before this worker drains (rule
 * 64).
 */
final class Replacements {
    private static final long LONGEST_WAIT_NS = 5_000_000_000L;

    /**
     * A sandbox has traffic if it runs a call, or began one within this time, or within the time of
     * its start.
     */
    private static final long RECENT_NS = 250_000_000L;

    /** Requests are spread over rounds, so that the starts do not take all CPU from the calls. */
    private static final long ROUND_NS = 100_000_000L;

    private static final int ROUNDS = 10;

    /** The other worker may lack the code, or a spare process. */
    private static final long MARGIN_NS = 500_000_000L;

    private final Registration registration;
    private final EventSender events;
    private final HeldSandboxes table;
    private final long beginNs;
    private long nextRoundNs;
    private long readyNs;

    Replacements(
            final Registration registration,
            final EventSender events,
            final HeldSandboxes table,
            final long nowNs) {
        this.registration = registration;
        this.events = events;
        this.table = table;
        beginNs = nowNs;
        nextRoundNs = nowNs;
        readyNs = nowNs;
    }

    /** Sends the requests that are due, and returns whether the worker should continue to serve. */
    boolean poll(final long nowNs) {
        if (!registration.isLevelKnown()
                || !registration.expectsLeader(nowNs)
                || nowNs - beginNs >= Math.min(LONGEST_WAIT_NS, registration.settings.drainNs())) {
            return false;
        }
        if (nowNs - nextRoundNs < 0) {
            return true;
        }
        nextRoundNs = nowNs + ROUND_NS;
        int withTraffic = 0;
        int requested = 0;
        for (int i = 0; i < table.size(); i++) {
            final Sandbox sandbox = table.at(i);
            if (hasTraffic(sandbox, nowNs)) {
                withTraffic++;
                if (!sandbox.isLeaving && requested * ROUNDS < withTraffic) {
                    requested++;
                    request(sandbox, nowNs);
                }
            }
        }
        return withTraffic > 0 && nowNs - readyNs < 0;
    }

    private static boolean hasTraffic(final Sandbox sandbox, final long nowNs) {
        return sandbox.takesRuns()
                && sandbox.runsBegun > 1
                && (sandbox.running > 0
                        || nowNs - sandbox.lastBegunNs < Math.max(RECENT_NS, sandbox.startNs));
    }

    private void request(final Sandbox sandbox, final long nowNs) {
        sandbox.isLeaving = true;
        events.add(WorkerEventKind.LEAVING, sandbox.id, 0, 0, 0, RefuseReason.NONE);
        readyNs = nowNs + Math.max(readyNs - nowNs, 2 * sandbox.startNs + MARGIN_NS);
    }
}
