package io.berth.placement.view;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.PlacementCore;
import io.berth.placement.state.BorrowerTable;
import io.berth.placement.state.DeploymentTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.ServerTable;
import io.berth.placement.state.TeamTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.PoolSettings;
import io.berth.wire.WaitWords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Copies the teams and queues of pools out of the state. Runs on the state machine's thread. */
public final class PoolView {
    private static final long NS_PER_MS = 1_000_000;

    private final PlacementCore core;
    private final PlacementState state;
    private final BorrowerTable borrowers;
    private final ServerView servers;

    PoolView(final PlacementCore core, final ServerView servers) {
        this.core = core;
        this.servers = servers;
        state = core.state;
        borrowers = state.borrowers;
    }

    /**
     * Returns the functions that are pools or have borrowers. The parameters are those of {@link
     * ServerView#list}.
     */
    public List<PoolStatus> list(
            final String tenant, final String name, final boolean isForOperator) {
        final List<PoolStatus> found = new ArrayList<>();
        for (int row = 0; row < state.deployments.highWater(); row++) {
            final int function =
                    state.deployments.isLive(row)
                            ? state.deployments.get(row, DeploymentTable.FUNCTION)
                            : NONE;
            if (function != NONE
                    && (state.pools.isPool(function) || state.lending.first(function) != NONE)
                    && state.functions.get(function, FunctionTable.DELETED) == 0
                    && servers.isNamed(function, tenant, name)) {
                found.add(statusOf(function, isForOperator));
            }
        }
        found.sort(Comparator.comparing(PoolStatus::tenant).thenComparing(PoolStatus::function));
        return found;
    }

    private PoolStatus statusOf(final int function, final boolean isForOperator) {
        final Map<String, PoolStatus.Lane> lanes = new TreeMap<>();
        int stranded = 0;
        for (int one = state.lending.first(function); one != NONE; one = state.lending.next(one)) {
            final PoolStatus.Lane lane = laneOf(one, function);
            if (lane.held() + lane.waiting() > 0) {
                lanes.merge(lane.team() + ' ' + lane.model(), lane, PoolStatus.Lane::plus);
            }
            stranded += core.borrowers.isSilent(one) ? lane.held() : 0;
        }
        return new PoolStatus(
                servers.tenantOf(function),
                state.functions.get(function, FunctionTable.NAME),
                state.pools.isPool(function),
                servers.namesOf(function, isForOperator),
                teamsOf(function),
                List.copyOf(lanes.values()),
                stranded);
    }

    private List<PoolStatus.Team> teamsOf(final int function) {
        final TeamTable teams = state.teams;
        final List<PoolStatus.Team> found = new ArrayList<>();
        for (int one = state.pools.firstTeam(function);
                one != NONE;
                one = state.pools.nextTeam(one)) {
            found.add(
                    new PoolStatus.Team(
                            new PoolSettings.Team(
                                    teams.get(one, TeamTable.NAME),
                                    teams.get(one, TeamTable.SLOTS),
                                    teams.get(one, TeamTable.WEIGHT),
                                    teams.get(one, TeamTable.PRIORITY)),
                            teams.get(one, TeamTable.HELD),
                            teams.get(one, TeamTable.TICKETS)));
        }
        found.sort(Comparator.comparing(one -> one.settings().name()));
        return found;
    }

    private PoolStatus.Lane laneOf(final int borrower, final int function) {
        final int ticket = state.lending.tickets.first(borrower);
        final String model = borrowers.get(borrower, BorrowerTable.MODEL);
        final RejectReason cause =
                ticket == NONE ? RejectReason.NONE : core.poolQueue.causeOf(borrower);
        return new PoolStatus.Lane(
                borrowers.get(borrower, BorrowerTable.TEAM_NAME),
                model,
                borrowers.get(borrower, BorrowerTable.HELD),
                borrowers.get(borrower, BorrowerTable.TICKETS),
                ticket == NONE
                        ? 0
                        : (state.nowNs()
                                        - state.invocations.get(
                                                ticket, InvocationTable.QUEUED_AT_NS))
                                / NS_PER_MS,
                cause,
                cause == RejectReason.NO_SERVER
                        ? whyNoServer(function, model)
                        : WaitWords.of(cause));
    }

    private String whyNoServer(final int function, final String model) {
        int free = -1;
        for (int one = state.seats.firstServer(function);
                one != NONE;
                one = state.seats.nextServer(one)) {
            if (state.servers.isServing(one) && state.servers.hasModel(one, model)) {
                free =
                        Math.max(
                                free,
                                Math.max(
                                        0,
                                        state.servers.room(one)
                                                + state.servers.get(one, ServerTable.IDLE)));
            }
        }
        if (free < 0) {
            return "no server is healthy";
        }
        return free == 0 ? WaitWords.of(RejectReason.NO_SERVER) : WaitWords.HOME;
    }
}
