package io.berth.ops.apps;

import io.berth.code.BadCode;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/** A pattern of the Serverless Framework, which matches whole paths as micromatch 4 does. */
public final class Glob {
    private static final int MAX_STEPS = 1_000_000;
    private static final int MAX_GROUPS = 12;
    private static final Pattern CLASS =
            Pattern.compile("\\[(\\^?+]?+(?:\\[:\\w+:]|\\\\.|[^]])*+)]");
    private static final Pattern NAMED_CLASS = Pattern.compile("\\[:(\\w)(\\w+):]");

    /** No wildcard matches the parts {@code .} and {@code ..} of a path. */
    private static final String NO_DOTS = "(?!\\.\\.?(?:/|$))";

    private final String written;
    private final boolean isForSearch;
    private final Pattern pattern;

    public Glob(final String written) {
        this(written, false);
    }

    /** The framework reads {@code [!a]} as a negation only while it searches directories. */
    Glob(final String written, final boolean isForSearch) {
        this.written = written;
        this.isForSearch = isForSearch;
        final String glob = written.replaceFirst("^(\\./)++", "");
        // Only in this form do two stars within a name cross directories.
        final String whole = glob.matches("\\*\\*(\\.\\w++)++") ? "**/" + glob.substring(1) : glob;
        try {
            pattern =
                    Pattern.compile(
                            Braces.expand(whole).stream()
                                    .map(
                                            one ->
                                                    regexOf(
                                                            one.replaceAll(
                                                                    "(?<![^/])(\\*\\*/)+(?=\\*\\*(/|$))",
                                                                    "")))
                                    .collect(Collectors.joining("|")),
                            Pattern.DOTALL);
        } catch (final PatternSyntaxException ex) {
            throw new BadCode("the pattern '" + written + "' is not valid: " + ex.getDescription());
        }
    }

    /** Throws {@link BadCode} if the pattern needs too many steps. */
    public boolean matches(final String name) {
        return !isForSearch && name.equals(written)
                || pattern.matcher(new MeteredName(name)).useTransparentBounds(true).matches();
    }

    private String regexOf(final String glob) {
        if (glob.chars().filter(c -> c == '(').count() > MAX_GROUPS) {
            throw tooComplex();
        }
        final StringBuilder regex = new StringBuilder();
        int next = 0;
        while (next < glob.length()) {
            next = translate(glob, next, regex);
        }
        return regex.toString();
    }

    /** Appends the element that starts at {@code at}, and returns its end. */
    private int translate(final String glob, final int at, final StringBuilder regex) {
        final char c = glob.charAt(at);
        final int opening = "@?+*!".indexOf(c) >= 0 ? at + 1 : at;
        final int closing = closingOf(glob, opening);
        if (closing > 0) {
            regex.append(
                    group(c, glob.substring(opening + 1, closing), glob.substring(closing + 1)));
            return closing + 1;
        }
        if (at > 0 && glob.substring(at).equals("/**") && glob.charAt(at - 1) != '*') {
            regex.append("(?:/" + NO_DOTS + ".*)?");
            return glob.length();
        }
        if (c == '*') {
            return stars(glob, at, regex);
        }
        final Matcher set = CLASS.matcher(glob).region(at, glob.length());
        if (set.lookingAt()) {
            regex.append(characterClass(set.group(1)));
            return set.end();
        }
        final int start = c == '\\' && at + 1 < glob.length() ? at + 1 : at;
        final String character = Character.toString(glob.codePointAt(start));
        regex.append(c == '?' ? "[^/]" : c == '|' ? "|" : Pattern.quote(character));
        return start + character.length();
    }

    private static int stars(final String glob, final int at, final StringBuilder regex) {
        int end = at;
        while (glob.startsWith("*", end)) {
            end++;
        }
        final boolean startsPart = at == 0 || "/|".indexOf(glob.charAt(at - 1)) >= 0;
        final boolean isDeep = startsPart && end - at == 2;
        regex.append(startsPart ? NO_DOTS : "");
        if (isDeep && glob.startsWith("/", end)) {
            regex.append("(?:.*/)?");
            return end + 1;
        }
        if (isDeep && (end == glob.length() || glob.charAt(end) == '|')) {
            regex.append(".*");
        } else {
            regex.append(glob.startsWith(".", at - 1) ? "(?=.)(?!\\.?/)[^/]*" : "[^/]*");
        }
        return end;
    }

    private static int closingOf(final String glob, final int opening) {
        int depth = 0;
        for (int i = opening;
                glob.startsWith("(", opening) && i < glob.length();
                i += glob.charAt(i) == '\\' ? 2 : 1) {
            depth += glob.charAt(i) == '(' ? 1 : glob.charAt(i) == ')' ? -1 : 0;
            if (depth == 0) {
                return i;
            }
        }
        return -1;
    }

    private String group(final char kind, final String inner, final String rest) {
        // The empty look-ahead asks for the length, so that it counts as a step at the end too.
        final String any = "(?:(?:" + regexOf(inner) + ")(?=))";
        if (kind != '!') {
            return "?+*".indexOf(kind) >= 0 ? any + kind : any;
        }
        // In the middle of a pattern, a negation also rejects names that merely start with its
        // text.
        final boolean hasSuffix = inner.contains("*") && rest.matches("\\.\\w+");
        final String end =
                hasSuffix ? Pattern.quote(rest) : rest.isEmpty() || inner.contains("/") ? "$" : "";
        return "(?!" + any + end + ")" + (inner.contains("/") ? ".*" : "[^/]*");
    }

    /** A class of plain characters also matches itself, as in {@code pages/[id]}. */
    private String characterClass(final String inner) {
        final boolean isNegated = inner.startsWith("^") || isForSearch && inner.startsWith("!");
        final String members =
                NAMED_CLASS
                        .matcher(inner.substring(isNegated ? 1 : 0))
                        .replaceAll(
                                name ->
                                        "\\\\p{"
                                                + name.group(1).toUpperCase(Locale.ROOT)
                                                + name.group(2)
                                                + "}")
                        .replaceAll("(?<!\\\\)[\\[\\]&]", "\\\\$0");
        if (isNegated) {
            return "(?!/)[^" + members + "]";
        }
        return inner.matches("[^-*+?.^${}(|)\\[\\]]*")
                ? "(?:" + Pattern.quote('[' + inner + ']') + "|[" + members + "])"
                : '[' + members + ']';
    }

    private BadCode tooComplex() {
        return new BadCode(
                "the pattern '" + written + "' is too complex: use fewer wildcards and groups");
    }

    /** Limits backtracking. RE2 needs no limit, but cannot express {@code !(a)}. */
    private final class MeteredName implements CharSequence {
        private final String name;
        private int steps;

        MeteredName(final String name) {
            this.name = name;
        }

        @Override
        public char charAt(final int index) {
            step();
            return name.charAt(index);
        }

        @Override
        public int length() {
            step();
            return name.length();
        }

        private void step() {
            if (++steps > MAX_STEPS) {
                throw tooComplex();
            }
        }

        @Override
        public CharSequence subSequence(final int start, final int end) {
            return name.subSequence(start, end);
        }

        @Override
        public String toString() {
            return name;
        }
    }
}
