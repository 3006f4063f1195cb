package io.berth.placement.state;

import io.berth.schemas.snapshot.BookingFunctionsEncoder;
import io.berth.schemas.snapshot.FunctionEncoder;
import io.berth.schemas.snapshot.FunctionLoadsEncoder;

/** Functions, their settings, counts, queue and sandboxes. */
public final class FunctionTable extends RecordTable {
    /** Of a function of which nothing has run. */
    public static final long NEVER_IDLE = -1;

    /** Value of {@link #RESERVED_CONCURRENCY} where none is reserved. */
    static final long NONE_RESERVED = 0xFFFF_FFFFL;

    /**
     * Values of {@link #WAITS}: for nothing, to be tried, for a slot of its tenant, for capacity.
     */
    public static final int NOTHING = 0;

    public static final int RUNNABLE = 1;
    public static final int SLOT = 2;
    public static final int CAPACITY = 3;

    private static final RowLayout ROW = new RowLayout(new FunctionEncoder());

    /** Most recently used sandbox of the warm pool. */
    static final IntColumn POOL_HEAD = ROW.index("poolHead");

    /** Least recently used sandbox of the warm pool. */
    static final IntColumn POOL_TAIL = ROW.index("poolTail");

    /** Busy sandbox with the oldest grant. */
    static final IntColumn BUSY_HEAD = ROW.index("busyHead");

    /** Busy sandbox with the newest grant. */
    static final IntColumn BUSY_TAIL = ROW.index("busyTail");

    /** Index of its tenant. */
    public static final IntColumn TENANT = ROW.index("tenant");

    /** Index of its histogram of idle times. */
    public static final IntColumn HISTOGRAM = ROW.index("histogram");

    /** Slots held. */
    public static final IntColumn IN_FLIGHT = ROW.bits("inFlight", 21);

    /** Idle sandboxes. */
    public static final IntColumn IDLE = ROW.bits("idle", 21);

    /** Sandboxes with a held slot, without lost ones. */
    public static final IntColumn BUSY = ROW.bits("busy", 21);

    /** Starting sandboxes. */
    public static final IntColumn STARTING = ROW.bits("starting", 21);

    /** Invocations that wait. */
    public static final IntColumn QUEUED = ROW.bits("queued", 21);

    /** Sandboxes that count as provisioned. */
    public static final IntColumn KEPT = ROW.bits("kept", 21);

    /** Sandboxes that count as provisioned and are still starting. */
    public static final IntColumn KEPT_STARTING = ROW.bits("keptStarting", 21);

    /** Sandboxes in any state. */
    public static final IntColumn SANDBOXES = ROW.bits("sandboxes", 21);

    /** Labels that a worker must carry, a bit each. */
    public static final LongColumn LABELS = ROW.word("labels");

    /** Most slots held, or {@link #NONE_RESERVED}. */
    public static final LongColumn RESERVED_CONCURRENCY = ROW.word("reservedConcurrency");

    /** An idle sandbox is stopped after this. */
    public static final LongColumn KEEP_ALIVE_NS = ROW.word("keepAliveNs");

    /** Moving average of run times; -1: none seen. */
    public static final LongColumn AVERAGE_RUN_NS = ROW.word("averageRunNs", -1);

    /** Moving average of start-up times. */
    public static final LongColumn AVERAGE_START_NS = ROW.word("averageStartNs");

    /** When its last slot was given back; -1: never. */
    public static final LongColumn IDLE_SINCE_NS = ROW.word("idleSinceNs", NEVER_IDLE);

    /** When a sandbox is started ahead by the histogram; 0: never. */
    public static final LongColumn PREWARM_AT_NS = ROW.word("prewarmAtNs");

    /** Its deadline; 0: none. */
    static final LongColumn DEADLINE_NS = ROW.word();

    /** Current version. */
    public static final IntColumn VERSION = ROW.int32("version");

    /** Sandboxes kept started. */
    public static final IntColumn PROVISIONED = ROW.int32("provisioned");

    /** Memory of a sandbox. */
    public static final IntColumn MEMORY_MB = ROW.bits("memoryMb", 25);

    /** Time limit of a run. */
    public static final LongColumn TIMEOUT_NS = ROW.word("timeoutNs");

    /** First estimate of a start. */
    public static final LongColumn EXPECTED_START_UP_NS = ROW.word("expectedStartUpNs");

    /** Pause after the last failed start; 0: none. */
    public static final LongColumn BACKOFF_NS = ROW.word("backoffNs");

    /** No start before this cluster time. */
    public static final LongColumn BACKOFF_UNTIL_NS = ROW.word("backoffUntilNs");

    /** Grants so far beyond the provisioned sandboxes. */
    public static final LongColumn SPILL_OVERS = ROW.word("spillOvers");

