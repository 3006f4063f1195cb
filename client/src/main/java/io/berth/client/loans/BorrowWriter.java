package io.berth.client.loans;

import io.berth.client.protocol.LoanProtocol;
import io.berth.schemas.protocol.BooleanType;
import io.berth.schemas.protocol.BorrowEncoder;
import io.berth.schemas.protocol.MessageHeaderEncoder;
import java.util.List;
import org.agrona.ExpandableArrayBuffer;

/** Encodes and sends Borrow. */
final class BorrowWriter {
    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final BorrowEncoder message = new BorrowEncoder();

    /** Returns whether the transport has taken the message. */
    boolean send(
            final LoanProtocol.Session session,
            final Borrower borrower,
            final long stamp,
            final List<LentServer> servers,
            final boolean wantsResponse) {
        final BorrowEncoder.LoansEncoder loans =
                message.wrapAndApplyHeader(buffer, 0, header)
                        .clientId(session.clientId())
                        .handle(borrower.handle)
                        .borrowerId(borrower.id)
                        .functionId(borrower.functionId)
                        .stamp(stamp)
                        .ticketsSeen(borrower.ticketsSeen)
                        .passed(borrower.passed)
                        .failed(borrower.failed)
                        .busyNs(borrower.busyNs)
                        .waiting(borrower.waiting.size())
                        .wantsResponse(bool(wantsResponse))
                        .lacksLoans(bool(borrower.lacksLoans()))
                        .mayWait(bool(borrower.mayWait))
                        .loansCount(servers.size());
        for (final LentServer server : servers) {
            loans.next()
                    .serverId(server.id)
                    .returned(server.returned)
                    .requests(server.requests)
                    .busy(borrower.lasting(server))
                    .wanted(
                            server.needed > 0
                                    ? Math.min(server.slots, server.held() + server.needed)
                                    : borrower.reserve.wanted(server))
                    .isNeeded(bool(server.needed > 0))
                    .report(server.report)
                    .awaitedUpTo(server.awaited == 0 ? 0 : server.granted + server.awaited);
        }
        final PoolLane lane = borrower.lane;
        if (borrower.id == 0) {
            final int slash = lane.function().indexOf('/');
            message.tenant(lane.function().substring(0, slash))
                    .name(lane.function().substring(slash + 1))
                    .team(lane.team())
                    .model(lane.model());
        } else {
            message.tenant("").name("").team("").model("");
        }
        return session.send(buffer, message.limit(), wantsResponse);
    }

    private static BooleanType bool(final boolean value) {
        return value ? BooleanType.TRUE : BooleanType.FALSE;
    }
}
