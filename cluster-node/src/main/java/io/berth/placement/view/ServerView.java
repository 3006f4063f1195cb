package io.berth.placement.view;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.PlacementCore;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.ServerTable;
import io.berth.placement.state.TenantTable;
import io.berth.placement.state.WorkerTable;
import io.berth.placement.view.ServerStatus.State;
import io.berth.schemas.protocol.WorkerState;
import io.berth.wire.ServerLimits;
import io.berth.wire.StartProblemText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Copies the servers of functions out of the state. It also counts their calls and remembers why
 * each one last failed, which is not replicated state. Runs on the state machine's thread.
 */
public final class ServerView {
    private static final long NS_PER_MS = 1_000_000;
    private static final String SEPARATOR = ": ";

    private final PlacementState state;
    private final ServerTable servers;

    /** By the server's index. */
    private final History[] histories = new History[ServerLimits.PER_CLUSTER];

    private static final class History {
        /** Tells whether the index has been reused. */
        long serverId;

        long calls;
        String problem = "";
        String worker = "";
    }

    ServerView(final PlacementCore core) {
        state = core.state;
        servers = state.servers;
    }

    /** Returns the name by which everybody but an operator knows an attached server. */
    static String nameOfAttached(final int server) {
        return "server-" + (server + 1);
    }

    /**
     * Returns servers in the order of their tenants, functions and addresses.
     *
     * @param tenant the tenant's name, or empty for all tenants.
     * @param function the function's name, or empty for all functions.
     * @param isForOperator whether the reader may know where attached servers are.
     */
    public List<ServerStatus> list(
            final String tenant, final String function, final boolean isForOperator) {
        final List<ServerStatus> found = new ArrayList<>();
        for (int server = 0; server < servers.highWater(); server++) {
            if (servers.isLive(server)
                    && !servers.isName(server)
                    && isNamed(servers.get(server, ServerTable.FUNCTION), tenant, function)) {
                found.add(statusOf(server, isForOperator));
            }
        }
        found.sort(
                Comparator.comparing(ServerStatus::tenant)
                        .thenComparing(ServerStatus::function)
                        .thenComparing(ServerStatus::address));
        return found;
    }

    boolean isNamed(final int function, final String tenant, final String name) {
        return (tenant.isEmpty() || tenant.equals(tenantOf(function)))
                && (name.isEmpty()
                        || name.equals(state.functions.get(function, FunctionTable.NAME)));
    }

    List<ServerStatus> namesOf(final int function, final boolean isForOperator) {
        final List<ServerStatus> found = new ArrayList<>();
        for (int one = state.seats.firstServer(function);
                one != NONE;
                one = state.seats.nextServer(one)) {
            if (servers.isName(one) && servers.get(one, ServerTable.DETACHED) == 0) {
                found.add(statusOf(one, isForOperator));
            }
        }
        return found;
    }

    private ServerStatus statusOf(final int server, final boolean isForOperator) {
        int ready = 0;
        int busy = 0;
        // Seats that start or stop on a connected worker, between a loan and a call.
        int passing = 0;
        int left = servers.get(server, ServerTable.SEATED);
        for (int number = 0; left > 0 && number < ServerLimits.SEATS; number++) {
            final int seat = state.seats.at(server, number);
            if (seat != NONE) {
                left--;
                final int is = state.sandboxes.get(seat, SandboxTable.STATE);
                passing +=
                        (is == SandboxTable.STARTING || is == SandboxTable.STOPPING)
                                        && state.isConnected(
                                                state.sandboxes.get(seat, SandboxTable.WORKER))
                                ? 1
                                : 0;
                final boolean serves = is == SandboxTable.IDLE || is == SandboxTable.BUSY;
                ready += serves && state.sandboxes.get(seat, SandboxTable.RETIRING) == 0 ? 1 : 0;
                busy +=
                        is == SandboxTable.BUSY
                                        || is == SandboxTable.LOST
                                        || is == SandboxTable.STUCK
                                ? 1
                                : 0;
            }
        }
        final int lent = servers.get(server, ServerTable.LENT);
        busy += servers.get(server, ServerTable.LENT_BUSY);
        ready += servers.isServing(server) ? Math.max(0, servers.room(server) + lent) + passing : 0;
        final String[] settings =
                isForOperator
                        ? servers.get(server, ServerTable.CHECK).split(" ", 2)
                        : new String[] {""};
        final String address = servers.get(server, ServerTable.ADDRESS);
        final String name = isOffered(server) ? address : nameOfAttached(server);
        final long failedAtNs = servers.get(server, ServerTable.FAILED_AT_NS);
        return new ServerStatus(
                tenantOf(servers.get(server, ServerTable.FUNCTION)),
                functionOf(server),
                name,
                isForOperator ? address : name,
                settings[0],
                settings.length > 1 ? settings[1] : "",
                servers.weight(server),
                servers.get(server, ServerTable.MODELS),
                isOffered(server),
                servers.get(server, ServerTable.DETACHED) == 1,
                stateOf(server, ready),
                servers.slots(server),
                Math.min(ready, servers.slots(server)),
                busy,
                historyOf(server).calls,
                failedAtNs == 0 ? -1 : (state.nowNs() - failedAtNs) / NS_PER_MS,
                problemOf(server, isForOperator));
    }

