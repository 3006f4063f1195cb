package io.berth.placement;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.OperatorRequests.SetTenant;
import io.berth.placement.state.ClusterIds;
import io.berth.placement.state.FunctionTable;

/** A cluster whose tenants call as a front end does: without {@code mayWait}. */
final class TenantCluster {
    private static final long HOUR_MS = 3_600_000;

    final Cell cell;
    final Robots robots;
    private final Cell.Client client;
    private int nextSlot;

    TenantCluster(final int featureLevel) {
        cell = Cell.startedAtLevel(featureLevel);
        robots = new Robots(cell);
        client = cell.client(cell.newSession(), 512);
    }

    long function(final String tenant, final String name, final int memoryMb) {
        return function(tenant, name, memoryMb, 0, "");
    }

    long function(
            final String tenant,
            final String name,
            final int memoryMb,
            final int provisioned,
            final String labels) {
        final long id =
                cell.function(
                        FunctionMaker.of(tenant, name)
                                .timeoutMs(HOUR_MS)
                                .keepAliveMs(HOUR_MS)
                                .startUpMs(1)
                                .memoryMb(memoryMb)
                                .provisioned(provisioned)
                                .labels(labels)
                                .settings());
        robots.settle();
        return id;
    }

    void weigh(final String tenant, final int weight) {
        cell.machine.receive(
                cell.nowNs, new SetTenant(Cell.ADMIN, 8, tenant, 1_000, weight, 1_000));
    }

    void quota(final String tenant, final int memoryMb) {
        cell.receive(new SetTenant(Cell.ADMIN, 8, tenant, 1_000, 1, 1_000, memoryMb, -1));
    }

    /** Makes calls that run until the test ends them. */
    void call(final long function, final int times) {
        for (int i = 0; i < times; i++) {
            invoke(function, 0);
        }
    }

    void callWaiting(final long function) {
        invoke(function, Cell.MAY_WAIT);
    }

    private void invoke(final long function, final int flags) {
        client.invoke(nextSlot++, 1, function, flags, HOUR_MS);
        robots.settle();
    }

    /** Leaves the function with this many idle sandboxes. */
    void warm(final long function, final int sandboxes) {
        final Said[] placed = new Said[sandboxes];
        for (int i = 0; i < sandboxes; i++) {
            callWaiting(function);
            placed[i] = lastPlaced();
        }
        for (final Said one : placed) {
            robots.complete(one);
        }
    }

    Said lastPlaced() {
        return cell.out.last("placed");
    }

    int idle(final long function) {
        return cell.machine.state().functions.get(ClusterIds.index(function), FunctionTable.IDLE);
    }

    int running(final long function) {
        return cell.machine
                .state()
                .functions
                .get(ClusterIds.index(function), FunctionTable.IN_FLIGHT);
    }

    int waiting(final long function) {
        return cell.machine.state().functions.get(ClusterIds.index(function), FunctionTable.QUEUED);
    }
}
