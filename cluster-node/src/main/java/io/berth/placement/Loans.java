package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.RecordTable.NO_SESSION;

import io.berth.placement.message.Borrow;
import io.berth.placement.message.Loan;
import io.berth.placement.state.BorrowerIndex;
import io.berth.placement.state.BorrowerTable;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.LoanTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.ServerTable;
import io.berth.placement.state.TeamTable;
import io.berth.placement.state.TenantTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.PassThrough;

/** Lends the slots of attached servers to front ends, and recalls them (rule 76). */
final class Loans {
    /** Outlasts the gaps in a busy queue, so that slots are not kept and recalled in turns. */
    private static final long RECALL_NS = 1_000_000_000L;

    /** A front end's clock may be slower than the cluster's by one part in this many. */
    private static final int DRIFT = 64;

    private final PlacementCore core;
    private final PlacementState state;
    private final BorrowerTable borrowers;
    private final LoanTable loans;
    private final ServerTable servers;
    private final BorrowerIndex lending;
    private final Loan message = new Loan();

    Loans(final PlacementCore core) {
        this.core = core;
        state = core.state;
        borrowers = state.borrowers;
        loans = state.loans;
        servers = state.servers;
        lending = state.lending;
    }

    /** Returns why the function's slots are not lent, or NONE if they are. */
    RejectReason whyNotLent(final int function) {
        if (state.functions.get(function, FunctionTable.DELETED) == 1) {
            return RejectReason.UNKNOWN_FUNCTION;
        }
        if (!core.servers.hasPoolQueue(function)
                || !state.functions.get(function, FunctionTable.CODE).equals(PassThrough.CODE)
                || state.requiredLabels(function) != 0) {
            return RejectReason.NO_LABELLED_WORKER;
        }
        return RejectReason.NONE;
    }

    private int functionOf(final int borrower) {
        return borrowers.get(borrower, BorrowerTable.FUNCTION);
    }

    // ---- grants

    /** Lends a slot for the ticket, which then ends. Returns false if no slot is free. */
    boolean lendFor(final int ticket) {
        final int borrower = state.invocations.get(ticket, InvocationTable.BORROWER);
        final int function = functionOf(borrower);
        final int loan = core.serverSlots.chooseLoan(borrower);
        if (loan == NONE) {
            if (core.epochs.settlingNs() > 0) {
                core.scheduler.wakeAt(function, state.nowNs() + core.epochs.settlingNs());
            }
            return false;
        }
        core.poolQueue.beforeGrant(borrower, loans.get(loan, LoanTable.SERVER));
        grant(loan, 1);
        borrowers.add(borrower, BorrowerTable.TICKETS_GRANTED, 1);
        core.observer.lentFor(ticket);
        core.invocations.close(ticket);
        tell(loan);
        return true;
    }

    /** Lends slots for requests that have just arrived, if no call is ahead. Returns how many. */
    int lendOnArrival(final int borrower, final int requests) {
        final int function = functionOf(borrower);
        final int most =
                core.scheduler.isFirst(function) && !awaitsAny(borrower)
                        ? (int) Math.min(requests, grantable(borrower))
                        : 0;
        // Each server gets a share at once, so that thousands of slots take few steps.
        final int share = most > 1 ? 1 + (most - 1) / Math.max(1, core.servers.count(function)) : 1;
        int lent = 0;
        while (lent < most) {
            final int loan = core.serverSlots.chooseLoan(borrower);
            if (loan == NONE) {
                break;
            }
            final int slots =
                    Math.min(
                            servers.room(loans.get(loan, LoanTable.SERVER)),
                            Math.min(share, most - lent));
            grant(loan, slots);
            lent += slots;
        }
        borrowers.add(borrower, BorrowerTable.TICKETS_GRANTED, lent);
        return lent;
    }

    private boolean awaitsAny(final int borrower) {
        int loan = lending.loans.first(borrower);
        while (loan != NONE && loans.awaited(loan) == 0) {
            loan = lending.loans.next(loan);
        }
        return loan != NONE;
    }

    private long grantable(final int borrower) {
        return Math.min(core.limits.grantable(functionOf(borrower)), core.poolQueue.room(borrower));
    }

