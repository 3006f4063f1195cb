package io.berth.routes;

import java.util.Locale;

/** The kind of API in API Gateway whose rules match a site's routes. */
public enum ApiKind {
    /** The leftmost part of the path decides, and {@code {name+}} needs at least one part. */
    REST,
    /** A full match takes precedence over {@code {name+}}, which may be empty after a slash. */
    HTTP,
    /** Either kind. A request is protected if the rules of one of them protect it. */
    UNKNOWN;

    /** Returns the kind with this name, or {@link #UNKNOWN} for any other text. */
    public static ApiKind named(final String name) {
        return switch (name.strip().toLowerCase(Locale.ROOT)) {
            case "rest" -> REST;
            case "http" -> HTTP;
            default -> UNKNOWN;
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
