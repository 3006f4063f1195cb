package io.berth.build;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A pattern of {@code .gitignore} or {@code .npmignore}, as npm understands it. */
record IgnoreRule(DockerIgnore pattern, boolean excludes) {
    private static final Pattern CHOICE = Pattern.compile("(.*?)\\{([^{}]*,[^{}]*)}(.*)");
    private static final Pattern ONE_OF = Pattern.compile("@\\(([^()|]*\\|[^()]*)\\)");
    private static final int MAX_CHOICES = 256;

    /** Returns the rules of a file, which may be missing. The last one that matches decides. */
    static List<IgnoreRule> in(final Path file) throws IOException {
        // Windows PowerShell appends lines in UTF-16 to a file in any encoding.
        return SourceIndex.text(file)
                .replace("\0", "")
                .lines()
                .flatMap(line -> of(line.strip(), true))
                .toList();
    }

    /** Returns whether a {@code .gitignore} above the file excludes it from a clone. */
    static boolean isIgnoredByGit(final Path file, final SourceIndex index) throws IOException {
        for (final Path up : SourceIndex.upwards(file.getParent())) {
            final Optional<IgnoreRule> last =
                    index.remembered(() -> in(up.resolve(".gitignore")), "gitignore", up).stream()
                            .filter(rule -> rule.matches(up.relativize(file).toString()))
                            .reduce((first, second) -> second);
            if (last.isPresent()) {
                return last.get().excludes && !index.isCommitted(file);
            }
        }
        return false;
    }

    /** Translates a line in Git's syntax, which a leading {@code !} reverses. */
    static Stream<IgnoreRule> of(final String line, final boolean excludes) {
        if (line.isEmpty() || line.startsWith("#")) {
            return Stream.empty();
        }
        final boolean isReversed = line.startsWith("!");
        final String written =
                ONE_OF.matcher(line.substring(isReversed ? 1 : 0))
                        .replaceAll(
                                one ->
                                        Matcher.quoteReplacement(
                                                '{' + one.group(1).replace('|', ',') + '}'));
        return expanded(written.toLowerCase(Locale.ROOT).replace("[!", "[^"))
                .flatMap(glob -> ofGlob(glob, excludes != isReversed));
    }

    private static Stream<IgnoreRule> ofGlob(final String glob, final boolean excludes) {
        final String start = glob.matches(".*/.+") ? "/" : "**/";
        final String end = glob.endsWith("/") ? "**" : "";
        try {
            return Stream.of(new IgnoreRule(new DockerIgnore(start + glob + end), excludes));
        } catch (final BuildFailure invalid) {
            // npm also ignores an invalid pattern.
            return Stream.empty();
        }
    }

    /** Returns the patterns that one with braces stands for. */
    static Stream<String> expanded(final String glob) {
        List<String> all = List.of(glob);
        while (all.stream().anyMatch(CHOICE.asMatchPredicate())) {
            all = all.stream().flatMap(IgnoreRule::choicesOf).limit(MAX_CHOICES).toList();
        }
        return all.stream();
    }

    private static Stream<String> choicesOf(final String glob) {
        final Matcher choice = CHOICE.matcher(glob);
        return choice.matches()
                ? Stream.of(choice.group(2).split(",", -1))
                        .map(one -> choice.group(1) + one + choice.group(3))
                : Stream.of(glob);
    }

    /** {@code name} starts from the directory of the rule's file. */
    boolean matches(final String name) {
        return pattern.excludes(name.toLowerCase(Locale.ROOT));
    }
}
