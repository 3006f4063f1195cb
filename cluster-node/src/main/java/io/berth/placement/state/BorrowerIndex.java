package io.berth.placement.state;

import static io.berth.placement.state.RecordTable.NONE;

/** Links borrowers to their functions, tenants, loans and tickets, and counts their slots. */
public final class BorrowerIndex {
    /** A tenant's borrowers, in the order of their indexes. */
    public final IndexList ofTenant;

    /** A borrower's loans. */
    public final IndexList loans;

    /** A borrower's tickets, the oldest first. */
    public final IndexList tickets;

    private final PlacementState state;
    private final BorrowerTable borrowers;
    private final IndexList ofDeployment;

    BorrowerIndex(final PlacementState state) {
        this.state = state;
        borrowers = state.borrowers;
        ofDeployment =
                new IndexList(
                        state.deployments,
                        DeploymentTable.BORROWER_HEAD,
                        DeploymentTable.BORROWER_TAIL,
                        borrowers,
                        BorrowerTable.FUNCTION_PREVIOUS,
                        BorrowerTable.FUNCTION_NEXT);
        ofTenant =
                new IndexList(
                        state.tenants,
                        TenantTable.BORROWER_HEAD,
                        TenantTable.BORROWER_TAIL,
                        borrowers,
                        BorrowerTable.TENANT_PREVIOUS,
                        BorrowerTable.TENANT_NEXT);
        loans =
                new IndexList(
                        borrowers,
                        BorrowerTable.LOAN_HEAD,
                        BorrowerTable.LOAN_TAIL,
                        state.loans,
                        LoanTable.PREVIOUS,
                        LoanTable.NEXT);
        tickets =
                new IndexList(
                        borrowers,
                        BorrowerTable.TICKET_HEAD,
                        BorrowerTable.TICKET_TAIL,
                        state.invocations,
                        InvocationTable.TICKET_PREVIOUS,
                        InvocationTable.TICKET_NEXT);
    }

    /** Returns the function's borrower with the lowest index, or -1. */
    public int first(final int function) {
        final int row = state.functions.get(function, FunctionTable.DEPLOYMENT);
        return row == NONE ? NONE : ofDeployment.first(row);
    }

    /** Returns the next borrower of the same function, or -1. */
    public int next(final int borrower) {
        return ofDeployment.next(borrower);
    }

    /** Lists a new borrower. The order of indexes is one that a snapshot need not hold. */
    public void add(final int borrower) {
        final int function = borrowers.get(borrower, BorrowerTable.FUNCTION);
        insert(ofDeployment, state.versions.deployment(function), borrower);
        insert(ofTenant, state.functions.get(function, FunctionTable.TENANT), borrower);
    }

    private static void insert(final IndexList list, final int owner, final int borrower) {
        int before = list.last(owner);
        while (before > borrower) {
            before = list.previous(before);
        }
        if (before == NONE) {
            list.addFirst(owner, borrower);
        } else {
            list.addAfter(owner, before, borrower);
        }
    }

    /** Frees a borrower that has neither loans nor tickets. */
    public void remove(final int borrower) {
        final int function = borrowers.get(borrower, BorrowerTable.FUNCTION);
        ofDeployment.remove(state.versions.deployment(function), borrower);
        ofTenant.remove(state.functions.get(function, FunctionTable.TENANT), borrower);
        borrowers.free(borrower);
    }

    /** Returns the borrower's loan of this server, or -1. */
    public int loanOf(final int borrower, final int server) {
        int loan = loans.first(borrower);
        while (loan != NONE && state.loans.get(loan, LoanTable.SERVER) != server) {
            loan = loans.next(loan);
        }
        return loan;
    }

    /** Counts slots of the loan as granted, or as returned if {@code slots} is negative. */
    public void count(final int loan, final int slots) {
        state.servers.add(state.loans.get(loan, LoanTable.SERVER), ServerTable.LENT, slots);
        borrowers.add(state.loans.get(loan, LoanTable.BORROWER), BorrowerTable.HELD, slots);
    }

