package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.message.Borrow;
import io.berth.placement.state.BorrowerIndex;
import io.berth.placement.state.BorrowerTable;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.ClusterTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.LoanTable;
import io.berth.placement.state.LongColumn;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.RecordTable;
import io.berth.placement.state.ServerTable;
import io.berth.placement.state.TeamTable;
import io.berth.placement.state.TenantTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ServerReport;

/** Applies the messages of front ends that borrow slots, and ends silent borrowers (rule 76). */
public final class Borrowers {
    /** After this silence a front end may be dead, and would strand every slot that it gets. */
    private static final long TICKETS_LAST_NS = 1_000_000_000L;

    /** The most tickets that one log entry adds to a borrower, or removes (rule 34). */
    private static final int MAX_CHANGE = 1_024;

    private final PlacementCore core;
    private final PlacementState state;
    private final BorrowerTable borrowers;
    private final BorrowerIndex lending;

    Borrowers(final PlacementCore core) {
        this.core = core;
        state = core.state;
        borrowers = state.borrowers;
        lending = state.lending;
    }

    public void onBorrow(final int client, final Borrow message) {
        final boolean isKnown = message.borrowerId != 0;
        final int borrower = isKnown ? resume(client, message) : open(client, message);
        if (borrower == NONE) {
            return;
        }
        if (message.stamp <= borrowers.get(borrower, BorrowerTable.STAMP)) {
            state.countIgnored();
            return;
        }
        final int function = borrowers.get(borrower, BorrowerTable.FUNCTION);
        borrowers.set(borrower, BorrowerTable.STAMP, message.stamp);
        borrowers.set(borrower, BorrowerTable.HEARD_AT_NS, state.nowNs());
        borrowers.set(
                borrower, BorrowerTable.MAY_IDLE, borrowers.get(borrower, BorrowerTable.KEEPS));
        core.loans.extend(borrower);
        final boolean lacksLoans = message.lacksLoans || !isKnown;
        if (lacksLoans) {
            core.loans.describeAll(borrower);
        }
        takeReports(borrower, message);
        core.loans.endUnwanted(function);
        final boolean hasWaited = ticketsOf(borrower) > 0;
        final RejectReason refusal = adjustTickets(client, borrower, message);
        for (int i = 0; i < message.count; i++) {
            final int loan = loanOf(borrower, message.loans[i]);
            if (loan == NONE) {
                // The front end has missed the server's removal, and keys would still wait for it.
                core.loans.tellGone(borrower, message.loans[i].serverId);
            } else if (refusal == RejectReason.NONE) {
                core.loans.lendWanted(loan, message.loans[i].wanted, message.loans[i].isNeeded);
            }
        }
        final boolean hasTold = core.loans.tellChanges(borrower);
        // Even a brief wait at a limit should have its cause.
        final boolean meetsLimit =
                !hasWaited
                        && ticketsOf(borrower) > 0
                        && core.poolQueue.causeOf(borrower) != RejectReason.NO_SERVER;
        if (lacksLoans
                || meetsLimit
                || refusal != RejectReason.NONE
                || message.wantsResponse && !hasTold) {
            core.loans.tellState(borrower, refusal);
        }
        core.scheduler.wakeAt(function, dueAtNs(borrower));
    }

