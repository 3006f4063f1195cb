package io.berth.placement.state;

import io.berth.migration.LevelRule;
import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.snapshot.BookingsEncoder;
import io.berth.schemas.snapshot.InvocationLoadsEncoder;
import io.berth.schemas.snapshot.InvocationsEncoder;
import io.berth.schemas.snapshot.StandingBookingsEncoder;
import io.berth.schemas.snapshot.TicketsEncoder;
import io.berth.wire.ServerLimits;

/** Open invocations. */
public final class InvocationTable extends RecordTable {
    /** Values of {@link #STATE}. */
    public static final int QUEUED = InvocationState.QUEUED.value();

    public static final int PLACED = InvocationState.PLACED.value();

    /** Values of {@link #BOOKING}: not yet reported by the worker, or reported. 0 is no booking. */
    public static final int UNHEARD = 1;

    public static final int HEARD = 2;

    /** Value of {@link #RECALL} for a recalled booking; 0 means not recalled. */
    public static final int RECALLED = 1;

    /** Value of {@link #RECALL} for a recalled booking that ends after its current run. */
    public static final int RUNS = 2;

    /** Value of {@link #RECALL} for a queued call that waits only briefly, for a recall. */
    public static final int BRIEFLY = 1;

    /** Values of {@link #CANCELLING}. */
    public static final int WANTED_ENDED = 1;

    public static final int CANCEL_SENT = 2;

    /** Value of {@link #STANDING} for a booking that ends when it is idle. */
    public static final int WHILE_USED = 1;

    /** Value of {@link #STANDING} for a booking that lasts for the function's keep-alive. */
    public static final int LASTING = 2;

    /** Like LASTING, for a booking that was granted without a call and has reported no run. */
    public static final int UNCALLED = 3;

    private static final RowLayout ROW = new RowLayout(new InvocationsEncoder());

    /** Fencing token of the placement, or 0 if not placed. */
    public static final LongColumn TOKEN = ROW.word("token");

    /** Cluster time by which the call must have started. */
    public static final LongColumn DEADLINE_AT_NS = ROW.word("deadlineAtNs");

    /** Cluster time of the invocation's arrival. */
    public static final LongColumn QUEUED_AT_NS = ROW.word("queuedAtNs");

    /** Cluster time of the placement. */
    public static final LongColumn GRANTED_AT_NS = ROW.word("grantedAtNs");

    public static final LongColumn PAYLOAD_LENGTH = ROW.word("payloadLength");

    /** Unique arrival sequence number, which orders queued invocations. */
    public static final LongColumn ARRIVAL_NUMBER = ROW.word("arrivalNumber");

    /** The invocation's timer deadline, or 0 for none. */
    public static final LongColumn DEADLINE_NS = ROW.word();

    /** Index of the client, or -1 if detached. */
    public static final IntColumn CLIENT = ROW.index("client");

    /** Index of the request slot, or -1 if detached. */
    public static final IntColumn REQUEST_SLOT = ROW.index("requestSlot");

    /** Index of its function. */
    public static final IntColumn FUNCTION = ROW.index("function");

    /** Index of the sandbox, or -1 if not placed. */
    public static final IntColumn SANDBOX = ROW.index("sandbox");

    /** The InvocationState. */
    public static final IntColumn STATE = ROW.bits("state", 4);

    /** 1 if a RevokeToken was sent. */
    public static final IntColumn REVOKING = ROW.bits("revoking", 1);

    /** WANTED_ENDED if the caller released the placement, CANCEL_SENT after a CancelRun, else 0. */
    public static final IntColumn CANCELLING = ROW.bits("cancelling", 2);

    /** The flags of the Invoke request. */
    public static final IntColumn FLAGS = ROW.bits("flags", 8);

    /** Priority class; 0 is the highest. */
    public static final IntColumn PRIORITY = ROW.bits("priority", 2);

    /** Preferred zone, or 255 for any zone. */
    public static final IntColumn ZONE = ROW.bits("zone", 8);

    /** The PlacementKind. */
    public static final IntColumn KIND = ROW.bits("kind", 4);

