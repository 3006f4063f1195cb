package io.berth.placement.state;

import io.berth.migration.LevelRule;
import io.berth.schemas.protocol.SandboxKind;
import io.berth.schemas.snapshot.BookingFunctionsEncoder;
import io.berth.schemas.snapshot.FunctionEncoder;
import io.berth.schemas.snapshot.FunctionHandoversEncoder;
import io.berth.schemas.snapshot.FunctionLoadsEncoder;
import io.berth.schemas.snapshot.FunctionTenanciesEncoder;
import org.agrona.collections.Int2IntCounterMap;

/** Functions, their settings, counts, queue and sandboxes. */
public final class FunctionTable extends RecordTable {
    /** Value of {@link #IDLE_SINCE_NS} for a function that has never run. */
    public static final long NEVER_IDLE = -1;

    /** Value of {@link #RESERVED_CONCURRENCY} where none is reserved. */
    static final long NONE_RESERVED = 0xFFFF_FFFFL;

    /** Values of {@link #WAITS}: not waiting, ready to try, needs a tenant slot, needs capacity. */
    public static final int NOTHING = 0;

    public static final int RUNNABLE = 1;
    public static final int SLOT = 2;
    public static final int CAPACITY = 3;

    /** Value of {@link #TENANCY} for a function or version whose calls need a tenant ID. */
    public static final int ISOLATES = 1;

    /** Value of {@link #TENANCY} for the record that serves one tenant ID. */
    public static final int PARTITION = 2;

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

    /** Number of held slots. */
    public static final IntColumn IN_FLIGHT = ROW.bits("inFlight", 21);

    /** Number of idle sandboxes. */
    public static final IntColumn IDLE = ROW.bits("idle", 21);

    /** Number of sandboxes with a held slot, excluding lost ones. */
    public static final IntColumn BUSY = ROW.bits("busy", 21);

    /** Number of starting sandboxes. */
    public static final IntColumn STARTING = ROW.bits("starting", 21);

    /** Number of queued invocations. */
    public static final IntColumn QUEUED = ROW.bits("queued", 21);

    /** Number of sandboxes that count towards provisioned concurrency. */
    public static final IntColumn KEPT = ROW.bits("kept", 21);

    /** Number of {@link #KEPT} sandboxes that are still starting. */
    public static final IntColumn KEPT_STARTING = ROW.bits("keptStarting", 21);

    /** Number of sandboxes in any state. */
    public static final IntColumn SANDBOXES = ROW.bits("sandboxes", 21);

    /** Labels that a worker must have, one bit each. */
    public static final LongColumn LABELS = ROW.word("labels");

    /** Slots guaranteed to the function and also its maximum, or {@link #NONE_RESERVED}. */
    public static final LongColumn RESERVED_CONCURRENCY = ROW.word("reservedConcurrency");

    /** Idle time after which a sandbox is stopped. */
    public static final LongColumn KEEP_ALIVE_NS = ROW.word("keepAliveNs");

    /** Moving average of run times, or -1 before the first run. */
    public static final LongColumn AVERAGE_RUN_NS = ROW.word("averageRunNs", -1);

    /** Moving average of start-up times. */
    public static final LongColumn AVERAGE_START_NS = ROW.word("averageStartNs");

    /** Cluster time when the function last released all its slots, or -1 if never. */
    public static final LongColumn IDLE_SINCE_NS = ROW.word("idleSinceNs", NEVER_IDLE);

    /** Cluster time of the next prewarming start, or 0 for none. */
    public static final LongColumn PREWARM_AT_NS = ROW.word("prewarmAtNs");

    /** The function's timer deadline, or 0 for none. */
    static final LongColumn DEADLINE_NS = ROW.word();

    /** Number of the current revision, which is unrelated to published versions. */
    public static final IntColumn VERSION = ROW.int32("version");

    /** Provisioned concurrency: the number of sandboxes kept started. */
    public static final IntColumn PROVISIONED = ROW.int32("provisioned");

    /** Memory of a sandbox. */
    public static final IntColumn MEMORY_MB = ROW.bits("memoryMb", 25);

