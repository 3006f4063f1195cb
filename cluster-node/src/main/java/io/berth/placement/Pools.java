package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.message.ServerRequests.ApplyPool;
import io.berth.placement.state.DeploymentTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.Seats;
import io.berth.placement.state.ServerTable;
import io.berth.placement.state.TeamTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.PassThrough;
import io.berth.wire.PoolSettings;
import io.berth.wire.ServerLimits;
import java.util.List;

/**
 * Gives a function all its servers and teams in one log entry, and a name its addresses (rule 77).
 */
public final class Pools {
    private static final int SETTINGS_BYTES =
            ServerLimits.CHECK_BYTES + 1 + ServerLimits.OPTIONS_BYTES;

    private final PlacementCore core;
    private final PlacementState state;
    private final ServerTable servers;
    private final Seats seats;

    Pools(final PlacementCore core) {
        this.core = core;
        state = core.state;
        servers = state.servers;
        seats = state.seats;
    }

    /** Applies all of an operator's command or nothing, and returns why it is rejected, or NONE. */
    public RejectReason apply(final ApplyPool request) {
        final int function = core.functionService.find(request.tenant(), request.name());
        if (function == NONE) {
            return core.operators.reasonOf(function);
        }
        final PoolSettings pool = request.pool();
        RejectReason reason = whyNot(function, pool);
        if (reason == RejectReason.NONE) {
            reason =
                    core.operators.whyNotReplace(
                            request.tenant(), request.expected(), request.document());
        }
        if (reason == RejectReason.NONE) {
            reason = core.functionService.put(settingsOf(function, pool));
        }
        if (reason != RejectReason.NONE) {
            return reason;
        }
        state.tenants.setDocument(
                state.functions.get(function, FunctionTable.TENANT), request.document());
        state.deployments.set(state.versions.deployment(function), DeploymentTable.IS_POOL, 1);
        replaceTeams(function, pool.teams());
        replaceServers(function, pool.servers());
        core.scheduler.mark(function);
        return RejectReason.NONE;
    }

