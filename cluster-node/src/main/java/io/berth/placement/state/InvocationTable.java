package io.berth.placement.state;

import io.berth.schemas.protocol.InvocationState;
import io.berth.schemas.snapshot.BookingsEncoder;
import io.berth.schemas.snapshot.InvocationLoadsEncoder;
import io.berth.schemas.snapshot.InvocationsEncoder;

/** Open invocations. */
public final class InvocationTable extends RecordTable {
    /** Values of {@link #STATE}. */
    public static final int QUEUED = InvocationState.QUEUED.value();

    public static final int PLACED = InvocationState.PLACED.value();

    /** Values of {@link #BOOKING}; 0: it is none. */
    public static final int UNHEARD = 1;

    public static final int HEARD = 2;

    /** Values of {@link #RECALL} of a booking; 0: it is not recalled. */
    public static final int RECALLED = 1;

    /** Its worker has said that it ends with the run that goes on. */
    public static final int RUNS = 2;

    /** Value of {@link #RECALL} of a waiting call. */
    public static final int BRIEFLY = 1;

    /** Values of {@link #CANCELLING}. */
    public static final int WANTED_ENDED = 1;

    public static final int CANCEL_SENT = 2;

    private static final RowLayout ROW = new RowLayout(new InvocationsEncoder());

    /** Fencing token of its placement; 0: none. */
    public static final LongColumn TOKEN = ROW.word("token");

    /** Cluster time until which it must have begun. */
    public static final LongColumn DEADLINE_AT_NS = ROW.word("deadlineAtNs");

    /** When it first arrived. */
    public static final LongColumn QUEUED_AT_NS = ROW.word("queuedAtNs");

    /** When it was placed. */
    public static final LongColumn GRANTED_AT_NS = ROW.word("grantedAtNs");

    /** Bytes of its payload. */
    public static final LongColumn PAYLOAD_LENGTH = ROW.word("payloadLength");

    /** Number of its arrival, by which what waits is ordered; unique. */
    public static final LongColumn ARRIVAL_NUMBER = ROW.word("arrivalNumber");

    /** Its deadline; 0: none. */
    public static final LongColumn DEADLINE_NS = ROW.word();

    /** Index of its client; -1: detached. */
    public static final IntColumn CLIENT = ROW.index("client");

    /** Index of its request slot; -1: detached. */
    public static final IntColumn REQUEST_SLOT = ROW.index("requestSlot");

    /** Index of its function. */
    public static final IntColumn FUNCTION = ROW.index("function");

    /** Index of its sandbox; -1: none. */
    public static final IntColumn SANDBOX = ROW.index("sandbox");

    /** As InvocationState. */
    public static final IntColumn STATE = ROW.bits("state", 4);

    /** 1: a Revoke was sent. */
    public static final IntColumn REVOKING = ROW.bits("revoking", 1);

    /** Whether the caller wants it ended, and a CancelRun was sent. */
    public static final IntColumn CANCELLING = ROW.bits("cancelling", 2);

    /** Flags of its Invoke. */
    public static final IntColumn FLAGS = ROW.bits("flags", 8);

    /** Priority class, 0 comes first. */
    public static final IntColumn PRIORITY = ROW.bits("priority", 2);

    /** Preferred zone; 255: any. */
    public static final IntColumn ZONE = ROW.bits("zone", 8);

    /** As PlacementKind. */
    public static final IntColumn KIND = ROW.bits("kind", 4);

    /** Previous in the queue of its function; of an open booking, of those of its function. */
    static final IntColumn QUEUE_PREVIOUS = ROW.index("queuePrevious");

    /** Next in the queue of its function; of an open booking, of those of its function. */
    static final IntColumn QUEUE_NEXT = ROW.index("queueNext");

    static {
        ROW.derived();
    }

    /** Where its deadline is in the heap. */
    public static final IntColumn DEADLINE_PLACE = ROW.index();

    static {
        ROW.sinceLevel(2, new BookingsEncoder());
    }

    /** Whether its placement is a booking, and its worker has told of it. */
    public static final IntColumn BOOKING = ROW.bits("booking", 2);

    /** Whether the booking is recalled; 1 of a waiting call: it waits for a recall only. */
    public static final IntColumn RECALL = ROW.bits("recall", 2);

    /**
     * The call for which the booking is recalled; of a waiting call, the booking that was recalled
     * last for it; -1: none.
     */
    public static final IntColumn RECALL_PEER = ROW.index("recallPeer");

    /** The booking that was recalled before for the same call; -1: none. */
    public static final IntColumn NEXT_RECALL = ROW.index("nextRecall");

    /** Last run number of which the worker of the booking has told. */
    public static final IntColumn LAST_RUN = ROW.bits("lastRun", 31);

    /** 1: it was running most of the time when its worker last told. */
    public static final IntColumn RUNNING = ROW.bits("running", 1);

    /** 1: the booking was granted beyond the provisioned sandboxes. */
    public static final IntColumn SPILLED = ROW.bits("spilled", 1);

    /** Number of its slot in its sandbox. */
    public static final IntColumn SANDBOX_SLOT = ROW.bits("sandboxSlot", 6);

    static {
        ROW.derived();
    }

    /** Previous of the open bookings of its tenant. */
    static final IntColumn TENANT_PREVIOUS = ROW.index();

    /** Next of the open bookings of its tenant. */
    static final IntColumn TENANT_NEXT = ROW.index();

    static {
        ROW.sinceLevel(3, new InvocationLoadsEncoder());
    }

    /** Millicores that it adds to the demand on its worker while it holds a slot. */
    public static final IntColumn CPU_CHARGE = ROW.bits("cpuCharge", 14);

    public InvocationTable() {
        super(ROW);
    }

    /** The slot of a placed invocation. */
    public int slot(final int invocation) {
        return Slots.of(get(invocation, SANDBOX), get(invocation, SANDBOX_SLOT));
    }
}
