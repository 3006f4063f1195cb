package io.berth.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The path of a request, as decoded parts. Repeated slashes count as one. */
public final class RequestPath {
    private final String raw;
    private final List<String> segments = new ArrayList<>();

    /** Where each segment starts and ends in the raw path. */
    private int[] bounds = new int[16];

    private List<RequestPath> readings;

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
        segments.add(Spellings.decoded(raw.substring(start, end)));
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
        for (final String segment : segments) {
            if (Spellings.isDots(segment)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the paths that a function may take this one for, including itself. The list is empty
     * if there are too many to check.
     */
    public List<RequestPath> readings() {
        if (readings == null) {
            readings =
                    Spellings.of(raw).stream()
                            .map(one -> one.equals(raw) ? this : new RequestPath(one))
                            .toList();
        }
        return readings;
    }
}
