package io.berth.build;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/** The patterns of a {@code .dockerignore} file. Matching takes linear time. */
public final class DockerIgnore {
    private static final int MAX_LENGTH = 512;

    private final List<Rule> rules = new ArrayList<>();
    private boolean hasDeepException;

    private record Rule(Pattern pattern, boolean excludes) {}

    /** Throws {@link BuildFailure} for an invalid pattern. */
    public DockerIgnore(final String text) {
        text.lines()
                .filter(line -> !line.startsWith("#") && !line.isBlank())
                .map(String::strip)
                .forEach(this::add);
    }

    private void add(final String line) {
        final boolean excludes = !line.startsWith("!");
        final Deque<String> names = new ArrayDeque<>();
        for (final String name : line.substring(excludes ? 0 : 1).strip().split("/")) {
            if (name.equals("..") && !names.isEmpty() && !names.getLast().equals("..")) {
                names.removeLast();
            } else if (!name.isEmpty() && !name.equals(".")) {
                names.add(name);
            }
        }
        hasDeepException |= !excludes && (names.size() > 1 || line.contains("**"));
        try {
            if (line.length() <= MAX_LENGTH) {
                rules.add(
                        new Rule(
                                Pattern.compile(
                                        expressionOf(String.join("/", names)) + "(?:/.*)?",
                                        Pattern.DOTALL),
                                excludes));
                return;
            }
        } catch (final PatternSyntaxException ignored) {
            // Its message is about the translation, which the user has not written.
        }
        throw new BuildFailure(
                "the pattern '%.100s' in its .dockerignore is invalid or too long: correct it"
                        .formatted(line));
    }

    private static String expressionOf(final String glob) {
        final StringBuilder expression = new StringBuilder();
        boolean isInClass = false;
        for (int i = 0; i < glob.length(); i++) {
            final char next = glob.charAt(i);
            if (isInClass ? "]^-".indexOf(next) >= 0 : next == '[') {
                expression.append(next);
                isInClass = next != ']';
            } else if (!isInClass && glob.startsWith("**", i)) {
                final boolean isWholeName = glob.startsWith("**/", i);
                expression.append(isWholeName ? "(?:.*/)?" : ".*");
                i += isWholeName ? 2 : 1;
            } else if (!isInClass && (next == '*' || next == '?')) {
                expression.append(next == '*' ? "[^/]*" : "[^/]");
            } else {
                i += next == '\\' && i + 1 < glob.length() ? 1 : 0;
                final int literal = glob.codePointAt(i);
                expression.append("\\x{%x}".formatted(literal));
                i += Character.charCount(literal) - 1;
            }
        }
        return expression.toString();
    }

    /** The last pattern decides that matches the relative path or a directory above it. */
    public boolean excludes(final String path) {
        for (int i = rules.size() - 1; i >= 0; i--) {
            if (rules.get(i).pattern.matches(path)) {
                return rules.get(i).excludes;
            }
        }
        return false;
    }

    /** Returns whether an excluded directory may contain a file that is not excluded. */
    boolean hasDeepException() {
        return hasDeepException;
    }
}