    private int open(final int client, final Borrow message) {
        final int function = core.functionService.find(message.tenant, message.name);
        final RejectReason refusal =
                function == NONE ? RejectReason.UNKNOWN_FUNCTION : core.loans.whyNotLent(function);
        for (int one = function == NONE ? NONE : lending.first(function);
                one != NONE;
                one = lending.next(one)) {
            if (borrowers.get(one, BorrowerTable.CLIENT_ID) == message.clientId
                    && borrowers.get(one, BorrowerTable.HANDLE) == message.handle) {
                return one;
            }
        }
        if (refusal != RejectReason.NONE || borrowers.isFull()) {
            core.loans.refuse(
                    message,
                    refusal == RejectReason.NONE ? RejectReason.TOO_MANY_CLIENTS : refusal);
            return NONE;
        }
        final int borrower = borrowers.allocate();
        borrowers.set(borrower, BorrowerTable.FUNCTION, function);
        borrowers.set(borrower, BorrowerTable.CLIENT_ID, message.clientId);
        borrowers.set(
                borrower,
                BorrowerTable.PRINCIPAL_HASH,
                state.clients.get(client, ClientTable.PRINCIPAL_HASH));
        borrowers.set(borrower, BorrowerTable.HANDLE, message.handle);
        borrowers.set(borrower, BorrowerTable.STAMP, Long.MIN_VALUE);
        borrowers.set(borrower, BorrowerTable.TEAM_NAME, message.team);
        borrowers.set(borrower, BorrowerTable.TEAM, state.pools.findTeam(function, message.team));
        borrowers.set(borrower, BorrowerTable.MODEL, message.model);
        lending.add(borrower);
        core.scheduler.wakeAt(function, state.nowNs() + TICKETS_LAST_NS);
        return borrower;
    }

    /** A front end that was cut off for long has a new client ID, but still has its requests. */
    private int resume(final int client, final Borrow message) {
        final int borrower = borrowers.find(message.borrowerId, state.cellEpoch());
        final boolean isOwn =
                borrower != NONE
                        && borrowers.get(borrower, BorrowerTable.HANDLE) == message.handle
                        && state.functionId(borrowers.get(borrower, BorrowerTable.FUNCTION))
                                == message.functionId
                        && borrowers.get(borrower, BorrowerTable.PRINCIPAL_HASH)
                                == state.clients.get(client, ClientTable.PRINCIPAL_HASH);
        if (!isOwn) {
            core.loans.refuse(message, RejectReason.UNKNOWN_CLIENT);
            return NONE;
        }
        if (borrowers.get(borrower, BorrowerTable.CLIENT_ID) != message.clientId) {
            if (borrowers.get(borrower, BorrowerTable.TICKETS) > 0) {
                // They belong to the previous ID, and are about to be dropped.
                state.countIgnored();
                return NONE;
            }
            borrowers.set(borrower, BorrowerTable.CLIENT_ID, message.clientId);
        }
        return borrower;
    }

    private int loanOf(final int borrower, final Borrow.Entry entry) {
        final int server = state.servers.find(entry.serverId, state.cellEpoch());
        return server == NONE ? NONE : lending.loanOf(borrower, server);
    }

    // ---- what the front end has done

    private void takeReports(final int borrower, final Borrow message) {
        long requests = 0;
        for (int i = 0; i < message.count; i++) {
            final int loan = loanOf(borrower, message.loans[i]);
            requests += loan == NONE ? 0 : takeReport(loan, message.loans[i]);
        }
        final long failed =
                Math.min(
                        requests,
                        growth(borrowers, borrower, BorrowerTable.FAILED, message.failed));
        final long busyNs = growth(borrowers, borrower, BorrowerTable.BUSY_NS, message.busyNs);
        if (requests > 0) {
            final int function = borrowers.get(borrower, BorrowerTable.FUNCTION);
            state.cell.add(ClusterTable.WARM_PLACEMENTS, requests);
            state.cell.add(ClusterTable.BOOKED_COMPLETED, requests - failed);
            state.cell.add(ClusterTable.BOOKED_FAILED, failed);
            core.functionService.runsTook(function, requests, busyNs);
            core.observer.bookedRuns(requests, requests - failed, failed);
            core.observer.ranOnLoans(function, requests, busyNs);
        }
    }