    private RejectReason whyNot(final int function, final PoolSettings pool) {
        if (!core.servers.hasPoolQueue(function)
                || !state.functions.get(function, FunctionTable.CODE).equals(PassThrough.CODE)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        int newServers = 0;
        for (final PoolSettings.Server one : pool.servers()) {
            if (!isValid(one) || countServers(pool.servers(), one.address()) > 1) {
                return RejectReason.INVALID_ARGUMENT;
            }
            newServers += core.servers.find(function, one.address()) == NONE ? 1 : 0;
        }
        int newTeams = 0;
        for (final PoolSettings.Team one : pool.teams()) {
            if (!isValid(one)) {
                return RejectReason.INVALID_ARGUMENT;
            }
            newTeams += state.pools.findTeam(function, one.name()) == NONE ? 1 : 0;
        }
        if (core.servers.count(function) + newServers > ServerLimits.PER_FUNCTION
                || servers.size() + newServers > servers.capacity()) {
            return RejectReason.TOO_MANY_SANDBOXES;
        }
        return state.teams.size() + newTeams > state.teams.capacity()
                ? RejectReason.TOO_MANY_TENANTS
                : RejectReason.NONE;
    }

    private static int countServers(final List<PoolSettings.Server> list, final String address) {
        int count = 0;
        for (final PoolSettings.Server one : list) {
            count += one.address().equals(address) ? 1 : 0;
        }
        return count;
    }

    private static boolean hasTeam(final List<PoolSettings.Team> list, final String name) {
        for (final PoolSettings.Team one : list) {
            if (one.name().equals(name)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isValid(final PoolSettings.Server server) {
        return Servers.isAddress(server.address())
                && Limits.utf8Length(server.check()) <= SETTINGS_BYTES
                && Limits.utf8Length(server.models()) <= ServerLimits.MODELS_BYTES
                && Limits.isIn(server.slots(), 1, ServerLimits.SLOTS)
                && Limits.isIn(server.weight(), 1, ServerLimits.WEIGHT);
    }

    private static boolean isValid(final PoolSettings.Team team) {
        return Limits.isName(team.name(), ServerLimits.TEAM_NAME_BYTES)
                && team.slots() >= 0
                && Limits.isIn(team.weight(), 1, ServerLimits.WEIGHT)
                && Limits.isIn(team.priority(), 0, PlacementState.PRIORITIES - 1);
    }

    private PlacementCommands.FunctionSettings settingsOf(
            final int function, final PoolSettings pool) {
        final PlacementCommands.FunctionSettings now = core.functionService.settings(function);
        return new PlacementCommands.FunctionSettings(
                now.tenant(),
                now.name(),
                now.kind(),
                now.code(),
                pool.timeoutNs(),
                now.keepAliveNs(),
                now.expectedStartUpNs(),
                now.memoryMb(),
                pool.reservedConcurrency(),
                pool.maxQueued(),
                now.provisionedConcurrency(),
                now.scaleUpSize(),
                now.labels());
    }

    void replaceTeams(final int function, final List<PoolSettings.Team> wanted) {
        for (int team = state.pools.firstTeam(function); team != NONE; ) {
            final int next = state.pools.nextTeam(team);
            final String name = state.teams.get(team, TeamTable.NAME);
            if (!hasTeam(wanted, name)) {
                state.pools.removeTeam(function, team);
            }
            team = next;
        }
        for (final PoolSettings.Team one : wanted) {
            final int known = state.pools.findTeam(function, one.name());
            final int team = known == NONE ? state.pools.addTeam(function, one.name()) : known;
            state.teams.settle(team, state.nowNs());
            state.teams.set(team, TeamTable.SLOTS, one.slots());
            state.teams.set(team, TeamTable.WEIGHT, one.weight());
            state.teams.set(team, TeamTable.PRIORITY, one.priority());
        }
    }

    private void replaceServers(final int function, final List<PoolSettings.Server> wanted) {
        for (final PoolSettings.Server one : wanted) {
            put(function, one, one.isName() ? one.address() : "");
        }
        for (int server = seats.firstServer(function);
                server != NONE;
                server = seats.nextServer(server)) {
            final String address = servers.get(server, ServerTable.ADDRESS);
            if (servers.get(server, ServerTable.DETACHED) == 0
                    && countServers(wanted, address) == 0) {
                followName(function, server);
            }
        }
        compareModels(function);
    }

    /** Gives a server the settings of the name that it is an address of, or else detaches it. */
    private void followName(final int function, final int server) {
        final int name = core.servers.find(function, servers.get(server, ServerTable.DNS_NAME));
        if (name == server
                || attachAddress(function, servers.get(server, ServerTable.ADDRESS), name)
                        != RejectReason.NONE) {
            core.servers.detach(server);
        }
    }

    /** Creates or changes a server that is an address of a name, which may be -1. */
    RejectReason attachAddress(final int function, final String address, final int name) {
        if (name == NONE || !servers.isName(name) || servers.get(name, ServerTable.DETACHED) == 1) {
            return RejectReason.NO_SERVER;
        }
        final String url = servers.get(name, ServerTable.ADDRESS);
        final PoolSettings.Server server =
                new PoolSettings.Server(
                        address,
                        servers.get(name, ServerTable.CHECK) + " name=" + url,
                        servers.slots(name),
                        servers.weight(name),
                        servers.get(name, ServerTable.MODELS),
                        false);
        final int known = core.servers.find(function, address);
        if (!isValid(server) || known != NONE && servers.isName(known)) {
            return RejectReason.INVALID_ARGUMENT;
        }
        return put(function, server, url);
    }

    private RejectReason put(
            final int function, final PoolSettings.Server wanted, final String name) {
        final int known = core.servers.find(function, wanted.address());
        final boolean wasName = known != NONE && servers.isName(known);
        final RejectReason reason = core.servers.put(function, wanted.address(), wanted.slots(), 0);
        if (reason != RejectReason.NONE) {
            return reason;
        }
        final int server = core.servers.find(function, wanted.address());
        final boolean isChanged =
                servers.weight(server) != wanted.weight()
                        || !servers.get(server, ServerTable.MODELS).equals(wanted.models());
        servers.set(server, ServerTable.WEIGHT, wanted.weight());
        servers.set(server, ServerTable.MODELS, wanted.models());
        servers.set(server, ServerTable.DNS_NAME, name);
        if (wasName || wanted.isName()) {
            servers.set(server, ServerTable.DRAINED, wanted.isName() ? 1 : 0);
        }
        core.servers.setCheck(server, wanted.check());
        core.loans.follow(server, isChanged);
        core.servers.review(server);
        return RejectReason.NONE;
    }

    /** Call this whenever a server was attached or detached. */
    void compareModels(final int function) {
        String models = null;
        boolean differ = false;
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            if (servers.get(one, ServerTable.DETACHED) == 0) {
                differ |= models != null && !models.equals(servers.get(one, ServerTable.MODELS));
                models = servers.get(one, ServerTable.MODELS);
            }
        }
        state.deployments.set(
                state.versions.deployment(function), DeploymentTable.MODELS_DIFFER, differ ? 1 : 0);
        if (state.pools.isShared(function)) {
            core.recalls.endUnwanted(function);
        }
    }
}
