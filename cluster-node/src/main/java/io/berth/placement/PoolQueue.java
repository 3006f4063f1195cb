package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.BorrowerIndex;
import io.berth.placement.state.BorrowerTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.TeamTable;
import io.berth.schemas.protocol.RejectReason;

/**
 * Decides whose ticket gets a pool's next slot (rule 77). Among the borrowers that can use a free
 * slot, it is the one with the highest priority, then with the team that has had the least time for
 * its weight, and then with the oldest ticket.
 */
public final class PoolQueue {
    /** After this many slots in a row for higher priorities, a lower one gets the next. */
    private static final int MOST_OVERTAKEN = 16;

    /**
     * How many rounds of all slots a team may be owed, after its limit or its models held it back.
     */
    private static final int MOST_OWED = 8;

    private static final long SHORTEST_RUN_NS = 1_000_000L;

    /** Keeps what a team is owed from overflowing. */
    private static final long LONGEST_RUN_NS = 100_000_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final BorrowerTable borrowers;
    private final BorrowerIndex lending;
    private final TeamTable teams;

    PoolQueue(final PlacementCore core) {
        this.core = core;
        state = core.state;
        borrowers = state.borrowers;
        lending = state.lending;
        teams = state.teams;
    }

    /**
     * Returns whether the function is a pool in which only tickets wait. Calls keep their order.
     */
    boolean decides(final int function) {
        if (!state.pools.isPool(function)) {
            return false;
        }
        int tickets = 0;
        for (int one = lending.first(function); one != NONE; one = lending.next(one)) {
            tickets += borrowers.get(one, BorrowerTable.TICKETS);
        }
        return tickets == state.functions.get(function, FunctionTable.QUEUED);
    }

    /** Returns the ticket that gets the next slot, or -1 if none can use a free one. */
    int next(final int function) {
        int best = NONE;
        for (int one = lending.first(function); one != NONE; one = lending.next(one)) {
            core.steps.takeNodes(1);
            if (isReady(one)
                    && (best == NONE || isBefore(one, best))
                    && core.serverSlots.lendableLoan(one) != NONE) {
                best = one;
            }
        }
        return best == NONE ? NONE : lending.tickets.first(best);
    }

    /** Returns whether the borrower has a ticket that its team's limit does not hold back. */
    boolean isReady(final int borrower) {
        return borrowers.get(borrower, BorrowerTable.TICKETS) > 0 && room(borrower) > 0;
    }

    /** Returns whether the borrower lacks a team or a model that its pool requires. */
    boolean isStranger(final int borrower) {
        return teamOf(borrower) == NONE && state.pools.firstTeam(functionOf(borrower)) != NONE
                || borrowers.get(borrower, BorrowerTable.MODEL).isEmpty()
                        && state.pools.modelsDiffer(functionOf(borrower));
    }

    /** Returns how many more slots the borrower's team may take, or by how many it has too many. */
    int room(final int borrower) {
        if (isStranger(borrower)) {
            return -borrowers.get(borrower, BorrowerTable.HELD);
        }
        return teamOf(borrower) == NONE ? Integer.MAX_VALUE : teams.room(teamOf(borrower));
    }

    private boolean isBefore(final int borrower, final int other) {
        if (rankOf(borrower) != rankOf(other)) {
            return rankOf(borrower) < rankOf(other);
        }
        final long leadNs =
                teamOf(borrower) == teamOf(other) ? 0 : chargeOf(borrower) - chargeOf(other);
        return leadNs == 0 ? arrivalOf(borrower) < arrivalOf(other) : leadNs < 0;
    }

    private int rankOf(final int borrower) {
        return borrowers.get(borrower, BorrowerTable.OVERTAKEN) == MOST_OVERTAKEN
                ? -1
                : priorityOf(borrower);
    }

    private int priorityOf(final int borrower) {
        return teamOf(borrower) == NONE
                ? Invocations.NORMAL_PRIORITY
                : teams.get(teamOf(borrower), TeamTable.PRIORITY);
    }

