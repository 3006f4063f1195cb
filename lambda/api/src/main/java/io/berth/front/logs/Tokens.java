package io.berth.front.logs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.berth.front.http.LambdaError;
import io.berth.logs.search.LogPosition;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts between positions and the tokens and event IDs that clients see. */
public final class Tokens {
    /** The prefixes of the tokens for newer and older events, as in CloudWatch Logs. */
    static final String FORWARD = "f/";

    static final String BACKWARD = "b/";

    private static final Pattern FORM =
            Pattern.compile(
                    "[fb]/([0-9]{1,18})\\.([0-9]{1,9})\\.(-?[0-9]{1,9})\\.((?:[0-9a-f]{2}){0,64})");

    private Tokens() {}

    static String idOf(final LogPosition position) {
        return position.timeMs()
                + "."
                + position.version()
                + "."
                + position.index()
                + "."
                + HexFormat.of().formatHex(position.worker().getBytes(UTF_8));
    }

    /**
     * Parses an ID with one of the two prefixes.
     *
     * @throws LambdaError if the token has another form.
     */
    public static LogPosition parse(final String token) {
        final Matcher form = FORM.matcher(token);
        if (!form.matches()) {
            throw LambdaError.invalidParameter(
                    "The specified nextToken is invalid. Pass the token of the previous response unchanged.");
        }
        return new LogPosition(
                Long.parseLong(form.group(1)),
                new String(HexFormat.of().parseHex(form.group(4)), UTF_8),
                Integer.parseInt(form.group(2)),
                Integer.parseInt(form.group(3)));
    }
}
