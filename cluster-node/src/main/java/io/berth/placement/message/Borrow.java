package io.berth.placement.message;

import static io.berth.placement.state.RecordTable.NONE;

import io.berth.placement.LogEntries;
import io.berth.placement.state.StateDigest;
import io.berth.schemas.protocol.ServerReport;
import io.berth.wire.ServerLimits;
import java.util.Arrays;

/**
 * Asks for and returns slots of a function's servers (rule 76). The schema describes the fields.
 */
public final class Borrow implements IngressMessage {
    public long sessionId;
    public long clientId;
    public long handle;
    public long borrowerId;
    public long functionId;
    public long stamp;
    public long ticketsSeen;
    public long passed;
    public long failed;
    public long busyNs;
    public int waiting;
    public boolean wantsResponse;
    public boolean lacksLoans;
    public boolean mayWait;
    public String tenant = "";
    public String name = "";
    public String team = "";
    public String model = "";

    /** The number of {@link #loans} that belong to the message. */
    public int count;

    public final Entry[] loans = new Entry[ServerLimits.PER_FUNCTION];

    public Borrow() {
        Arrays.setAll(loans, any -> new Entry());
    }

    /** What the client says of one loan. */
    public static final class Entry {
        public long serverId;
        public long returned;
        public long requests;
        public long awaitedUpTo;
        public int busy;
        public int wanted;
        public boolean isNeeded;
        public ServerReport report = ServerReport.NONE;
    }

    @Override
    public void apply(final long timestampNs, final LogEntries log) {
        final StateDigest digest = log.begin(287, timestampNs).add(sessionId).add(clientId);
        digest.add(handle).add(borrowerId).add(functionId).add(stamp).add(ticketsSeen).add(passed);
        digest.add(failed)
                .add(busyNs)
                .add(waiting)
                .add(wantsResponse ? 1 : 0)
                .add(lacksLoans ? 1 : 0);
        digest.add(mayWait ? 1 : 0).add(tenant).add(name).add(team).add(model).add(count);
        for (int i = 0; i < count; i++) {
            final Entry loan = loans[i];
            digest.add(loan.serverId).add(loan.returned).add(loan.requests).add(loan.busy);
            digest.add(loan.wanted).add(loan.isNeeded ? 1 : 0).add(loan.report.value());
            digest.add(loan.awaitedUpTo);
        }
        final int client = log.core.clientSessions.current(sessionId, clientId);
        if (client != NONE) {
            log.core.borrowers.onBorrow(client, this);
        }
    }
}
