package io.berth.templates.serverless;

import io.berth.document.Dialect;
import io.berth.document.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The syntax of text with variables, such as {@code a-${opt:stage, 'dev'}}. */
record Expression(List<Part> parts) {
    static final int MAX_NESTING = 20;

    /** A piece of an expression, or one of the alternatives of a variable. */
    sealed interface Part {}

    /** Text, a number, a boolean or null, as it is written. */
    record Constant(Node value) implements Part {}

    /** {@code ${a, b}}, which is the first alternative that has a value. */
    record Variable(List<Part> alternatives) implements Part {}

    /** {@code name(argument):address}. An argument or address that is left out has no parts. */
    record Source(String name, Expression argument, Expression address) implements Part {}

    static Expression parse(final Node scalar) {
        return new Parser(scalar).until("");
    }

    private static final class Parser {
        /** Other text in braces, such as {@code ${AWS::Region}}, is for CloudFormation. */
        private static final Pattern SOURCE =
                Pattern.compile("\\s*+([a-z][\\w.-]*+)(?=\\(|:(?!:))");

        private static final Pattern WORD =
                Pattern.compile("null|true|false|-?\\d++(?:\\.\\d++)?(?:[eE]-?\\d++)?");
        private static final Pattern ESCAPE =
                Pattern.compile("\\\\(?:u(\\p{XDigit}{4})|([\"\\\\/bfnrt]))");
        private static final Expression NOTHING = new Expression(List.of());

        private final Node scalar;
        private final String text;
        private int next;
        private int nesting;

        Parser(final Node scalar) {
            this.scalar = scalar;
            text = scalar.text();
        }

        Expression until(final String ends) {
            final List<Part> parts = new ArrayList<>();
            final StringBuilder plain = new StringBuilder();
            while (next < text.length() && ends.indexOf(text.charAt(next)) < 0) {
                if (text.charAt(next) == '\\') {
                    plain.append(backslashes());
                } else if (isAtVariable()) {
                    add(parts, plain.toString());
                    plain.setLength(0);
                    parts.add(variable());
                } else {
                    plain.append(text.charAt(next++));
                }
            }
            add(parts, ends.isEmpty() ? plain.toString() : plain.toString().stripTrailing());
            return new Expression(parts);
        }

        /** Before a variable, two backslashes stand for one, and an odd one makes it plain text. */
        private String backslashes() {
            final int start = next;
            while (text.startsWith("\\", next)) {
                next++;
            }
            final int count = next - start;
            if (!text.startsWith("${", next)) {
                return text.substring(start, next);
            }
            next += count % 2;
            return "\\".repeat(count / 2) + "$".repeat(count % 2);
        }

        private void add(final List<Part> parts, final String plain) {
            if (!plain.isEmpty()) {
                parts.add(new Constant(Node.text(scalar.position(), plain)));
            }
        }

        private boolean isAtVariable() {
            return text.startsWith("${", next) && at(SOURCE, next + 2).lookingAt();
        }

        private Matcher at(final Pattern pattern, final int start) {
            return pattern.matcher(text).region(start, text.length());
        }

        private Variable variable() {
            if (++nesting > MAX_NESTING) {
                throw scalar.error(
                        "variables are nested more than " + MAX_NESTING + " levels deep");
            }
            next += 2;
            final List<Part> alternatives = new ArrayList<>();
            do {
                alternatives.add(alternative());
            } while (takes(','));
            expect('}');
            nesting--;
            return new Variable(alternatives);
        }

        private Part alternative() {
            skipBlanks();
            if (isAtVariable()) {
                return variable();
            }
            if (isAtQuote()) {
                return quoted();
            }
            final Matcher source = at(SOURCE, next);
            if (source.lookingAt()) {
                next = source.end();
                Expression argument = NOTHING;
                if (takes('(')) {
                    argument = operand(")}");
                    expect(')');
                }
                return new Source(source.group(1), argument, takes(':') ? operand(",}") : NOTHING);
            }
            final Matcher word = at(WORD, next);
            if (!word.lookingAt()) {
                throw scalar.error(
                        "a variable's fallback must be another source, or text in straight quotes as in ${opt:stage, 'dev'}");
            }
            next = word.end();
            return new Constant(
                    word.group().equals("null")
                            ? Node.absent(scalar.position())
                            : Dialect.SERVERLESS.read(scalar.position(), word.group()));
        }

        private Expression operand(final String ends) {
            skipBlanks();
            return isAtQuote() ? new Expression(List.of(quoted())) : until(ends);
        }

        private boolean isAtQuote() {
            return text.startsWith("'", next) || text.startsWith("\"", next);
        }

        /** Reads text in quotes, which may hold variables. */
        private Part quoted() {
            final char quote = text.charAt(next++);
            final int start = next;
            while (next < text.length() && text.charAt(next) != quote) {
                next += quote == '"' && text.charAt(next) == '\\' ? 2 : 1;
            }
            final int end = next;
            expect(quote);
            final String inner = text.substring(start, end);
            return new Constant(
                    Node.text(
                            scalar.position(),
                            quote == '"'
                                    ? ESCAPE.matcher(inner).replaceAll(Parser::unescaped)
                                    : inner));
        }

        private static String unescaped(final MatchResult escape) {
            final int character =
                    escape.group(1) == null
                            ? "\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(escape.group(2)))
                            : Integer.parseInt(escape.group(1), 16);
            return Matcher.quoteReplacement(Character.toString(character));
        }

        private void skipBlanks() {
            while (next < text.length() && Character.isWhitespace(text.charAt(next))) {
                next++;
            }
        }

        private boolean takes(final char mark) {
            skipBlanks();
            final boolean isThere = next < text.length() && text.charAt(next) == mark;
            next += isThere ? 1 : 0;
            return isThere;
        }

        private void expect(final char mark) {
            if (!takes(mark)) {
                throw scalar.error("a variable lacks its closing " + mark);
            }
        }
    }
}
