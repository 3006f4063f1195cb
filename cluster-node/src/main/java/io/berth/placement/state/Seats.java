package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.schemas.protocol.SandboxKind;
import io.berth.wire.ServerLimits;
import org.agrona.collections.Int2IntHashMap;

/**
 * Links functions, their servers and the servers' sandboxes. A <i>seat</i> is a sandbox that stands
 * for one slot of a server (rule 72).
 */
public final class Seats {
    private final PlacementState state;
    private final ServerTable servers;
    private final IndexList ofDeployment;

    /** Maps a seat to its server and number. The rows of sandboxes have no room for them. */
    private final Int2IntHashMap places = new Int2IntHashMap(NONE);

    Seats(final PlacementState state) {
        this.state = state;
        servers = state.servers;
        ofDeployment =
                new IndexList(
                        state.deployments,
                        DeploymentTable.SERVER_HEAD,
                        DeploymentTable.SERVER_TAIL,
                        servers,
                        ServerTable.PREVIOUS,
                        ServerTable.NEXT);
    }

    /** Returns the function's oldest server, or -1. */
    public int firstServer(final int function) {
        final int row = state.functions.get(function, FunctionTable.DEPLOYMENT);
        return row == NONE ? NONE : ofDeployment.first(row);
    }

    public int nextServer(final int server) {
        return ofDeployment.next(server);
    }

    /** Creates a server without slots. The table must not be full. */
    public int addServer(final int function, final String address) {
        final int server = servers.allocate();
        servers.set(server, ServerTable.FUNCTION, function);
        servers.set(server, ServerTable.ADDRESS, address);
        ofDeployment.addLast(state.versions.deployment(function), server);
        return server;
    }

    /** Frees a server that has no seat. */
    public void removeServer(final int server) {
        ofDeployment.remove(
                state.versions.deployment(servers.get(server, ServerTable.FUNCTION)), server);
        servers.free(server);
    }

    public boolean isSeat(final int sandbox) {
        return !places.isEmpty() && places.containsKey(sandbox);
    }

    /** Returns the server of a seat. */
    public int serverOf(final int sandbox) {
        return places.get(sandbox) / ServerLimits.SEATS;
    }

    /** Returns whether the sandbox is a seat of a server that runs outside its worker. */
    public boolean isForwarded(final int sandbox) {
        return isSeat(sandbox) && servers.get(serverOf(sandbox), ServerTable.OFFERED) == 0;
    }

    /**
     * Returns whether the server has only the seats that it needs, instead of one for each slot.
     */
    public boolean isOnDemand(final int server) {
        return servers.get(server, ServerTable.OFFERED) == 0
                && state.level.isAtLeast(ServerLimits.POOL_LEVEL);
    }

    /** Returns the seat with this number, or -1. */
    public int at(final int server, final int number) {
        return servers.get(server, ServerTable.SEATS[number]) - 1;
    }

    /** Makes a new sandbox a seat. This must precede all counting of the sandbox. */
    public void add(final int server, final int number, final int sandbox) {
        servers.set(server, ServerTable.SEATS[number], sandbox + 1);
        servers.add(server, ServerTable.SEATED, 1);
        places.put(sandbox, server * ServerLimits.SEATS + number);
    }

    public void remove(final int sandbox) {
        final int server = serverOf(sandbox);
        servers.set(server, ServerTable.SEATS[places.remove(sandbox) % ServerLimits.SEATS], 0);
        servers.add(server, ServerTable.SEATED, -1);
    }

    /** Counts a seat that enters ({@code by} is 1) or leaves (-1) a state. */
    public void count(final int sandbox, final int sandboxState, final int by) {
        final IntColumn counter = counterOf(sandboxState);
        if (counter != null) {
            servers.add(serverOf(sandbox), counter, by);
        }
    }

    private static IntColumn counterOf(final int sandboxState) {
        if (sandboxState == SandboxTable.STARTING) {
            return ServerTable.STARTING;
        }
        if (sandboxState == SandboxTable.IDLE) {
            return ServerTable.IDLE;
        }
        return sandboxState == SandboxTable.BUSY ? ServerTable.BUSY : null;
    }

    /** Rebuilds the index after a snapshot load. Returns false if the records are inconsistent. */
    boolean rebuild() {
        for (int server = 0; server < servers.highWater(); server++) {
            if (servers.isLive(server) && !restore(server)) {
                return false;
            }
        }
        return true;
    }

    private boolean restore(final int server) {
        final int function = servers.get(server, ServerTable.FUNCTION);
        for (int number = 0; number < ServerLimits.SEATS; number++) {
            final int sandbox = at(server, number);
            if (sandbox != NONE) {
                if (isSeat(sandbox) || !isOf(sandbox, function)) {
                    return false;
                }
                add(server, number, sandbox);
                count(sandbox, state.sandboxes.get(sandbox, SandboxTable.STATE), 1);
            }
        }
        return state.functions.isLive(function);
    }

    private boolean isOf(final int sandbox, final int function) {
        return state.sandboxes.isLive(sandbox)
                && state.sandboxes.get(sandbox, SandboxTable.FUNCTION) == function;
    }

    /** Part of {@link StateInvariants}. */
    void check() {
        int listed = 0;
        for (int function = 0; function < state.functions.highWater(); function++) {
            if (state.functions.isLive(function)) {
                int seats = 0;
                for (int one = firstServer(function); one != NONE; one = nextServer(one)) {
                    seats += check(one, function);
                    listed++;
                }
                final boolean hasServers =
                        state.functions.get(function, FunctionTable.KIND)
                                == SandboxKind.SERVER.value();
                StateInvariants.equal(
                        "seats of function",
                        function,
                        hasServers ? state.functions.get(function, FunctionTable.SANDBOXES) : 0,
                        seats);
            }
        }
        StateInvariants.equal("listed servers", 0, servers.size(), listed);
    }

    private int check(final int server, final int function) {
        final int[] byState = new int[SandboxTable.STUCK + 1];
        int seats = 0;
        for (int number = 0; number < ServerLimits.SEATS; number++) {
            final int sandbox = at(server, number);
            if (sandbox != NONE) {
                StateInvariants.holds(
                        isOf(sandbox, function) && serverOf(sandbox) == server,
                        "a seat belongs to another server",
                        sandbox);
                byState[state.sandboxes.get(sandbox, SandboxTable.STATE)]++;
                seats++;
            }
        }
        StateInvariants.equal("seats of server", servers, server, ServerTable.SEATED, seats);
        for (int one = SandboxTable.STARTING; one <= SandboxTable.BUSY; one++) {
            StateInvariants.equal("count of seats", servers, server, counterOf(one), byState[one]);
        }
        final int fewest = isOnDemand(server) ? 1 : servers.slots(server);
        final int wanted = servers.isWanted(server) ? fewest : 0;
        StateInvariants.holds(
                seats >= wanted
                        || (servers.get(server, ServerTable.DUE) == 1 || servers.isResting(server))
                                && state.deadlines.isSet(DeadlineQueue.FUNCTION, function),
                "a server lacks seats, and no timer will start them",
                server);
        return seats;
    }
}