    /** Timeout of a run. */
    public static final LongColumn TIMEOUT_NS = ROW.word("timeoutNs");

    /** The configured initial estimate of the start-up time. */
    public static final LongColumn EXPECTED_START_UP_NS = ROW.word("expectedStartUpNs");

    /** Backoff after the last failed start, or 0 for none. */
    public static final LongColumn BACKOFF_NS = ROW.word("backoffNs");

    /** No start before this cluster time. */
    public static final LongColumn BACKOFF_UNTIL_NS = ROW.word("backoffUntilNs");

    /** Total grants that exceeded the provisioned concurrency. */
    public static final LongColumn SPILL_OVERS = ROW.word("spillOvers");

    /** Level of its scale-up bucket in sandbox-nanoseconds. */
    public static final LongColumn SCALE_UP_LEVEL = ROW.word("scaleUpLevel");

    /** Cluster time of {@link #SCALE_UP_LEVEL}. */
    public static final LongColumn SCALE_UP_AT_NS = ROW.word("scaleUpAtNs");

    /** Level of its provisioning bucket in sandbox-nanoseconds. */
    public static final LongColumn PROVISION_LEVEL = ROW.word("provisionLevel");

    /** Cluster time of {@link #PROVISION_LEVEL}. */
    public static final LongColumn PROVISION_AT_NS = ROW.word("provisionAtNs");

    /** The capacity or slot stamp at the function's last attempt, or -1 if it must be tried. */
    public static final LongColumn WAIT_STAMP = ROW.word("waitStamp");

    /** Memory that the tenant was charged for the {@link #PAID_STARTS}. */
    public static final LongColumn PAID_MB = ROW.word("claimedMb");

    /** The function's SandboxKind. */
    public static final IntColumn KIND = ROW.bits("kind", 8);

    /** Maximum number of queued invocations. */
    public static final IntColumn MAX_QUEUED = ROW.bits("maxQueued", 21);

    /** 1 if deleted; the record is kept until its calls and sandboxes are gone. */
    public static final IntColumn DELETED = ROW.bits("deleted", 1);

    /** Heads and tails of the invocation queues for priorities 0 to 2. */
    static final IntColumn QUEUE_HEAD_0 = ROW.index("queueHead0");

    static final IntColumn QUEUE_TAIL_0 = ROW.index("queueTail0");

    static final IntColumn QUEUE_HEAD_1 = ROW.index("queueHead1");

    static final IntColumn QUEUE_TAIL_1 = ROW.index("queueTail1");

    static final IntColumn QUEUE_HEAD_2 = ROW.index("queueHead2");

    static final IntColumn QUEUE_TAIL_2 = ROW.index("queueTail2");

    /** Size of the function's scale-up bucket, or 0 for the policy's size. */
    public static final IntColumn SCALE_UP_SIZE = ROW.int32("scaleUpSize");

    /** Short ID of the worker of the last failed start, or -1 after a successful start. */
    public static final IntColumn LAST_FAILED_WORKER = ROW.int32("lastFailedWorker", NONE);

    /** Failed starts in a row. */
    public static final IntColumn FAILED_STARTS = ROW.int32("failedStarts");

    /** 1 if failed starts are blamed on the function itself, not on a worker. */
    public static final IntColumn FAILED_ELSEWHERE = ROW.bits("failedElsewhere", 1);

    /** Number of failed starts that the function has counted against its last failed worker. */
    public static final IntColumn BLAMED = ROW.int32("blamed");

    /** That worker's {@link WorkerTable#CLEARINGS} at the time; a later clearing voids BLAMED. */
    public static final IntColumn BLAMED_AT = ROW.int32("blamedAt");

    /** Link in the list of functions that lack provisioned sandboxes. */
    static final IntColumn PROVISION_PREVIOUS = ROW.index("provisionPrevious");

    static final IntColumn PROVISION_NEXT = ROW.index("provisionNext");

    /** 0 if no provisioned sandbox is missing, 1 if due to be tried, 2 if waiting for capacity. */
    public static final IntColumn IN_PROVISION = ROW.bits("inProvision", 2);

