package io.berth.events.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.events.EventState;
import io.berth.events.Target;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;

/**
 * The layout of all keys. Each begins with the letter of its table. A name ends with a NUL, and
 * numbers are big-endian and never negative, so that keys sort by their parts.
 */
public final class Keys {
    private Keys() {}

    /** Holds the {@link Header}. */
    public static byte[] header() {
        return of('h');
    }

    /** Holds an {@link Event}. */
    public static byte[] event(final long number) {
        return with(of('e'), number);
    }

    public static byte[] payload(final long number) {
        return with(new byte[] {SortedStore.PAYLOADS}, number);
    }

    /** Holds the event's number. */
    public static byte[] id(final String tenant, final UUID id) {
        return with(of('i', tenant), id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** The prefix of an index, which continues with {@link Event#listedMs} and the number. */
    public static byte[] byFunction(
            final String tenant, final String function, final EventState state) {
        return of('f', tenant, function, Integer.toString(state.ordinal()));
    }

    /** The prefix of an index, which continues with {@link Event#sweptMs} and the number. */
    public static byte[] byState(final EventState state) {
        return of('x', Integer.toString(state.ordinal()));
    }

    /** Holds a {@link QueueRow} for a tenant and a function. Fewer names give a prefix. */
    public static byte[] queue(final String... names) {
        return of('q', names);
    }

    /** Holds a {@link TenantRow}. */
    public static byte[] tenant(final String tenant) {
        return of('t', tenant);
    }

    /** Holds an {@link InvokeConfig}. */
    static byte[] config(final Target target) {
        return of('c', target.tenant(), target.function(), target.qualifier());
    }

    static byte[] configs(final String tenant, final String function) {
        return of('c', tenant, function);
    }

    /** Holds the ARN of the function's dead-letter queue. */
    static byte[] deadLetter(final Target function) {
        return of('d', function.tenant(), function.function());
    }

    /** Holds a {@link Broker}. Without a name, it is a prefix. */
    static byte[] broker(final String... name) {
        return of('b', name);
    }

    /** Holds a {@link Mapping}. */
    static byte[] mapping(final String tenant, final UUID id) {
        return mappings(tenant, id.toString());
    }

    static byte[] mappings(final String... names) {
        return of('m', names);
    }

    /** Holds a {@link ScheduleInfo}. */
    static byte[] schedule(final String tenant, final String group, final String name) {
        return of('s', tenant, group + '/' + name);
    }

    static byte[] schedules(final String tenant, final String prefix) {
        final byte[] key = of('s', tenant, prefix);
        return Arrays.copyOf(key, key.length - 1);
    }

    /**
     * The prefix of an index that continues with next time and revision, and holds the schedule's
     * key.
     */
    static byte[] byNextTime() {
        return of('n');
    }

    /** Holds the {@link UsageTable.Book}. */
    static byte[] usageBook() {
        return of('k');
    }

    /** The prefix of the usage of all tenants, or of one. */
    static byte[] usage(final String... tenant) {
        return of('u', tenant);
    }

    /** Holds a {@link UsageRow}. Without a function, it is a prefix. */
    static byte[] usage(final String tenant, final long hourMs, final String... function) {
        return withNames(with(usage(tenant), hourMs), function);
    }

    static byte[] usageHours() {
        return of('w');
    }

    /** Holds the prefix of the tenant's usage in that hour. */
    static byte[] usageHour(final long hourMs, final String tenant) {
        return withNames(with(usageHours(), hourMs), tenant);
    }

    static byte[] usageTotals() {
        return of('v');
    }

    /**
     * Holds a meter's total for a tenant and a function. Without them, it marks the meter as
     * complete.
     */
    static byte[] usageTotal(final long hourMs, final UUID meter, final String... names) {
        return withNames(
                with(
                        usageTotals(),
                        hourMs,
                        meter.getMostSignificantBits(),
                        meter.getLeastSignificantBits()),
                names);
    }

    static byte[] openMeters() {
        return of('g');
    }

    /** Holds a {@link UsageTable.OpenMeter}. */
    static byte[] openMeter(final long hourMs, final UUID meter) {
        return with(
                openMeters(),
                hourMs,
                meter.getMostSignificantBits(),
                meter.getLeastSignificantBits());
    }

    /** A cursor holds only the rest of a key, so it cannot lead outside the prefix. */
    static String cursorOf(final byte[] prefix, final byte[] key) {
        return HexFormat.of().formatHex(key, prefix.length, key.length);
    }

    static byte[] ofCursor(final byte[] prefix, final String cursor) {
        if (cursor.length() % 2 != 0 || !cursor.chars().allMatch(HexFormat::isHexDigit)) {
            throw new IllegalArgumentException(
                    "the cursor is not one that an earlier page returned");
        }
        return HexFormat.of().parseHex(HexFormat.of().formatHex(prefix) + cursor);
    }

    public static byte[] with(final byte[] prefix, final long... numbers) {
        final ByteBuffer key =
                ByteBuffer.allocate(prefix.length + numbers.length * Long.BYTES).put(prefix);
        for (final long number : numbers) {
            key.putLong(number);
        }
        return key.array();
    }

    /** Returns the number at the end of the key of an event, a payload or an index. */
    public static long number(final byte[] key) {
        return ByteBuffer.wrap(key).getLong(key.length - Long.BYTES);
    }

    /** Returns a key above all that continue the prefix with a name or a number. */
    static byte[] end(final byte[] prefix) {
        return with(prefix, -1);
    }

    private static byte[] of(final char table, final String... names) {
        return withNames(new byte[] {(byte) table}, names);
    }

    private static byte[] withNames(final byte[] prefix, final String... names) {
        final StringBuilder text = new StringBuilder();
        for (final String name : names) {
            text.append(name).append('\0');
        }
        final byte[] rest = text.toString().getBytes(UTF_8);
        return ByteBuffer.allocate(prefix.length + rest.length).put(prefix).put(rest).array();
    }
}
