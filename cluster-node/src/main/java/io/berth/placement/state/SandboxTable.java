package io.berth.placement.state;

import io.berth.migration.LevelRule;
import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.snapshot.SandboxesEncoder;
import io.berth.schemas.snapshot.SharedSandboxesEncoder;
import io.berth.schemas.snapshot.StandingSandboxesEncoder;

/** The sandboxes. {@link Slots} tracks which invocations hold their slots. */
public final class SandboxTable extends RecordTable {
    static final int REPORT_STAMP_BITS = 10;
    public static final int USES_BITS = 11;

    /** Values of {@link #STATE}. */
    public static final int STARTING = SandboxState.STARTING.value();

    public static final int IDLE = SandboxState.IDLE.value();
    public static final int BUSY = SandboxState.BUSY.value();
    public static final int STOPPING = SandboxState.STOPPING.value();
    public static final int LOST = SandboxState.LOST.value();
    public static final int STUCK = SandboxState.STUCK.value();

    /** Values of {@link #POOLED} for an idle sandbox; 0 means that it is in neither list. */
    public static final int IN_POOL = 1;

    public static final int LEAVING = 2;

    /** Value of {@link #POOLED} of a busy sandbox that takes further calls. */
    public static final int HAS_ROOM = 3;

    private static final RowLayout ROW = new RowLayout(new SandboxesEncoder());

    // Word 0 holds the columns that are read first.
    /** The SandboxState. */
    public static final IntColumn STATE = ROW.bits("state", 3);

    /** 1 if any slot is held. */
    public static final IntColumn HELD = ROW.bits("held", 1);

    /** IN_POOL, LEAVING (awaits its replacement), HAS_ROOM (busy with a free slot), or 0. */
    public static final IntColumn POOLED = ROW.bits("pooled", 2);

    /** 1 if the sandbox counts as provisioned, 2 if it counts but is still starting, else 0. */
    public static final IntColumn KEPT = ROW.bits("kept", 2);

    /** 1 if the sandbox has finished starting. */
    public static final IntColumn HAS_STARTED = ROW.bits("hasStarted", 1);

    /** 1 if the worker's last report showed a run whose token did not hold the slot. */
    public static final IntColumn REPORTED_RUN = ROW.bits("reportedRun", 1);

    /**
     * 1 if the worker's last report showed that it knows the slot's token but is not running it.
     */
    static final IntColumn REPORTED_LOSS = ROW.bits("reportedLoss", 1);

    /** Stamp of the last worker report that listed the sandbox, or 0 for none. */
    public static final IntColumn REPORT_STAMP = ROW.bits("reportStamp", REPORT_STAMP_BITS);

    /** Position among the worker's recently idled sandboxes, from 1, or 0 if not among them. */
    static final IntColumn RECENT_PLACE = ROW.bits("recentPlace", 5);

    /** Eviction priority, set when the sandbox became idle. Valid only after it has started. */
    public static final LongColumn WORTH = ROW.word("worth");

    /** Number of the start command. Valid only before the sandbox has started. */
    public static final LongColumn START_COMMAND = WORTH;

    /** Mask of the held slots. Valid only for a shared sandbox with a held slot. */
    static final LongColumn HELD_SLOTS = WORTH;

    /** Index of its function. */
    public static final IntColumn FUNCTION = ROW.index("function");

    /** Index of its worker. */
    public static final IntColumn WORKER = ROW.index("worker");

    /** Parent in the tree of idle sandboxes of its worker. */
    static final IntColumn IDLE_PARENT = ROW.index("idleParent");

    /** Left child in the tree of idle sandboxes. */
    static final IntColumn IDLE_LEFT = ROW.index();

    /** The invocation in the slot, or -1. Valid only while the slot is held. */
    static final IntColumn INVOCATION = ROW.saved("invocation", IDLE_LEFT);

    /** Right child in the tree of idle sandboxes. */
    static final IntColumn IDLE_RIGHT = ROW.index();

    /** The function for which the sandbox is being evicted, or -1. Not valid while idle. */
    public static final IntColumn EVICTED_FOR = ROW.saved("evictedFor", IDLE_RIGHT);

    /** Link in the function's warm pool or busy list. */
    static final IntColumn LIST_PREVIOUS = ROW.index("listPrevious");

    static final IntColumn LIST_NEXT = ROW.index("listNext");

    /** Link in the worker's list of sandboxes. */
    static final IntColumn WORKER_PREVIOUS = ROW.index("workerPrevious");

    static final IntColumn WORKER_NEXT = ROW.index("workerNext");

    /** The last fencing token granted on any slot, or 0 for none. */
    public static final LongColumn TOKEN = ROW.word("token");

    /** Cluster time when the sandbox became idle or was last granted. */
    public static final LongColumn SINCE_NS = ROW.word("sinceNs");

    /** The sandbox's timer deadline, or 0 for none. */
    public static final LongColumn DEADLINE_NS = ROW.word();

    /** The run timeout of the sandbox's revision, up to {@link Limits#MAX_DURATION_NS}. */
    public static final LongColumn TIMEOUT_NS = ROW.saved("timeoutNs", ROW.longBits(47));

    /** Memory held, up to {@link Limits#MAX_MEMORY_MB}. */
    public static final IntColumn MEMORY_MB = ROW.fromOne("memoryMb", 17);

    /** The function revision that the sandbox runs. */
    public static final IntColumn FUNCTION_VERSION = ROW.int32("functionVersion");

    /** Saturating count of runs, used for the eviction priority. */
    public static final IntColumn USES = ROW.bits("uses", USES_BITS);

    static {
        ROW.derived();
    }

    /** Position of the sandbox's deadline in the heap. */
    public static final IntColumn DEADLINE_PLACE = ROW.index();

    static {
        ROW.sinceLevel(LevelRule.SHARED_SANDBOXES.level(), new SharedSandboxesEncoder());
    }

    /** 1 if the sandbox has several slots. */
    public static final IntColumn SHARED = ROW.bits("shared", 1);

    /** 1 if the shared sandbox accepts no new calls and stops when its last slot is free. */
    public static final IntColumn RETIRING = ROW.bits("retiring", 1);

    static {
        ROW.sinceLevel(LevelRule.OUTAGES.level(), new StandingSandboxesEncoder());
    }

    /** 1 if the sandbox has one slot, and that slot is standing. */
    static final IntColumn STANDING = ROW.bits("standing", 1);

    /** Highest report stamp, after which stamps wrap around to 1. */
    public static final int MAX_REPORT_STAMP = (1 << REPORT_STAMP_BITS) - 1;

    final Slots slots = new Slots(this);

    public SandboxTable() {
        super(ROW);
    }

    @Override
    public void digestRecord(final int index, final StateDigest digest) {
        super.digestRecord(index, digest);
        slots.digest(index, digest);
    }

    public boolean isShared(final int index) {
        return get(index, SHARED) == 1;
    }

    /** Returns the function for which the sandbox is being evicted, or -1. */
    public int evictedFor(final int index) {
        return get(index, STATE) == IDLE ? NONE : get(index, EVICTED_FOR);
    }

    /** Returns 1 if the sandbox has ever been granted, else 0. */
    public int used(final int index) {
        return get(index, USES) > 0 ? 1 : 0;
    }

    /** Returns the number of the sandbox's start command, or 0 once it has started. */
    public long startCommand(final int index) {
        return get(index, HAS_STARTED) == 1 ? 0 : get(index, START_COMMAND);
    }
}