    /** Head of the list of idle sandboxes on draining workers that await replacements. */
    static final IntColumn LEAVING_HEAD = ROW.index("leavingHead");

    static final IntColumn LEAVING_TAIL = ROW.index("leavingTail");

    /** The function's scheduling state: NOTHING, RUNNABLE, SLOT or CAPACITY. */
    public static final IntColumn WAITS = ROW.bits("waits", 2);

    /** Number of starts already charged to the tenant, for which capacity is being freed. */
    public static final IntColumn PAID_STARTS = ROW.int32("claims");

    /** Number of evictions in progress on behalf of this function. */
    public static final IntColumn EVICTIONS = ROW.bits("evictions", 21);

    /** 1 if a call has waited too long since the queue was last empty, so the newest goes first. */
    public static final IntColumn STANDING = ROW.bits("standing", 1);

    static {
        ROW.derived();
    }

    /** Position of the function's deadline in the heap. */
    static final IntColumn DEADLINE_PLACE = ROW.index();

    static final IntColumn HEAP_LEFT = ROW.index();
    static final IntColumn HEAP_RIGHT = ROW.index();
    static final IntColumn HEAP_PARENT = ROW.index();
    static final IntColumn HEAP_RANK = ROW.bits(8);

    public static final TextColumn NAME = ROW.text("name");
    public static final TextColumn CODE = ROW.text("code");

    static {
        ROW.sinceLevel(LevelRule.BOOKINGS.level(), new BookingFunctionsEncoder());
    }

    /** The function's BookingMode. */
    public static final IntColumn BOOKING_MODE = ROW.bits("bookingMode", 2);

    /** Slots per sandbox, minus one. */
    public static final IntColumn MORE_SLOTS = ROW.bits("moreSlots", 6);

    /** Timestamp of the current deployment's log entry, or 0 if unknown. */
    public static final LongColumn DEPLOYED_AT_NS = ROW.word("deployedAtNs");

    static {
        ROW.derived();
    }

    /** The oldest open booking. */
    static final IntColumn BOOKING_HEAD = ROW.index();

    /** The newest open booking. */
    static final IntColumn BOOKING_TAIL = ROW.index();

    /** Number of slots held by bookings. */
    public static final IntColumn BOOKED = ROW.bits(21);

    /** Number of bookings that were mostly busy in their workers' last reports. */
    public static final IntColumn BOOKED_RUNNING = ROW.bits(21);

    /** Number of revoked bookings that still hold a slot but start no further run. */
    public static final IntColumn ENDING = ROW.bits(21);

    /** The function's row in {@link DeploymentTable}, or -1 until one is needed. */
    static final IntColumn DEPLOYMENT = ROW.index();

    /** For a published version, the index of its function; otherwise -1. */
    static final IntColumn BASE = ROW.index();

    /** Sum of {@link #IN_FLIGHT} over its published versions. */
    public static final IntColumn VERSIONS_IN_FLIGHT = ROW.bits(21);

    /** Sum of {@link #ENDING} over its published versions. */
    public static final IntColumn VERSIONS_ENDING = ROW.bits(21);

    // A version has no versions itself, so the list's ends and links share columns.
    static final IntColumn VERSION_HEAD = ROW.index();
    static final IntColumn VERSION_TAIL = ROW.index();
    static final IntColumn VERSION_PREVIOUS = VERSION_TAIL;
    static final IntColumn VERSION_NEXT = VERSION_HEAD;
    static final IntColumn ALIAS_HEAD = ROW.index();
    static final IntColumn ALIAS_TAIL = ROW.index();

    static {
        ROW.sinceLevel(LevelRule.CPU_LOAD.level(), new FunctionLoadsEncoder());
    }

    /** Millicores that one call needs; 0 until a worker has measured it. */
    public static final IntColumn CPU_SHARE = ROW.bits("cpuShare", 14);

    /** 1 if the queue was left waiting for CPU when it was last served. */
    public static final IntColumn HELD_FOR_CPU = ROW.bits("heldForCpu", 1);

    /** Duration of a call that never waits for a CPU; 0 until a worker has measured it. */
    public static final LongColumn SOLO_RUN_NS = ROW.saved("soloRunNs", ROW.longBits(47));