    /** Level of its scale-up bucket in sandbox-nanoseconds. */
    public static final LongColumn SCALE_UP_LEVEL = ROW.word("scaleUpLevel");

    /** Cluster time of {@link #SCALE_UP_LEVEL}. */
    public static final LongColumn SCALE_UP_AT_NS = ROW.word("scaleUpAtNs");

    /** Level of its provisioning bucket in sandbox-nanoseconds. */
    public static final LongColumn PROVISION_LEVEL = ROW.word("provisionLevel");

    /** Cluster time of {@link #PROVISION_LEVEL}. */
    public static final LongColumn PROVISION_AT_NS = ROW.word("provisionAtNs");

    /** Capacity or slot events that there had been when it was last looked at; -1: to be tried. */
    public static final LongColumn WAIT_STAMP = ROW.word("waitStamp");

    /** Memory paid for by these {@link #PAID_STARTS}. */
    public static final LongColumn PAID_MB = ROW.word("claimedMb");

    /** What runs, as SandboxKind. */
    public static final IntColumn KIND = ROW.bits("kind", 8);

    /** Bound of the waiting queue. */
    public static final IntColumn MAX_QUEUED = ROW.bits("maxQueued", 21);

    /** 1: deleted, kept until nothing remains. */
    public static final IntColumn DELETED = ROW.bits("deleted", 1);

    /** First invocation that waits with priority 0. */
    static final IntColumn QUEUE_HEAD_0 = ROW.index("queueHead0");

    /** Last invocation that waits with priority 0. */
    static final IntColumn QUEUE_TAIL_0 = ROW.index("queueTail0");

    /** First invocation that waits with priority 1. */
    static final IntColumn QUEUE_HEAD_1 = ROW.index("queueHead1");

    /** Last invocation that waits with priority 1. */
    static final IntColumn QUEUE_TAIL_1 = ROW.index("queueTail1");

    /** First invocation that waits with priority 2. */
    static final IntColumn QUEUE_HEAD_2 = ROW.index("queueHead2");

    /** Last invocation that waits with priority 2. */
    static final IntColumn QUEUE_TAIL_2 = ROW.index("queueTail2");

    /** Own size of its scale-up rate; 0: as the policy says. */
    public static final IntColumn SCALE_UP_SIZE = ROW.int32("scaleUpSize");

    /** Low bits of the id of the worker of its last failed start since a good one; -1: none. */
    public static final IntColumn LAST_FAILED_WORKER = ROW.int32("lastFailedWorker", NONE);

    /** Failed starts in a row. */
    public static final IntColumn FAILED_STARTS = ROW.int32("failedStarts");

    /** 1: it has failed to start on two workers since its last good start. */
    public static final IntColumn FAILED_ELSEWHERE = ROW.bits("failedElsewhere", 1);

    /**
     * Failed starts that it has counted against the worker of the last one, since {@link
     * #BLAMED_AT}.
     */
    public static final IntColumn BLAMED = ROW.int32("blamed");

    /**
     * {@link WorkerTable#CLEARINGS} of that worker then: what was counted before another clearing
     * does not count there any more.
     */
    public static final IntColumn BLAMED_AT = ROW.int32("blamedAt");

    /** Previous in the list of functions that miss provisioned sandboxes. */
    static final IntColumn PROVISION_PREVIOUS = ROW.index("provisionPrevious");

    /** Next in the list of functions that miss provisioned sandboxes. */
    static final IntColumn PROVISION_NEXT = ROW.index("provisionNext");

    /** Whether it is in that list: 0 no, 1 to be tried, 2 waits for capacity. */
    public static final IntColumn IN_PROVISION = ROW.bits("inProvision", 2);

    /** First idle sandbox on a draining worker that waits for its replacement. */
    static final IntColumn LEAVING_HEAD = ROW.index("leavingHead");

    /** Last idle sandbox on a draining worker that waits for its replacement. */
    static final IntColumn LEAVING_TAIL = ROW.index("leavingTail");

    /** What it waits for. */
    public static final IntColumn WAITS = ROW.bits("waits", 2);

    /** Starts that are paid for and for which capacity is being freed. */
    public static final IntColumn PAID_STARTS = ROW.int32("claims");

    /** Stops under way of sandboxes that free capacity for it. */
    public static final IntColumn EVICTIONS = ROW.bits("evictions", 21);

    /**
     * 1: one of its waiting invocations has waited for too long since its queue was last empty, so
     * that the newest is served first.
     */
    public static final IntColumn STANDING = ROW.bits("standing", 1);

    static {
        ROW.derived();
    }

    /** Where its deadline is in the heap. */
    static final IntColumn DEADLINE_PLACE = ROW.index();

    static final IntColumn HEAP_LEFT = ROW.index();
    static final IntColumn HEAP_RIGHT = ROW.index();
    static final IntColumn HEAP_PARENT = ROW.index();
    static final IntColumn HEAP_RANK = ROW.bits(8);

