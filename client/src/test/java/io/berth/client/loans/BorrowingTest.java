package io.berth.client.loans;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.fail;

import io.berth.client.protocol.EndReason;
import io.berth.client.protocol.LoanProtocol;
import io.berth.client.protocol.Rejection;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.BorrowDecoder;
import io.berth.schemas.protocol.LoanDecoder;
import io.berth.schemas.protocol.LoanEncoder;
import io.berth.schemas.protocol.MessageHeaderDecoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import io.berth.schemas.protocol.ServerReport;
import io.berth.wire.ServerLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Test;

/** What a borrower does when the balancer says little (rule 76). */
class BorrowingTest implements LoanProtocol.Session {
    private static final long MS = 1_000_000L;
    private static final long SERVER_ID = 7;

    private final Borrowing borrowing = new Borrowing(() -> {});
    private final List<EndReason> refusals = new ArrayList<>();
    private final List<Long> listed = new ArrayList<>();
    private long stamp;

    @Test
    void shouldBlameTheDeadlineForAWaitThatEndsBetweenTwoResponses() {
        waitFrom(0);
        respond(1, 0, "");
        waitFrom(60);
        waitFrom(1_000);
        borrowing.poll(2_000 * MS, this);

        assertEquals(
                List.of(EndReason.DEADLINE, EndReason.DEADLINE, EndReason.UNAVAILABLE), refusals);
    }

    @Test
    void shouldListEveryServerAfterAGap() {
        waitFrom(0);
        respond(1, SERVER_ID, "http://a:80 ");
        respond(1, 0, "");

        borrowing.resync(2 * MS);
        borrowing.poll(2 * MS, this);

        assertEquals(List.of(SERVER_ID), listed);
    }

    @Test
    void shouldKeepAContendedSlotOnlyForRequestsThatHaveWaitedLong() {
        assertEquals(
                List.of(1, 3, 5, 5),
                LongStream.of(10, 50, 200, 2_000)
                        .mapToObj(ms -> new BorrowingTest().serveAfter(ms))
                        .toList());
    }

    /**
     * Returns how many requests of 20 ms a contended slot serves that is granted after this wait.
     */
    private int serveAfter(final long waitMs) {
        final List<LentServer> served = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            borrowing.take(PoolLane.of("t/f"), requestOf(10_000, served::add), 0);
        }
        borrowing.poll(0, this);
        respond(
                waitMs,
                loan ->
                        loan.serverId(SERVER_ID)
                                .slots(1)
                                .granted(1)
                                .ticketsGranted(1)
                                .tickets(9)
                                .code("http://a:80 "));
        for (int i = 0; i < served.size(); i++) {
            borrowing.release(
                    served.get(i), 20 * MS, true, ServerReport.NONE, (waitMs + 20L * (i + 1)) * MS);
        }
        return served.size();
    }

    /** Lets a request wait for 50 ms. */
    private void waitFrom(final long ms) {
        borrowing.poll(ms * MS, this);
        borrowing.take(
                PoolLane.of("t/f"), requestOf(50, server -> fail("no slot is lent")), ms * MS);
        borrowing.poll(ms * MS, this);
        if (ms > 0) {
            borrowing.poll((ms + 50) * MS, this);
        }
    }

    private SlotRequest requestOf(final long waitMs, final Consumer<LentServer> onSlot) {
        return new SlotRequest(0, SlotRequest.NO_HOME_WAIT, waitMs * MS, true) {
            @Override
            protected void onSlot(final LentServer server) {
                onSlot.accept(server);
            }

            @Override
            protected void onRefusal(final EndReason reason, final Rejection details) {
                refusals.add(reason);
            }

            @Override
            protected void onNotLent() {
                fail("the function is lent");
            }
        };
    }

    private void respond(final long ms, final long serverId, final String code) {
        respond(ms, loan -> loan.serverId(serverId).tickets(1).keeps(BooleanType.TRUE).code(code));
    }

    private void respond(final long ms, final Consumer<LoanEncoder> fields) {
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(512);
        fields.accept(
                new LoanEncoder()
                        .wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
                        .handle(1)
                        .borrowerId(1)
                        .stamp(stamp)
                        .leaseNs(2_500 * MS));
        borrowing.onLoan(
                ms * MS,
                new LoanDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()));
    }

    @Override
    public long clientId() {
        return 1;
    }

    @Override
    public int featureLevel() {
        return ServerLimits.POOL_LEVEL;
    }

    @Override
    public EndReason obstacle() {
        return EndReason.NONE;
    }

    @Override
    public boolean send(final DirectBuffer message, final int length, final boolean isQuestion) {
        final BorrowDecoder borrow =
                new BorrowDecoder().wrapAndApplyHeader(message, 0, new MessageHeaderDecoder());
        stamp = borrow.stamp();
        listed.clear();
        borrow.loans().forEach(loan -> listed.add(loan.serverId()));
        return true;
    }
}
