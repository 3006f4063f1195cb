package io.berth.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.HexFormat;
import java.util.Random;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A trace ID in Lambda's format: {@code Root=…;Parent=…;Sampled=0;Lineage=CALLS:MARK:REPEATS}. SDKs
 * pass it on from one function to the next, so its lineage can reveal a recursive loop. Immutable.
 *
 * <p>Tracing libraries drop a lineage of any other shape, so it has room to watch only one
 * function. The mark holds that function's hash and the number of calls since it last ran. As in
 * Brent's cycle detection, the current function takes over once the watched one has been absent for
 * half of the chain. A function inside a loop is therefore soon watched, and stays so.
 */
public final class TraceHeader {
    /** How often a function may run in one chain of calls. */
    public static final int MAX_RUNS = 16;

    /** The maximum length of a header that this class writes. */
    public static final int MAX_LENGTH = 512;

    private static final int MAX_FIELDS_LENGTH = MAX_LENGTH - 128;

    private static final int MAX_CALLS = 32_767;
    private static final int MAX_COUNT = 0xFF;
    private static final int INT_DIGITS = 8;
    private static final int LONG_DIGITS = 16;
    private static final HexFormat HEX = HexFormat.of();

    private static final Pattern LINEAGE =
            Pattern.compile("Lineage=(\\d{1,5}):(\\p{XDigit}{8}):(\\d{1,3})");

    /** The header of a first call. Every call without a trace gets one, so it is only filled in. */
    private static final String FORM =
            "Root=1-TTTTTTTT-RRRRRRRRRRRRRRRRRRRRRRRR;Parent=PPPPPPPPPPPPPPPP;Sampled=0;Lineage=1:MMMMMMMM:0";

    private static final byte[] FIRST = FORM.getBytes(ISO_8859_1);
    private static final int TIME_AT = FORM.indexOf("TT");
    private static final int TRACE_AT = FORM.indexOf("RR");
    private static final int PARENT_AT = FORM.indexOf("PP");
    private static final int MARK_AT = FORM.indexOf("MM");
    private static final byte[] DIGITS = "0123456789abcdef".getBytes(ISO_8859_1);

    private final String fields;
    private final int calls;
    private final int mark;
    private final int repeats;

    private TraceHeader(final String fields, final int calls, final int mark, final int repeats) {
        this.fields = fields;
        this.calls = Math.min(calls, MAX_CALLS);
        this.mark = mark;
        this.repeats = Math.min(repeats, MAX_COUNT);
    }

    /** Returns the header of a new trace whose first call is to {@code NAME[:QUALIFIER]}. */
    public static String start(final String function) {
        final Random random = ThreadLocalRandom.current();
        final byte[] text = FIRST.clone();
        putHex(text, TIME_AT, System.currentTimeMillis() / 1_000, INT_DIGITS);
        putHex(text, TRACE_AT, random.nextInt(), INT_DIGITS);
        putHex(text, TRACE_AT + INT_DIGITS, random.nextLong(), LONG_DIGITS);
        putHex(text, PARENT_AT, random.nextLong(), LONG_DIGITS);
        putHex(text, MARK_AT, markOf(function), INT_DIGITS);
        return new String(text, ISO_8859_1);
    }

    /** Returns the field {@code Root} of a new trace. */
    public static String newRoot() {
        return start("").substring(0, TRACE_AT + INT_DIGITS + LONG_DIGITS);
    }

    private static String newParent() {
        return "Parent=" + HEX.toHexDigits(ThreadLocalRandom.current().nextLong());
    }

    /** Writes the lowest digits of the value. */
    private static void putHex(
            final byte[] text, final int at, final long value, final int digits) {
        for (int digit = 0; digit < digits; digit++) {
            text[at + digits - 1 - digit] = DIGITS[(int) (value >>> 4 * digit) & 0xF];
        }
    }

    /**
     * Reads a caller's header. Adds the fields that X-Ray's SDKs require, and drops those that are
     * too long or not printable ASCII.
     */
    public static TraceHeader parse(final String text) {
        String root = null;
        String parent = null;
        String sampled = "Sampled=0";
        Matcher lineage = null;
        final StringJoiner others = new StringJoiner(";", ";", "").setEmptyValue("");
        int room = MAX_FIELDS_LENGTH;
        for (final String part : text.split(";")) {
            final String field = part.strip();
            if (field.startsWith("Lineage=")) {
                lineage = LINEAGE.matcher(field);
            } else if (field.length() < room && isPrintable(field)) {
                room -= field.length() + 1;
                switch (field.substring(0, field.indexOf('=') + 1)) {
                    case "Root=" -> root = field;
                    case "Parent=" -> parent = field;
                    case "Sampled=" -> sampled = field;
                    default -> others.add(field);
                }
            }
        }
        final String fields =
                String.join(
                        ";",
                        root == null ? newRoot() : root,
                        parent == null ? newParent() : parent,
                        sampled + others);
        return lineage == null || !lineage.matches()
                ? new TraceHeader(fields, 0, 0, 0)
                : new TraceHeader(
                        fields,
                        Integer.parseInt(lineage.group(1)),
                        HexFormat.fromHexDigits(lineage.group(2)),
                        Integer.parseInt(lineage.group(3)));
    }

    /** Returns the header of a new trace that continues only the lineage of the given one. */
    public static TraceHeader lineageOf(final String text) {
        final Matcher lineage = LINEAGE.matcher(text);
        return parse(lineage.find() ? lineage.group() : "");
    }

    private static boolean isPrintable(final String field) {
        for (int i = 0; i < field.length(); i++) {
            if (field.charAt(i) < '!' || field.charAt(i) > '~') {
                return false;
            }
        }
        return !field.isEmpty();
    }

    /** Returns the header after one more call, which is to {@code NAME[:QUALIFIER]}. */
    public TraceHeader enter(final String function) {
        final int own = markOf(function);
        if (calls > 0 && own == (mark & ~MAX_COUNT)) {
            return new TraceHeader(fields, calls + 1, own, repeats + 1);
        }
        final int absent = (mark & MAX_COUNT) + 1;
        return absent > MAX_COUNT || 2 * absent > calls
                ? new TraceHeader(fields, calls + 1, own, 0)
                : new TraceHeader(fields, calls + 1, mark + 1, repeats);
    }

    /** Returns whether the function last entered has already run {@link #MAX_RUNS} times. */
    public boolean isLoop() {
        return repeats >= MAX_RUNS && (mark & MAX_COUNT) == 0;
    }

    /** Orders headers by the runs of the watched function, and then by the length of the chain. */
    public int compareRuns(final TraceHeader other) {
        return repeats == other.repeats ? calls - other.calls : repeats - other.repeats;
    }

    /** Returns the header with which the function of the next call is watched from zero. */
    public TraceHeader handOver() {
        return new TraceHeader(fields, calls, MAX_COUNT, 0);
    }

    /** All versions and aliases of a function have the same mark. */
    private static int markOf(final String function) {
        long hash = 0;
        for (int i = 0; i < function.length() && function.charAt(i) != ':'; i++) {
            hash = (hash + function.charAt(i)) * SplitMix.STEP;
        }
        return (int) SplitMix.mix(hash) & ~MAX_COUNT;
    }

    @Override
    public String toString() {
        return fields + ";Lineage=" + calls + ':' + HEX.toHexDigits(mark) + ':' + repeats;
    }
}