    /** Brings a loan towards the number of slots that its borrower would like to hold. */
    void lendWanted(final int loan, final int wanted, final boolean isNeeded) {
        final int borrower = loans.get(loan, LoanTable.BORROWER);
        final int server = loans.get(loan, LoanTable.SERVER);
        final int function = functionOf(borrower);
        final int missing = wanted - loans.held(loan);
        final boolean mayGet =
                missing > 0 && core.serverSlots.mayLend(loan) && core.scheduler.isFirst(function);
        if (mayGet && (isNeeded || keeps(borrower))) {
            final long grantable = grantable(borrower);
            // The last quarter stays free for requests, so that they need no recall.
            final long most =
                    isNeeded
                            ? grantable
                            : Math.min(
                                    grantable / 2,
                                    3L * servers.slots(server) / 4
                                            - servers.get(server, ServerTable.LENT));
            grant(loan, (int) Math.min(Math.min(missing, most), servers.room(server)));
            if (!isNeeded && most > 0 && wanted > loans.held(loan) && servers.room(server) <= 0) {
                core.serverSlots.yieldUnusedSeat(server);
            }
        }
        if (isNeeded) {
            final boolean lacksSlots = mayGet && wanted > loans.held(loan);
            final boolean mayRetry =
                    lacksSlots && (core.serverSlots.makeRoomForLoan(server, borrower));
            tell(loan, mayRetry, false);
        }
    }

    private void grant(final int loan, final int slots) {
        if (slots > 0) {
            final int server = loans.get(loan, LoanTable.SERVER);
            assert slots <= servers.room(server)
                    : "a server's seats and loans stay within its slots";
            core.steps.take(1);
            loans.add(loan, LoanTable.GRANTED, slots);
            loans.set(loan, LoanTable.CHANGED, 1);
            lending.count(loan, slots);
            state.pools.countHeld(loans.get(loan, LoanTable.BORROWER), slots);
            core.limits.changeInFlight(servers.get(server, ServerTable.FUNCTION), slots);
            core.servers.lent(server);
        }
    }

    /** Returns the borrower's loan of the server. A new one is described to the borrower. */
    private int loanOf(final int borrower, final int server) {
        int loan = lending.loanOf(borrower, server);
        if (loan == NONE) {
            loan = loans.allocate();
            loans.set(loan, LoanTable.BORROWER, borrower);
            loans.set(loan, LoanTable.SERVER, server);
            lending.loans.addLast(borrower, loan);
            tell(loan, false, true);
        }
        return loan;
    }

    // ---- returns

    void takeBack(final int loan, final int slots) {
        if (slots > 0) {
            final int server = loans.get(loan, LoanTable.SERVER);
            release(loan, slots);
            core.servers.returned(server);
        }
    }

    private void release(final int loan, final int slots) {
        core.steps.take(1);
        loans.add(loan, LoanTable.RETURNED, slots);
        lending.count(loan, -slots);
        state.pools.countHeld(loans.get(loan, LoanTable.BORROWER), -slots);
        core.sandboxes.countReleased(functionOf(loans.get(loan, LoanTable.BORROWER)), slots);
    }

    /** Frees a loan under which no request can be at the server any more. */
    void end(final int loan) {
        if (loans.held(loan) > 0) {
            release(loan, loans.held(loan));
            core.servers.review(loans.get(loan, LoanTable.SERVER));
        }
        lending.setBusy(loan, 0);
        lending.loans.remove(loans.get(loan, LoanTable.BORROWER), loan);
        loans.free(loan);
    }

    /** Ends the loans of a server that is about to be removed, none of which has a slot. */
    void endAll(final int server) {
        for (int one = firstBorrower(server); one != NONE; one = lending.next(one)) {
            final int loan = lending.loanOf(one, server);
            if (loan != NONE) {
                tellGone(one, state.serverId(server));
                end(loan);
            }
        }
    }

    void tellGone(final int borrower, final long serverId) {
        if (address(borrower)) {
            message.serverId = serverId;
            message.isGone = true;
            core.output.send(message);
        }
    }

    private int firstBorrower(final int server) {
        return lending.first(servers.get(server, ServerTable.FUNCTION));
    }

    // ---- recalls

