package io.berth.placement.state;

import io.berth.schemas.snapshot.AliasEncoder;

/** The aliases of functions. */
public final class AliasTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new AliasEncoder());

    /** Index of the alias's function. */
    public static final IntColumn FUNCTION = ROW.index("function");

    /** The version that receives the calls, or 0 for the unpublished function. */
    public static final IntColumn VERSION = ROW.int32("version");

    /** The version that receives a share of the calls, or 0 for none. */
    public static final IntColumn SECOND_VERSION = ROW.int32("secondVersion");

    /** The second version's share of the calls, in millionths. */
    public static final IntColumn SECOND_WEIGHT = ROW.int32("secondWeight");

    /** The rollback target: the last version that received all calls, or -1. */
    public static final IntColumn FORMER_VERSION = ROW.int32("formerVersion");

    /** Provisioned concurrency, which is divided between the alias's versions. */
    public static final IntColumn PROVISIONED = ROW.int32("provisioned");

    /** Timestamp of the log entry that last changed the route. */
    public static final LongColumn CHANGED_AT_NS = ROW.word("changedAtNs");

    /** The function's revision just before the alias was created. */
    public static final LongColumn MADE_AT_REVISION = ROW.word("madeAtRevision");

    public static final TextColumn NAME = ROW.text("name");

    static {
        ROW.derived();
    }

    static final IntColumn PREVIOUS = ROW.index();
    static final IntColumn NEXT = ROW.index();

    AliasTable() {
        super(ROW);
    }
}
