package io.berth.events;

import io.berth.events.usage.UsageGap;
import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageRow;
import io.berth.events.wire.Cbor;
import io.berth.events.wire.Operation;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads the usage history, which needs an owner's key. It behaves like {@link EventClient}, which
 * supplies it.
 */
public final class UsageClient {
    private final EventClient store;

    UsageClient(final EventClient store) {
        this.store = store;
    }

    /**
     * Passes the rows of the hours that start in a period to a consumer, ordered by tenant, hour
     * and function.
     *
     * @param tenant the tenant, or empty for all tenants, which needs an operator's key.
     * @param toMs exclusive.
     */
    public void read(
            final String tenant,
            final long fromMs,
            final long toMs,
            final Consumer<UsageRow> rows) {
        final Function<String, Page<UsageRow>> pages =
                cursor ->
                        Cbor.read(
                                store.ask(
                                        Operation.USAGE,
                                        null,
                                        "tenant",
                                        tenant,
                                        "from",
                                        fromMs,
                                        "to",
                                        toMs,
                                        "cursor",
                                        cursor),
                                Page.class,
                                UsageRow.class);
        Page.all(pages).forEach(rows);
    }

    /** Returns the gaps in a period, oldest first. The tenant only serves to check the key. */
    public List<UsageGap> gaps(final String tenant, final long fromMs, final long toMs) {
        return List.of(
                Cbor.read(
                        store.ask(
                                Operation.USAGE_GAPS,
                                null,
                                "tenant",
                                tenant,
                                "from",
                                fromMs,
                                "to",
                                toMs),
                        UsageGap[].class));
    }

    /** Stores a report, which needs the key of its worker or of a front end. */
    public void report(final UsageReport report) {
        store.change(Operation.REPORT_USAGE, report);
    }
}