    /** Applies what the front end says of one loan, and returns the number of new requests. */
    private long takeReport(final int loan, final Borrow.Entry entry) {
        final LoanTable loans = state.loans;
        final int server = loans.get(loan, LoanTable.SERVER);
        // An absurd total must not overflow the cluster's counters.
        final long requests =
                Math.min(
                        Integer.MAX_VALUE, growth(loans, loan, LoanTable.REQUESTS, entry.requests));
        core.observer.served(server, requests);
        if (entry.report == ServerReport.UNREACHABLE) {
            core.servers.doubt(server);
        } else if (entry.report != ServerReport.NONE) {
            core.servers.errs(server, NONE, entry.report == ServerReport.ERRS);
        }

        final long awaitedUpTo =
                Math.max(
                        0,
                        Math.min(
                                entry.awaitedUpTo,
                                loans.get(loan, LoanTable.GRANTED) + Limits.MAX_QUEUED));
        if (awaitedUpTo != loans.get(loan, LoanTable.AWAITED_UP_TO)) {
            loans.set(loan, LoanTable.AWAITED_UP_TO, awaitedUpTo);
            core.scheduler.mark(state.servers.get(server, ServerTable.FUNCTION));
        }
        final long returned = Math.min(entry.returned, loans.get(loan, LoanTable.GRANTED));
        final int slots =
                returned > loans.get(loan, LoanTable.RETURNED)
                        ? (int) (returned - loans.get(loan, LoanTable.RETURNED))
                        : 0;
        lending.setBusy(loan, Math.min(entry.busy, loans.held(loan) - slots));
        core.loans.takeBack(loan, slots);
        return requests;
    }

    /** Stores a total that may only grow, and returns by how much it has. */
    private static long growth(
            final RecordTable table, final int row, final LongColumn column, final long total) {
        final long before = table.get(row, column);
        table.set(row, column, Math.max(before, total));
        return table.get(row, column) - before;
    }

    // ---- tickets

    /** Gives the borrower a ticket for each waiting request, and returns why it cannot, or NONE. */
    private RejectReason adjustTickets(final int client, final int borrower, final Borrow message) {
        final int function = borrowers.get(borrower, BorrowerTable.FUNCTION);
        final long passed = growth(borrowers, borrower, BorrowerTable.PASSED, message.passed);
        for (long i = Math.min(passed, MAX_CHANGE); i > 0 && ticketsOf(borrower) > 0; i--) {
            core.invocations.close(lending.tickets.first(borrower));
        }
        final RejectReason unlent = whyNotLentTo(borrower);
        final long granted = borrowers.get(borrower, BorrowerTable.TICKETS_GRANTED);
        final long unseen = granted - Math.max(0, Math.min(granted, message.ticketsSeen));
        final int wanted =
                unlent == RejectReason.NONE ? (int) Math.max(0, message.waiting - unseen) : 0;
        dropNewest(borrower, ticketsOf(borrower) - wanted);
        int missing = wanted - ticketsOf(borrower);
        if (missing <= 0) {
            return unlent;
        }
        missing -= core.loans.lendOnArrival(borrower, missing);
        RejectReason refusal =
                missing == 0 || message.mayWait && !core.limits.isDisabled(function)
                        ? RejectReason.NONE
                        : whyNotWait(borrower, function);
        for (int i = Math.min(missing, MAX_CHANGE); i > 0 && refusal == RejectReason.NONE; i--) {
            refusal = whyNotQueue(borrower, function);
            if (refusal == RejectReason.NONE) {
                core.invocations.enqueueTicket(client, borrower, function);
            }
        }
        core.scheduler.mark(function);
        return refusal;
    }

    private RejectReason whyNotLentTo(final int borrower) {
        final RejectReason reason =
                core.loans.whyNotLent(borrowers.get(borrower, BorrowerTable.FUNCTION));
        return reason == RejectReason.NONE && core.poolQueue.isStranger(borrower)
                ? RejectReason.POOL_IS_SHARED
                : reason;
    }

    private int ticketsOf(final int borrower) {
        return borrowers.get(borrower, BorrowerTable.TICKETS);
    }

