package io.berth.placement.state;

import io.berth.schemas.snapshot.BookingWorkersEncoder;
import io.berth.schemas.snapshot.WorkerEncoder;
import io.berth.schemas.snapshot.WorkerLoadsEncoder;
import java.util.Arrays;

/** Workers, their sessions, numbers, memory and lists. */
public final class WorkerTable extends RecordTable {
    /** Bits of {@link #DRAINING}: it said so, it is drained by name, its zone is evacuated. */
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

    /** Cluster time when it was last heard. */
    public static final LongColumn LAST_HEARD_NS = ROW.word("lastHeardNs");

    /** Leadership term when it was last heard. */
    public static final LongColumn LAST_HEARD_TERM = ROW.word("lastHeardTerm");

    /** Number of the last event applied. */
    public static final LongColumn LAST_EVENT_APPLIED = ROW.word("lastEventApplied");

    /** Number of the last command confirmed. */
    public static final LongColumn LAST_COMMAND_CONFIRMED = ROW.word("lastCommandConfirmed");

    /** Number of the last command issued. */
    public static final LongColumn LAST_COMMAND_ISSUED = ROW.word("lastCommandIssued");

    /** Labels that it carries, a bit each. */
    public static final LongColumn LABELS = ROW.word("labels");

    /** Greedy-dual clock. */
    public static final LongColumn EVICTION_CLOCK = ROW.word("evictionClock");

    /** Incarnation: random, compared for equality only. */
    public static final LongColumn INCARNATION = ROW.word("incarnation");

    /** Its deadline; 0: none. */
    static final LongColumn DEADLINE_NS = ROW.word();

    /** Root of the tree of its idle sandboxes. */
    static final IntColumn IDLE_ROOT = ROW.index("idleRoot");

    /** Idle sandboxes. */
    static final IntColumn IDLE = ROW.int32("idle");

    /** Memory held by idle sandboxes. */
    public static final IntColumn IDLE_MB = ROW.int32("idleMb");

    /** Sandboxes with a held slot. */
    public static final IntColumn BUSY = ROW.int32("busy");

    /** Registration epoch of the Hello that made the record. */
    public static final LongColumn FIRST_EPOCH = ROW.word("firstEpoch");

    /** Nonce of the last accepted Hello, upper half. */
    public static final LongColumn NONCE_HIGH = ROW.word("nonceHigh");

    /** Nonce of the last accepted Hello, lower half. */
    public static final LongColumn NONCE_LOW = ROW.word("nonceLow");

    /** Id of the report under way or last judged. */
    public static final LongColumn REPORT_ID = ROW.word("reportId");

    /** Last command that it knew, as that report says. */
    public static final LongColumn REPORT_LAST_COMMAND = ROW.word("reportLastCommand");

    /** Last event that it had sent, as that report says. */
    public static final LongColumn REPORT_LAST_EVENT = ROW.word("reportLastEvent");

    /** Avoided for starts until then; 0: not suspect. */
    public static final LongColumn SUSPECT_UNTIL_NS = ROW.word("suspectUntilNs");

    /** Deadline of its drain by name; 0: none. */
    public static final LongColumn DRAIN_UNTIL_NS = ROW.word("drainUntilNs");

    /** When unconfirmed commands are sent again. */
    static final LongColumn RESEND_DEADLINE_NS = ROW.word();

    /** When a suspicion ends. */
    static final LongColumn SUSPECT_DEADLINE_NS = ROW.word();

    /** When a drain ends. */
    static final LongColumn DRAIN_DEADLINE_NS = ROW.word();

    /** As WorkerState. */
    public static final IntColumn STATE = ROW.bits("state", 3);

    /** Its zone. */
    public static final IntColumn ZONE = ROW.bits("zone", 6);

    /** Memory for sandboxes. */
    public static final IntColumn MEMORY_MB = ROW.int32("memoryMb");

    /** Memory held by sandboxes. */
    public static final IntColumn USED_MB = ROW.int32("usedMb");

    /** Memory held by stopping sandboxes. */
    public static final IntColumn STOPPING_MB = ROW.int32("stoppingMb");

    /** Most sandboxes. */
    public static final IntColumn MAX_SANDBOXES = ROW.int32("maxSandboxes");

    /** Sandboxes in any state. */
    public static final IntColumn SANDBOXES = ROW.int32("sandboxes");

    /** Starting sandboxes. */
    public static final IntColumn STARTING = ROW.int32("starting");

    /** Stopping sandboxes. */
    public static final IntColumn STOPPING = ROW.int32("stopping");

    /** Oldest unconfirmed command. */
    static final IntColumn COMMAND_HEAD = ROW.int32("commandHead", NONE);

    /** Newest unconfirmed command. */
    static final IntColumn COMMAND_TAIL = ROW.int32("commandTail", NONE);

    /** Unconfirmed commands. */
    public static final IntColumn COMMANDS = ROW.int32("commands");

    /** First sandbox. */
    static final IntColumn SANDBOX_HEAD = ROW.index("sandboxHead");

    /** Last sandbox. */
    static final IntColumn SANDBOX_TAIL = ROW.index("sandboxTail");

    /** Chunk of a report that is expected next; -1: no report under way. */
    public static final IntColumn REPORT_NEXT_CHUNK = ROW.int32("reportNextChunk", -1);

