package io.berth.routes;

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/** The path of a route, such as {@code /items/{id}} or {@code /files/{key+}}. */
final class PathPattern {
    private static final int MAX_LENGTH = 512;
    private static final Pattern PARAMETER = Pattern.compile("\\{[\\w.:-]{1,64}\\+?}");
    private static final Pattern LITERAL = Pattern.compile("[^\\s\\p{C}{}?#]+");

    private PathPattern() {}

    /** Returns the path with one leading slash and no trailing one; throws if it is invalid. */
    static String normalized(final String written) {
        final String path = written.strip();
        if (path.equals(HttpRoute.DEFAULT)) {
            return path;
        }
        if (path.length() > MAX_LENGTH) {
            throw new IllegalArgumentException(
                    "a route's path has at most " + MAX_LENGTH + " characters");
        }
        final List<String> segments = segments(path);
        final Set<String> names = new HashSet<>();
        for (int i = 0; i < segments.size(); i++) {
            final String segment = segments.get(i);
            final boolean isParameter = PARAMETER.matcher(segment).matches();
            if (!isParameter && !LITERAL.matcher(segment).matches()) {
                throw bad(
                        path,
                        "each part between slashes must be {name}, {name+}, or text without spaces, braces, '?' or '#'");
            }
            if (isParameter && !names.add(nameOf(segment))) {
                throw bad(path, "its parameters need different names");
            }
            if (isGreedy(segment) && i < segments.size() - 1) {
                throw bad(path, segment + " must be its last part");
            }
        }
        return '/' + String.join("/", segments);
    }

    static List<String> segments(final String path) {
        return Arrays.stream(path.split("/")).filter(one -> !one.isEmpty()).toList();
    }

    static boolean isParameter(final String segment) {
        return segment.startsWith("{");
    }

    static boolean isGreedy(final String segment) {
        return segment.endsWith("+}");
    }

    static String nameOf(final String parameter) {
        return parameter.substring(1, parameter.length() - (isGreedy(parameter) ? 2 : 1));
    }

    /** Returns the path without its parameters' names, which do not affect what it matches. */
    static String shapeOf(final String path) {
        return PARAMETER.matcher(path).replaceAll(one -> isGreedy(one.group()) ? "{+}" : "{}");
    }

    private static IllegalArgumentException bad(final String path, final String why) {
        return new IllegalArgumentException("the path '" + path + "' is invalid: " + why);
    }
}