    private State stateOf(final int server, final int ready) {
        final int worker = offeringWorker(server);
        if (servers.isWanted(server) && isOutOfContact(server)) {
            return State.FAILING;
        }
        if (!servers.isWanted(server) || worker != NONE && !state.isInUse(worker)) {
            return servers.get(server, ServerTable.SEATED) + servers.get(server, ServerTable.LENT)
                            > 0
                    ? State.DRAINING
                    : State.DRAINED;
        }
        if (servers.get(server, ServerTable.FAILING) == 1) {
            return State.FAILING;
        }
        if (servers.isResting(server)) {
            return State.RESTING;
        }
        return ready > 0 ? State.HEALTHY : State.PENDING;
    }

    private boolean isOffered(final int server) {
        return servers.get(server, ServerTable.OFFERED) == 1;
    }

    private int offeringWorker(final int server) {
        return isOffered(server)
                ? state.findWorker(servers.get(server, ServerTable.WORKER_ID))
                : NONE;
    }

    private boolean isOutOfContact(final int server) {
        final int worker = offeringWorker(server);
        final int is = worker == NONE ? NONE : state.workers.get(worker, WorkerTable.STATE);
        return is == WorkerState.DISCONNECTED.value() || is == WorkerState.DEAD.value();
    }

    private String problemOf(final int server, final boolean isForOperator) {
        if (isOutOfContact(server)) {
            return "the cluster has no contact with it";
        }
        if (servers.get(server, ServerTable.ERROR_REPORTS) > 0) {
            return "its last responses were all 5xx or cut off";
        }
        final History history = historyOf(server);
        if (history.problem.isEmpty() || isOffered(server)) {
            return history.problem;
        }
        // What follows a colon comes from the network stack, and may contain the address.
        return isForOperator
                ? history.problem + " (seen by " + history.worker + ")"
                : history.problem.split(SEPARATOR, 2)[0];
    }

    private History historyOf(final int server) {
        final long id = state.serverId(server);
        if (histories[server] == null || histories[server].serverId != id) {
            histories[server] = new History();
            histories[server].serverId = id;
        }
        return histories[server];
    }

    /** Notes on which server a call was placed, if its sandbox is a seat. */
    void placed(final CallNote note, final int sandbox) {
        final int server = state.seats.isSeat(sandbox) ? state.seats.serverOf(sandbox) : NONE;
        note.server = server == NONE ? "" : servers.get(server, ServerTable.ADDRESS);
        note.attachedServer = server == NONE || isOffered(server) ? NONE : server;
    }

    void ran(final int sandbox, final long runs) {
        if (state.seats.isSeat(sandbox)) {
            served(state.seats.serverOf(sandbox), runs);
        }
    }

    void served(final int server, final long calls) {
        historyOf(server).calls += calls;
    }

    /** Notes a worker's {@link StartProblemText} for the server that it is about. */
    void told(final int function, final String text) {
        final String[] parts = text.split(SEPARATOR, 2);
        for (int one = state.seats.firstServer(function);
                one != NONE && parts.length == 2;
                one = state.seats.nextServer(one)) {
            final String address = servers.get(one, ServerTable.ADDRESS);
            final String prefix = isOffered(one) ? "" : StartProblemText.ofServer(address, "");
            if (isOffered(one) ? parts[0].equals(address) : parts[1].startsWith(prefix)) {
                historyOf(one).worker = parts[0];
                historyOf(one).problem = parts[1].substring(prefix.length());
            }
        }
    }

    private String functionOf(final int server) {
        return state.functions.get(servers.get(server, ServerTable.FUNCTION), FunctionTable.NAME);
    }

    String tenantOf(final int function) {
        return state.tenants.get(
                state.functions.get(function, FunctionTable.TENANT), TenantTable.NAME);
    }
}
