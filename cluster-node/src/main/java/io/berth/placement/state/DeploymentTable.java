package io.berth.placement.state;

import io.berth.schemas.snapshot.DeploymentEncoder;

/** Version numbers and rollback data of functions and versions. Exists from feature level 2. */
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

    DeploymentTable() {
        super(ROW);
    }
}
