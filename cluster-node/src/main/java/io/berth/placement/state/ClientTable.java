package io.berth.placement.state;

import io.berth.migration.LevelRule;
import io.berth.schemas.snapshot.BookingClientsEncoder;
import io.berth.schemas.snapshot.ClientWorkersEncoder;
import io.berth.schemas.snapshot.ClientsEncoder;

/** Clients and their sessions. */
public final class ClientTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new ClientsEncoder());

    /** Current session. */
    public static final LongColumn SESSION_ID = ROW.word("sessionId", NO_SESSION);

    /** Hash of the principal to which the client is bound. */
    public static final LongColumn PRINCIPAL_HASH = ROW.word("principalHash");

    /** Nonce of the Hello that created the client, upper half. */
    public static final LongColumn NONCE_HIGH = ROW.word("nonceHigh");

    public static final LongColumn NONCE_LOW = ROW.word("nonceLow");

    /** End of the client's grace period, or 0 for none. */
    static final LongColumn DEADLINE_NS = ROW.word();

    /** First request slot. */
    public static final IntColumn SLOT_BASE = ROW.index("slotBase");

    /** Request slots granted. */
    public static final IntColumn SLOT_COUNT = ROW.int32("slotCount");

    /** Open invocations. */
    public static final IntColumn OPEN = ROW.int32("open");

    /** 0 if the client is staying, 1 if its grace period is over, 2 if it said goodbye. */
    public static final IntColumn LEAVING = ROW.bits("leaving", 2);

    /** Link in the list of clients with a running sweep. */
    static final IntColumn SWEEP_PREVIOUS = ROW.index("sweepPrevious");

    static final IntColumn SWEEP_NEXT = ROW.index("sweepNext");

    /** 1 if the client has a running sweep. */
    public static final IntColumn SWEEPING = ROW.bits("sweeping", 1);

    /** Next request slot of the sweep. */
    public static final IntColumn SWEEP_CURSOR = ROW.int32("sweepCursor");

    static {
        ROW.derived();
    }

    /** Position of the client's deadline in the heap. */
    static final IntColumn DEADLINE_PLACE = ROW.index();

    static {
        ROW.sinceLevel(LevelRule.BOOKINGS.level(), new BookingClientsEncoder());
    }

    /** Number of calls waiting inside the client, as last reported. Affects no decision. */
    public static final IntColumn HELD_CALLS = ROW.int32("heldCalls");

    /** Cluster time until which {@link #HELD_CALLS} is shown, or 0 if there are none. */
    public static final LongColumn HELD_UNTIL_NS = ROW.word("heldUntilNs");

    static {
        ROW.sinceLevel(LevelRule.OWN_WORKERS.level(), new ClientWorkersEncoder());
    }

    /** The ID of the worker in the client's process, or 0. That worker may be gone. */
    public static final LongColumn OWN_WORKER_ID = ROW.word("ownWorkerId");

    ClientTable() {
        super(ROW);
    }
}
