package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.state.BorrowerTable;
import io.berth.placement.state.FunctionTable;
import io.berth.placement.state.IndexList;
import io.berth.placement.state.InvocationTable;
import io.berth.placement.state.Limits;
import io.berth.placement.state.LoanTable;
import io.berth.placement.state.PlacementState;
import io.berth.placement.state.SandboxTable;
import io.berth.placement.state.Seats;
import io.berth.placement.state.ServerTable;
import io.berth.schemas.protocol.RejectReason;
import io.berth.wire.ServerLimits;

/**
 * Chooses the server for each call and ticket, and moves slots between seats and loans as the queue
 * needs them (rules 72 and 76).
 */
final class ServerSlots {
    /** The most waiting calls for which one pass starts or stops seats. */
    private static final int MAX_SUPPLIED = 32;

    /**
     * A seat that has had a call in this time is stopped only for a ticket that has no other slot.
     */
    private static final long IN_USE_NS = 1_000_000_000L;

    private final PlacementCore core;
    private final PlacementState state;
    private final ServerTable servers;
    private final Seats seats;

    ServerSlots(final PlacementCore core) {
        this.core = core;
        state = core.state;
        servers = state.servers;
        seats = state.seats;
    }

    // ---- the seat for the next call

    /** Returns an idle seat of the server with the lowest share of busy slots, or -1. */
    int chooseSeat(final int function, final int place) {
        int best = NONE;
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            core.steps.takeNodes(1);
            if (best == NONE || isBefore(one, seats.serverOf(best))) {
                final int seat = idleSeat(one, place);
                best = seat == NONE ? best : seat;
            }
        }
        return best;
    }

    private boolean isBefore(final int server, final int other) {
        long difference = load(server) * capacity(other) - load(other) * capacity(server);
        if (difference == 0) {
            difference =
                    servers.get(server, ServerTable.TURN) - servers.get(other, ServerTable.TURN);
        }
        return difference < 0
                || difference == 0
                        && servers.get(server, ServerTable.LAST_TOKEN)
                                < servers.get(other, ServerTable.LAST_TOKEN);
    }

    private long capacity(final int server) {
        return (long) servers.slots(server) * servers.weight(server);
    }

    /** Returns an idle seat of the server, preferably on the client's own worker, or -1. */
    int idleSeat(final int server, final int place) {
        final int own = Places.workerIn(place);
        int best = NONE;
        int number = 0;
        for (int left = servers.get(server, ServerTable.IDLE);
                left > 0 && number < ServerLimits.SEATS;
                number++) {
            final int seat = seats.at(server, number);
            if (seat != NONE
                    && state.sandboxes.get(seat, SandboxTable.STATE) == SandboxTable.IDLE) {
                left--;
                final boolean isNearest =
                        own == NONE || state.sandboxes.get(seat, SandboxTable.WORKER) == own;
                if ((best == NONE || isNearest) && core.warm.serves(seat)) {
                    best = seat;
                    left = isNearest ? 0 : left;
                }
            }
        }
        core.steps.takeNodes(number);
        return best;
    }

    private int load(final int server) {
        return servers.get(server, ServerTable.BUSY) + servers.get(server, ServerTable.LENT);
    }

    // ---- the slot for the next ticket

    /** Front ends of a lost history may still have requests for as long as its workers. */
    boolean isLendable(final int server) {
        return servers.isServing(server) && core.epochs.settlingNs() == 0;
    }

    /**
     * Returns the loan that the borrower's next ticket adds to, or -1 if it can use no free slot.
     */
    int chooseLoan(final int borrower) {
        final int best = mayBorrow(borrower) ? lendableLoan(borrower) : NONE;
        final int seated =
                best == NONE || state.loans.awaited(best) > 0 ? NONE : serverWithoutRoom(borrower);
        if (seated != NONE && isBefore(seated, serverOf(best))) {
            // Otherwise a server whose only slot is an idle seat would never get its turn.
            yieldUnusedSeat(seated);
        }
        return best;
    }

    boolean hasLendableSlot(final int borrower) {
        return mayBorrow(borrower) && lendableLoan(borrower) != NONE;
    }

    private boolean mayBorrow(final int borrower) {
        return core.loans.whyNotLent(state.borrowers.get(borrower, BorrowerTable.FUNCTION))
                        == RejectReason.NONE
                && core.poolQueue.room(borrower) > 0;
    }

    /**
     * Returns the borrower's loan of the best server with a free slot, whatever its limits, or -1.
     */
    int lendableLoan(final int borrower) {
        return bestLoan(borrower, true);
    }

    /** Returns the best server for the borrower that has an idle seat but no free slot, or -1. */
    private int serverWithoutRoom(final int borrower) {
        final int loan = bestLoan(borrower, false);
        return loan == NONE ? NONE : serverOf(loan);
    }

    /**
     * A server that a request waits for comes first, and then the one with the lowest share of
     * taken slots.
     */
    private int bestLoan(final int borrower, final boolean hasRoom) {
        final IndexList loans = state.lending.loans;
        int best = NONE;
        long awaited = 0;
        for (int loan = loans.first(borrower); loan != NONE; loan = loans.next(loan)) {
            core.steps.takeNodes(1);
            final int server = serverOf(loan);
            final boolean fits =
                    (hasRoom
                                    ? servers.room(server) > 0
                                    : servers.room(server) <= 0
                                            && servers.get(server, ServerTable.IDLE) > 0)
                            && mayLend(loan);
            if (fits && state.loans.awaited(loan) > 0) {
                return loan;
            }
            awaited += state.loans.awaited(loan);
            best = fits && (best == NONE || isBefore(server, serverOf(best))) ? loan : best;
        }
        return awaited == 0 || awaited < state.borrowers.get(borrower, BorrowerTable.TICKETS)
                ? best
                : NONE;
    }

    /** Returns whether the loan's server is lent, and has its borrower's model. */
    boolean mayLend(final int loan) {
        return isLendable(serverOf(loan)) && state.lending.hasModel(loan);
    }

    private int serverOf(final int loan) {
        return state.loans.get(loan, LoanTable.SERVER);
    }

    private int leastLoaded(final int function, final boolean isForSeat) {
        int best = NONE;
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            core.steps.takeNodes(1);
            if (servers.room(one) > 0
                    && (isForSeat ? takesSeat(one) : isLendable(one))
                    && (best == NONE || isBefore(one, best))) {
                best = one;
            }
        }
        return best;
    }

    private boolean takesSeat(final int server) {
        return servers.isServing(server)
                && servers.get(server, ServerTable.SEATED) < ServerLimits.SEATS;
    }

    // ---- moving slots

    /**
     * Starts seats for the function's first waiting calls, and stops idle ones for its tickets. A
     * ticket gets a free slot that the calls ahead of it cannot use.
     */
    void supply(final int function) {
        if (!core.servers.hasPoolQueue(function)) {
            return;
        }
        if (core.poolQueue.decides(function)) {
            for (int one = state.lending.first(function);
                    one != NONE;
                    one = state.lending.next(one)) {
                yieldSeatsTo(one, core.limits.grantable(function));
            }
            return;
        }
        final FunctionTable functions = state.functions;
        int starting = functions.get(function, FunctionTable.STARTING);
        int stopping = 0;
        for (int one = seats.firstServer(function); one != NONE; one = seats.nextServer(one)) {
            stopping += isLendable(one) ? stopping(one) : 0;
        }
        long left = Math.min(MAX_SUPPLIED, core.limits.grantable(function));
        for (final IndexList queue : state.queues) {
            int waiting = queue.first(function);
            for (; waiting != NONE && left > 0; left--) {
                final int next = queue.next(waiting);
                final boolean isSupplied =
                        state.invocations.isTicket(waiting)
                                ? core.loans.lendFor(waiting)
                                        || stopping-- > 0
                                        || yieldSeat(
                                                serverWithoutRoom(
                                                        state.invocations.get(
                                                                waiting, InvocationTable.BORROWER)))
                                : starting-- > 0 || addSeat(function);
                if (!isSupplied && leastLoaded(function, false) == NONE) {
                    return;
                }
                waiting = next;
            }
        }
    }

    private void yieldSeatsTo(final int borrower, final long grantable) {
        long missing =
                Math.min(
                        Math.min(MAX_SUPPLIED, grantable),
                        Math.min(
                                core.poolQueue.room(borrower),
                                state.borrowers.get(borrower, BorrowerTable.TICKETS)));
        final IndexList loans = state.lending.loans;
        for (int loan = loans.first(borrower);
                loan != NONE && missing > 0;
                loan = loans.next(loan)) {
            missing -= mayLend(loan) ? stopping(serverOf(loan)) : 0;
        }
        while (missing > 0 && yieldSeat(serverWithoutRoom(borrower))) {
            missing--;
        }
    }

    /** Counts the seats that a connected worker is about to report as gone. */
    private int stopping(final int server) {
        int left =
                servers.get(server, ServerTable.SEATED)
                        - servers.get(server, ServerTable.STARTING)
                        - servers.get(server, ServerTable.IDLE)
                        - servers.get(server, ServerTable.BUSY);
        int stopping = 0;
        for (int number = 0; left > 0 && number < ServerLimits.SEATS; number++) {
            final int seat = seats.at(server, number);
            if (seat != NONE && state.sandboxes.get(seat, SandboxTable.STATE) > SandboxTable.BUSY) {
                left--;
                stopping +=
                        state.sandboxes.get(seat, SandboxTable.STATE) == SandboxTable.STOPPING
                                        && state.isConnected(
                                                state.sandboxes.get(seat, SandboxTable.WORKER))
                                ? 1
                                : 0;
            }
        }
        return stopping;
    }

    private boolean addSeat(final int function) {
        final int server = leastLoaded(function, true);
        return server != NONE && core.servers.addSeat(server);
    }

    /** Stops an idle seat of the server, which may be -1. Returns whether it had one. */
    private boolean yieldSeat(final int server) {
        final int seat = server == NONE ? NONE : idleSeat(server, Limits.ANY_ZONE);
        if (seat != NONE) {
            core.servers.yieldSeat(seat);
        }
        return seat != NONE;
    }

    /** Stops an idle seat of the server, unless calls use it. */
    void yieldUnusedSeat(final int server) {
        final int seat = idleSeat(server, Limits.ANY_ZONE);
        if (seat != NONE
                && (state.sandboxes.used(seat) == 0
                        || state.nowNs() - state.sandboxes.get(seat, SandboxTable.SINCE_NS)
                                >= IN_USE_NS)) {
            core.servers.yieldSeat(seat);
        }
    }

    /** Frees a slot of this very server for a borrower. Returns whether one is about to be free. */
    boolean makeRoomForLoan(final int server, final int borrower) {
        return stopping(server) + servers.get(server, ServerTable.STARTING) > 0
                || yieldSeat(server)
                || core.loans.recallIdle(server, borrower);
    }

    /** Gets this very server a seat for a call. Returns whether one is about to be idle. */
    boolean makeRoomForCall(final int server) {
        if (!takesSeat(server)) {
            return false;
        }
        return servers.room(server) > 0
                ? core.servers.addSeat(server)
                : servers.get(server, ServerTable.STARTING) > 0
                        || core.loans.recallIdle(server, NONE);
    }
}
