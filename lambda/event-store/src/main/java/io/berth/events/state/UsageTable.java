package io.berth.events.state;

import io.berth.events.Outcome;
import io.berth.events.Page;
import io.berth.events.usage.Usage;
import io.berth.events.usage.UsageGap;
import io.berth.events.usage.UsageReport;
import io.berth.events.usage.UsageRow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * The usage history. It has its own size limit, and does not count towards the quotas of events.
 */
public final class UsageTable {
    /** No 13 months are longer. */
    static final long KEPT_MS = TimeUnit.DAYS.toMillis(397);

    /** Beyond this number of rows, a tenant's functions share one row in each hour. */
    static final long MAX_ROWS = 20_000_000;

    /** A meter that has been silent for this long counts as a gap, until it reports again. */
    static final long SILENT_MS = 5 * UsageReport.HEARTBEAT_MS / 2;

    /**
     * The horizon moves by one hour at most this often, so a wrong clock cannot erase the history.
     */
    static final long STEP_MS = TimeUnit.MINUTES.toMillis(10);

    private static final int DELETIONS = 256;
    private static final int MAX_GAPS = 10_000;
    private static final byte[] EMPTY = {};

    private final Rows rows;
    private final long maxRows;

    /**
     * The state of the whole history.
     *
     * @param horizonMs meters of earlier hours are forgotten, so their reports must be refused.
     * @param steppedMs the store's time when the horizon last moved.
     * @param isExpiring whether rows may remain that the horizon has passed.
     */
    record Book(long horizonMs, long steppedMs, boolean isExpiring, long rows) {}

    /**
     * A meter that has not completed. {@code heardMs} is the store's wall clock at its last report.
     */
    record OpenMeter(String worker, long takenMs, long heardMs, boolean isKilled) {}

    UsageTable(final Rows rows, final long maxRows) {
        this.rows = rows;
        this.maxRows = maxRows;
    }

    /** Returns CONFLICT if the report's hour is too far from the store's clock. */
    Outcome report(final UsageReport report) {
        expire(DELETIONS + 2 * report.totals().size());
        if (report.hourMs() < book().horizonMs
                || report.hourMs() > rows.wallMs + UsageReport.MAX_AGE_MS) {
            return Outcome.CONFLICT;
        }
        for (final UsageReport.Total total : report.totals()) {
            final byte[] key =
                    Keys.usageTotal(
                            report.hourMs(), report.meter(), total.tenant(), total.function());
            final Usage known = Objects.requireNonNullElse(rows.get(key, Usage.class), Usage.ZERO);
            final Usage more = total.usage().beyond(known);
            if (!more.equals(Usage.ZERO)) {
                rows.put(key, known.plus(more));
                add(total.tenant(), total.function(), report.hourMs(), more);
            }
        }
        noteMeter(report);
        return Outcome.OK;
    }

    private void noteMeter(final UsageReport report) {
        final byte[] completed = Keys.usageTotal(report.hourMs(), report.meter());
        final byte[] key = Keys.openMeter(report.hourMs(), report.meter());
        if (report.end() == UsageReport.End.COMPLETE) {
            rows.put(completed, EMPTY);
            rows.delete(key);
        } else if (rows.get(completed, byte[].class) == null) {
            final OpenMeter old =
                    Objects.requireNonNullElse(
                            rows.get(key, OpenMeter.class), new OpenMeter("", 0, 0, false));
            rows.put(
                    key,
                    new OpenMeter(
                            report.worker(),
                            Math.max(old.takenMs, report.takenMs()),
                            rows.wallMs,
                            old.isKilled || report.end() == UsageReport.End.KILLED));
        }
    }

    /** Adds amounts that the leader has measured itself to the current hour. */
    Outcome add(final List<UsageReport.Total> amounts) {
        expire(DELETIONS + 2 * amounts.size());
        final long hourMs = Math.max(book().horizonMs, UsageRow.hourOf(rows.wallMs));
        amounts.forEach(amount -> add(amount.tenant(), amount.function(), hourMs, amount.usage()));
        return Outcome.OK;
    }

    private void add(
            final String tenant, final String function, final long hourMs, final Usage more) {
        final Book book = book();
        final boolean hasRoom =
                book.rows < maxRows
                        || rows.get(Keys.usage(tenant, hourMs, function), UsageRow.class) != null;
        final String name = hasRoom ? function : UsageRow.OTHER;
        final byte[] key = Keys.usage(tenant, hourMs, name);
        final UsageRow old = rows.get(key, UsageRow.class);
        if (old == null) {
            rows.put(
                    Keys.usageBook(),
                    new Book(book.horizonMs, book.steppedMs, book.isExpiring, book.rows + 1));
            rows.put(Keys.usageHour(hourMs, tenant), Keys.usage(tenant, hourMs));
        }
        rows.put(
                key,
                new UsageRow(tenant, name, hourMs, old == null ? more : old.usage().plus(more)));
    }

