package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.PlacementState;
import io.berth.placement.state.ServerTable;

/**
 * Decides when a server that returns only errors rests (rule 72). Such a server is always idle, so
 * it would otherwise get nearly all calls. It rests only while another server does better.
 */
final class ServerRests {
    private static final long FIRST_REST_NS = 2_000_000_000L;

    /** Each further report makes the rest four times as long, so the longest is 128 s. */
    private static final int MOST_REPORTS = 4;

    /** A worker repeats its report each second while the errors continue. */
    private static final long REPORT_LASTS_NS = 3_000_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final ServerTable servers;

    ServerRests(final PlacementCore core) {
        this.core = core;
        state = core.state;
        servers = state.servers;
    }

    /** Counts a report of errors, and returns whether the server begins to rest. */
    boolean report(final int server, final boolean hasRespondedWell) {
        final int before = hasRespondedWell ? 0 : servers.get(server, ServerTable.ERROR_REPORTS);
        final int reports = Math.min(before + 1, MOST_REPORTS);
        servers.set(server, ServerTable.ERROR_REPORTS, reports);
        servers.set(server, ServerTable.FAILED_AT_NS, state.nowNs());
        if (!hasSubstitute(server, 1)) {
            return false;
        }
        final long restNs = FIRST_REST_NS << 2 * (reports - 1);
        servers.set(server, ServerTable.RESTS_UNTIL_NS, state.nowNs() + restNs);
        return true;
    }

    /** Ends the server's rest if its time is over, or if no other server does better. */
    void endIfDue(final int server) {
        if (servers.isResting(server)
                && (state.nowNs() >= servers.get(server, ServerTable.RESTS_UNTIL_NS)
                        || !hasSubstitute(server, 0))) {
            servers.set(server, ServerTable.RESTS_UNTIL_NS, 0);
        }
    }

    /** Returns whether another server of the function works, with at least this many seats. */
    private boolean hasSubstitute(final int server, final int seats) {
        for (int one = state.seats.firstServer(servers.get(server, ServerTable.FUNCTION));
                one != NONE;
                one = state.seats.nextServer(one)) {
            core.steps.takeNodes(1);
            if (one != server
                    && works(one)
                    && servers.get(one, ServerTable.IDLE) + servers.get(one, ServerTable.BUSY)
                            >= seats) {
                return true;
            }
        }
        return false;
    }

    private boolean works(final int server) {
        final boolean keepsErring =
                servers.get(server, ServerTable.ERROR_REPORTS) > 1
                        && state.nowNs() - servers.get(server, ServerTable.FAILED_AT_NS)
                                < REPORT_LASTS_NS;
        return servers.isWanted(server)
                && servers.get(server, ServerTable.FAILING) == 0
                && !servers.isResting(server)
                && !keepsErring;
    }
}
