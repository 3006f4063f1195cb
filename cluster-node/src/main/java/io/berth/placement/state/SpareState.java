package io.berth.placement.state;

/**
 * A second set of tables, into which the state is copied for a snapshot. It is kept between
 * snapshots, because allocating it would take longer than the copy. It has no derived indexes, so
 * it can only be written and digested.
 */
public final class SpareState {
    private final PlacementState original;
    private final PlacementState spare = new PlacementState();

    public SpareState(final PlacementState original) {
        this.original = original;
    }

    /** Grows the tables to the size of the original's. The last copy must no longer be in use. */
    public void reserve() {
        for (int i = 0; i < spare.savedTables.size(); i++) {
            spare.savedTables.get(i).reserveFor(original.savedTables.get(i));
        }
        for (int kind = 1; kind < spare.deadlines.kinds(); kind++) {
            spare.deadlines.ofKind(kind).reserveFor(original.deadlines.ofKind(kind));
        }
    }

    /** Overwrites the last copy with everything that a snapshot holds. */
    public PlacementState copy() {
        spare.settings = original.settings;
        spare.policy = original.policy;
        spare.raiseLevel(original.level.inForce());
        for (int bit = spare.labels.size(); bit < original.labels.size(); bit++) {
            spare.labels.add(original.labels.name(bit));
        }
        for (int i = 0; i < spare.savedTables.size(); i++) {
            spare.savedTables.get(i).copyFrom(original.savedTables.get(i));
        }
        for (int kind = 1; kind < spare.deadlines.kinds(); kind++) {
            spare.deadlines.ofKind(kind).copyFrom(original.deadlines.ofKind(kind));
        }
        spare.slots.copyFrom(original.slots);
        return spare;
    }
}
