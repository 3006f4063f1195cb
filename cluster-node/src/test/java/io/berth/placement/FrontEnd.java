package io.berth.placement;

import io.berth.placement.RecordingOutput.Said;
import io.berth.placement.message.Borrow;
import io.berth.placement.message.Loan;
import io.berth.schemas.protocol.RejectReason;
import io.berth.schemas.protocol.ServerReport;
import java.util.LinkedHashMap;
import java.util.Map;

/** A borrower of the function f that sends only what a test tells it to (rule 76). */
final class FrontEnd {
    Cell.Client client;
    boolean mayWait = true;
    int waiting;
    String team = "";
    String model = "";

    /** The server that its waiting requests insist on, or 0. */
    long home;

    private final RoutedCell routed;
    private final long handle;
    private final Map<Long, Loan> loans = new LinkedHashMap<>();
    private final Map<Long, Long> returned = new LinkedHashMap<>();
    private Loan last = new Loan();
    private long stamp;

    FrontEnd(final RoutedCell routed) {
        this.routed = routed;
        client = routed.cell.client();
        handle = client.id;
    }

    static Loan loanOf(final Said said) {
        return Messages.message(Loan.class, said.args());
    }

    /** Returns the newest Loan. */
    Loan last() {
        for (final Said said : routed.cell.out.all("loan")) {
            final Loan loan = loanOf(said);
            if (loan.handle == handle) {
                last = loan;
                if (loan.serverId != 0) {
                    loans.put(loan.serverId, loan);
                }
            }
        }
        return last;
    }

    /** Returns the newest Loan about the first server. */
    Loan loan() {
        last();
        return loans.values().iterator().next();
    }

    long held() {
        last();
        return loans.values().stream()
                .filter(loan -> !loan.isGone)
                .mapToLong(loan -> loan.granted - returned.getOrDefault(loan.serverId, 0L))
                .sum();
    }

    /** Returns how many slots of the first server it must still return. */
    long owed() {
        return Math.max(0, loan().due - returned.getOrDefault(loan().serverId, 0L));
    }

    /** Adds waiting requests, and returns why the balancer refuses some, or NONE. */
    RejectReason ask(final int requests) {
        waiting += requests;
        send(next());
        return last().reason;
    }

    /** Returns how many slots it holds of the server at this index. */
    long heldOf(final int server) {
        last();
        final long id = routed.state().serverId(server);
        return loans.containsKey(id) ? loans.get(id).granted - returned.getOrDefault(id, 0L) : 0;
    }

    void giveBackOneOf(final int server) {
        returned.merge(routed.state().serverId(server), 1L, Long::sum);
        send(next());
    }

    /** Returns slots of the first server. */
    void giveBack(final long slots) {
        returned.merge(loan().serverId, slots, Long::sum);
        send(next());
    }

    void report(final ServerReport report) {
        final Borrow message = next();
        message.loans[0].report = report;
        send(message);
    }

    /** Lets time pass, and sends a message every 250 ms. */
    void live(final int ms) {
        for (int i = 0; i < ms; i += 250) {
            routed.robots.pass(250);
            send(next());
        }
    }

    /** Returns the next message. {@link #waiting} includes the requests that have got a slot. */
    Borrow next() {
        final Borrow message = new Borrow();
        message.sessionId = client.session;
        message.clientId = client.id;
        message.handle = handle;
        message.borrowerId = last().borrowerId;
        message.functionId = last.functionId;
        message.stamp = ++stamp;
        message.ticketsSeen = last.ticketsGranted;
        message.waiting = (int) (waiting - last.ticketsGranted);
        message.wantsResponse = true;
        message.mayWait = mayWait;
        message.tenant = "acme";
        message.name = "f";
        message.team = team;
        message.model = model;
        for (final long serverId : loans.keySet()) {
            final Borrow.Entry entry = message.loans[message.count++];
            entry.serverId = serverId;
            entry.returned = returned.getOrDefault(serverId, 0L);
            entry.awaitedUpTo =
                    serverId == home ? loans.get(serverId).granted + message.waiting : 0;
        }
        return message;
    }

    void send(final Borrow message) {
        routed.cell.receive(message);
        routed.robots.settle();
    }
}
