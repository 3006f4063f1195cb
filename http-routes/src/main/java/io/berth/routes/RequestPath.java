package io.berth.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/** The path of a request, as decoded parts. Repeated slashes count as one. */
public final class RequestPath {
    private static final Pattern SEPARATORS = Pattern.compile("[/\\\\]");

    private final String raw;
    private final List<String> segments = new ArrayList<>();

    /** Where each segment starts and ends in the raw path. */
    private int[] bounds = new int[16];

    private boolean hasSeparators;
    private boolean hasDotSegments;

    /** {@code raw} is percent-encoded. */
    public RequestPath(final String raw) {
        this.raw = raw;
        for (int start = 0; start < raw.length(); ) {
            final int slash = raw.indexOf('/', start);
            final int end = slash < 0 ? raw.length() : slash;
            if (end > start) {
                add(start, end);
            }
            start = end + 1;
        }
    }

    private void add(final int start, final int end) {
        final int at = 2 * segments.size();
        if (at == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * at);
        }
        bounds[at] = start;
        bounds[at + 1] = end;
        final String segment = decoded(raw.substring(start, end));
        segments.add(segment);
        if (segment.indexOf('/') >= 0 || segment.indexOf('\\') >= 0) {
            hasSeparators = true;
            hasDotSegments |= SEPARATORS.splitAsStream(segment).anyMatch(RequestPath::isDots);
        }
        hasDotSegments |= isDots(segment);
    }

    private static boolean isDots(final String segment) {
        return segment.equals(".") || segment.equals("..");
    }

    /** Returns the text without percent-encoding, or unchanged if its encoding is invalid. */
    public static String decoded(final String text) {
        try {
            return text.indexOf('%') < 0
                    ? text
                    : URLDecoder.decode(text.replace("+", "%2B"), UTF_8);
        } catch (final IllegalArgumentException ex) {
            return text;
        }
    }

    public List<String> segments() {
        return segments;
    }

    /** Returns whether a slash follows the last segment. The root has no segment. */
    public boolean hasTrailingSlash() {
        return !segments.isEmpty() && raw.endsWith("/");
    }

    /** Returns the path as sent from one segment to another, both included. It may be empty. */
    String raw(final int first, final int last) {
        return first > last ? "" : raw.substring(bounds[2 * first], bounds[2 * last + 1]);
    }

    boolean hasDotSegments() {
        return hasDotSegments;
    }

    /** Returns the segments that a framework may see instead. Nearly all paths have no others. */
    List<List<String>> otherReadings() {
        if (!hasSeparators && !hasDotSegments) {
            return List.of();
        }
        final List<List<String>> readings = new ArrayList<>(List.of(resolved(segments)));
        for (final String separators : List.of("/", "\\\\", SEPARATORS.pattern())) {
            final List<String> split =
                    segments.stream()
                            .flatMap(one -> Arrays.stream(one.split(separators)))
                            .filter(one -> !one.isEmpty())
                            .toList();
            readings.add(split);
            readings.add(resolved(split));
        }
        return readings;
    }

    private static List<String> resolved(final List<String> segments) {
        final List<String> resolved = new ArrayList<>();
        for (final String segment : segments) {
            if (!isDots(segment)) {
                resolved.add(segment);
            } else if (segment.equals("..") && !resolved.isEmpty()) {
                resolved.remove(resolved.size() - 1);
            }
        }
        return resolved;
    }
}
