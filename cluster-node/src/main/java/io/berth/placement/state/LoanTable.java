package io.berth.placement.state;

import io.berth.schemas.snapshot.LoansEncoder;

/** The slots of one server that one borrower holds, as totals that only grow (rule 76). */
public final class LoanTable extends RecordTable {
    private static final RowLayout ROW = new RowLayout(new LoansEncoder());

    public static final IntColumn BORROWER = ROW.index("borrower");
    public static final IntColumn SERVER = ROW.index("server");
    static final IntColumn PREVIOUS = ROW.index("loanPrevious");
    static final IntColumn NEXT = ROW.index("loanNext");
    public static final LongColumn GRANTED = ROW.word("granted");
    public static final LongColumn RETURNED = ROW.word("returned");

    /** What {@link #RETURNED} must reach. */
    public static final LongColumn DUE = ROW.word("due");

    /** Number of requests that have ended, as last reported. */
    public static final LongColumn REQUESTS = ROW.word("requests");

    /** Number of slots with a request, as last reported. */
    public static final IntColumn BUSY = ROW.bits("busy", ServerTable.SLOT_BITS);

    /** The server's slots as the borrower knows them, or 0 if it takes it to be out of service. */
    public static final IntColumn TOLD_SLOTS = ROW.bits("toldSlots", ServerTable.SLOT_BITS);

    /** What {@link #GRANTED} must reach for the requests that wait for this very server. */
    public static final LongColumn AWAITED_UP_TO = ROW.word("awaitedUpTo");

    static {
        ROW.derived();
    }

    /** 1 if the current log entry has yet to tell the borrower of a change. */
    public static final IntColumn CHANGED = ROW.bits(1);

    LoanTable() {
        super(ROW);
    }

    public int held(final int loan) {
        return (int) (get(loan, GRANTED) - get(loan, RETURNED));
    }

    /** Returns the number of the borrower's tickets that take only this server. */
    public int awaited(final int loan) {
        return (int) Math.max(0, get(loan, AWAITED_UP_TO) - get(loan, GRANTED));
    }
}