    /** Returns whether the loan's server has the model of its borrower. */
    public boolean hasModel(final int loan) {
        return state.servers.hasModel(
                state.loans.get(loan, LoanTable.SERVER),
                borrowers.get(state.loans.get(loan, LoanTable.BORROWER), BorrowerTable.MODEL));
    }

    public void setBusy(final int loan, final int busy) {
        state.servers.add(
                state.loans.get(loan, LoanTable.SERVER),
                ServerTable.LENT_BUSY,
                busy - state.loans.get(loan, LoanTable.BUSY));
        state.loans.set(loan, LoanTable.BUSY, busy);
    }

    /** Returns the number of slots that are lent of all the function's servers. */
    public int lent(final int function) {
        int slots = 0;
        for (int one = first(function); one != NONE; one = next(one)) {
            slots += borrowers.get(one, BorrowerTable.HELD);
        }
        return slots;
    }

    /** Rebuilds the index after a snapshot load. Returns false if the records are inconsistent. */
    boolean rebuild() {
        for (int borrower = 0; borrower < borrowers.highWater(); borrower++) {
            if (borrowers.isLive(borrower)) {
                if (!state.functions.isLive(borrowers.get(borrower, BorrowerTable.FUNCTION))) {
                    return false;
                }
                add(borrower);
            }
        }
        for (int loan = 0; loan < state.loans.highWater(); loan++) {
            if (state.loans.isLive(loan)) {
                final int server = state.loans.get(loan, LoanTable.SERVER);
                if (!state.servers.isLive(server)
                        || !borrowers.isLive(state.loans.get(loan, LoanTable.BORROWER))) {
                    return false;
                }
                count(loan, state.loans.held(loan));
                state.servers.add(
                        server, ServerTable.LENT_BUSY, state.loans.get(loan, LoanTable.BUSY));
            }
        }
        for (int one = 0; one < state.invocations.highWater(); one++) {
            if (state.invocations.isLive(one) && state.invocations.isTicket(one)) {
                borrowers.add(
                        state.invocations.get(one, InvocationTable.BORROWER),
                        BorrowerTable.TICKETS,
                        1);
            }
        }
        return true;
    }

    /** Part of {@link StateInvariants}. */
    void check() {
        final int[] lent = new int[state.servers.highWater()];
        int listed = 0;
        for (int borrower = 0; borrower < borrowers.highWater(); borrower++) {
            if (borrowers.isLive(borrower)) {
                listed += checkLoans(borrower, lent);
                checkTickets(borrower);
                StateInvariants.holds(
                        state.deadlines.isSet(
                                DeadlineQueue.FUNCTION,
                                borrowers.get(borrower, BorrowerTable.FUNCTION)),
                        "no timer will end a borrower",
                        borrower);
            }
        }
        StateInvariants.equal("listed loans", 0, state.loans.size(), listed);
        for (int server = 0; server < lent.length; server++) {
            if (state.servers.isLive(server)) {
                StateInvariants.equal(
                        "lent slots of server",
                        state.servers,
                        server,
                        ServerTable.LENT,
                        lent[server]);
            }
        }
    }

    private int checkLoans(final int borrower, final int[] lent) {
        int listed = 0;
        int held = 0;
        for (int loan = loans.first(borrower); loan != NONE; loan = loans.next(loan)) {
            final int server = state.loans.get(loan, LoanTable.SERVER);
            StateInvariants.holds(state.servers.isLive(server), "a loan's server is gone", loan);
            StateInvariants.holds(
                    state.loans.get(loan, LoanTable.CHANGED) == 0,
                    "a borrower was not told of a change",
                    loan);
            lent[server] += state.loans.held(loan);
            held += state.loans.held(loan);
            listed++;
        }
        StateInvariants.equal("slots of borrower", borrowers, borrower, BorrowerTable.HELD, held);
        return listed;
    }

    private void checkTickets(final int borrower) {
        int listed = 0;
        for (int one = tickets.first(borrower); one != NONE; one = tickets.next(one)) {
            StateInvariants.equal(
                    "borrower of ticket",
                    state.invocations,
                    one,
                    InvocationTable.BORROWER,
                    borrower);
            listed++;
        }
        StateInvariants.equal(
                "tickets of borrower", borrowers, borrower, BorrowerTable.TICKETS, listed);
    }
}