    private void dropNewest(final int borrower, final int tickets) {
        for (int i = Math.min(tickets, MAX_CHANGE); i > 0; i--) {
            core.invocations.close(lending.tickets.last(borrower));
        }
    }

    /**
     * Like a call without mayWait, a request waits at a limit only if a recall may serve it, or if
     * it is a pool's own.
     */
    private RejectReason whyNotWait(final int borrower, final int function) {
        final RejectReason limit = core.limits.blocking(function);
        if (limit != RejectReason.NONE
                && (limit != RejectReason.FUNCTION_CONCURRENCY || !state.pools.isPool(function))) {
            final boolean mayServe =
                    core.loans.recallUnder(function, limit, false)
                            || core.recalls.mayServe(NONE, function, 0, limit);
            return mayServe ? RejectReason.NONE : limit;
        }
        final String model = borrowers.get(borrower, BorrowerTable.MODEL);
        final boolean mayServe =
                model.isEmpty()
                        ? core.servers.mayServe(function)
                        : core.servers.slotsWith(function, model) > 0;
        return mayServe ? RejectReason.NONE : RejectReason.NO_SERVER;
    }

    /** Each team has the whole queue, so that none can lock out another. */
    private RejectReason whyNotQueue(final int borrower, final int function) {
        final FunctionTable functions = state.functions;
        final int tenant = functions.get(function, FunctionTable.TENANT);
        final int team = borrowers.get(borrower, BorrowerTable.TEAM);
        final int queued =
                team == NONE
                        ? functions.get(function, FunctionTable.QUEUED)
                        : state.teams.get(team, TeamTable.TICKETS);
        if (queued >= functions.get(function, FunctionTable.MAX_QUEUED)) {
            return RejectReason.QUEUE_FULL;
        }
        if (state.tenants.get(tenant, TenantTable.QUEUED)
                >= state.tenants.get(tenant, TenantTable.MAX_QUEUED)) {
            return RejectReason.TENANT_QUEUE_FULL;
        }
        return state.invocations.isFull() ? RejectReason.TOO_MANY_INVOCATIONS : RejectReason.NONE;
    }

    // ---- silence

    private long dueAtNs(final int borrower) {
        return ticketsOf(borrower) > 0
                ? borrowers.get(borrower, BorrowerTable.HEARD_AT_NS) + TICKETS_LAST_NS
                : borrowers.get(borrower, BorrowerTable.EXPIRES_AT_NS);
    }

    /** Drops the tickets of the function's silent borrowers, and frees those that have expired. */
    void onTimer(final int function) {
        int borrower = lending.first(function);
        while (borrower != NONE) {
            final int next = lending.next(borrower);
            final boolean isDue = state.nowNs() >= dueAtNs(borrower) && core.steps.areLeft();
            if (isDue && ticketsOf(borrower) == 0) {
                end(borrower);
            } else {
                dropNewest(borrower, isDue ? ticketsOf(borrower) : 0);
                core.scheduler.wakeAt(function, Math.max(state.nowNs() + 1, dueAtNs(borrower)));
            }
            borrower = next;
        }
    }

    /** Frees the slots of the function's borrowers that may no longer begin a request. */
    void endSilent(final int function) {
        int borrower = lending.first(function);
        while (borrower != NONE) {
            final int next = lending.next(borrower);
            if (isSilent(borrower)) {
                end(borrower);
            }
            borrower = next;
        }
    }

    /** Returns whether the borrower holds slots although its lease is over. */
    public boolean isSilent(final int borrower) {
        return borrowers.get(borrower, BorrowerTable.HELD) > 0
                && ticketsOf(borrower) == 0
                && state.nowNs() - borrowers.get(borrower, BorrowerTable.HEARD_AT_NS)
                        > core.loans.leaseNs();
    }

    private void end(final int borrower) {
        while (!lending.loans.isEmpty(borrower)) {
            core.loans.end(lending.loans.first(borrower));
        }
        lending.remove(borrower);
    }
}
