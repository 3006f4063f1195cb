package io.berth.placement.state;

import io.berth.migration.LevelRule;
import io.berth.schemas.snapshot.BookingWorkersEncoder;
import io.berth.schemas.snapshot.ForwardingWorkersEncoder;
import io.berth.schemas.snapshot.WorkerEncoder;
import io.berth.schemas.snapshot.WorkerGuestsEncoder;
import io.berth.schemas.snapshot.WorkerLoadsEncoder;
import java.util.Arrays;

/** The workers, with their sessions, sequence numbers, memory and lists. */
public final class WorkerTable extends RecordTable {
    /** Bits of {@link #DRAINING}: at the worker's own request, by name, or by zone evacuation. */
    public static final int BY_ITSELF = 1;

    public static final int BY_NAME = 2;
    public static final int BY_ZONE = 4;

    private static final int COMMANDS_PER_SLOT = 4;
    private static final int COMMANDS_BESIDES = 256;

    private static final RowLayout ROW = new RowLayout(new WorkerEncoder());

    /** Current session. */
    public static final LongColumn SESSION_ID = ROW.word("sessionId", NO_SESSION);

    /** Registration epoch of the last accepted Hello. */
    public static final LongColumn REGISTRATION_EPOCH = ROW.word("registrationEpoch");

    /** Cluster time of the worker's last message. */
    public static final LongColumn LAST_HEARD_NS = ROW.word("lastHeardNs");

    /** Leadership term of the worker's last message. */
    public static final LongColumn LAST_HEARD_TERM = ROW.word("lastHeardTerm");

    /** Number of the last event applied. */
    public static final LongColumn LAST_EVENT_APPLIED = ROW.word("lastEventApplied");

    /** Number of the last command confirmed. */
    public static final LongColumn LAST_COMMAND_CONFIRMED = ROW.word("lastCommandConfirmed");

    /** Number of the last command issued. */
    public static final LongColumn LAST_COMMAND_ISSUED = ROW.word("lastCommandIssued");

    /** The worker's labels, one bit each. */
    public static final LongColumn LABELS = ROW.word("labels");

    /** The greedy-dual clock: the highest worth of any sandbox evicted from this worker. */
    public static final LongColumn EVICTION_CLOCK = ROW.word("evictionClock");

    /** A random ID of the worker's incarnation, compared only for equality. */
    public static final LongColumn INCARNATION = ROW.word("incarnation");

    /** End of the worker's silence timeout or grace period, or 0 for none. */
    static final LongColumn DEADLINE_NS = ROW.word();

    /** Root of the tree of its idle sandboxes. */
    static final IntColumn IDLE_ROOT = ROW.index("idleRoot");

    /** Number of idle sandboxes. */
    static final IntColumn IDLE = ROW.int32("idle");

    /** Memory held by idle sandboxes. */
    public static final IntColumn IDLE_MB = ROW.int32("idleMb");

    /** Number of sandboxes with a held slot. */
    public static final IntColumn BUSY = ROW.int32("busy");

    /** Registration epoch of the worker's first Hello. */
    public static final LongColumn FIRST_EPOCH = ROW.word("firstEpoch");

    /** Nonce of the last accepted Hello, upper half. */
    public static final LongColumn NONCE_HIGH = ROW.word("nonceHigh");

    /** Nonce of the last accepted Hello, lower half. */
    public static final LongColumn NONCE_LOW = ROW.word("nonceLow");

    /** ID of the worker's current or most recent sandbox report. */
    public static final LongColumn REPORT_ID = ROW.word("reportId");

    /** The last command that the worker had applied, according to its report. */
    public static final LongColumn REPORT_LAST_COMMAND = ROW.word("reportLastCommand");

    /** The last event that the worker had sent, according to its report. */
    public static final LongColumn REPORT_LAST_EVENT = ROW.word("reportLastEvent");

    /** Cluster time until which starts avoid this worker, or 0 if it is not suspect. */
    public static final LongColumn SUSPECT_UNTIL_NS = ROW.word("suspectUntilNs");

    /** Deadline of the worker's drain by name, or 0 for none. */
    public static final LongColumn DRAIN_UNTIL_NS = ROW.word("drainUntilNs");

    /** When unconfirmed commands are sent again. */
    static final LongColumn RESEND_DEADLINE_NS = ROW.word();

