package io.berth.placement.state;

import io.berth.schemas.snapshot.DeploymentEncoder;

/** What is kept of a function or version beside its settings. From feature level 2 on. */
public final class DeploymentTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new DeploymentEncoder());

    /** Index of the function or published version. */
    public static final IntColumn FUNCTION = ROW.index("function");

    /** Of a version: index of its function. */
    public static final IntColumn BASE = ROW.index("versionOf");

    /** Of a version: its number; of a function: the last number given. */
    public static final IntColumn NUMBER = ROW.int32("number");

    /** Of a version: sandboxes kept started, without those of aliases. */
    public static final IntColumn PROVISIONED = ROW.int32("provisioned");

    /** Changes of the function, its versions and aliases. */
    public static final LongColumn REVISION = ROW.word("revision");

    /** Correlation id of the last change that named a revision. */
    public static final LongColumn LAST_CHANGE = ROW.word("lastChange");

    /** What it ran before that, as SandboxKind; 0: nothing. */
    public static final IntColumn FORMER_KIND = ROW.int32("formerKind");

    /** Memory of a sandbox then. */
    public static final IntColumn FORMER_MEMORY_MB = ROW.int32("formerMemoryMb");

    /** Time limit then. */
    public static final LongColumn FORMER_TIMEOUT_NS = ROW.word("formerTimeoutNs");

    /** First estimate of a start then. */
    public static final LongColumn FORMER_START_UP_NS = ROW.word("formerStartUpNs");

    /** Labels required then, a bit each. */
    public static final LongColumn FORMER_LABELS = ROW.word("formerLabels");

    /** Slots of a sandbox beyond the first then. */
    public static final IntColumn FORMER_MORE_SLOTS = ROW.bits("formerMoreSlots", 6);

    /** Code then. */
    public static final TextColumn FORMER_CODE = ROW.text("formerCode");

    /** SHA-256 of what front ends keep of the function; empty: nothing. */
    public static final TextColumn DOCUMENT = ROW.text("document");

    DeploymentTable() {
        super(ROW);
    }
}
