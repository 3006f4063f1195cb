package io.berth.placement.state;

import io.berth.schemas.snapshot.BookingCellEncoder;
import io.berth.schemas.snapshot.CellEncoder;
import io.berth.schemas.snapshot.FairSharesEncoder;

/**
 * The one record of counters, cursors and heads of lists that belong to the cell as a whole.
 *
 * <p>Each entry looks whether these lists are empty. So it reads their heads here: their columns
 * are constants to the compiler, those of an {@link IndexList} are not.
 */
public final class CellTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new CellEncoder());

    /** Cluster time (rule 7). */
    static final LongColumn CLUSTER_TIME_NS = ROW.word("clusterTimeNs");

    /** Timestamp of the entry before. */
    static final LongColumn LAST_TIMESTAMP_NS = ROW.word("lastTimestampNs");

    /** Current leadership term. */
    public static final LongColumn LEADERSHIP_TERM_ID = ROW.word("leadershipTermId");

    /** Last fencing token issued, without the cell epoch. */
    public static final LongColumn TOKEN_COUNTER = ROW.word("tokenCounter");

    /** Last registration epoch issued. */
    public static final LongColumn REGISTRATION_EPOCH = ROW.word("registrationEpoch");

    /** Id of the newest cluster timer. */
    public static final LongColumn TIMER_ID = ROW.word("timerId");

    /** Cluster time for which the newest timer is armed. */
    public static final LongColumn ARMED_AT_NS = ROW.word("armedAtNs");

    /** State of the random generator. */
    public static final LongColumn RANDOM_STATE = ROW.word("randomState");

    /** Memory of ACTIVE workers. */
    public static final LongColumn TOTAL_MB = ROW.word("totalMb");

    /** Memory held by sandboxes on ACTIVE workers. */
    public static final LongColumn USED_MB = ROW.word("usedMb");

    /** Placements so far on an idle sandbox. */
    public static final LongColumn WARM_PLACEMENTS = ROW.word("warmPlacements");

    /** Placements so far on a sandbox started for them. */
    public static final LongColumn COLD_PLACEMENTS = ROW.word("coldPlacements");

    /** Placements so far of invocations that had waited. */
    public static final LongColumn QUEUED_PLACEMENTS = ROW.word("queuedPlacements");

    /** Invocations rejected so far. */
    public static final LongColumn REJECTED = ROW.word("rejected");

    /** Invocations completed so far. */
    public static final LongColumn COMPLETED = ROW.word("completed");

    /** Invocations lost so far. */
    public static final LongColumn LOST = ROW.word("lost");

    /** Differences between a report and the state that were put right so far. */
    public static final LongColumn REPAIRS = ROW.word("repairs");

    /** Entries so far that had no effect. */
    public static final LongColumn IGNORED = ROW.word("ignored");

    /** Entries so far that could not be decoded. */
    public static final LongColumn UNDECODABLE = ROW.word("undecodable");

    /** Bit z: zone z is evacuated. */
    public static final LongColumn EVACUATED_ZONES = ROW.word("evacuatedZones");

    /** Last number given to an invocation that entered a queue. */
    public static final LongColumn ARRIVAL_COUNTER = ROW.word("arrivalCounter");

    /** Round of deficit round robin. */
    public static final LongColumn ROUND = ROW.word("round");

    /** Times that capacity came free or idle sandboxes appeared. */
    public static final LongColumn CAPACITY_STAMP = ROW.word("roomStamp");

    /** Digest of what the walk of a digest mark has seen. */
    public static final LongColumn MARK_HASH = ROW.word("markHash");

    /** Session that is told the digest of the walk. */
    public static final LongColumn MARK_SESSION = ROW.word("markSession", NO_SESSION);

    /** Correlation of the newest digest mark. */
    public static final LongColumn MARK_CORRELATION = ROW.word("markCorrelation");

    /** Since when capacity is gathered and let go in turn. */
    public static final LongColumn GATHER_BASE_NS = ROW.word("gatherBaseNs");

    /** When capacity was last gathered. */
    public static final LongColumn GATHER_SEEN_NS = ROW.word("gatherSeenNs");

    /** Deadline of the evacuation of each zone; 0: none. */
    public static final LongColumn[] EVACUATED_UNTIL_NS =
            ROW.words("evacuatedUntilNs", Limits.MAX_ZONE + 1);

    /** Cell epoch (rule 2). */
    public static final IntColumn CELL_EPOCH = ROW.int32("cellEpoch");

    /** 1: a timer is armed. */
    public static final IntColumn TIMER_ARMED = ROW.int32("timerArmed");

    /** Tenants with freed slots, first. */
    public static final IntColumn TENANT_WORK_HEAD = ROW.index("tenantWorkHead");

    /** Tenants with freed slots, last. */
    static final IntColumn TENANT_WORK_TAIL = ROW.index("tenantWorkTail");

    /** Functions that wait for capacity. */
    public static final IntColumn CAPACITY_WAITERS = ROW.int32("capacityWaiters");

    /** Workers with a sweep under way, first. */
    public static final IntColumn SWEEP_HEAD = ROW.index("sweepHead");

    /** Workers with a sweep under way, last. */
    static final IntColumn SWEEP_TAIL = ROW.index("sweepTail");

    /** Clients with a sweep under way, first. */
    public static final IntColumn CLIENT_SWEEP_HEAD = ROW.index("clientSweepHead");

    /** Clients with a sweep under way, last. */
    static final IntColumn CLIENT_SWEEP_TAIL = ROW.index("clientSweepTail");

    /** Invocations that wait. */
    public static final IntColumn QUEUED = ROW.int32("queued");

    /** Slots held. */
    public static final IntColumn IN_FLIGHT = ROW.int32("inFlight");

    /** Functions that miss provisioned sandboxes, first. */
    public static final IntColumn PROVISION_HEAD = ROW.index("provisionHead");

    /** Functions that miss provisioned sandboxes, last. */
    static final IntColumn PROVISION_TAIL = ROW.index("provisionTail");

    /** Functions whose provisioned sandboxes wait for capacity, first. */
    static final IntColumn PROVISION_WAIT_HEAD = ROW.index("provisionWaitHead");

    /** Functions whose provisioned sandboxes wait for capacity, last. */
    static final IntColumn PROVISION_WAIT_TAIL = ROW.index("provisionWaitTail");

    /** Functions whose provisioned sandboxes wait for capacity and are still to be tried. */
    public static final IntColumn PROVISION_CREDITS = ROW.int32("provisionCredits");

    /** Functions whose provisioned sandboxes wait for capacity. */
    public static final IntColumn PROVISION_WAITERS = ROW.int32("provisionWaiters");

    /** Next worker that is brought in line with the evacuated zones; -1: all are. */
    public static final IntColumn ZONE_CURSOR = ROW.int32("zoneCursor", -1);

    /** Next function whose queue is tried again under the new policy; -1: all are. */
    public static final IntColumn POLICY_CURSOR = ROW.int32("policyCursor", -1);

    /** Tenants that hold capacity. */
    public static final IntColumn HOLDERS = ROW.int32("holders");

    /**
     * 1: the scan of who waits for capacity goes on in the next entry, 2: and more has come free
     * meanwhile.
     */
    public static final IntColumn SCAN = ROW.int32("lookCut");

    /** Part of the state that a walk of a digest mark is in, from 1; 0: no walk. */
    public static final IntColumn MARK_PART = ROW.int32("markPart");

    /** Record of the part that the walk comes to next. */
    public static final IntColumn MARK_AT = ROW.int32("markAt");

    /**
     * The highest token in a Hello that was refused for ids that this state never issued. Raising
     * the epoch resets it.
     */
    public static final LongColumn HIGHEST_TOKEN_SHOWN = ROW.word("highestTokenShown");

    /** Hellos of workers since the last raise that showed numbers never issued. */
    public static final LongColumn WORKER_PROOFS = ROW.word("workerProofs");

    /** Hellos of clients since the last raise that showed numbers never issued. */
    public static final LongColumn CLIENT_PROOFS = ROW.word("clientProofs");

    /** Open invocations that raises have ended so far. */
    public static final LongColumn GIVEN_UP_INVOCATIONS = ROW.word("givenUpInvocations");

    /** Sandboxes that raises have given up so far. */
    public static final LongColumn GIVEN_UP_SANDBOXES = ROW.word("givenUpSandboxes");

    /** Cluster time from which workers are let in after a raise. */
    public static final LongColumn SETTLED_AT_NS = ROW.word("settledAtNs");

    /** Nothing is issued below this epoch; at most the current one: not held. */
    public static final IntColumn HELD_EPOCH = ROW.int32("heldEpoch");

    /** Highest epoch that a refused Hello showed since the last raise. */
    public static final IntColumn HIGHEST_EPOCH_SHOWN = ROW.int32("highestEpochShown");

    /** Times that the cell epoch was raised. */
    public static final IntColumn RAISES = ROW.int32("raises");

    /** Next client and worker of a former epoch to be let go; -1: all are. */
    public static final IntColumn RAISE_CURSOR = ROW.int32("raiseCursor", -1);

    static {
        ROW.derived();
    }

    /** First of the tenants that may have a use for free capacity. */
    static final IntColumn QUEUE_ROOT = ROW.index();

    /** First of the tenants that are skipped until capacity comes free. */
    static final IntColumn SKIPPED_ROOT = ROW.index();

    static {
        ROW.sinceLevel(2, new BookingCellEncoder());
    }

    /** Runs so far that began under a booking after its first. */
    public static final LongColumn LATER_RUNS = ROW.word("laterRuns");

    /** Runs so far under bookings that ended COMPLETED. */
    public static final LongColumn BOOKED_COMPLETED = ROW.word("bookedCompleted");

    /** Runs so far under bookings that ended otherwise. */
    public static final LongColumn BOOKED_FAILED = ROW.word("bookedFailed");

    /** By so much an operator has raised the lease above that of the settings. */
    public static final LongColumn LEASE_EXTRA_NS = ROW.word("leaseExtraNs");

    static {
        ROW.sinceLevel(3, new FairSharesEncoder());
    }

    /** Until this cluster time a tenant gathers room from sandboxes that others would keep. */
    public static final LongColumn TURNS_UNTIL_NS = ROW.word("turnsUntilNs");

    /** The one row, for every entry reads much of it. */
    private final long[] row;

    public CellTable() {
        super(ROW);
        bound(1);
        allocate();
        row = firstRow();
    }

    public int get(final IntColumn column) {
        return (int) column.in(row[column.word()]);
    }

    public void set(final IntColumn column, final int value) {
        row[column.word()] = column.with(row[column.word()], value);
    }

    public void add(final IntColumn column, final int more) {
        set(column, get(column) + more);
    }

    public long get(final LongColumn column) {
        return column.in(row[column.word()]);
    }

    public void set(final LongColumn column, final long value) {
        row[column.word()] = column.with(row[column.word()], value);
    }

    public void add(final LongColumn column, final long more) {
        set(column, get(column) + more);
    }
}
