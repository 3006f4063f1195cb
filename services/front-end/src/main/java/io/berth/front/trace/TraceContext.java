package io.berth.front.trace;

import io.berth.wire.TraceHeader;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A position in a trace, as the headers {@code traceparent} and {@code X-Amzn-Trace-Id} give it.
 *
 * @param traceId 32 hexadecimal digits.
 * @param spanId 16 hexadecimal digits, or null if the caller names no span, as load balancers do.
 * @param isSampled null if the caller leaves the decision to the front end.
 */
public record TraceContext(String traceId, String spanId, Boolean isSampled) {
    private static final String TRACE = "(?!0{32})(\\p{XDigit}{32})";
    private static final String SPAN = "(?!0{16})(\\p{XDigit}{16})";

    /** Versions after 00 may append fields, and the version ff is forbidden. */
    private static final Pattern W3C =
            Pattern.compile(
                    "(?!ff|00.{54})\\p{XDigit}{2}-"
                            + TRACE
                            + '-'
                            + SPAN
                            + "-(\\p{XDigit}{2})(-.*)?");

    private static final Pattern ROOT =
            Pattern.compile("Root=1-(?!0{8}-0{24})(\\p{XDigit}{8})-(\\p{XDigit}{24})");
    private static final Pattern PARENT = Pattern.compile("Parent=" + SPAN);
    private static final Pattern POSITION = Pattern.compile("(?s)(Root|Parent|Sampled)=.*");
    private static final int EPOCH_DIGITS = 8;

    /** Returns the start of a new trace, whose ID is valid in both formats. */
    static TraceContext newTrace() {
        return ofXRay(TraceHeader.newRoot());
    }

    static String newSpanId() {
        return HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong() | 1);
    }

    /** Reads a {@code traceparent} header. Returns null if it is null or invalid. */
    public static TraceContext ofW3c(final String header) {
        final Matcher form = header == null ? null : W3C.matcher(lowerCase(header.strip()));
        return form == null || !form.matches()
                ? null
                : new TraceContext(
                        form.group(1),
                        form.group(2),
                        (HexFormat.fromHexDigits(form.group(3)) & 1) == 1);
    }

    /** Reads an {@code X-Amzn-Trace-Id} header. Returns null if it is null or has no valid root. */
    public static TraceContext ofXRay(final String header) {
        String traceId = null;
        String spanId = null;
        Boolean isSampled = null;
        for (final String field : fieldsOf(header)) {
            final Matcher root = ROOT.matcher(field);
            final Matcher parent = PARENT.matcher(field);
            if (root.matches()) {
                traceId = lowerCase(root.group(1) + root.group(2));
            } else if (parent.matches()) {
                spanId = lowerCase(parent.group(1));
            } else if (field.equals("Sampled=0") || field.equals("Sampled=1")) {
                isSampled = field.endsWith("1");
            }
        }
        return traceId == null ? null : new TraceContext(traceId, spanId, isSampled);
    }

    private static List<String> fieldsOf(final String header) {
        return header == null || header.length() > TraceHeader.MAX_LENGTH
                ? List.of()
                : Stream.of(header.split(";"))
                        .map(String::strip)
                        .filter(field -> !field.isEmpty())
                        .toList();
    }

    private static String lowerCase(final String text) {
        return text.toLowerCase(Locale.ROOT);
    }

    /** Returns the position of a sampled span in the same trace. */
    TraceContext at(final String span) {
        return new TraceContext(traceId, span, true);
    }

    /** Returns the {@code traceparent} header. The context must name a span. */
    public String toW3c() {
        return "00-" + traceId + '-' + spanId + (Boolean.TRUE.equals(isSampled) ? "-01" : "-00");
    }

    /**
     * Returns the {@code X-Amzn-Trace-Id} header. The context must name a span.
     *
     * @param former the header that it replaces, or null. Its other fields are kept, because {@code
     *     Lineage} reveals recursive loops.
     */
    public String toXRay(final String former) {
        final StringJoiner header =
                new StringJoiner(";")
                        .add(
                                "Root=1-"
                                        + traceId.substring(0, EPOCH_DIGITS)
                                        + '-'
                                        + traceId.substring(EPOCH_DIGITS))
                        .add("Parent=" + spanId)
                        .add(Boolean.TRUE.equals(isSampled) ? "Sampled=1" : "Sampled=0");
        fieldsOf(former).stream()
                .filter(field -> !POSITION.matcher(field).matches())
                .forEach(header::add);
        return header.length() <= TraceHeader.MAX_LENGTH
                ? header.toString()
                : TraceHeader.parse(header.toString()).toString();
    }
}