    /** Tells the borrowers if the server's service has changed, and recalls what is too much. */
    void follow(final int server, final boolean hasNewSettings) {
        final boolean isRecalled =
                hasNewSettings || !servers.isServing(server) || servers.room(server) < 0;
        for (int one = firstBorrower(server); one != NONE; one = lending.next(one)) {
            core.steps.takeNodes(borrowers.get(one, BorrowerTable.HELD) > 0 ? Byte.SIZE : 1);
            final int loan = loanOf(one, server);
            final boolean isDue =
                    isRecalled && recallUpTo(loan, loans.get(loan, LoanTable.GRANTED));
            if (isDue || hasNewSettings || loans.get(loan, LoanTable.TOLD_SLOTS) != slotsOf(loan)) {
                tell(loan, false, hasNewSettings);
            }
        }
    }

    /** Recalls one slot of the server from each borrower, because any of them may be stuck. */
    void recallOne(final int server) {
        for (int one = firstBorrower(server); one != NONE; one = lending.next(one)) {
            final int loan = lending.loanOf(one, server);
            if (loan != NONE
                    && loans.held(loan) > 0
                    && recallUpTo(loan, loans.get(loan, LoanTable.RETURNED) + 1)) {
                tell(loan);
            }
        }
    }

    /** Returns whether the borrower must now return more slots than before. */
    private boolean recallUpTo(final int loan, final long due) {
        final boolean isMore =
                due > Math.max(loans.get(loan, LoanTable.DUE), loans.get(loan, LoanTable.RETURNED));
        if (isMore) {
            loans.set(loan, LoanTable.DUE, due);
        }
        return isMore;
    }

    /** Recalls all slots of a function that is no longer lent, and of borrowers beyond a limit. */
    void endUnwanted(final int function) {
        if (lending.first(function) == NONE) {
            return;
        }
        final boolean isOver =
                whyNotLent(function) != RejectReason.NONE || core.limits.isExceeded(function);
        for (int one = lending.first(function); one != NONE; one = lending.next(one)) {
            for (int loan =
                            isOver || core.poolQueue.room(one) < 0
                                    ? lending.loans.first(one)
                                    : NONE;
                    loan != NONE;
                    loan = lending.loans.next(loan)) {
                if (recallUpTo(loan, loans.get(loan, LoanTable.GRANTED))) {
                    tell(loan);
                }
            }
        }
    }

    /** Recalls the slots for which the function's queued calls wait. */
    void recallFor(final int function) {
        if (borrowers.size() == 0) {
            return;
        }
        final RejectReason limit = core.limits.blocking(function);
        recallUnder(function, limit, false);
        for (int one = lending.first(function); one != NONE; one = lending.next(one)) {
            core.steps.takeNodes(1);
            if (othersWait(one)) {
                recall(one);
            }
        }
    }

    private boolean othersWait(final int borrower) {
        return state.functions.get(functionOf(borrower), FunctionTable.QUEUED)
                > borrowers.get(borrower, BorrowerTable.TICKETS);
    }

    /** Returns whether calls of other functions wait, and a limit that they share is reached. */
    private boolean othersWaitAtLimit(final int function) {
        final int tenant = state.functions.get(function, FunctionTable.TENANT);
        if (state.tenants.get(tenant, TenantTable.QUEUED)
                == state.functions.get(function, FunctionTable.QUEUED)) {
            return false;
        }
        final RejectReason limit = core.limits.blocking(function);
        return limit == RejectReason.TENANT_CONCURRENCY
                || limit == RejectReason.UNRESERVED_CONCURRENCY;
    }

    /**
     * Recalls the slots that count against a limit at which a call of the function is.
     *
     * @param isCall false for a ticket, which has no use for the slots of its own borrower.
     * @return whether some of them may be idle.
     */
    boolean recallUnder(final int function, final RejectReason limit, final boolean isCall) {
        if (borrowers.size() == 0
                || limit == RejectReason.NONE
                || limit == RejectReason.FUNCTION_DISABLED) {
            return false;
        }
        final boolean isShared =
                isCall
                        || lending.first(function) != NONE
                                && lending.next(lending.first(function)) != NONE;
        boolean mayIdle = false;
        for (int one = lending.ofTenant.first(state.functions.get(function, FunctionTable.TENANT));
                one != NONE;
                one = lending.ofTenant.next(one)) {
            core.steps.takeNodes(1);
            final boolean counts =
                    functionOf(one) == function
                            ? isShared
                            : limit == RejectReason.TENANT_CONCURRENCY
                                    || limit == RejectReason.UNRESERVED_CONCURRENCY
                                            && !core.limits.isReserved(functionOf(one));
            mayIdle |= counts && recall(one);
        }
        return mayIdle;
    }

