package io.berth.image;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A challenge of a {@code WWW-Authenticate} header. Its scheme and its names are in lower case. */
record LoginChallenge(String scheme, Map<String, String> parameters) {
    private static final int MAX_LENGTH = 4_096;
    private static final Pattern PART =
            Pattern.compile(
                    "([\\w-]++)(?:\\s*+=\\s*+(?:\"((?:[^\"\\\\]++|\\\\.)*+)\"|([^,\\s]*+)))?");

    /** Returns the Bearer challenge, or else the Basic one. */
    static Optional<LoginChallenge> parse(final String header) {
        final Map<String, Map<String, String>> schemes = new HashMap<>();
        Map<String, String> parameters = new HashMap<>();
        final Matcher part = PART.matcher(header).region(0, Math.min(header.length(), MAX_LENGTH));
        while (part.find()) {
            final String name = part.group(1).toLowerCase(Locale.ROOT);
            final String value =
                    part.group(2) == null
                            ? part.group(3)
                            : part.group(2).replaceAll("\\\\(.)", "$1");
            if (value == null) {
                parameters = schemes.computeIfAbsent(name, any -> new HashMap<>());
            } else {
                parameters.putIfAbsent(name, value);
            }
        }
        return Stream.of("bearer", "basic")
                .filter(schemes::containsKey)
                .findFirst()
                .map(scheme -> new LoginChallenge(scheme, schemes.get(scheme)));
    }
}