    /** Link in the function's queue or, for an open booking, in its list of bookings. */
    static final IntColumn QUEUE_PREVIOUS = ROW.index("queuePrevious");

    static final IntColumn QUEUE_NEXT = ROW.index("queueNext");

    static {
        ROW.derived();
    }

    /** Position of the invocation's deadline in the heap. */
    public static final IntColumn DEADLINE_PLACE = ROW.index();

    static {
        ROW.sinceLevel(LevelRule.BOOKINGS.level(), new BookingsEncoder());
    }

    /** 0 unless the placement is a booking; then UNHEARD until its worker reports it, or HEARD. */
    public static final IntColumn BOOKING = ROW.bits("booking", 2);

    /** RECALLED or RUNS for a recalled booking, BRIEFLY for a briefly waiting call, else 0. */
    public static final IntColumn RECALL = ROW.bits("recall", 2);

    /** A booking's recalling call, or a queued call's most recently recalled booking; else -1. */
    public static final IntColumn RECALL_PEER = ROW.index("recallPeer");

    /** The booking that was recalled earlier for the same call, or -1. */
    public static final IntColumn NEXT_RECALL = ROW.index("nextRecall");

    /** The booking's last run number as reported by its worker. */
    public static final IntColumn LAST_RUN = ROW.bits("lastRun", 31);

    /** 1 if the booking was mostly busy in its worker's last report. */
    public static final IntColumn RUNNING = ROW.bits("running", 1);

    /** 1 if the booking exceeded the provisioned concurrency when it was granted. */
    public static final IntColumn SPILLED = ROW.bits("spilled", 1);

    /** Number of its slot in its sandbox. */
    public static final IntColumn SANDBOX_SLOT = ROW.bits("sandboxSlot", 6);

    static {
        ROW.derived();
    }

    /** Link in the tenant's list of open bookings. */
    static final IntColumn TENANT_PREVIOUS = ROW.index();

    static final IntColumn TENANT_NEXT = ROW.index();

    static {
        ROW.sinceLevel(LevelRule.CPU_LOAD.level(), new InvocationLoadsEncoder());
    }

    /** Millicores that the invocation adds to its worker's demand while it holds a slot. */
    public static final IntColumn CPU_CHARGE = ROW.bits("cpuCharge", 14);

    /** How often the booking has been renewed. */
    public static final IntColumn RENEWALS = ROW.bits("renewals", 5);

    static {
        ROW.sinceLevel(LevelRule.OUTAGES.level(), new StandingBookingsEncoder());
    }

    /** 0 unless the placement is a standing booking; then WHILE_USED, LASTING or UNCALLED. */
    public static final IntColumn STANDING = ROW.bits("standing", 2);

    /** Cluster time of a lasting booking's last known use. */
    public static final LongColumn USED_AT_NS = ROW.word("usedAtNs");

    /** 1 if the booking is lasting and has not been used lately. */
    public static final IntColumn RESTING = ROW.bits("resting", 1);

    static {
        ROW.sinceLevel(ServerLimits.POOL_LEVEL, new TicketsEncoder());
    }

    /** Index of the borrower if the invocation is a ticket (rule 76), else -1. */
    public static final IntColumn BORROWER = ROW.index("borrower");

    static final IntColumn TICKET_PREVIOUS = ROW.index("ticketPrevious");
    static final IntColumn TICKET_NEXT = ROW.index("ticketNext");

    public InvocationTable() {
        super(ROW);
    }

    /** The slot of a placed invocation. */
    public int slot(final int invocation) {
        return Slots.of(get(invocation, SANDBOX), get(invocation, SANDBOX_SLOT));
    }

    public boolean isLasting(final int invocation) {
        return get(invocation, STANDING) >= LASTING;
    }

    public boolean isUncalled(final int invocation) {
        return get(invocation, STANDING) == UNCALLED;
    }

    /** Returns whether the invocation waits for a slot to be lent. It then has no request slot. */
    public boolean isTicket(final int invocation) {
        return get(invocation, BORROWER) != NONE;
    }
}