    private Book book() {
        return rows.get(Keys.usageBook(), Book.class);
    }

    /**
     * Moves the horizon if it is time, and deletes up to {@code limit} rows of each kind behind it.
     */
    private void expire(final int limit) {
        final long wantedMs = Math.max(0, UsageRow.hourOf(rows.wallMs) - UsageReport.MAX_AGE_MS);
        Book book = book();
        if (book == null) {
            book = new Book(wantedMs, rows.nowMs, false, 0);
        } else if (book.horizonMs < wantedMs && rows.nowMs - book.steppedMs >= STEP_MS) {
            book = new Book(book.horizonMs + UsageRow.HOUR_MS, rows.nowMs, true, book.rows);
        } else if (!book.isExpiring) {
            return;
        }
        final long oldestMs = book.horizonMs + UsageReport.MAX_AGE_MS - KEPT_MS;
        final int ofMeters =
                delete(rows.head(Keys.usageTotals(), book.horizonMs, limit))
                        + delete(rows.head(Keys.openMeters(), oldestMs, limit));
        int ofHistory = 0;
        final List<byte[]> hours = rows.head(Keys.usageHours(), oldestMs, DELETIONS);
        for (int i = 0; i < hours.size() && ofHistory < limit; i++) {
            final byte[] prefix = rows.get(hours.get(i), byte[].class);
            ofHistory += delete(rows.keys(prefix, Keys.end(prefix), limit - ofHistory));
            if (ofHistory < limit) {
                rows.delete(hours.get(i));
            }
        }
        rows.put(
                Keys.usageBook(),
                new Book(
                        book.horizonMs,
                        book.steppedMs,
                        ofMeters > 0 || !hours.isEmpty(),
                        book.rows - ofHistory));
    }

    private int delete(final List<byte[]> keys) {
        keys.forEach(rows::delete);
        return keys.size();
    }

    /**
     * Returns a page of the hours that start in a period. A page may be short, or even empty.
     *
     * @param tenant the tenant, or {@link TenantRow#ALL}.
     */
    public Page<UsageRow> read(
            final String tenant, final long fromMs, final long toMs, final String cursor) {
        final byte[] prefix = tenant.isEmpty() ? Keys.usage() : Keys.usage(tenant);
        final List<UsageRow> found = new ArrayList<>();
        byte[] from = Keys.ofCursor(prefix, cursor);
        for (int seeks = 0; seeks < Page.MAX_ITEMS && found.size() < Page.MAX_ITEMS; seeks++) {
            final List<byte[]> next = rows.keys(from, Keys.end(prefix), 1);
            if (next.isEmpty()) {
                return new Page<>(found, "");
            }
            final String owner = rows.get(next.get(0), UsageRow.class).tenant();
            final byte[] start = Keys.usage(owner, Math.max(0, fromMs));
            final int room = Page.MAX_ITEMS - found.size();
            final List<byte[]> keys =
                    rows.keys(
                            Arrays.compareUnsigned(from, start) > 0 ? from : start,
                            Keys.usage(owner, Math.max(0, toMs)),
                            room + 1);
            keys.stream().limit(room).forEach(key -> found.add(rows.get(key, UsageRow.class)));
            from = keys.size() > room ? keys.get(room) : Keys.end(Keys.usage(owner));
        }
        return new Page<>(found, Keys.cursorOf(prefix, from));
    }

    /** Returns the meters of a period that ended without a final report, oldest first. */
    public List<UsageGap> gaps(final long fromMs, final long toMs, final long wallMs) {
        return rows
                .keys(
                        Keys.with(Keys.openMeters(), Math.max(0, fromMs)),
                        Keys.with(Keys.openMeters(), Math.max(0, toMs)),
                        MAX_GAPS)
                .stream()
                .map(key -> rows.get(key, OpenMeter.class))
                .filter(meter -> meter.isKilled || wallMs - meter.heardMs >= SILENT_MS)
                .map(meter -> new UsageGap(meter.worker, meter.takenMs))
                .sorted(Comparator.comparingLong(UsageGap::lastReportMs))
                .toList();
    }
}
