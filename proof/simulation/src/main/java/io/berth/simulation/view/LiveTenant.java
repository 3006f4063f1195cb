package io.berth.simulation.view;

/**
 * A tenant in the state machine, as the checkers see it after an entry.
 *
 * @param servedMb the memory granted to the tenant while any tenant waited for capacity.
 * @param backlogged whether one of the tenant's functions waits for capacity.
 */
public record LiveTenant(
        String name, int weight, long servedMb, boolean backlogged, long round, long deficitMb) {}
