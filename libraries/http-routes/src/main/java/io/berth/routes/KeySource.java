package io.berth.routes;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The part of a request from which a route takes the call's sticky key or tenant ID. */
public record KeySource(Place place, String name) {
    private static final Pattern FORM =
            Pattern.compile("(?i)(header|cookie|claim) *[.:=] *([!-~]{1,128})");

    /** Where the key comes from. */
    public enum Place {
        HEADER,
        COOKIE,
        /** A claim of the caller's token, or a value in the context of a Lambda authorizer. */
        CLAIM
    }

    /** Parses {@code header.NAME}, {@code cookie.NAME} or {@code claim.NAME}. */
    public static KeySource parse(final String text) {
        final Matcher form = FORM.matcher(text.strip());
        if (!form.matches()) {
            throw new IllegalArgumentException(
                    "a source must be header.NAME, cookie.NAME or claim.NAME, not '" + text + "'");
        }
        return new KeySource(Place.valueOf(form.group(1).toUpperCase(Locale.ROOT)), form.group(2));
    }

    @Override
    public String toString() {
        return place.name().toLowerCase(Locale.ROOT) + '.' + name;
    }
}
