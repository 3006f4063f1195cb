package io.berth.placement.state;

import io.berth.schemas.snapshot.TenantEncoder;
import io.berth.schemas.snapshot.TenantQuotasEncoder;

/** Tenants and their concurrency. */
public final class TenantTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new TenantEncoder());

    /** Sum of what its functions reserve. */
    public static final LongColumn RESERVED = ROW.word("reserved");

    /** What it may still take in this round of deficit round robin. */
    public static final LongColumn DEFICIT_MB = ROW.word("deficitMb");

    /** Round of deficit round robin in which its deficit was last brought up to date. */
    public static final LongColumn ROUND = ROW.word("round");

    /** First round in which it has deficit left. */
    public static final LongColumn NEXT_ROUND = ROW.word("turn");

    /**
     * Place among the tenants that wait for capacity: its next round, 0 where some is being freed
     * for it.
     */
    public static final LongColumn QUEUE_KEY = ROW.word("turnKey");

    /** Memory given to it while someone waited for capacity. */
    public static final LongColumn SERVED_MB = ROW.word("servedMb");

    /** Times that slots came free for its other functions. */
    public static final LongColumn SLOT_STAMP = ROW.word("slotStamp");

    /** Capacity event at which all that waits for capacity was tried in vain; -1: not yet. */
    public static final LongColumn SKIPPED_AT = ROW.word("passedAt", -1);

    /** Capacity event since which it holds capacity; -1: it does not. */
    public static final LongColumn HOLDS_AT = ROW.word("holdsAt", -1);

    /** Cluster time since it gathers capacity without having got any; 0: it does not. */
    public static final LongColumn GATHERS_SINCE_NS = ROW.word("gathersSinceNs");

    /** Capacity event at which its waiters were tried in vain; -2: none was. */
    public static final LongColumn TRIED_STAMP = ROW.word("triedStamp", -2);

    /** Most slots held. */
    public static final IntColumn CONCURRENCY_LIMIT = ROW.int32("concurrencyLimit");

    /** Slots held. */
    public static final IntColumn IN_FLIGHT = ROW.int32("inFlight");

    /** Previous in the list of tenants with freed slots. */
    static final IntColumn WORK_PREVIOUS = ROW.index("workPrevious");

    /** Next in the list of tenants with freed slots. */
    static final IntColumn WORK_NEXT = ROW.index("workNext");

    /**
     * 0: not in the list of tenants with freed slots; above 1: 2 plus the function that ends the
     * round.
     */
    public static final IntColumn IN_WORK = ROW.int32("inWork");

    /** Share of freed capacity against other tenants. */
    public static final IntColumn WEIGHT = ROW.int32("weight", 1);

    /** Bound of what waits over all its functions. */
    public static final IntColumn MAX_QUEUED = ROW.int32("maxQueued");

    /** Slots held by functions with a reservation. */
    public static final IntColumn RESERVED_IN_FLIGHT = ROW.int32("reservedInFlight");

    /** Invocations that wait, over all its functions. */
    public static final IntColumn QUEUED = ROW.int32("queued");

    /** Functions that wait for capacity. */
    public static final IntColumn CAPACITY_WAITERS = ROW.int32("roomWaiters");

    /**
     * Lowest bit: some of what waits for capacity was tried before its round; above it: how often
     * that was tried again.
     */
    public static final IntColumn RETRIES = ROW.int32("looksAgain");

    static {
        ROW.derived();
    }

    static final IntColumn HEAP_LEFT = ROW.index();
    static final IntColumn HEAP_RIGHT = ROW.index();
    static final IntColumn HEAP_PARENT = ROW.index();
    static final IntColumn HEAP_RANK = ROW.bits(8);

    /** First of its functions that are to be tried. */
    static final IntColumn RUNNABLE_ROOT = ROW.index();

    /** First of its functions that wait for one of its slots. */
    static final IntColumn SLOT_ROOT = ROW.index();

    /** First of its functions that wait for capacity and are to be tried. */
    static final IntColumn CAPACITY_ROOT = ROW.index();

    /** First of its functions that wait for capacity and were tried in vain. */
    static final IntColumn TRIED_ROOT = ROW.index();

    public static final TextColumn NAME = ROW.text("name");

    static {
        ROW.sinceLevel(2, null);
        ROW.derived();
    }

    /** Open booking of its functions that was granted first. */
    static final IntColumn BOOKING_HEAD = ROW.index();

    /** Open booking of its functions that was granted last. */
    static final IntColumn BOOKING_TAIL = ROW.index();

    /** Sum of {@link FunctionTable#ENDING} over its functions without a reservation. */
    public static final IntColumn UNRESERVED_ENDING = ROW.bits(21);

    /** Its functions that hold a slot. */
    public static final IntColumn ACTIVE_FUNCTIONS = ROW.bits(21);

    /** Memory of its sandboxes, without those that are stopping or lost. */
    public static final LongColumn HELD_MB = ROW.word();

    /** Its weight while it has a sandbox or a waiting call, otherwise 0. */
    static final IntColumn ACTIVE_WEIGHT = ROW.bits(21);

    /** Memory of its sandboxes in any state. */
    public static final LongColumn USED_MB = ROW.word();

    /** Memory of its idle sandboxes. */
    public static final LongColumn IDLE_MB = ROW.word();

    /** Memory of its stopping sandboxes. */
    public static final LongColumn STOPPING_MB = ROW.word();

    static {
        ROW.sinceLevel(3, new TenantQuotasEncoder());
    }

    /** The most that {@link #USED_MB} may reach by a start; 0 if it has no quota. */
    public static final IntColumn MEMORY_QUOTA_MB = ROW.int32("memoryQuotaMb");

    /** The most code that nodes store for it; 0 if it has no quota. */
    public static final IntColumn CODE_QUOTA_MB = ROW.int32("codeQuotaMb");

    /** The ends of its {@link PlacementState#idleFunctions}. */
    static final IntColumn IDLE_HEAD = ROW.index("idleHead");

    static final IntColumn IDLE_TAIL = ROW.index("idleTail");

    TenantTable() {
        super(ROW);
    }
}
