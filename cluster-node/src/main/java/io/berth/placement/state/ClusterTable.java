package io.berth.placement.state;

import io.berth.migration.LevelRule;
import io.berth.schemas.snapshot.BookingCellEncoder;
import io.berth.schemas.snapshot.CellEncoder;
import io.berth.schemas.snapshot.FairSharesEncoder;
import io.berth.schemas.snapshot.OutagesEncoder;

/**
 * The single record of cluster-wide counters, cursors and list heads.
 *
 * <p>Every log entry checks whether the lists are empty by reading their heads here, because the
 * JIT treats these columns as constants, unlike those of an {@link IndexList}.
 */
public final class ClusterTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new CellEncoder());

    /** Cluster time (rule 7). */
    static final LongColumn CLUSTER_TIME_NS = ROW.word("clusterTimeNs");

    /** Timestamp of the most recent log entry. */
    static final LongColumn LAST_TIMESTAMP_NS = ROW.word("lastTimestampNs");

    public static final LongColumn LEADERSHIP_TERM_ID = ROW.word("leadershipTermId");

    /** Last fencing token issued, without the cluster epoch. */
    public static final LongColumn TOKEN_COUNTER = ROW.word("tokenCounter");

    /** Last registration epoch issued. */
    public static final LongColumn REGISTRATION_EPOCH = ROW.word("registrationEpoch");

    /** Id of the newest cluster timer. */
    public static final LongColumn TIMER_ID = ROW.word("timerId");

    /** Cluster time for which the newest timer is armed. */
    public static final LongColumn ARMED_AT_NS = ROW.word("armedAtNs");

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

    /** Number of corrected differences between workers' reports and the state. */
    public static final LongColumn REPAIRS = ROW.word("repairs");

    /** Entries so far that had no effect. */
    public static final LongColumn IGNORED = ROW.word("ignored");

    /** Entries so far that could not be decoded. */
    public static final LongColumn UNDECODABLE = ROW.word("undecodable");

    /** Bit z: zone z is evacuated. */
    public static final LongColumn EVACUATED_ZONES = ROW.word("evacuatedZones");

    /** The arrival number of the newest invocation. */
    public static final LongColumn ARRIVAL_COUNTER = ROW.word("arrivalCounter");

    /** The current round of deficit round robin. */
    public static final LongColumn ROUND = ROW.word("round");

    /** A counter that advances whenever a new capacity scan begins. */
    public static final LongColumn CAPACITY_STAMP = ROW.word("roomStamp");

    /** The partial hash of the running digest walk. */
    public static final LongColumn MARK_HASH = ROW.word("markHash");

    /** The session that receives the result of the digest walk. */
    public static final LongColumn MARK_SESSION = ROW.word("markSession", NO_SESSION);

    /** Correlation ID of the newest digest mark. */
    public static final LongColumn MARK_CORRELATION = ROW.word("markCorrelation");

    /** Start of the current cycle of gathering capacity and pausing. */
    public static final LongColumn GATHER_BASE_NS = ROW.word("gatherBaseNs");

    /** When capacity was last gathered. */
    public static final LongColumn GATHER_SEEN_NS = ROW.word("gatherSeenNs");

    /** Each zone's evacuation deadline, or 0 for none. */
    public static final LongColumn[] EVACUATED_UNTIL_NS =
            ROW.words("evacuatedUntilNs", Limits.MAX_ZONE + 1);

    /** Cluster epoch (rule 2). */
    public static final IntColumn CELL_EPOCH = ROW.int32("cellEpoch");

    /** 1 if the cluster timer is armed. */
    public static final IntColumn TIMER_ARMED = ROW.int32("timerArmed");

    /** Head of the list of tenants that have functions to serve. */
    public static final IntColumn TENANT_WORK_HEAD = ROW.index("tenantWorkHead");

    static final IntColumn TENANT_WORK_TAIL = ROW.index("tenantWorkTail");

    /** Number of functions that wait for capacity. */
    public static final IntColumn CAPACITY_WAITERS = ROW.int32("capacityWaiters");

    /** Head of the list of workers with a running sweep. */
    public static final IntColumn SWEEP_HEAD = ROW.index("sweepHead");

    static final IntColumn SWEEP_TAIL = ROW.index("sweepTail");

    /** Head of the list of clients with a running sweep. */
    public static final IntColumn CLIENT_SWEEP_HEAD = ROW.index("clientSweepHead");

    static final IntColumn CLIENT_SWEEP_TAIL = ROW.index("clientSweepTail");

    /** Number of queued invocations. */
    public static final IntColumn QUEUED = ROW.int32("queued");

    /** Number of held slots. */
    public static final IntColumn IN_FLIGHT = ROW.int32("inFlight");

    /** Head of the list of functions that lack provisioned sandboxes. */
    public static final IntColumn PROVISION_HEAD = ROW.index("provisionHead");

    static final IntColumn PROVISION_TAIL = ROW.index("provisionTail");

    /** Head of the list of functions whose provisioned sandboxes wait for capacity. */
    static final IntColumn PROVISION_WAIT_HEAD = ROW.index("provisionWaitHead");

    static final IntColumn PROVISION_WAIT_TAIL = ROW.index("provisionWaitTail");

    /** Number of functions waiting for provisioning capacity that are due for a retry. */
    public static final IntColumn PROVISION_CREDITS = ROW.int32("provisionCredits");

    /** Number of functions whose provisioned sandboxes wait for capacity. */
    public static final IntColumn PROVISION_WAITERS = ROW.int32("provisionWaiters");

    /** The next worker to check against the evacuated zones, or -1 when done. */
    public static final IntColumn ZONE_CURSOR = ROW.int32("zoneCursor", -1);

    /** The next function that the policy sweep re-examines, or -1 when done. */
    public static final IntColumn POLICY_CURSOR = ROW.int32("policyCursor", -1);

    /** Number of tenants that are blocking others while they gather capacity. */
    public static final IntColumn HOLDERS = ROW.int32("holders");

    /** 1 if the capacity scan continues in the next entry; 2 if it must also restart afterwards. */
    public static final IntColumn SCAN = ROW.int32("lookCut");

    /** The part of the state that the digest walk is in, from 1, or 0 if no walk is running. */
    public static final IntColumn MARK_PART = ROW.int32("markPart");

    /** The digest walk's next record within the current part. */
    public static final IntColumn MARK_AT = ROW.int32("markAt");

    /**
     * The highest token in a Hello that was refused for ids that this state never issued. Raising
     * the epoch resets it.
     */
    public static final LongColumn HIGHEST_TOKEN_SHOWN = ROW.word("highestTokenShown");

    /** Number of worker Hellos with a never-issued epoch or token since the last raise. */
    public static final LongColumn WORKER_PROOFS = ROW.word("workerProofs");

    /** Number of client Hellos with a never-issued epoch or token since the last raise. */
    public static final LongColumn CLIENT_PROOFS = ROW.word("clientProofs");

    /** Total open invocations abandoned by epoch raises. */
    public static final LongColumn GIVEN_UP_INVOCATIONS = ROW.word("givenUpInvocations");

    /** Total sandboxes abandoned by epoch raises. */
    public static final LongColumn GIVEN_UP_SANDBOXES = ROW.word("givenUpSandboxes");

    /** Cluster time from which workers may register after an epoch raise. */
    public static final LongColumn SETTLED_AT_NS = ROW.word("settledAtNs");

    /** After a restore, the epoch that must be reached before IDs are issued again. */
    public static final IntColumn HELD_EPOCH = ROW.int32("heldEpoch");

    /** Highest epoch in a rejected Hello since the last raise. */
    public static final IntColumn HIGHEST_EPOCH_SHOWN = ROW.int32("highestEpochShown");

    /** Number of times that the cluster epoch was raised. */
    public static final IntColumn RAISES = ROW.int32("raises");

    /** The next client and worker index that an epoch raise drops, or -1 when done. */
    public static final IntColumn RAISE_CURSOR = ROW.int32("raiseCursor", -1);

    static {
        ROW.derived();
    }

    /** Root of the heap of tenants that may be able to use free capacity. */
    static final IntColumn QUEUE_ROOT = ROW.index();

    /** Root of the heap of tenants that are skipped until capacity is freed. */
    static final IntColumn SKIPPED_ROOT = ROW.index();

    static {
        ROW.sinceLevel(LevelRule.BOOKINGS.level(), new BookingCellEncoder());
    }

    /** Total booked runs started, excluding each booking's first. */
    public static final LongColumn LATER_RUNS = ROW.word("laterRuns");

    /** Runs so far under bookings that ended COMPLETED. */
    public static final LongColumn BOOKED_COMPLETED = ROW.word("bookedCompleted");

    /** Runs so far under bookings that ended otherwise. */
    public static final LongColumn BOOKED_FAILED = ROW.word("bookedFailed");

    /** The amount by which an operator has extended the configured worker lease. */
    public static final LongColumn LEASE_EXTRA_NS = ROW.word("leaseExtraNs");

    static {
        ROW.sinceLevel(LevelRule.FAIR_SHARES.level(), new FairSharesEncoder());
    }

    /** Cluster time until which out-of-turn sandbox reuse is suspended (rule 60). */
    public static final LongColumn TURNS_UNTIL_NS = ROW.word("turnsUntilNs");

    static {
        ROW.sinceLevel(LevelRule.OUTAGES.level(), new OutagesEncoder());
    }

    /** How long standing bookings serve without a leader, or 0 if none are granted (rule 66). */
    public static final LongColumn OUTAGE_NS = ROW.word("outageNs");

    /** Cluster time at which the leases of earlier outage policies have expired. */
    public static final LongColumn EARLIER_LEASES_UNTIL_NS = ROW.word("earlierLeasesUntilNs");

    /** Cluster time until which standing bookings of a lost history may run calls. */
    public static final LongColumn HIDDEN_UNTIL_NS = ROW.word("hiddenUntilNs");

    /** 1 until that time: half of each limit is set aside for such bookings. */
    public static final IntColumn HALVED = ROW.bits("halved", 1);

    /** Cluster time until which no worker is declared dead (rule 68). */
    public static final LongColumn SILENCE_UNTIL_NS = ROW.word("silenceUntilNs");

    /** The latest time to which that can be extended, or 0 without a mass silence. */
    public static final LongColumn SILENCE_LIMIT_NS = ROW.word("silenceLimitNs");

    /** Cluster time until which clients may find a new leader and keep their standing bookings. */
    public static final LongColumn CLIENTS_HELD_UNTIL_NS = ROW.word("clientsHeldUntilNs");

    /** The only row, cached because every log entry reads it often. */
    private final long[] row;

    public ClusterTable() {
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
