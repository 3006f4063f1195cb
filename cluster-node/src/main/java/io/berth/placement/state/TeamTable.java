package io.berth.placement.state;

import io.berth.schemas.snapshot.TeamEncoder;

/** The teams of pools (rule 77). */
public final class TeamTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new TeamEncoder());

    static final IntColumn PREVIOUS = ROW.index("previous");
    static final IntColumn NEXT = ROW.index("next");

    /** The most slots that it may hold, or 0 if it has no limit. */
    public static final IntColumn SLOTS = ROW.bits("slots", 31);

    public static final IntColumn WEIGHT = ROW.bits("weight", 7);

    /** Priority class; 0 is the highest. */
    public static final IntColumn PRIORITY = ROW.bits("priority", 2);

    /** The time of its slots, divided by its weight. It may overflow, so only differences count. */
    private static final LongColumn USED_NS = ROW.word("usedNs");

    private static final LongColumn COUNTED_AT_NS = ROW.word("countedAtNs");

    public static final TextColumn NAME = ROW.text("name");

    static {
        ROW.derived();
    }

    /** The slots and the tickets of all its borrowers. */
    public static final IntColumn HELD = ROW.bits(RowLayout.INDEX_BITS);

    public static final IntColumn TICKETS = ROW.bits(RowLayout.INDEX_BITS);

    TeamTable() {
        super(ROW);
    }

    /**
     * Returns how many more slots the team may take, which is negative after lowering its limit.
     */
    public int room(final int team) {
        return get(team, SLOTS) == 0 ? Integer.MAX_VALUE : get(team, SLOTS) - get(team, HELD);
    }

    /** Returns the time that the team will have used by then, if it keeps the slots that it has. */
    public long usedNs(final int team, final long atNs) {
        return get(team, USED_NS)
                + (atNs - get(team, COUNTED_AT_NS)) / get(team, WEIGHT) * get(team, HELD);
    }

    public void setUsedNs(final int team, final long usedNs, final long nowNs) {
        set(team, USED_NS, usedNs);
        set(team, COUNTED_AT_NS, nowNs);
    }

    /** Counts the time so far. This must precede any change of the team's slots or weight. */
    public void settle(final int team, final long nowNs) {
        setUsedNs(team, usedNs(team, nowNs), nowNs);
    }
}
