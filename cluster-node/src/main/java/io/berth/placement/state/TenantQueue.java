package io.berth.placement.state;

/**
 * The tenants that wait for capacity, ordered by the next round in which they have deficit, then by
 * index. Tenants that cannot use the free capacity are set aside until more is freed.
 */
public final class TenantQueue extends LeftistHeap {
    private final ClusterTable cell;
    private final TenantTable tenants;

    TenantQueue(final PlacementState state) {
        super(
                state.cell,
                ClusterTable.QUEUE_ROOT,
                ClusterTable.SKIPPED_ROOT,
                state.tenants,
                TenantTable.HEAP_LEFT,
                TenantTable.HEAP_RIGHT,
                TenantTable.HEAP_PARENT,
                TenantTable.HEAP_RANK);
        this.cell = state.cell;
        this.tenants = state.tenants;
    }

    @Override
    int ownerOf(final int tenant) {
        return PlacementState.CELL;
    }

    @Override
    boolean isBefore(final int a, final int b) {
        final long keyA = tenants.get(a, TenantTable.QUEUE_KEY);
        final long keyB = tenants.get(b, TenantTable.QUEUE_KEY);
        return keyA == keyB ? a < b : keyA < keyB;
    }

    /** Returns the next tenant, or -1. */
    public int first() {
        return cell.get(ClusterTable.QUEUE_ROOT);
    }
}
