package io.berth.simulation.model;

import io.berth.placement.message.Borrow;
import io.berth.schemas.protocol.ServerReport;
import java.util.Arrays;
import java.util.List;

/** A copy of the loans of a Borrow message, because its decoder reuses them. */
record ReportedLoans(List<Entry> entries) {
    record Entry(
            long serverId,
            long returned,
            long requests,
            int busy,
            int wanted,
            boolean isNeeded,
            ServerReport report) {}

    static ReportedLoans of(final Borrow message) {
        return new ReportedLoans(
                Arrays.stream(message.loans, 0, message.count).map(ReportedLoans::copy).toList());
    }

    private static Entry copy(final Borrow.Entry loan) {
        return new Entry(
                loan.serverId,
                loan.returned,
                loan.requests,
                loan.busy,
                loan.wanted,
                loan.isNeeded,
                loan.report);
    }

    void writeTo(final Borrow message) {
        for (int i = 0; i < entries.size(); i++) {
            final Entry from = entries.get(i);
            final Borrow.Entry to = message.loans[i];
            to.serverId = from.serverId;
            to.returned = from.returned;
            to.requests = from.requests;
            to.busy = from.busy;
            to.wanted = from.wanted;
            to.isNeeded = from.isNeeded;
            to.report = from.report;
        }
    }
}
