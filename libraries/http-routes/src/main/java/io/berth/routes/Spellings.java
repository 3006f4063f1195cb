package io.berth.routes;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * Lists what adapters and web frameworks may turn a request's path into. Each of them applies some
 * of the same few steps, so this class applies those steps in every order.
 */
final class Spellings {
    /** Together with {@link #MAX_CHARACTERS}, limits the work that one request can cause. */
    private static final int MAX_SPELLINGS = 128;

    private static final int MAX_CHARACTERS = 64 << 10;

    private static final UnaryOperator<String> ESCAPE_SLASHES = replacing("%2[Ff]", "%252F");
    private static final List<UnaryOperator<String>> STEPS =
            List.of(
                    Spellings::decoded,
                    path -> decoded(ESCAPE_SLASHES.apply(path)),
                    Spellings::asUtf8,
                    path -> path.replace('\\', '/'),
                    replacing("//+", "/"),
                    Spellings::withoutDotSegments,
                    // Servlet containers remove path parameters.
                    replacing(";[^/]*", ""),
                    // URL parsers drop these, and "$" in a pattern ignores a final line feed.
                    replacing("[\t\r\n]", ""),
                    // Node's URL parser trims white space, in which it includes U+00A0 and U+FEFF.
                    replacing("(?<!%1$s)%1$s++\\z".formatted("[\\x00-\\x20\\xA0\\x{FEFF}]"), ""),
                    // URL parsers take this for a scheme and a host.
                    replacing("^(?:[A-Za-z][\\w+.-]*+:)?//[^/]*/?", "/"));

    private Spellings() {}

    private static UnaryOperator<String> replacing(final String regex, final String replacement) {
        final Pattern pattern = Pattern.compile(regex);
        return path -> pattern.matcher(path).replaceAll(replacement);
    }

    /** Returns the path followed by its other spellings, or nothing if there are too many. */
    static List<String> of(final String path) {
        if (isPlain(path)) {
            return List.of(path);
        }
        // A function gets the path with only one leading slash.
        final List<String> found = new ArrayList<>(List.of(path.replaceFirst("^/+", "/")));
        int characters = 0;
        for (int i = 0; i < found.size(); i++) {
            for (final UnaryOperator<String> step : STEPS) {
                final String next = step.apply(found.get(i));
                if (!found.contains(next)) {
                    found.add(next);
                    characters += next.length();
                }
            }
            if (found.size() > MAX_SPELLINGS || characters > MAX_CHARACTERS) {
                return List.of();
            }
        }
        return found;
    }

    /** Returns whether no step can change the path's segments, as for nearly all requests. */
    private static boolean isPlain(final String path) {
        for (int i = 0; i < path.length(); i++) {
            final char c = path.charAt(i);
            if (c < ' ' || c > '~' || c == '%' || c == '\\' || c == ';') {
                return false;
            }
        }
        return path.startsWith("/") && !path.contains("/.");
    }

    /** Decodes the valid escapes and keeps the others, so that a stray "%" cannot hide any. */
    static String decoded(final String text) {
        if (text.indexOf('%') < 0) {
            return text;
        }
        final StringBuilder decoded = new StringBuilder(text.length());
        final byte[] bytes = new byte[text.length() / 3];
        for (int at = 0; at < text.length(); ) {
            int count = 0;
            for (; isEscape(text, at); at += 3) {
                bytes[count++] = (byte) HexFormat.fromHexDigits(text, at + 1, at + 3);
            }
            if (count > 0) {
                decoded.append(new String(bytes, 0, count, UTF_8));
            } else {
                decoded.append(text.charAt(at++));
            }
        }
        return decoded.toString();
    }

    private static boolean isEscape(final String text, final int at) {
        return at + 2 < text.length()
                && text.charAt(at) == '%'
                && HexFormat.isHexDigit(text.charAt(at + 1))
                && HexFormat.isHexDigit(text.charAt(at + 2));
    }

    /** Bytes that were sent without encoding arrive as Latin-1, which WSGI reads as UTF-8. */
    private static String asUtf8(final String path) {
        return ISO_8859_1.newEncoder().canEncode(path)
                ? new String(path.getBytes(ISO_8859_1), UTF_8)
                : path;
    }

    /** As in RFC 3986, ".." also removes an empty segment, and a final one leaves a slash. */
    private static String withoutDotSegments(final String path) {
        final String[] segments = path.substring(path.startsWith("/") ? 1 : 0).split("/", -1);
        final List<String> kept = new ArrayList<>();
        for (final String segment : segments) {
            if (!isDots(segment)) {
                kept.add(segment);
            } else if (segment.equals("..") && !kept.isEmpty()) {
                kept.remove(kept.size() - 1);
            }
        }
        if (isDots(segments[segments.length - 1])) {
            kept.add("");
        }
        return '/' + String.join("/", kept);
    }

    static boolean isDots(final String segment) {
        return segment.equals(".") || segment.equals("..");
    }
}
