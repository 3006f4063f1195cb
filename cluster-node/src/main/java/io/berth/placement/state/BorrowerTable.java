package io.berth.placement.state;

import io.berth.schemas.snapshot.BorrowerEncoder;

/**
 * The front ends that borrow the slots of servers, one record for each function, team and model
 * (rule 76).
 */
public final class BorrowerTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new BorrowerEncoder());

    public static final IntColumn FUNCTION = ROW.index("function");

    /** The client's ID rather than its index, because a borrower may outlive its client. */
    public static final LongColumn CLIENT_ID = ROW.word("clientId");

    public static final LongColumn PRINCIPAL_HASH = ROW.word("principalHash");
    public static final LongColumn HANDLE = ROW.word("handle");

    /** The client's stamp on its newest message, from which it counts its lease. */
    public static final LongColumn STAMP = ROW.word("stamp");

    public static final LongColumn HEARD_AT_NS = ROW.word("heardAtNs");

    /** Cluster time by which the client has ended every request, so that its slots are free. */
    public static final LongColumn EXPIRES_AT_NS = ROW.word("expiresAtNs");

    /** Cluster time until which it must return each slot after use. */
    public static final LongColumn RECALLED_UNTIL_NS = ROW.word("recalledUntilNs");

    public static final LongColumn TICKETS_GRANTED = ROW.word("ticketsGranted");

    /** The client's totals, as last reported. */
    public static final LongColumn PASSED = ROW.word("passed");

    public static final LongColumn FAILED = ROW.word("failed");
    public static final LongColumn BUSY_NS = ROW.word("busyNs");

    /** 1 if the client was last told that it may keep slots. */
    public static final IntColumn KEEPS = ROW.bits("keeps", 1);

    /** 1 if it keeps slots, or has not responded to their recall. */
    public static final IntColumn MAY_IDLE = ROW.bits("mayIdle", 1);

    static final IntColumn TICKET_HEAD = ROW.index("ticketHead");
    static final IntColumn TICKET_TAIL = ROW.index("ticketTail");
    static final IntColumn LOAN_HEAD = ROW.index("loanHead");
    static final IntColumn LOAN_TAIL = ROW.index("loanTail");

    /** Index of its team, or -1 if the pool has none of that name. */
    public static final IntColumn TEAM = ROW.index("team");

    /** The slots in a row that it could have used, and that have gone to a higher priority. */
    public static final IntColumn OVERTAKEN = ROW.bits("overtaken", 5);

    public static final TextColumn TEAM_NAME = ROW.text("teamName");
    public static final TextColumn MODEL = ROW.text("model");

    static {
        ROW.derived();
    }

    public static final IntColumn TICKETS = ROW.bits(RowLayout.INDEX_BITS);

    /** Number of slots that it holds, of all servers. */
    public static final IntColumn HELD = ROW.bits(RowLayout.INDEX_BITS);

    static final IntColumn FUNCTION_PREVIOUS = ROW.index();
    static final IntColumn FUNCTION_NEXT = ROW.index();
    static final IntColumn TENANT_PREVIOUS = ROW.index();
    static final IntColumn TENANT_NEXT = ROW.index();

    BorrowerTable() {
        super(ROW);
    }
}