    /** Recalls from those who hold slots of the server. Returns whether some may be idle. */
    boolean recallIdle(final int server, final int except) {
        boolean mayIdle = false;
        for (int one = firstBorrower(server); one != NONE; one = lending.next(one)) {
            final int loan = one == except ? NONE : lending.loanOf(one, server);
            if (loan != NONE && loans.held(loan) > 0) {
                // Even after a recall, a slot is idle between the brief requests of one turn.
                mayIdle |= recall(one) || loans.held(loan) > loans.get(loan, LoanTable.BUSY);
            }
        }
        return mayIdle;
    }

    /** Keeps the borrower from keeping slots. Returns whether it may still hold idle ones. */
    private boolean recall(final int borrower) {
        borrowers.set(borrower, BorrowerTable.RECALLED_UNTIL_NS, state.nowNs() + RECALL_NS);
        final boolean holdsSlots = borrowers.get(borrower, BorrowerTable.HELD) > 0;
        if (holdsSlots && borrowers.get(borrower, BorrowerTable.KEEPS) == 1) {
            tellState(borrower, RejectReason.NONE);
        }
        return holdsSlots && borrowers.get(borrower, BorrowerTable.MAY_IDLE) == 1;
    }

    private boolean keeps(final int borrower) {
        return state.nowNs() >= borrowers.get(borrower, BorrowerTable.RECALLED_UNTIL_NS);
    }

    // ---- messages

    long leaseNs() {
        return state.settings.leaseNs() + state.cell.get(ClusterTable.LEASE_EXTRA_NS);
    }

    private long timeoutNs(final int borrower) {
        return state.functions.get(functionOf(borrower), FunctionTable.TIMEOUT_NS);
    }

    /**
     * Lets the borrower last until the lease and the timeout that it is about to learn are over.
     */
    void extend(final int borrower) {
        final long spanNs = leaseNs() + timeoutNs(borrower);
        final long endNs =
                borrowers.get(borrower, BorrowerTable.HEARD_AT_NS)
                        + spanNs
                        + spanNs / DRIFT
                        + state.settings.timeoutMarginNs();
        if (endNs > borrowers.get(borrower, BorrowerTable.EXPIRES_AT_NS)) {
            borrowers.set(borrower, BorrowerTable.EXPIRES_AT_NS, endNs);
        }
    }

    /** Tells the borrower of every server of its function. */
    void describeAll(final int borrower) {
        for (int one = state.seats.firstServer(functionOf(borrower));
                one != NONE;
                one = state.seats.nextServer(one)) {
            final int known = lending.loanOf(borrower, one);
            if (known == NONE) {
                loanOf(borrower, one);
            } else {
                tell(known, false, true);
            }
        }
    }

    /** Tells the borrower of its changed loans, and returns whether there were any. */
    boolean tellChanges(final int borrower) {
        boolean hasTold = false;
        for (int loan = lending.loans.first(borrower);
                loan != NONE;
                loan = lending.loans.next(loan)) {
            if (loans.get(loan, LoanTable.CHANGED) == 1) {
                tell(loan);
                hasTold = true;
            }
        }
        return hasTold;
    }

    private void tell(final int loan) {
        tell(loan, false, false);
    }

    private void tell(final int loan, final boolean mayRetry, final boolean isDescribed) {
        final int server = loans.get(loan, LoanTable.SERVER);
        loans.set(loan, LoanTable.CHANGED, 0);
        loans.set(loan, LoanTable.TOLD_SLOTS, slotsOf(loan));
        if (address(loans.get(loan, LoanTable.BORROWER))) {
            message.serverId = state.serverId(server);
            message.granted = loans.get(loan, LoanTable.GRANTED);
            message.due = loans.get(loan, LoanTable.DUE);
            message.slots = slotsOf(loan);
            message.weight = servers.weight(server);
            message.mayRetry = mayRetry;
            message.code = isDescribed ? servers.code(server) : "";
            core.output.send(message);
        }
    }

