package io.berth.placement.state;

import io.berth.schemas.snapshot.BookingClientsEncoder;
import io.berth.schemas.snapshot.ClientsEncoder;

/** Clients and their sessions. */
public final class ClientTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new ClientsEncoder());

    /** Current session. */
    public static final LongColumn SESSION_ID = ROW.word("sessionId", NO_SESSION);

    /** Principal that it is bound to. */
    public static final LongColumn PRINCIPAL_HASH = ROW.word("principalHash");

    /** Nonce of the Hello that made the record, upper half. */
    public static final LongColumn NONCE_HIGH = ROW.word("nonceHigh");

    /** Nonce of the Hello that made the record, lower half. */
    public static final LongColumn NONCE_LOW = ROW.word("nonceLow");

    /** Its deadline; 0: none. */
    static final LongColumn DEADLINE_NS = ROW.word();

    /** First request slot. */
    public static final IntColumn SLOT_BASE = ROW.index("slotBase");

    /** Request slots granted. */
    public static final IntColumn SLOT_COUNT = ROW.int32("slotCount");

    /** Open invocations. */
    public static final IntColumn OPEN = ROW.int32("open");

    /** 0: stays, 1: grace over, 2: said goodbye. */
    public static final IntColumn LEAVING = ROW.bits("leaving", 2);

    /** Previous in the list of clients with a sweep. */
    static final IntColumn SWEEP_PREVIOUS = ROW.index("sweepPrevious");

    /** Next in the list of clients with a sweep. */
    static final IntColumn SWEEP_NEXT = ROW.index("sweepNext");

    /** 1: in that list. */
    public static final IntColumn SWEEPING = ROW.bits("sweeping", 1);

    /** Next request slot of the sweep. */
    public static final IntColumn SWEEP_CURSOR = ROW.int32("sweepCursor");

    static {
        ROW.derived();
    }

    /** Where its deadline is in the heap. */
    static final IntColumn DEADLINE_PLACE = ROW.index();

    static {
        ROW.sinceLevel(2, new BookingClientsEncoder());
    }

    /** Calls that wait in the client, as it last told. No decision depends on it. */
    public static final IntColumn HELD_CALLS = ROW.int32("heldCalls");

    /** Cluster time until which these are shown; 0: there are none. */
    public static final LongColumn HELD_UNTIL_NS = ROW.word("heldUntilNs");

    ClientTable() {
        super(ROW);
    }
}