    /** Previous in the list of workers with a sweep. */
    static final IntColumn SWEEP_PREVIOUS = ROW.index("sweepPrevious");

    /** Next in the list of workers with a sweep. */
    static final IntColumn SWEEP_NEXT = ROW.index("sweepNext");

    /** What is swept, bits of {@link SweepKind}. */
    public static final IntColumn SWEEP = ROW.bits("sweep", 8);

    /** Next sandbox of the sweep. */
    public static final IntColumn SWEEP_CURSOR = ROW.index("sweepCursor");

    /** 1: its name is free, and what a sweep of its death still finds is released at once. */
    public static final IntColumn RELEASE_AT_ONCE = ROW.bits("releaseAtOnce", 1);

    /** Why it takes nothing new, a bit each. */
    public static final IntColumn DRAINING = ROW.bits("draining", 3);

    /** Position among the workers that may take starts; -1: none. */
    static final IntColumn CANDIDATE = ROW.index("candidate");

    /** Number of its newest report, for its sandboxes; 0: none yet. */
    public static final IntColumn REPORT_STAMP =
            ROW.bits("reportStamp", SandboxTable.REPORT_STAMP_BITS);

    /** Failed starts in a row that count against it. */
    public static final IntColumn START_FAILURES = ROW.int32("startFailures");

    /** Stops under way of sandboxes that free capacity for a start. */
    public static final IntColumn EVICTIONS = ROW.int32("makingRoom");

    /** Times that a good start has ended a row of failed ones there. */
    public static final IntColumn CLEARINGS = ROW.int32("clearings");

    /**
     * The upper limit of {@link #RECENTS}, the idle sandboxes that are not yet in eviction order.
     */
    static final int MAX_RECENT = 30;

    static {
        ROW.derived();
    }

    /** Where its deadline is in the heap. */
    static final IntColumn DEADLINE_PLACE = ROW.index();

    static final IntColumn RESEND_DEADLINE_PLACE = ROW.index();
    static final IntColumn SUSPECT_DEADLINE_PLACE = ROW.index();
    static final IntColumn DRAIN_DEADLINE_PLACE = ROW.index();

    /** Idle sandboxes that are not in the order of eviction yet. */
    public static final IntColumn RECENTS = ROW.bits(5);

    /** These by their place, from 0. */
    static final IntColumn[] RECENT = new IntColumn[MAX_RECENT];

    static {
        Arrays.setAll(RECENT, place -> ROW.index());
    }

    public static final TextColumn NAME = ROW.text("name");
    public static final TextColumn ENDPOINT = ROW.text("endpoint");

    static {
        ROW.sinceLevel(2, new BookingWorkersEncoder());
    }

    /** 1: it has sent BookingUse in this registration. */
    public static final IntColumn TAKES_BOOKINGS = ROW.bits("takesBookings", 1);

    /** Runs so far that began under a booking after its first. */
    public static final LongColumn LATER_RUNS = ROW.word("laterRuns");

    /** Runs so far under bookings that ended COMPLETED. */
    public static final LongColumn BOOKED_COMPLETED = ROW.word("bookedCompleted");

    /** Runs so far under bookings that ended otherwise. */
    public static final LongColumn BOOKED_FAILED = ROW.word("bookedFailed");

    /** Cluster time at which every long lease that it got is surely over; 0: it got none. */
    public static final LongColumn LEASED_UNTIL_NS = ROW.word("leasedUntilNs");

    /** Most slots beyond the first that any of its sandboxes has had. */
    public static final IntColumn MORE_SLOTS = ROW.bits("moreSlots", 6);

    static {
        ROW.sinceLevel(3, new WorkerLoadsEncoder());
    }

    /** Millicores that other programs leave; 0 if it has reported no load. */
    public static final IntColumn AVAILABLE_CPU = ROW.bits("availableCpu", 22);

    /** Speed of one core; 0 if it is not known. */
    public static final IntColumn SPEED = ROW.bits("speed", 16);

    /** Millicores that it may use. */
    public static final IntColumn CORES = ROW.bits("cores", 22);

    /** Millicores that nothing uses. */
    public static final IntColumn IDLE_CPU = ROW.bits("idleCpu", 22);

    /** 1 if it reports a fault of its host. */
    public static final IntColumn FAULTY = ROW.bits("faulty", 1);

    /** Millicores that its starts need: its last report, adjusted for later starts. */
    public static final LongColumn START_DEMAND = ROW.saved("startDemand", ROW.longBits(32));

    /** Millicores that its bookings need: its last report, adjusted for later bookings. */
    public static final LongColumn BOOKED_DEMAND = ROW.saved("bookedDemand", ROW.longBits(40));

    /** Sum of {@link InvocationTable#CPU_CHARGE} over the invocations that are placed there. */
    public static final LongColumn CHARGED_DEMAND = ROW.saved("chargedDemand", ROW.longBits(40));

    WorkerTable() {
        super(ROW);
    }

    /**
     * @return whether so many commands are not confirmed that it gets nothing new.
     */
    public boolean isOverfull(final int worker) {
        return get(worker, COMMANDS)
                > COMMANDS_PER_SLOT * get(worker, MAX_SANDBOXES) * (1 + get(worker, MORE_SLOTS))
                        + COMMANDS_BESIDES;
    }
}
