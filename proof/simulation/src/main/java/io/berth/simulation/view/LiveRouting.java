package io.berth.simulation.view;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.ServerTable;
import io.berth.wire.ServerLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The servers, and the partitions by their function IDs, after an entry (rules 72 and 74). */
public record LiveRouting(List<LiveServer> servers, Map<Long, Partition> partitions) {
    public static final LiveRouting EMPTY = new LiveRouting(List.of(), Map.of());

    /** A partition of the function or version {@code parentId}. */
    public record Partition(long parentId, boolean isDeleted) {}

    static LiveRouting of(final PlacementState state) {
        if (state.servers.size() + state.partitions.size() == 0) {
            return EMPTY;
        }
        final LiveRouting routing = new LiveRouting(new ArrayList<>(), new TreeMap<>());
        final FunctionTable functions = state.functions;
        for (int f = 0; f < functions.highWater(); f++) {
            if (functions.isLive(f) && functions.isPartition(f)) {
                routing.partitions.put(
                        state.functionId(f),
                        new Partition(
                                state.functionId(state.partitions.parentOf(f)),
                                functions.get(f, FunctionTable.DELETED) == 1));
            }
        }
        for (int server = 0; server < state.servers.highWater(); server++) {
            if (state.servers.isLive(server)) {
                routing.servers.add(serverOf(state, server));
            }
        }
        return routing;
    }

    private static LiveServer serverOf(final PlacementState state, final int server) {
        final ServerTable servers = state.servers;
        final List<Long> seats = new ArrayList<>();
        for (int i = 0;
                i < ServerLimits.SEATS && seats.size() < servers.get(server, ServerTable.SEATED);
                i++) {
            if (state.seats.at(server, i) != NONE) {
                seats.add(state.sandboxId(state.seats.at(server, i)));
            }
        }
        return new LiveServer(
                state.functionId(servers.get(server, ServerTable.FUNCTION)),
                servers.get(server, ServerTable.ADDRESS),
                servers.slots(server),
                servers.get(server, ServerTable.OFFERED) == 1,
                servers.isWanted(server),
                seats);
    }

    /** Returns the server whose seat the sandbox is, or null. */
    public LiveServer serverOf(final long sandboxId) {
        return servers.stream()
                .filter(one -> one.seats().contains(sandboxId))
                .findFirst()
                .orElse(null);
    }

    /** Returns the function or version of a partition, and any other function itself. */
    public long parentOf(final long functionId) {
        final Partition partition = partitions.get(functionId);
        return partition == null ? functionId : partition.parentId;
    }
}
