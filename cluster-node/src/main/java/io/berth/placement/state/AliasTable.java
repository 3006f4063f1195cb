package io.berth.placement.state;

import io.berth.schemas.snapshot.AliasEncoder;

/** Names that lead to versions of a function. From feature level 2 on. */
public final class AliasTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new AliasEncoder());

    /** Index of its function. */
    public static final IntColumn FUNCTION = ROW.index("function");

    /** Where its calls go; 0: to the function itself. */
    public static final IntColumn VERSION = ROW.int32("version");

    /** Where a share of them goes; 0: nowhere. */
    public static final IntColumn SECOND_VERSION = ROW.int32("secondVersion");

    /** That share in millionths. */
    public static final IntColumn SECOND_WEIGHT = ROW.int32("secondWeight");

    /** The version that last had all its calls; -1: none. */
    public static final IntColumn FORMER_VERSION = ROW.int32("formerVersion");

    /** Sandboxes kept started over its versions. */
    public static final IntColumn PROVISIONED = ROW.int32("provisioned");

    /** Timestamp of the entry that set it. */
    public static final LongColumn CHANGED_AT_NS = ROW.word("changedAtNs");

    /** Revision of its function just before it was made. */
    public static final LongColumn MADE_AT_REVISION = ROW.word("madeAtRevision");

    /** Its name. */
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