    public static final TextColumn NAME = ROW.text("name");
    public static final TextColumn CODE = ROW.text("code");

    static {
        ROW.sinceLevel(2, new BookingFunctionsEncoder());
    }

    /** As BookingMode. */
    public static final IntColumn BOOKING_MODE = ROW.bits("bookingMode", 2);

    /** Slots of a sandbox beyond the first. */
    public static final IntColumn MORE_SLOTS = ROW.bits("moreSlots", 6);

    /** Timestamp of the entry that deployed what it runs; 0: not known. */
    public static final LongColumn DEPLOYED_AT_NS = ROW.word("deployedAtNs");

    static {
        ROW.derived();
    }

    /** Open booking that was granted first. */
    static final IntColumn BOOKING_HEAD = ROW.index();

    /** Open booking that was granted last. */
    static final IntColumn BOOKING_TAIL = ROW.index();

    /** Slots that bookings hold. */
    public static final IntColumn BOOKED = ROW.bits(21);

    /** Those that were running most of the time when their workers last told. */
    public static final IntColumn BOOKED_RUNNING = ROW.bits(21);

    /** Bookings that are not open any more: no further run begins in their slots. */
    public static final IntColumn ENDING = ROW.bits(21);

    /** Its record of {@link DeploymentTable}; none before it is needed. */
    static final IntColumn DEPLOYMENT = ROW.index();

    /** Of a published version: its function. */
    static final IntColumn BASE = ROW.index();

    /** Sum of {@link #IN_FLIGHT} over its published versions. */
    public static final IntColumn VERSIONS_IN_FLIGHT = ROW.bits(21);

    /** Sum of {@link #ENDING} over its published versions. */
    public static final IntColumn VERSIONS_ENDING = ROW.bits(21);

    // A version has no versions: ends and links of their list share bits.
    static final IntColumn VERSION_HEAD = ROW.index();
    static final IntColumn VERSION_TAIL = ROW.index();
    static final IntColumn VERSION_PREVIOUS = VERSION_TAIL;
    static final IntColumn VERSION_NEXT = VERSION_HEAD;
    static final IntColumn ALIAS_HEAD = ROW.index();
    static final IntColumn ALIAS_TAIL = ROW.index();

    static {
        ROW.sinceLevel(3, new FunctionLoadsEncoder());
    }

    /** Millicores that one call needs; 0 until a worker has measured it. */
    public static final IntColumn CPU_SHARE = ROW.bits("cpuShare", 14);

    /** 1 if its queue was left waiting for CPU when it was last served. */
    public static final IntColumn HELD_FOR_CPU = ROW.bits("heldForCpu", 1);

    /** Duration of a call that never waits for a CPU; 0 until a worker has measured it. */
    public static final LongColumn SOLO_RUN_NS = ROW.saved("soloRunNs", ROW.longBits(47));

    /** When its queue first waited for CPU since it was last empty; 0 if it has not. */
    public static final LongColumn CPU_WAIT_SINCE_NS = ROW.word("cpuWaitSinceNs");

    /** When a run or start last ended during that wait. */
    public static final LongColumn PROGRESS_NS = ROW.word("progressNs");

    /** The cluster time before which no sandbox is started to move it. */
    public static final LongColumn MOVE_AT_NS = ROW.word("moveAtNs");

    /** Its neighbours in {@link PlacementState#idleFunctions}. */
    static final IntColumn IDLE_PREVIOUS = ROW.index("idlePrevious");

    static final IntColumn IDLE_NEXT = ROW.index("idleNext");

    FunctionTable() {
        super(ROW);
    }

    /** Whether the function has slots of its own, with its versions; a deleted one has none. */
    public boolean isReserved(final int function) {
        final int base = baseOf(function);
        return get(base, DELETED) == 0 && get(base, RESERVED_CONCURRENCY) != NONE_RESERVED;
    }

    /** The function whose published version this is, else the function itself. */
    public int baseOf(final int function) {
        return isVersion(function) ? get(function, BASE) : function;
    }

    public boolean isVersion(final int function) {
        return get(function, BASE) != NONE;
    }

    /** Whether it is a published version or has any: then others count against its reservation. */
    public boolean sharesLimit(final int function) {
        return isVersion(function) || get(function, VERSION_HEAD) != NONE;
    }

    /** After a function come its versions, the oldest first, deleted ones too; then -1. */
    public int nextVersion(final int function) {
        return get(function, VERSION_NEXT);
    }

    /** Adds to a sum over the versions of a function, if this is one of them. */
    public void addToBase(final int function, final IntColumn sum, final int more) {
        if (isVersion(function)) {
            add(get(function, BASE), sum, more);
        }
    }

    /** Slots of a sandbox of the current version. */
    public int perSandbox(final int function) {
        return 1 + get(function, MORE_SLOTS);
    }
}