    private int slotsOf(final int loan) {
        final int server = loans.get(loan, LoanTable.SERVER);
        return servers.isServing(server) && lending.hasModel(loan) ? servers.slots(server) : 0;
    }

    /** Tells the borrower of no loan, but why tickets were refused, or else what they wait for. */
    void tellState(final int borrower, final RejectReason refusal) {
        final int function = functionOf(borrower);
        if (address(borrower)) {
            message.reason = refusal;
            message.cause =
                    message.tickets == 0 ? RejectReason.NONE : core.poolQueue.causeOf(borrower);
            final RejectReason limit = refusal == RejectReason.NONE ? message.cause : refusal;
            message.limitCurrent = core.waitReason.currentOf(function, limit);
            message.limitAllowed = core.waitReason.allowedOf(function, limit);
            stateOwnLimit(borrower, limit);
            core.output.send(message);
        }
    }

    /** Replaces the function's figures with those of the borrower's team or model. */
    private void stateOwnLimit(final int borrower, final RejectReason limit) {
        final int team = borrowers.get(borrower, BorrowerTable.TEAM);
        final String model = borrowers.get(borrower, BorrowerTable.MODEL);
        if (limit == RejectReason.TEAM_CONCURRENCY) {
            message.limitCurrent = state.teams.get(team, TeamTable.HELD);
            message.limitAllowed = state.teams.get(team, TeamTable.SLOTS);
        } else if (limit == RejectReason.QUEUE_FULL && team != NONE) {
            message.limitCurrent = state.teams.get(team, TeamTable.TICKETS);
        } else if (limit == RejectReason.NO_SERVER && !model.isEmpty()) {
            message.limitCurrent = core.servers.slotsWith(functionOf(borrower), model);
        }
    }

    /** Responds to a message that has no borrower. */
    void refuse(final Borrow request, final RejectReason reason) {
        final Loan refusal = new Loan();
        refusal.sessionId = request.sessionId;
        refusal.handle = request.handle;
        refusal.reason = reason;
        core.output.send(refusal);
    }

    /** Begins a message about no loan. Returns false if the borrower has no session. */
    private boolean address(final int borrower) {
        extend(borrower);
        if (othersWait(borrower) || othersWaitAtLimit(functionOf(borrower))) {
            // A call may wait for longer than a recall lasts, and nothing else would repeat it.
            borrowers.set(borrower, BorrowerTable.RECALLED_UNTIL_NS, state.nowNs() + RECALL_NS);
        }
        borrowers.set(borrower, BorrowerTable.KEEPS, keeps(borrower) ? 1 : 0);
        if (keeps(borrower)) {
            borrowers.set(borrower, BorrowerTable.MAY_IDLE, 1);
        }
        final int client = state.findClient(borrowers.get(borrower, BorrowerTable.CLIENT_ID));
        message.sessionId =
                client == NONE ? NO_SESSION : state.clients.get(client, ClientTable.SESSION_ID);
        message.handle = borrowers.get(borrower, BorrowerTable.HANDLE);
        message.borrowerId = state.borrowerId(borrower);
        message.functionId = state.functionId(functionOf(borrower));
        message.stamp = borrowers.get(borrower, BorrowerTable.STAMP);
        message.leaseNs = leaseNs();
        message.timeoutNs = timeoutNs(borrower);
        message.ticketsGranted = borrowers.get(borrower, BorrowerTable.TICKETS_GRANTED);
        message.tickets = borrowers.get(borrower, BorrowerTable.TICKETS);
        message.keeps = keeps(borrower);
        message.serverId = 0;
        message.granted = 0;
        message.due = 0;
        message.slots = 0;
        message.weight = 0;
        message.limitCurrent = 0;
        message.limitAllowed = 0;
        message.reason = RejectReason.NONE;
        message.cause = RejectReason.NONE;
        message.mayRetry = false;
        message.isGone = false;
        message.code = "";
        return message.sessionId != NO_SESSION;
    }
}
