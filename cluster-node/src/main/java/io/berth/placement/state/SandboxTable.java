package io.berth.placement.state;

import io.berth.schemas.protocol.SandboxState;
import io.berth.schemas.snapshot.SandboxesEncoder;
import io.berth.schemas.snapshot.SharedSandboxesEncoder;

/** Sandboxes. Who holds their slots is asked of {@link Slots}. */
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

    /** Values of {@link #POOLED} of an idle sandbox; 0: in neither list. */
    public static final int IN_POOL = 1;

    public static final int LEAVING = 2;

    /** Value of {@link #POOLED} of a busy sandbox that takes further calls. */
    public static final int HAS_ROOM = 3;

    private static final RowLayout ROW = new RowLayout(new SandboxesEncoder());

    // Word 0: what is looked at first.
    /** As SandboxState. */
    public static final IntColumn STATE = ROW.bits("state", 3);

    /** 1: a slot is held. */
    public static final IntColumn HELD = ROW.bits("held", 1);

    /**
     * 1: in the warm pool, 2: waits on a draining worker for its replacement, 3: busy with room.
     */
    public static final IntColumn POOLED = ROW.bits("pooled", 2);

    /** 1: counts as provisioned, 2: and is still starting. */
    public static final IntColumn KEPT = ROW.bits("kept", 2);

    /** 1: its start is done. */
    public static final IntColumn HAS_STARTED = ROW.bits("hasStarted", 1);

    /** 1: that report says that a run is under way, which was not the holder's then. */
    public static final IntColumn REPORTED_RUN = ROW.bits("reportedRun", 1);

    /** 1: that report says that the worker knows the holder's token and does not run it. */
    static final IntColumn REPORTED_LOSS = ROW.bits("reportedLoss", 1);

    /** Number of the last report that listed it; 0: none since the last judgement. */
    public static final IntColumn REPORT_STAMP = ROW.bits("reportStamp", REPORT_STAMP_BITS);

    /**
     * Place among those of its worker that have become idle last, at most {@link
     * WorkerTable#MAX_RECENT}, from 1; 0: not there.
     */
    static final IntColumn RECENT_PLACE = ROW.bits("recentPlace", 5);

    /** Greedy-dual worth when it became idle; of one that has started only. */
    public static final LongColumn WORTH = ROW.word("worth");

    /** Number of its start command; of one that has not started, which is worth nothing yet. */
    public static final LongColumn START_COMMAND = WORTH;

    /** Its held slots, a bit each; of a shared one that has any, which is not idle. */
    static final LongColumn HELD_SLOTS = WORTH;

    /** Index of its function. */
    public static final IntColumn FUNCTION = ROW.index("function");

    /** Index of its worker. */
    public static final IntColumn WORKER = ROW.index("worker");

    /** Parent in the tree of idle sandboxes of its worker. */
    static final IntColumn IDLE_PARENT = ROW.index("idleParent");

    /** Left child in that tree. */
    static final IntColumn IDLE_LEFT = ROW.index();

    /** Its holder, or -1; of one whose slot is held, which is not idle. */
    static final IntColumn INVOCATION = ROW.saved("invocation", IDLE_LEFT);

    /** Right child in that tree. */
    static final IntColumn IDLE_RIGHT = ROW.index();

    /** Function for which it makes way, or -1; of one that is idle no more. */
    public static final IntColumn EVICTED_FOR = ROW.saved("evictedFor", IDLE_RIGHT);

    /** Previous in the warm pool or busy list of its function. */
    static final IntColumn LIST_PREVIOUS = ROW.index("listPrevious");

    /** Next in the warm pool or busy list of its function. */
    static final IntColumn LIST_NEXT = ROW.index("listNext");

    /** Previous in the list of its worker. */
    static final IntColumn WORKER_PREVIOUS = ROW.index("workerPrevious");

    /** Next in the list of its worker. */
    static final IntColumn WORKER_NEXT = ROW.index("workerNext");

    /** Last fencing token granted on any of its slots; 0: none. */
    public static final LongColumn TOKEN = ROW.word("token");

    /** When it became idle, or was granted. */
    public static final LongColumn SINCE_NS = ROW.word("sinceNs");

    /** Its deadline; 0: none. */
    public static final LongColumn DEADLINE_NS = ROW.word();

    /** Time limit of a run, of its version, up to {@link Limits#MAX_DURATION_NS}. */
    public static final LongColumn TIMEOUT_NS = ROW.saved("timeoutNs", ROW.longBits(47));

    /** Memory held, up to {@link Limits#MAX_MEMORY_MB}. */
    public static final IntColumn MEMORY_MB = ROW.fromOne("memoryMb", 17);

    /** Version of its function that it runs. */
    public static final IntColumn FUNCTION_VERSION = ROW.int32("functionVersion");

    /** Runs that it was granted, for the worth of eviction. */
    public static final IntColumn USES = ROW.bits("uses", USES_BITS);

    static {
        ROW.derived();
    }

    /** Where its deadline is in the heap. */
    public static final IntColumn DEADLINE_PLACE = ROW.index();

    static {
        ROW.sinceLevel(2, new SharedSandboxesEncoder());
    }

    /** 1: it has several slots. */
    public static final IntColumn SHARED = ROW.bits("shared", 1);

    /** 1: a shared one that takes nothing new, and is stopped when its last slot is free. */
    public static final IntColumn RETIRING = ROW.bits("retiring", 1);

    /** Reports of a worker are numbered up to this, then from 1 again. */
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

    /**
     * @return function for which it makes way, -1: none.
     */
    public int evictedFor(final int index) {
        return get(index, STATE) == IDLE ? NONE : get(index, EVICTED_FOR);
    }

    /**
     * @return 1: has run before.
     */
    public int used(final int index) {
        return get(index, USES) > 0 ? 1 : 0;
    }

    /**
     * @return number of its start command; 0 once it has started.
     */
    public long startCommand(final int index) {
        return get(index, HAS_STARTED) == 1 ? 0 : get(index, START_COMMAND);
    }
}
