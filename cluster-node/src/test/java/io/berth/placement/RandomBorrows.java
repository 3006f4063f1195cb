package io.berth.placement;

import static io.berth.placement.state.RecordTable.NONE;
import static io.berth.placement.state.RecordTable.NO_SESSION;

import io.berth.placement.message.Borrow;
import io.berth.placement.state.BorrowerTable;
import io.berth.placement.state.ClientTable;
import io.berth.placement.state.LoanTable;
import io.berth.placement.state.PlacementState;
import io.berth.schemas.protocol.ServerReport;
import java.util.List;
import java.util.Random;

/** Makes Borrow messages that mostly fit the state, and sometimes have absurd numbers. */
final class RandomBorrows {
    private static final long[] ABSURD = {Long.MIN_VALUE, -1, 0, 1L << 32, Long.MAX_VALUE};

    private RandomBorrows() {}

    static Borrow next(final PlacementState state, final Random random) {
        final Borrow message = new Borrow();
        final int borrower = random.nextInt(state.borrowers.highWater() + 1);
        final boolean isKnown = state.borrowers.isLive(borrower) && random.nextInt(8) > 0;
        int client =
                isKnown
                        ? state.findClient(state.borrowers.get(borrower, BorrowerTable.CLIENT_ID))
                        : NONE;
        if (client == NONE || random.nextInt(20) == 0) {
            client = random.nextInt(state.clients.highWater() + 1);
        }
        if (state.clients.isLive(client)
                && state.clients.get(client, ClientTable.SESSION_ID) != NO_SESSION) {
            message.sessionId = state.clients.get(client, ClientTable.SESSION_ID);
            message.clientId = state.clientId(client);
        }
        message.tenant = "t" + random.nextInt(4);
        message.name = random.nextInt(8) == 0 ? "f" + random.nextInt(4) : "f0";
        message.handle = random.nextInt(3);
        message.team = List.of("", "a", "a", "b").get(random.nextInt(4));
        message.model = List.of("", "x", "y", "*").get(random.nextInt(4));
        message.stamp = near(1, random);
        message.waiting = random.nextInt(40) == 0 ? Integer.MAX_VALUE : random.nextInt(4);
        message.wantsResponse = random.nextBoolean();
        message.lacksLoans = random.nextInt(10) == 0;
        message.mayWait = random.nextInt(4) > 0;
        if (isKnown) {
            resume(message, borrower, state, random);
        }
        return message;
    }

    private static void resume(
            final Borrow message,
            final int borrower,
            final PlacementState state,
            final Random random) {
        final BorrowerTable table = state.borrowers;
        message.borrowerId = state.borrowerId(borrower);
        message.handle = table.get(borrower, BorrowerTable.HANDLE);
        message.functionId = state.functionId(table.get(borrower, BorrowerTable.FUNCTION));
        message.stamp = near(table.get(borrower, BorrowerTable.STAMP) + 1, random);
        message.ticketsSeen = near(table.get(borrower, BorrowerTable.TICKETS_GRANTED) - 1, random);
        message.passed = near(table.get(borrower, BorrowerTable.PASSED) - 1, random);
        message.failed = near(table.get(borrower, BorrowerTable.FAILED), random);
        message.busyNs = near(table.get(borrower, BorrowerTable.BUSY_NS), random);
        for (int loan = state.lending.loans.first(borrower);
                loan != NONE;
                loan = state.lending.loans.next(loan)) {
            final Borrow.Entry entry = message.loans[message.count++];
            entry.serverId = state.serverId(state.loans.get(loan, LoanTable.SERVER));
            entry.serverId += random.nextInt(30) == 0 ? 1 : 0;
            entry.returned = near(state.loans.get(loan, LoanTable.RETURNED), random);
            entry.requests = near(state.loans.get(loan, LoanTable.REQUESTS), random);
            entry.busy = (int) near(0, random) & 0xFFFF;
            entry.wanted = (int) near(0, random) & 0xFFFF;
            entry.isNeeded = random.nextInt(4) == 0;
            entry.awaitedUpTo =
                    random.nextInt(4) == 0
                            ? near(state.loans.get(loan, LoanTable.GRANTED), random)
                            : 0;
            if (random.nextInt(20) == 0) {
                entry.report = ServerReport.get((short) random.nextInt(4));
            }
        }
    }

    private static long near(final long value, final Random random) {
        return random.nextInt(60) == 0
                ? ABSURD[random.nextInt(ABSURD.length)]
                : value + random.nextInt(3);
    }
}
