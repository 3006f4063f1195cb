package io.berth.simulation;

import io.berth.node.group.ExitRule;
import io.berth.node.group.ExitRule.End;
import io.berth.simulation.model.SimulationRandom;

/**
 * Runs the real {@link ExitRule} against a member that exits, starts again, freezes and closes
 * connections, over a network that is cut and resets them. Time passes in steps of 1 ms.
 */
public final class ExitSimulation {
    private static final int DURATION_MS = 300_000;
    private static final int CONNECT_MS = 1_000;
    private static final int SILENCE_MS = 15_000;

    /** A running member closes a silent connection after this time. */
    private static final int IDLE_MS = 10_000;

    private static final int NOTICE_MS = 10;
    private static final int MOST_ATTEMPTS_A_SECOND = 30;
    private static final int NEVER = Integer.MAX_VALUE;

    private final ExitRule rule = new ExitRule();
    private final SimulationRandom random;
    private Member member = Member.RUNS;
    private int nowMs;
    private int portClosesMs;
    private int cutUntilMs;
    private long attemptMs;
    private boolean isConnected;
    private boolean isClosed;
    private int attemptsThisSecond;
    private boolean isReported;
    private int reportDueMs = NEVER;
    private int reports;

    private enum Member {
        RUNS,
        FROZEN,
        CLOSES_ALL,
        ENDED
    }

    private ExitSimulation(final long seed) {
        random = new SimulationRandom(seed);
    }

    /** Returns the number of reported exits, or throws an {@link AssertionError}. */
    public static int run(final long seed) {
        final ExitSimulation simulation = new ExitSimulation(seed);
        while (simulation.nowMs++ < DURATION_MS) {
            simulation.injectFault();
            simulation.watch();
        }
        return simulation.reports;
    }

    private void injectFault() {
        if (reportDueMs != NEVER) {
            return;
        }
        switch (random.below(12_000)) {
            case 0 -> exit();
            case 1, 2, 3 -> member = Member.RUNS;
            case 4 -> member = member == Member.ENDED ? member : Member.FROZEN;
            case 5 -> member = member == Member.ENDED ? member : Member.CLOSES_ALL;
            case 6 -> cutUntilMs = nowMs + random.below(random.perMille(100) ? 20_000 : 2_000);
            case 7, 8 -> isClosed = isConnected;
            default -> {}
        }
    }

    private void exit() {
        if (member == Member.ENDED) {
            return;
        }
        member = Member.ENDED;
        isReported = false;
        portClosesMs = nowMs + random.below(4);
        if (isConnected && !isClosed && !isCut() && nowMs - attemptMs > CONNECT_MS) {
            reportDueMs = nowMs + NOTICE_MS;
        }
        isClosed |= isConnected && !isCut();
    }

    private boolean isCut() {
        return nowMs < cutUntilMs;
    }

    private void watch() {
        check(nowMs < reportDueMs, "an exit is not noticed");
        attemptsThisSecond = nowMs % 1_000 == 0 ? 0 : attemptsThisSecond;
        final long ageMs = nowMs - attemptMs;
        if (isConnected) {
            if (isClosed || !isCut() && member == Member.RUNS && ageMs >= IDLE_MS) {
                end(End.CLOSED);
            } else if (ageMs >= SILENCE_MS) {
                end(End.UNKNOWN);
            }
        } else if (isCut()) {
            if (ageMs >= CONNECT_MS) {
                end(End.UNKNOWN);
            }
        } else if (ageMs >= 0) {
            if (member == Member.ENDED && nowMs >= portClosesMs) {
                end(End.REFUSED);
            } else {
                isConnected = true;
                isClosed = member == Member.ENDED || member == Member.CLOSES_ALL;
            }
        }
    }

    private void end(final End end) {
        check(++attemptsThisSecond <= MOST_ATTEMPTS_A_SECOND, "a port is flooded");
        if (rule.onEnd(end, isConnected ? nowMs - attemptMs : -1)) {
            check(member == Member.ENDED, "a living member is reported");
            check(!isReported, "an exit is reported twice");
            isReported = true;
            reportDueMs = NEVER;
            reports++;
        }
        isConnected = false;
        isClosed = false;
        attemptMs = nowMs + rule.pauseMs();
    }

    private void check(final boolean holds, final String violation) {
        if (!holds) {
            throw new AssertionError(violation + " at " + nowMs + " ms");
        }
    }
}