    /**
     * Charges running requests in advance, or one team would get all slots that are free at once.
     */
    private long chargeOf(final int borrower) {
        return teams.usedNs(teamOf(borrower), state.nowNs() + runNs(functionOf(borrower)));
    }

    private long runNs(final int function) {
        return Math.min(
                LONGEST_RUN_NS,
                Math.max(
                        SHORTEST_RUN_NS,
                        state.functions.get(function, FunctionTable.AVERAGE_RUN_NS)));
    }

    private long arrivalOf(final int borrower) {
        return state.invocations.get(
                lending.tickets.first(borrower), InvocationTable.ARRIVAL_NUMBER);
    }

    /** A team that begins to wait starts level with the others, whatever it has used before. */
    void beforeTicket(final int borrower) {
        final int team = teamOf(borrower);
        if (borrowers.get(borrower, BorrowerTable.TICKETS) == 0) {
            borrowers.set(borrower, BorrowerTable.OVERTAKEN, 0);
        }
        if (team == NONE || teams.get(team, TeamTable.TICKETS) > 0) {
            return;
        }
        final long nowNs = state.nowNs();
        int least = NONE;
        for (int one = state.pools.firstTeam(functionOf(borrower));
                one != NONE;
                one = state.pools.nextTeam(one)) {
            if (teams.get(one, TeamTable.TICKETS) > 0
                    && teams.get(one, TeamTable.PRIORITY) == teams.get(team, TeamTable.PRIORITY)
                    && (least == NONE
                            || teams.usedNs(one, nowNs) - teams.usedNs(least, nowNs) < 0)) {
                least = one;
            }
        }
        teams.setUsedNs(team, least == NONE ? 0 : teams.usedNs(least, nowNs), nowNs);
    }

    /** Notes who else could have used the slot that this borrower is about to get. */
    void beforeGrant(final int borrower, final int server) {
        final int team = teamOf(borrower);
        int runnerUp = NONE;
        for (int one = team == NONE ? NONE : lending.first(functionOf(borrower));
                one != NONE;
                one = lending.next(one)) {
            core.steps.takeNodes(1);
            if (!isReady(one)
                    || !state.servers.hasModel(server, borrowers.get(one, BorrowerTable.MODEL))) {
                continue;
            }
            if (priorityOf(one) > priorityOf(borrower)) {
                borrowers.set(
                        one,
                        BorrowerTable.OVERTAKEN,
                        Math.min(MOST_OVERTAKEN, borrowers.get(one, BorrowerTable.OVERTAKEN) + 1));
            } else if (priorityOf(one) == priorityOf(borrower)) {
                borrowers.set(one, BorrowerTable.OVERTAKEN, 0);
                if (teamOf(one) != team
                        && (runnerUp == NONE || chargeOf(one) - chargeOf(runnerUp) < 0)) {
                    runnerUp = one;
                }
            }
        }
        if (runnerUp != NONE) {
            limitCredit(functionOf(borrower), team, teamOf(runnerUp));
        }
    }

    private void limitCredit(final int function, final int team, final int rival) {
        final long nowNs = state.nowNs();
        final long floorNs =
                teams.usedNs(rival, nowNs)
                        - MOST_OWED
                                * runNs(function)
                                * (state.functions.get(function, FunctionTable.IN_FLIGHT) + 1);
        if (teams.usedNs(team, nowNs) - floorNs < 0) {
            teams.setUsedNs(team, floorNs, nowNs);
        }
    }

    /** Returns the limit that the borrower's tickets wait at, or else NO_SERVER. */
    public RejectReason causeOf(final int borrower) {
        if (isStranger(borrower)) {
            return RejectReason.POOL_IS_SHARED;
        }
        return room(borrower) <= 0
                ? RejectReason.TEAM_CONCURRENCY
                : core.waitReason.causeForObservers(functionOf(borrower));
    }

    private int teamOf(final int borrower) {
        return borrowers.get(borrower, BorrowerTable.TEAM);
    }

    private int functionOf(final int borrower) {
        return borrowers.get(borrower, BorrowerTable.FUNCTION);
    }
}