    /** When the queue first waited for CPU since it was last empty, or 0 if it has not. */
    public static final LongColumn CPU_WAIT_SINCE_NS = ROW.word("cpuWaitSinceNs");

    /** When a run or start last finished during the current wait for CPU. */
    public static final LongColumn PROGRESS_NS = ROW.word("progressNs");

    /** Earliest cluster time for the next rebalancing start. */
    public static final LongColumn MOVE_AT_NS = ROW.word("moveAtNs");

    /** Links in {@link PlacementState#idleFunctions}. */
    static final IntColumn IDLE_PREVIOUS = ROW.index("idlePrevious");

    static final IntColumn IDLE_NEXT = ROW.index("idleNext");

    static {
        ROW.sinceLevel(LevelRule.HANDOVERS.level(), new FunctionHandoversEncoder());
    }

    /** 1 during a handover, which ends at {@link #MOVE_AT_NS} at the latest. */
    public static final IntColumn IN_HANDOVER = ROW.bits("inHandover", 1);

    static {
        ROW.sinceLevel(LevelRule.TENANT_IDS.level(), new FunctionTenanciesEncoder());
    }

    /** ISOLATES, PARTITION or 0 (rule 74). */
    public static final IntColumn TENANCY = ROW.bits("tenancy", 2);

    /** The resting bookings by function. Most functions have none, so this is not a column. */
    final Int2IntCounterMap resting = new Int2IntCounterMap(0);

    FunctionTable() {
        super(ROW);
    }

    /** Returns whether the function (or a version's function) is live and reserves concurrency. */
    public boolean isReserved(final int function) {
        final int base = baseOf(function);
        return get(base, DELETED) == 0 && get(base, RESERVED_CONCURRENCY) != NONE_RESERVED;
    }

    /** Returns the function that a version belongs to, or the argument if it is not a version. */
    public int baseOf(final int function) {
        return isVersion(function) ? get(function, BASE) : function;
    }

    public boolean isVersion(final int function) {
        return get(function, BASE) != NONE;
    }

    /** Returns whether the record serves one tenant ID. It then also counts as a version. */
    public boolean isPartition(final int function) {
        return get(function, TENANCY) == PARTITION;
    }

    /** Returns the record whose limits apply. A partition's own copy may be out of date. */
    public int limitsOf(final int function) {
        return isPartition(function) ? get(function, BASE) : function;
    }

    /** Returns whether the function's sandboxes are the seats of servers. */
    public boolean hasServers(final int function) {
        return get(function, KIND) == SandboxKind.SERVER.value();
    }

    /** Returns whether a sandbox of this very record may start on any worker that has room. */
    public boolean startsAnywhere(final int function) {
        return !hasServers(function) && get(function, TENANCY) != ISOLATES;
    }

    /** Returns whether this is a version or has versions, which then share one reservation. */
    public boolean sharesLimit(final int function) {
        return isVersion(function) || get(function, VERSION_HEAD) != NONE;
    }

    /** Iterates from a function over its versions, oldest first, including deleted ones, to -1. */
    public int nextVersion(final int function) {
        return get(function, VERSION_NEXT);
    }

    /** If this is a version, adds to a total that its function keeps over all versions. */
    public void addToBase(final int function, final IntColumn sum, final int more) {
        if (isVersion(function)) {
            add(get(function, BASE), sum, more);
        }
    }

    /** Returns the number of slots per sandbox in the current revision. */
    public int perSandbox(final int function) {
        return 1 + get(function, MORE_SLOTS);
    }

    /** Returns the held slots, without the standing ones that hold no call. */
    public int inUse(final int function) {
        return get(function, IN_FLIGHT) - resting.get(function);
    }

    /** Like {@link #inUse}, for a function with all its versions. */
    public int inUseWithVersions(final int base) {
        if (get(base, TENANCY) == ISOLATES) {
            return get(base, VERSIONS_IN_FLIGHT);
        }
        int sum = 0;
        for (int one = base; one != NONE; one = nextVersion(one)) {
            sum += inUse(one);
        }
        return sum;
    }
}
