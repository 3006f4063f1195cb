package io.berth.placement.state;

import io.berth.migration.LevelRule;
import io.berth.schemas.snapshot.DeploymentEncoder;
import io.berth.schemas.snapshot.DeploymentPartsEncoder;
import io.berth.schemas.snapshot.PoolsEncoder;
import io.berth.wire.ServerLimits;

/** Version numbers and rollback data of functions and versions. */
public final class DeploymentTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new DeploymentEncoder());

    /** Index of the function or published version. */
    public static final IntColumn FUNCTION = ROW.index("function");

    /** For a version, the index of its function. */
    public static final IntColumn BASE = ROW.index("versionOf");

    /** For a version, its number; for a function, the last version number issued. */
    public static final IntColumn NUMBER = ROW.int32("number");

    /** For a version, its provisioned concurrency, excluding that of aliases. */
    public static final IntColumn PROVISIONED = ROW.int32("provisioned");

    /** Counter of changes to the function, its versions and its aliases. */
    public static final LongColumn REVISION = ROW.word("revision");

    /** Correlation ID of the last guarded change, for detecting retries. */
    public static final LongColumn LAST_CHANGE = ROW.word("lastChange");

    /** SandboxKind of the previous deployment, or 0 if none. All FORMER columns describe it. */
    public static final IntColumn FORMER_KIND = ROW.int32("formerKind");

    public static final IntColumn FORMER_MEMORY_MB = ROW.int32("formerMemoryMb");

    public static final LongColumn FORMER_TIMEOUT_NS = ROW.word("formerTimeoutNs");

    public static final LongColumn FORMER_START_UP_NS = ROW.word("formerStartUpNs");

    /** The previous deployment's required labels, one bit each. */
    public static final LongColumn FORMER_LABELS = ROW.word("formerLabels");

    /** The previous deployment's slots per sandbox, minus one. */
    public static final IntColumn FORMER_MORE_SLOTS = ROW.bits("formerMoreSlots", 6);

    public static final TextColumn FORMER_CODE = ROW.text("formerCode");

    /** SHA-256 of the front ends' metadata document for the function, or empty if none. */
    public static final TextColumn DOCUMENT = ROW.text("document");

    static {
        ROW.sinceLevel(LevelRule.TENANT_IDS.level(), new DeploymentPartsEncoder());
    }

    static final IntColumn SERVER_HEAD = ROW.index("serverHead");
    static final IntColumn SERVER_TAIL = ROW.index("serverTail");
    static final IntColumn PARTITION_HEAD = ROW.index("partitionHead");
    static final IntColumn PARTITION_TAIL = ROW.index("partitionTail");
    static final IntColumn PARTITION_PREVIOUS = ROW.index("partitionPrevious");
    static final IntColumn PARTITION_NEXT = ROW.index("partitionNext");

    /** For a partition, the index of its function or version. */
    static final IntColumn PARTITION_OF = ROW.index("partitionOf");

    /** Counts the changes that a function's partitions must adopt, or that a partition has. */
    public static final IntColumn CHANGES = ROW.int32("changes");

    /** For a partition, the digest of its tenant ID. */
    static final LongColumn TENANT_ID_HIGH = ROW.word("tenantIdHigh");

    static final LongColumn TENANT_ID_LOW = ROW.word("tenantIdLow");

    /**
     * For a partition with bookings, its links in the list of those. For a function, the list's
     * ends.
     */
    static final IntColumn BOOKED_PREVIOUS = ROW.index("bookedPrevious");

    static final IntColumn BOOKED_NEXT = ROW.index("bookedNext");

    static {
        ROW.derived();
    }

    /** The roots of the function's {@link PartitionGates}. */
    static final IntColumn SLOT_GATE = ROW.index();

    static final IntColumn RATE_GATE = ROW.index();

    /** Number of partitions of this function or version, including deleted ones. */
    public static final IntColumn PARTITIONS = ROW.bits(21);

    /** Number of partitions of the function and its versions that are not deleted. */
    public static final IntColumn TENANT_IDS = ROW.bits(21);

    /** Number of calls that wait in the partitions of the function and its versions. */
    public static final IntColumn PARTITIONS_QUEUED = ROW.bits(21);

    static final IntColumn BORROWER_HEAD = ROW.index();
    static final IntColumn BORROWER_TAIL = ROW.index();

    static {
        ROW.sinceLevel(ServerLimits.POOL_LEVEL, new PoolsEncoder());
    }

    /** 1 if the function is a pool (rule 77). */
    public static final IntColumn IS_POOL = ROW.bits("isPool", 1);

    /** 1 if not all servers of the pool have the same models. */
    public static final IntColumn MODELS_DIFFER = ROW.bits("modelsDiffer", 1);

    static final IntColumn TEAM_HEAD = ROW.index("teamHead");
    static final IntColumn TEAM_TAIL = ROW.index("teamTail");

    /** The highest {@link ServerTable#TURN} at which a server was chosen. */
    public static final LongColumn SERVER_TURN = ROW.word("serverTurn");

    DeploymentTable() {
        super(ROW);
    }
}
