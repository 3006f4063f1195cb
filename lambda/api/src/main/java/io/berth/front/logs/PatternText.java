package io.berth.front.logs;

import io.berth.front.http.LambdaError;
import java.util.function.Predicate;

/** Reads the tokens of a filter pattern from left to right. Errors name the place. */
final class PatternText {
    /** Bounds the time for one character of a line. */
    private static final int MAX_REGEX_INSTRUCTIONS = 500;

    private static final int MAX_REGEXES = 2;

    private final String text;
    private int at;
    private int regexes;

    PatternText(final String text) {
        this.text = text;
    }

    /** Skips white space, and returns whether nothing follows. */
    boolean isAtEnd() {
        while (at < text.length() && Character.isWhitespace(text.charAt(at))) {
            at++;
        }
        return at == text.length();
    }

    /** Returns whether the token follows, after any white space. */
    boolean sees(final String token) {
        return !isAtEnd() && text.regionMatches(true, at, token, 0, token.length());
    }

    /** Consumes the token if it follows. */
    boolean takes(final String token) {
        final boolean follows = sees(token);
        at += follows ? token.length() : 0;
        return follows;
    }

    void expect(final String token) {
        if (!takes(token)) {
            throw expected("'" + token + "'");
        }
    }

    /** Reads at least one character, up to white space or one of the delimiters. */
    String word(final String what, final String delimiters) {
        isAtEnd();
        final int start = at;
        while (at < text.length()
                && !Character.isWhitespace(text.charAt(at))
                && delimiters.indexOf(text.charAt(at)) < 0) {
            at++;
        }
        if (at == start) {
            throw expected(what);
        }
        return text.substring(start, at);
    }

    /** Reads a text in quotes. A backslash escapes the quote and itself. */
    String quoted(final String quote) {
        expect(quote);
        final StringBuilder content = new StringBuilder();
        while (!text.startsWith(quote, at)) {
            if (at == text.length()) {
                throw expected("a closing " + quote);
            }
            if (text.startsWith("\\" + quote, at) || text.startsWith("\\\\", at)) {
                at++;
            }
            content.append(text.charAt(at++));
        }
        at++;
        return content.toString();
    }

    /** Reads a regular expression between percent signs, which may match any part of a text. */
    Predicate<String> regex() {
        expect("%");
        final int end = text.indexOf('%', at);
        if (end < 0) {
            at = text.length();
            throw expected("a closing %");
        }
        final String source = text.substring(at, end);
        at = end + 1;
        // Groups could nest repetitions, whose compiled size grows exponentially.
        if (source.replaceAll("(?s)\\\\.", "").contains("(")) {
            throw invalid("a regular expression cannot have groups; write \\( for a parenthesis");
        }
        if (++regexes > MAX_REGEXES) {
            throw invalid("it can have at most " + MAX_REGEXES + " regular expressions");
        }
        try {
            final com.google.re2j.Pattern regex = com.google.re2j.Pattern.compile(source);
            if (regex.programSize() > MAX_REGEX_INSTRUCTIONS) {
                throw invalid(
                        "the regular expression is too large; shorten it or lower its repeat counts");
            }
            return line -> regex.matcher(line).find();
        } catch (final com.google.re2j.PatternSyntaxException ex) {
            throw invalid(ex.getDescription() + " in %" + source + "%");
        }
    }

    LambdaError expected(final String what) {
        return invalid(
                "expected %s at character %s. To search for text with special characters, put it in double quotes"
                        .formatted(what, at + 1));
    }

    private static LambdaError invalid(final String why) {
        return LambdaError.invalidParameter("Invalid filter pattern: " + why + ".");
    }
}