    /** When the worker stops being suspect. */
    static final LongColumn SUSPECT_DEADLINE_NS = ROW.word();

    /** When a drain's deadline passes and the remaining sandboxes are stopped. */
    static final LongColumn DRAIN_DEADLINE_NS = ROW.word();

    /** The WorkerState. */
    public static final IntColumn STATE = ROW.bits("state", 3);

    public static final IntColumn ZONE = ROW.bits("zone", 6);

    /** Memory for sandboxes. */
    public static final IntColumn MEMORY_MB = ROW.int32("memoryMb");

    /** Memory held by sandboxes. */
    public static final IntColumn USED_MB = ROW.int32("usedMb");

    /** Memory held by stopping sandboxes. */
    public static final IntColumn STOPPING_MB = ROW.int32("stoppingMb");

    public static final IntColumn MAX_SANDBOXES = ROW.int32("maxSandboxes");

    /** Number of sandboxes in any state. */
    public static final IntColumn SANDBOXES = ROW.int32("sandboxes");

    /** Number of starting sandboxes. */
    public static final IntColumn STARTING = ROW.int32("starting");

    /** Number of stopping sandboxes. */
    public static final IntColumn STOPPING = ROW.int32("stopping");

    /** Oldest unconfirmed command. */
    static final IntColumn COMMAND_HEAD = ROW.int32("commandHead", NONE);

    /** Newest unconfirmed command. */
    static final IntColumn COMMAND_TAIL = ROW.int32("commandTail", NONE);

    /** Number of unconfirmed commands. */
    public static final IntColumn COMMANDS = ROW.int32("commands");

    /** Head of the worker's list of sandboxes. */
    static final IntColumn SANDBOX_HEAD = ROW.index("sandboxHead");

    static final IntColumn SANDBOX_TAIL = ROW.index("sandboxTail");

    /** The next expected report chunk, or -1 if no report is in progress. */
    public static final IntColumn REPORT_NEXT_CHUNK = ROW.int32("reportNextChunk", -1);

    /** Link in the list of workers with a running sweep. */
    static final IntColumn SWEEP_PREVIOUS = ROW.index("sweepPrevious");

    static final IntColumn SWEEP_NEXT = ROW.index("sweepNext");

    /** The running sweep's {@link SweepKind} bits, or 0 for none. */
    public static final IntColumn SWEEP = ROW.bits("sweep", 8);

    /** Next sandbox of the sweep. */
    public static final IntColumn SWEEP_CURSOR = ROW.index("sweepCursor");

    /** 1 if the dead worker's name is free and its death sweep releases slots immediately. */
    public static final IntColumn RELEASE_AT_ONCE = ROW.bits("releaseAtOnce", 1);

    /** The reasons why the worker is draining: BY_ITSELF, BY_NAME and BY_ZONE bits. */
    public static final IntColumn DRAINING = ROW.bits("draining", 3);

    /** Position in {@link Candidates}, or -1 if the worker is not ACTIVE. */
    static final IntColumn CANDIDATE = ROW.index("candidate");

    /** Stamp with which the newest report marks its sandboxes, or 0 before the first. */
    public static final IntColumn REPORT_STAMP =
            ROW.bits("reportStamp", SandboxTable.REPORT_STAMP_BITS);

    /** Number of consecutive failed starts blamed on the worker. */
    public static final IntColumn START_FAILURES = ROW.int32("startFailures");

    /** Number of evictions in progress on the worker. */
    public static final IntColumn EVICTIONS = ROW.int32("makingRoom");

    /** Number of times that a successful start has reset {@link #START_FAILURES}. */
    public static final IntColumn CLEARINGS = ROW.int32("clearings");

    /**
     * The upper limit of {@link #RECENTS}, the idle sandboxes that are not yet in eviction order.
     */
    static final int MAX_RECENT = 30;

    static {
        ROW.derived();
    }

    /** Positions of the worker's deadlines in their heaps. */
    static final IntColumn DEADLINE_PLACE = ROW.index();

    static final IntColumn RESEND_DEADLINE_PLACE = ROW.index();
    static final IntColumn SUSPECT_DEADLINE_PLACE = ROW.index();
    static final IntColumn DRAIN_DEADLINE_PLACE = ROW.index();

