package io.berth.placement.message;

import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.LoanEncoder;
import io.berth.schemas.protocol.RejectReason;
import org.agrona.MutableDirectBuffer;

/** The state of a borrower and of one of its loans (rule 76). The schema describes the fields. */
public final class Loan extends EgressMessage {
    public long handle;
    public long borrowerId;
    public long functionId;
    public long stamp;
    public long leaseNs;
    public long timeoutNs;
    public long ticketsGranted;
    public long serverId;
    public long granted;
    public long due;
    public int tickets;
    public long limitCurrent;
    public long limitAllowed;
    public int slots;
    public int weight;
    public RejectReason reason = RejectReason.NONE;
    public RejectReason cause = RejectReason.NONE;
    public boolean keeps;
    public boolean mayRetry;
    public boolean isGone;
    public String code = "";

    private final LoanEncoder encoder = new LoanEncoder();

    public Loan() {
        super(287);
    }

    @Override
    void digest(final StateDigest digest) {
        digest.add(handle).add(borrowerId).add(functionId).add(stamp).add(leaseNs).add(timeoutNs);
        digest.add(ticketsGranted).add(serverId).add(granted).add(due).add(tickets).add(slots);
        digest.add(limitCurrent).add(limitAllowed).add(reason.value()).add(cause.value());
        digest.add(keeps ? 1 : 0).add(mayRetry ? 1 : 0).add(isGone ? 1 : 0).add(weight).add(code);
    }

    @Override
    int write(final MutableDirectBuffer buffer) {
        return encoder.wrapAndApplyHeader(buffer, 0, header)
                .handle(handle)
                .borrowerId(borrowerId)
                .functionId(functionId)
                .stamp(stamp)
                .leaseNs(leaseNs)
                .timeoutNs(timeoutNs)
                .ticketsGranted(ticketsGranted)
                .serverId(serverId)
                .granted(granted)
                .due(due)
                .tickets(tickets)
                .limitCurrent(limitCurrent)
                .limitAllowed(limitAllowed)
                .slots(slots)
                .reason(reason)
                .cause(cause)
                .keeps(bool(keeps))
                .mayRetry(bool(mayRetry))
                .isGone(bool(isGone))
                .weight((short) weight)
                .code(code)
                .encodedLength();
    }
}
