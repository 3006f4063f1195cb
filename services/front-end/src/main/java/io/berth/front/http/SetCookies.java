package io.berth.front.http;

import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.StringJoiner;
import java.util.function.UnaryOperator;

/** Edits the attributes of the cookies that a response sets. */
public final class SetCookies {
    private SetCookies() {}

    /** {@code edit} maps each value of the attribute to another, or to null to remove it. */
    public static void edit(
            final Response response, final String attribute, final UnaryOperator<String> edit) {
        final HttpHeaders headers = response.headers();
        if (headers.contains(HttpHeaderNames.SET_COOKIE)) {
            headers.set(
                    "Set-Cookie",
                    headers.getAll(HttpHeaderNames.SET_COOKIE).stream()
                            .map(cookie -> edited(cookie, attribute, edit))
                            .toList());
        }
    }

    private static String edited(
            final String cookie, final String attribute, final UnaryOperator<String> edit) {
        final String[] parts = cookie.split(";", -1);
        final StringJoiner kept = new StringJoiner(";").add(parts[0]);
        for (int i = 1; i < parts.length; i++) {
            final String[] pair = parts[i].split("=", 2);
            if (!pair[0].strip().equalsIgnoreCase(attribute)) {
                kept.add(parts[i]);
            } else if (pair.length == 2) {
                final String value = edit.apply(pair[1]);
                if (value != null) {
                    kept.add(pair[0] + '=' + value);
                }
            }
        }
        return kept.toString();
    }
}