    /** Number of recently idled sandboxes that are not yet in eviction order. */
    public static final IntColumn RECENTS = ROW.bits(5);

    /** The recently idled sandboxes, from position 0. */
    static final IntColumn[] RECENT = new IntColumn[MAX_RECENT];

    static {
        Arrays.setAll(RECENT, place -> ROW.index());
    }

    public static final TextColumn NAME = ROW.text("name");
    public static final TextColumn ENDPOINT = ROW.text("endpoint");

    static {
        ROW.sinceLevel(LevelRule.BOOKINGS.level(), new BookingWorkersEncoder());
    }

    /** 1 if the worker has sent BookingUse in this registration, and so supports bookings. */
    public static final IntColumn TAKES_BOOKINGS = ROW.bits("takesBookings", 1);

    /** Total booked runs started, excluding each booking's first. */
    public static final LongColumn LATER_RUNS = ROW.word("laterRuns");

    /** Runs so far under bookings that ended COMPLETED. */
    public static final LongColumn BOOKED_COMPLETED = ROW.word("bookedCompleted");

    /** Runs so far under bookings that ended otherwise. */
    public static final LongColumn BOOKED_FAILED = ROW.word("bookedFailed");

    /** Cluster time by which all the worker's long leases have expired, or 0 if it had none. */
    public static final LongColumn LEASED_UNTIL_NS = ROW.word("leasedUntilNs");

    /** The most slots that any of the worker's sandboxes has had, minus one. */
    public static final IntColumn MORE_SLOTS = ROW.bits("moreSlots", 6);

    static {
        ROW.sinceLevel(LevelRule.CPU_LOAD.level(), new WorkerLoadsEncoder());
    }

    /** Millicores not used by other programs, or 0 if the worker has reported no load. */
    public static final IntColumn AVAILABLE_CPU = ROW.bits("availableCpu", 22);

    /** Speed of one core; 0 if it is not known. */
    public static final IntColumn SPEED = ROW.bits("speed", 16);

    /** Millicores that the worker may use. */
    public static final IntColumn CORES = ROW.bits("cores", 22);

    /** Millicores measured as idle. */
    public static final IntColumn IDLE_CPU = ROW.bits("idleCpu", 22);

    /** 1 if the worker reports a fault on its host. */
    public static final IntColumn FAULTY = ROW.bits("faulty", 1);

    /** Millicores that its starts need: its last report, adjusted for later starts. */
    public static final LongColumn START_DEMAND = ROW.saved("startDemand", ROW.longBits(32));

    /** Millicores that its bookings need: its last report, adjusted for later bookings. */
    public static final LongColumn BOOKED_DEMAND = ROW.saved("bookedDemand", ROW.longBits(40));

    /** Sum of {@link InvocationTable#CPU_CHARGE} over the invocations on this worker. */
    public static final LongColumn CHARGED_DEMAND = ROW.saved("chargedDemand", ROW.longBits(40));

    static {
        ROW.sinceLevel(LevelRule.MICRO_VMS.level(), new WorkerGuestsEncoder());
    }

    /** Memory that each of its sandboxes takes besides the function's; 0 without micro-VMs. */
    public static final IntColumn GUEST_OVERHEAD_MB = ROW.bits("guestOverheadMb", 16);

    static {
        ROW.sinceLevel(LevelRule.SERVERS.level(), new ForwardingWorkersEncoder());
    }

    /** 1 if the worker has offered to forward calls to attached servers. */
    public static final IntColumn FORWARDS = ROW.bits("forwards", 1);

    WorkerTable() {
        super(ROW);
    }

    /** Returns the memory of the largest function that fits if the worker is empty. */
    public int largestMb(final int worker) {
        return get(worker, MEMORY_MB) - get(worker, GUEST_OVERHEAD_MB);
    }

    /** Returns the memory of the largest function that fits now. It may be negative. */
    public int freeMb(final int worker) {
        return largestMb(worker) - get(worker, USED_MB);
    }

    /** Returns whether the worker has too many unconfirmed commands to get new work. */
    public boolean isOverfull(final int worker) {
        return get(worker, COMMANDS)
                > COMMANDS_PER_SLOT * get(worker, MAX_SANDBOXES) * (1 + get(worker, MORE_SLOTS))
                        + COMMANDS_BESIDES;
    }
}
