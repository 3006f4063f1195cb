package io.berth.routes;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The part of a request that identifies its caller to an authorizer. */
public record IdentitySource(Place place, String name) {

    private static final Pattern FORM =
            Pattern.compile(
                    "(?:method\\.request\\.|\\$request\\.|\\$)?(header|querystring|stageVariables|context)\\.(.+)");
    private static final Pattern NAME = Pattern.compile("[!-~]{1,128}");

    public static final IdentitySource AUTHORIZATION =
            new IdentitySource(Place.HEADER, "Authorization");

    /** Where the value comes from. */
    public enum Place {
        HEADER("header"),
        QUERY("querystring"),
        STAGE_VARIABLE("stageVariables"),
        /** A field of the event's {@code requestContext}, such as {@code identity.sourceIp}. */
        CONTEXT("context");

        private final String text;

        Place(final String text) {
            this.text = text;
        }
    }

    public IdentitySource {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of an identity source must have 1 to 128 ASCII characters and no spaces: '"
                            + name
                            + "'");
        }
    }

    /** Parses {@code header.NAME} and the like, also as REST APIs and HTTP APIs write them. */
    public static IdentitySource parse(final String text) {
        final Matcher form = FORM.matcher(text.strip());
        if (form.matches()) {
            for (final Place place : Place.values()) {
                if (place.text.equals(form.group(1))) {
                    return new IdentitySource(place, form.group(2));
                }
            }
        }
        throw new IllegalArgumentException(
                "an identity source must be header.NAME, querystring.NAME, stageVariables.NAME or context.NAME, not '"
                        + text
                        + "'");
    }

    @Override
    public String toString() {
        return place.text + '.' + name;
    }
}
