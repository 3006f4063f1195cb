package io.berth.placement.state;

/**
 * Per-tenant heaps of the functions that wait for capacity. Functions already tried since capacity
 * was last freed are set aside. Prepaid starts come first, then the oldest call.
 */
public final class CapacityWaiters extends LeftistHeap {
    private final PlacementState state;
    private final TenantTable tenants;
    private final FunctionTable functions;

    CapacityWaiters(final PlacementState state) {
        super(
                state.tenants,
                TenantTable.CAPACITY_ROOT,
                TenantTable.TRIED_ROOT,
                state.functions,
                FunctionTable.HEAP_LEFT,
                FunctionTable.HEAP_RIGHT,
                FunctionTable.HEAP_PARENT,
                FunctionTable.HEAP_RANK);
        this.state = state;
        this.tenants = state.tenants;
        this.functions = state.functions;
    }

    @Override
    int ownerOf(final int function) {
        return functions.get(function, FunctionTable.TENANT);
    }

    @Override
    boolean isBefore(final int a, final int b) {
        final boolean isMadeA = functions.get(a, FunctionTable.PAID_STARTS) > 0;
        final boolean isMadeB = functions.get(b, FunctionTable.PAID_STARTS) > 0;
        return isMadeA == isMadeB ? state.runnable.isOlder(a, b) : isMadeA;
    }

    /** Adds the function to the main or the set-aside heap, according to its wait stamp. */
    public void restore(final int function) {
        if (functions.get(function, FunctionTable.WAIT_STAMP)
                == tenants.get(ownerOf(function), TenantTable.TRIED_STAMP)) {
            setAside(function);
        } else {
            add(function);
        }
    }
}
