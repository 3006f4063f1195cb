package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

/** Links pools to their teams, and counts the slots and tickets of teams (rule 77). */
public final class PoolIndex {
    private final PlacementState state;
    private final TeamTable teams;
    private final BorrowerTable borrowers;
    private final IndexList ofDeployment;

    PoolIndex(final PlacementState state) {
        this.state = state;
        teams = state.teams;
        borrowers = state.borrowers;
        ofDeployment =
                new IndexList(
                        state.deployments,
                        DeploymentTable.TEAM_HEAD,
                        DeploymentTable.TEAM_TAIL,
                        teams,
                        TeamTable.PREVIOUS,
                        TeamTable.NEXT);
    }

    public boolean isPool(final int function) {
        return has(function, DeploymentTable.IS_POOL);
    }

    public boolean modelsDiffer(final int function) {
        return has(function, DeploymentTable.MODELS_DIFFER);
    }

    /** Returns whether a request must name a team or a model, which only a front end's can. */
    public boolean isShared(final int function) {
        return modelsDiffer(function) || firstTeam(function) != NONE;
    }

    private boolean has(final int function, final IntColumn flag) {
        final int row = state.functions.get(function, FunctionTable.DEPLOYMENT);
        return row != NONE && state.deployments.get(row, flag) == 1;
    }

    /** Returns the function's oldest team, or -1. */
    public int firstTeam(final int function) {
        final int row = state.functions.get(function, FunctionTable.DEPLOYMENT);
        return row == NONE ? NONE : ofDeployment.first(row);
    }

    public int nextTeam(final int team) {
        return ofDeployment.next(team);
    }

    /** Returns the function's team of this name, or -1. */
    public int findTeam(final int function, final String name) {
        int team = firstTeam(function);
        while (team != NONE && !teams.get(team, TeamTable.NAME).equals(name)) {
            team = nextTeam(team);
        }
        return team;
    }

    /** Creates a team with the weight 1. The table must not be full. */
    public int addTeam(final int function, final String name) {
        final int team = teams.allocate();
        teams.set(team, TeamTable.NAME, name);
        teams.set(team, TeamTable.WEIGHT, 1);
        ofDeployment.addLast(state.versions.deployment(function), team);
        relink(function, name, team);
        return team;
    }

    /** Frees a team. Its borrowers keep their slots, and belong to the next team of that name. */
    public void removeTeam(final int function, final int team) {
        relink(function, teams.get(team, TeamTable.NAME), NONE);
        ofDeployment.remove(state.versions.deployment(function), team);
        teams.free(team);
    }

    private void relink(final int function, final String name, final int team) {
        for (int one = state.lending.first(function); one != NONE; one = state.lending.next(one)) {
            if (borrowers.get(one, BorrowerTable.TEAM_NAME).equals(name)) {
                borrowers.set(one, BorrowerTable.TEAM, team);
                join(one);
            }
        }
    }

    private void join(final int borrower) {
        final int team = borrowers.get(borrower, BorrowerTable.TEAM);
        if (team != NONE) {
            teams.add(team, TeamTable.HELD, borrowers.get(borrower, BorrowerTable.HELD));
            teams.add(team, TeamTable.TICKETS, borrowers.get(borrower, BorrowerTable.TICKETS));
        }
    }

    /** Counts slots of the borrower as granted, or as returned if {@code slots} is negative. */
    public void countHeld(final int borrower, final int slots) {
        final int team = borrowers.get(borrower, BorrowerTable.TEAM);
        if (team != NONE) {
            teams.settle(team, state.nowNs());
            teams.add(team, TeamTable.HELD, slots);
        }
    }

    /** Counts a ticket of the borrower that enters ({@code by} is 1) or leaves (-1) the queue. */
    public void countTicket(final int borrower, final int by) {
        borrowers.add(borrower, BorrowerTable.TICKETS, by);
        final int team = borrowers.get(borrower, BorrowerTable.TEAM);
        if (team != NONE) {
            teams.add(team, TeamTable.TICKETS, by);
        }
    }

    /** Counts again after a snapshot load. Returns false if the records are inconsistent. */
    boolean rebuild() {
        for (int one = 0; one < borrowers.highWater(); one++) {
            if (borrowers.isLive(one)) {
                final int team = borrowers.get(one, BorrowerTable.TEAM);
                if (team != NONE && !teams.isLive(team)) {
                    return false;
                }
                join(one);
            }
        }
        return true;
    }

    /** Part of {@link StateInvariants}. */
    void check() {
        final int[] held = new int[teams.highWater()];
        final int[] tickets = new int[teams.highWater()];
        for (int one = 0; one < borrowers.highWater(); one++) {
            if (borrowers.isLive(one)) {
                final int team =
                        findTeam(
                                borrowers.get(one, BorrowerTable.FUNCTION),
                                borrowers.get(one, BorrowerTable.TEAM_NAME));
                StateInvariants.equal("team of borrower", borrowers, one, BorrowerTable.TEAM, team);
                if (team != NONE) {
                    held[team] += borrowers.get(one, BorrowerTable.HELD);
                    tickets[team] += borrowers.get(one, BorrowerTable.TICKETS);
                }
            }
        }
        int listed = 0;
        for (int function = 0; function < state.functions.highWater(); function++) {
            for (int team = state.functions.isLive(function) ? firstTeam(function) : NONE;
                    team != NONE;
                    team = nextTeam(team)) {
                StateInvariants.equal("slots of team", teams, team, TeamTable.HELD, held[team]);
                StateInvariants.equal(
                        "tickets of team", teams, team, TeamTable.TICKETS, tickets[team]);
                listed++;
            }
        }
        StateInvariants.equal("listed teams", 0, teams.size(), listed);
    }
}
