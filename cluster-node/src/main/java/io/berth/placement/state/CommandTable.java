package io.berth.placement.state;

import io.berth.migration.LevelRule;
import io.berth.schemas.snapshot.CommandsEncoder;
import io.berth.schemas.snapshot.SharedCommandsEncoder;

/** Commands to workers, kept until confirmed. */
public final class CommandTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new CommandsEncoder());

    /** Sequence number within the worker's incarnation, from 1. */
    public static final LongColumn NUMBER = ROW.word("number");

    public static final LongColumn SANDBOX_ID = ROW.word("sandboxId");

    /** Fencing token, or 0 for none. */
    public static final LongColumn TOKEN = ROW.word("token");

    /** Cluster time when the command was last sent. */
    public static final LongColumn SENT_AT_NS = ROW.word("sentAtNs");

    /** 1: start, 2: stop, 3: revoke, 4: cancel, 5: recall, 6: keep. */
    public static final IntColumn KIND = ROW.bits("kind", 3);

    /** Index of the worker. */
    public static final IntColumn WORKER = ROW.index("worker");

    /** Link in the worker's list of commands. */
    static final IntColumn LIST_PREVIOUS = ROW.int32("listPrevious", NONE);

    static final IntColumn LIST_NEXT = ROW.int32("listNext", NONE);

    static {
        ROW.sinceLevel(LevelRule.SHARED_SANDBOXES.level(), new SharedCommandsEncoder());
    }

    /** Number of the slot in the sandbox. */
    public static final IntColumn SANDBOX_SLOT = ROW.bits("sandboxSlot", 6);

    CommandTable() {
        super(ROW);
    }
}
